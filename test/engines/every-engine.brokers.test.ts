// The commands of the lab do the same on every engine.
import {afterAll, beforeAll, describe, expect, it, vi} from 'vitest'
import {resolveEngine} from '../../src/engines/index.ts'
import {BrokerHome} from '../helpers/broker-home.ts'
import {hasClock} from '../helpers/clock.ts'
import {ENGINES, expectFullRecovery} from './every-engine.setup.ts'

const TABLE_HEAD = /^ +AT {2}BYTES {2}CRC {2}KIND +TERM {2}INDEX {2}WHAT$/m
const WAIT = {timeout: 60_000, interval: 100}

interface LogRow {
  node?: number
  time: string | number
}

/** A key-value store has no `produce`, so this writes with the engine's own client. */
async function put(home: BrokerHome, engine: string, value: string): Promise<void> {
  const {definition} = (await resolveEngine(engine)).engine
  await vi.waitFor(async () => {
    const [{leader, nodes}] = await home.rows<{leader: number; nodes: Array<{kafka: string}>}>('cluster status')
    const [host, port] = nodes[leader - 1].kafka.split(':')
    const client = await definition.workloads!.kv!([{id: leader, host, port: Number(port), ports: {}}], {options: {}})
    const written = client.put({bucket: 'orders', key: 'orders.1', value}, {signal: AbortSignal.timeout(30_000)})
    expect(await Promise.resolve(written).finally(() => client.close())).toBeUndefined()
  }, WAIT)
}

describe.each(ENGINES)('the commands on $name', ({engine, topic, hasHistory}) => {
  const log = topic ? ` -t ${topic}` : ''
  const home = new BrokerHome()
  const write = (value: string) =>
    topic ? home.typed(`produce ${topic} --partition 0`, {input: `${value}\n`}) : put(home, engine, value)
  let started = ''

  beforeAll(async () => {
    await home.typed(`cluster up --new-ports --engine ${engine}`)
    await write('first-value')
    await home.typed('mark before-the-kill')
    await home.typed('kill --leader')
    started = await home.typed('start')
    await write('needle-42')
  }, 600_000)
  afterAll(() => home.remove(), 120_000)

  it('logs merges the nodes by time, and --since selects by it', async () => {
    const lines = async (flags: string) => (await home.rows<LogRow>(`logs ${flags}`)).filter(row => row.node)
    const sinceMark = await lines('--since before-the-kill')
    const all = await lines('--since 60m')
    const times = all.map(({time}) => new Date(time).getTime())
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(times.filter(Number.isNaN)).toEqual([])
    expect(new Set(all.map(({node}) => node))).toEqual(new Set([1, 2, 3]))
    expect(sinceMark.length).toBeGreaterThan(0)
    expect(sinceMark[0]).not.toEqual(all[0])
  })

  it('start says what the node has recovered, and that this matches its disk', () => {
    expect(started).toMatch(/recovered term \d+.*, matches its disk/)
  })

  if (/^(embedded|etcd@|nats@)/.test(engine))
    it('transfer moves the leadership', async () => {
      const leader = async () => (await home.rows<{leader: number}>('cluster status'))[0].leader
      const to = ((await leader()) % 3) + 1
      await vi.waitFor(async () => {
        await home.typed(`transfer --leader --to ${to}`)
        expect(await leader()).toBe(to)
      }, WAIT)
    })

  it('wal dump has the one table and a summary, with --hex and --tail', async () => {
    const text = await home.typed(`wal dump 1${log} --tail 3 --hex`)
    expect(text).toMatch(TABLE_HEAD)
    expect(text).toMatch(/^ +\d+ {2}([0-9a-f]{2} ){8}.*\|$/m)
    expect(text).toMatch(/^(\d[\d,]* (records?|batch(es)?), |read the last )/m)
  })

  it('wal dump --grep finds a value in any log of a node', async () => {
    await vi.waitFor(async () => expect(await home.typed('wal dump 2 --grep needle-42')).toMatch(/needle-42/), WAIT)
    expect(await home.rows('wal dump 2 --grep no-such-value')).toEqual([])
  })

  it('wal dump --decoder gets the payloads', async () => {
    const script = `require('readline').createInterface({input: process.stdin})
        .on('line', line => console.log(Buffer.from(JSON.parse(line).data, 'base64').includes('first-value')))`
    const flags = [...(topic ? ['-t', topic] : []), '--json', '--decoder', `node -e "${script}"`]
    const {stdout} = await home.ok('wal', 'dump', '2', ...flags)
    expect(stdout).toContain('"decoded":"true"')
  })

  it('wal dump --follow prints a new write once', async () => {
    const child = home.start(`wal dump 3${log} --follow --grep=-value`.split(' '))
    let printed = ''
    child.stdout?.on('data', chunk => {
      printed += chunk
    })
    await vi.waitFor(() => expect(printed).toContain('first-value'), WAIT)
    await write('second-value')
    await vi.waitFor(() => expect(printed).toContain('second-value'), WAIT)
    await write('third-value')
    await vi.waitFor(() => expect(printed).toContain('third-value'), WAIT)
    // NATS has a write both as a record and, until its next snapshot, as an entry.
    const rows = printed.split('\n').filter(line => /(first|second|third)-value/.test(line))
    expect(rows).toEqual([...new Set(rows)])
    child.kill('SIGINT')
  })

  it('hardstate --history has a row for each term and vote, or else the current state', async () => {
    const [heading, ...rows] = (await home.typed('hardstate 1 --history')).trimEnd().split('\n')
    expect(heading).toMatch(hasHistory ? /^NODE +TERM +VOTE/ : /^NODE +ON DISK/)
    const states = rows.map(row => row.split(/ +/).slice(1, 3).join())
    expect(states).toEqual([...new Set(states)])
    expect(rows.length).toBeGreaterThan(hasHistory ? 1 : 0)
  })

  it('wal diff ends with a conclusion', async () => {
    expect(await home.typed(`wal diff${log}`)).toMatch(/^OK: /m)
  })

  it.runIf(hasClock)('clock shifts a node and changes its rate, until it is healed', async () => {
    await home.typed('clock 2 --by 2s --rate 1.5')
    expect(await home.rows('fault ls')).toMatchObject([{kind: 'clock', nodes: [2], state: 'in force'}])
    await home.typed('heal')
    expect(await home.rows('fault ls')).toEqual([])
  })
})

// The end-to-end tests run this suite on the embedded broker, and the long tier on Kafka, where it takes minutes.
it.for(ENGINES.filter(({engine}) => engine !== 'embedded' && engine !== 'kafka'))(
  'verify recovery on $name checks the logs, hits an election, and compares each recovery exactly',
  expectFullRecovery,
)
