// The commands of the lab do the same on every engine.

import {join} from 'node:path'
import {afterAll, beforeAll, expect, it, vi} from 'vitest'
import type {NodeEffect} from '../../src/base/contracts/action.ts'
import {ETCD} from '../../src/engines/etcd/program.ts'
import {resolveEngine} from '../../src/engines/index.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {BrokerHome} from '../helpers/broker-home.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {hasClock} from '../helpers/clock.ts'

interface Engine {
  engine: string
  /** The log that a client's writes go to, if that is not the metadata log. */
  topic?: string
  hasHistory?: boolean
  hasSnapshotPoint?: boolean
  lacksChecksums?: boolean
  /** Every check passes, apart from those that need these. */
  lacksOnly?: string[]
}

export const ENGINES = {
  kafka: {engine: 'kafka', topic: 'orders', lacksOnly: ['crash-points', 'power-loss']},
  embedded: {engine: 'embedded', topic: 'orders', hasHistory: true, hasSnapshotPoint: true},
  etcd: {engine: `etcd@${ETCD.latest}`, hasHistory: true, hasSnapshotPoint: true},
  nats: {engine: `nats@${NATS_SERVER.latest}`, topic: 'orders'},
  file: {engine: join(projectRoot, 'test/servers/raft-server/with-disk.ts'), hasHistory: true, lacksChecksums: true},
} satisfies Record<string, Engine>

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

/** Registers the tests, which share one cluster. Further tests of the same `describe` can use the returned home. */
export function testCommands({engine, topic, hasHistory, lacksChecksums}: Engine): BrokerHome {
  const log = topic ? ` -t ${topic}` : ''
  const home = new BrokerHome()
  const write = (value: string) =>
    topic ? home.typed(`produce ${topic} --partition 0`, {input: `${value}\n`}) : put(home, engine, value)
  let started: Array<{did: NodeEffect[]}>

  beforeAll(async () => {
    await home.typed(`cluster up --new-ports --engine ${engine}`)
    await write('first-value')
    await home.typed('mark before-the-kill')
    await home.typed('kill --leader')
    started = await home.rows('start')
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
    expect(started).toMatchObject([
      {did: [{recovery: {recovered: {term: expect.any(Number)}, match: {result: 'same'}}}]},
    ])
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

  it('wal dump prints the records, with --hex and --tail', async () => {
    const text = await home.typed(`wal dump 1${log} --tail 3 --hex`)
    expect(text).toMatch(lacksChecksums ? /^ +\d+ +\d+ {2}- /m : /^ +\d+ +\d+ {2}ok /m)
    expect(text).toMatch(/^ +\d+ {2}([0-9a-f]{2} ){8}.*\|$/m)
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
    const [, ...rows] = (await home.typed('hardstate 1 --history')).trimEnd().split('\n')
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

  return home
}

/** `verify recovery` checks the logs, hits an election, and compares each recovery exactly. */
export async function expectFullRecovery({engine, hasSnapshotPoint, lacksOnly}: Engine) {
  const home = new BrokerHome()
  const [report] = await home.rows<Report>(`verify recovery --engine ${engine}`).finally(() => home.remove())
  const passed = verdictsOf(report).flatMap(({check, result}) => (result === 'pass' ? check : []))
  const checks = ['records-valid', 'log-without-holes', 'logs-match', 'hard-state-recovered', 'entries-recovered']
  expect(passed).toEqual(expect.arrayContaining([...checks, 'acknowledged-on-quorum']))
  if (lacksOnly) expect(verdictsOf(report).flatMap(v => (v.result === 'pass' ? [] : (v.lacks ?? v)))).toEqual(lacksOnly)
  if (hasClock) expect(report.whyRealTime).toBeUndefined()
  expect(report.steps.filter(({missed}) => missed)).toEqual([])
  const resultOf = (title: RegExp) => report.steps.find(step => title.test(step.title))?.result
  expect(resultOf(/election/)).toBe('pass')
  expect(resultOf(/snapshot/)).toBe(hasSnapshotPoint ? 'pass' : 'not applicable')
  // A node that had not voted before the kill may have done so by the time of its first report.
  const voters = report.table.filter(({before}) => before?.vote)
  expect(voters.length).toBeGreaterThan(0)
  for (const row of voters) expect(row).toMatchObject({group: expect.stringMatching(/\/0$/), match: {result: 'same'}})
}
