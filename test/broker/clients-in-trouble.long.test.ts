import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {Home, outcome} from '../helpers/chronik.ts'
import {commandsOf, errorOf} from '../helpers/cluster-commands.ts'
import {until} from '../helpers/nodes.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {sampled} from '../helpers/sized.ts'

const home = new Home()
const {refusal} = commandsOf(home)

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports')
  await home.ok('topic', 'create', 'orders')
  await home.run(['produce', 'orders'], {input: 'a\nb\nc\n'})
})

afterEach(async () => {
  home.killCommands()
  await home.run(['heal'])
  await home.run(['start'])
})

afterAll(() => home.remove(), 60_000)

const slow = sampledTests()

describe('clients of a cluster in trouble', {timeout: 240_000}, () => {
  let marks = 0

  slow('one node that is cut off is named by status, and stops no command: another one is asked', async () => {
    for (const node of ['1', '2']) {
      await home.ok('partition', node)
      // It may have led the metadata group: then the others need a moment to elect another leader.
      const {health, nodes} = await until(
        async () => {
          const status = JSON.parse((await home.ok('status', '--json')).stdout)
          return status.health === 'NO LEADER' ? undefined : status
        },
        {what: 'a leader among the others', withinMs: 10_000},
      )
      const flagged = nodes.filter((n: {detail?: string}) => n.detail)
      expect([health, flagged.map((n: {id: number}) => `${n.id}`)]).toEqual(['DEGRADED', [node]])
      const shown = (await home.run(['status'], {env: {COLUMNS: '80'}})).stdout
      expect(shown).toMatch(new RegExp(`DEGRADED[^]*^n${node} .*${flagged[0].detail}`, 'm'))
      expect((await home.ok('topic', 'ls')).stdout).toContain('orders')
      expect((await home.ok('topic', 'describe', 'orders', '--json')).stdout.trim().split('\n')).toHaveLength(3)
      expect(JSON.parse((await home.run(['produce', 'orders', '--json'], {input: 'd\n'})).stdout).records).toBe(1)
      await home.ok('topic', 'create', `made-${node}`, '--partitions', '1')
      const {acked, missing} = JSON.parse((await home.ok('load', '--for', '5s', '--json')).stdout)
      expect([acked > 0, missing]).toEqual([true, 0])
      await home.ok('heal')
    }
  })

  it.each(
    sampled(['partition', 'pause']),
  )('%s --leader: a load and a member of a group go on with the next leader', async verb => {
    const mark = `${verb}-${++marks}`
    await home.ok('mark', mark)
    const load = home.start(['load', '--json'])
    const totals = outcome(load)
    const told = (what: string, name: string, withinMs: number) =>
      until(
        async () => {
          const lines = (await home.ok('events', '--json', '--since', mark)).stdout.trim().split('\n')
          return lines.map(line => JSON.parse(line)).find(({kind, data}) => kind === 'load' && data[name] > 0)
        },
        {what, withinMs, everyMs: 200},
      )
    // This wait includes the start of the command, whose speed is not tested here.
    await told('the first writes', 'acked', 60_000)
    const member = home.start(['consume', 'load', '--group', mark])
    try {
      const partitions = new Set<string>()
      // `load-3f2a.PARTITION.NUMBER`
      member.stdout?.on('data', text => {
        for (const [, partition] of `${text}`.matchAll(/\.(\d)\.\d+$/gm)) partitions.add(partition)
      })
      const reads = () => until(async () => partitions.size === 3 || undefined, {what: 'records', withinMs: 25_000})
      await reads()
      await home.ok(verb, '--leader', '-t', 'load')
      await told('writes go on before the fault is healed', 'stoodMs', 10_000)
      partitions.clear()
      await reads()
    } finally {
      member.kill('SIGINT')
      load.kill('SIGINT')
    }
    expect(JSON.parse((await totals).stdout)).toMatchObject({missing: 0, whole: true})
  })

  slow('link set with one node alone means all its links, both ways', async () => {
    await home.ok('link', 'set', '2', '--latency', '20ms')
    const links = (await home.ok('link', 'ls', '--json')).stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    const slow = links.filter(({faults, from}) => faults.length > 0 && from !== 'clients')
    expect(slow.map(({from, to}) => `${from}-${to}`).sort()).toEqual(['1-2', '2-1', '2-3', '3-2'])
  })

  slow('consume waits for a cluster that comes back', async () => {
    await home.ok('kill', '--majority')
    const reading = home.start(['consume', 'orders', '--from-beginning', '--max', '3', '--timeout', '60s'])
    const read = outcome(reading)
    await home.ok('start')
    expect(await read).toMatchObject({code: 0, stdout: expect.stringMatching(/^(.\n){3}$/)})
  })

  slow('consume makes no topic, and ends when nothing has come for --timeout', async () => {
    expect(await refusal('consume order --max 1')).toMatchObject({
      code: 'CHRONIK_NO_TOPIC',
      exitCode: 5,
      message: expect.stringContaining('orders'),
    })
    expect((await home.ok('topic', 'ls', '--json')).stdout).not.toContain('"order"')
    expect(await refusal('consume orders --max 1 --timeout 1s')).toMatchObject({code: 'CHRONIK_TIMEOUT', exitCode: 3})
    expect((await home.ok('consume', 'orders', '--from-beginning', '--timeout', '1s')).stdout).toMatch(/^a$/m)
  })

  slow('--timeout: who does not answer, or is not up, is waited for no longer', async () => {
    const timeout = {code: 'CHRONIK_TIMEOUT', exitCode: 3}
    expect(await refusal('cluster up -c late --new-ports --timeout 50ms')).toMatchObject(timeout)
    expect((await home.ok('cluster', 'ls', '--json')).stdout).not.toMatch(/"late","state":"(up|starting)"/)
    const {pid} = JSON.parse(readFileSync(join(home.clusters, 'default', 'supervisor.json'), 'utf8'))
    process.kill(pid, 'SIGSTOP')
    try {
      for (const command of ['status', 'heal', 'cluster down'])
        expect(await refusal(`${command} --timeout 500ms`), command).toMatchObject(timeout)
    } finally {
      process.kill(pid, 'SIGCONT')
    }
  })

  slow('consume waits for no cluster whose files were deleted', async () => {
    const readers = [[], ['--group', 'watch']].map(how =>
      home.start(['consume', 'orders', '--from-beginning', '--json', ...how]),
    )
    const ended = readers.map(outcome)
    await Promise.all(readers.map(reader => once(reader.stdout!, 'data')))
    await home.ok('cluster', 'purge', '--yes')
    for (const reader of await Promise.all(ended))
      expect(errorOf(reader)).toMatchObject({code: 'CHRONIK_NO_CLUSTER', exitCode: 5})
  })
})
