import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {Home, outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'

describe('clients of a cluster in trouble', {timeout: 240_000}, () => {
  const home = new Home()
  let marks = 0

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports')
    await home.ok('topic', 'create', 'orders')
    await home.run(['produce', 'orders'], {input: 'a\nb\nc\n'})
  }, 60_000)

  afterEach(async () => {
    home.killCommands()
    await home.run(['heal'])
    await home.run(['start'])
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  it('one node that is cut off is named by status, and stops no command: another one is asked', {
    tags: 'long',
  }, async () => {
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
      const cutOff = nodes.filter((n: {detail?: string}) => n.detail === 'cut off')
      expect([health, cutOff.map((n: {id: number}) => `${n.id}`)]).toEqual(['DEGRADED', [node]])
      const shown = (await home.run(['status'], {env: {COLUMNS: '80'}})).stdout
      expect(shown).toMatch(new RegExp(`DEGRADED[^]*^n${node} .*cut off`, 'm'))
      expect((await home.ok('topic', 'ls')).stdout).toContain('orders')
      expect((await home.ok('topic', 'describe', 'orders', '--json')).stdout.trim().split('\n')).toHaveLength(3)
      expect(JSON.parse((await home.run(['produce', 'orders', '--json'], {input: 'd\n'})).stdout).records).toBe(1)
      await home.ok('topic', 'create', `made-${node}`, '--partitions', '1')
      const {acked, missing} = JSON.parse((await home.ok('load', '--for', '5s', '--json')).stdout)
      expect([acked > 0, missing]).toEqual([true, 0])
      await home.ok('heal')
    }
  })

  it('link set with one node alone means all its links, both ways', async () => {
    await home.ok('link', 'set', '2', '--latency', '20ms')
    const links = (await home.ok('link', 'ls', '--json')).stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    const slow = links.filter(({faults, from}) => faults.length > 0 && from !== 'clients')
    expect(slow.map(({from, to}) => `${from}-${to}`).sort()).toEqual(['1-2', '2-1', '2-3', '3-2'])
  })

  it.each(['partition', 'pause'])('%s --leader: a load and a member of a group go on with the next leader', {
    tags: 'long',
  }, async verb => {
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

  it('a load without a quorum has proven nothing: unknown', async () => {
    await home.ok('kill', '1', '2')
    const {code, stderr} = await home.run(['load', '--for', '1s'])
    expect([code, stderr]).toEqual([3, expect.stringContaining('The load proved nothing: ')])
  })

  it('consume waits for a cluster that comes back', async () => {
    await home.ok('kill', '--majority')
    const reading = home.start(['consume', 'orders', '--from-beginning', '--max', '3', '--timeout', '60s'])
    const read = outcome(reading)
    await home.ok('start')
    expect(await read).toMatchObject({code: 0, stdout: expect.stringMatching(/^(.\n){3}$/)})
  })

  it('consume makes no topic, and ends when nothing has come for --timeout', async () => {
    const missing = await home.run(['consume', 'order', '--max', '1'])
    expect([missing.code, missing.stderr]).toEqual([
      5,
      expect.stringMatching(/^Topic order does not exist\. Did you mean: orders/),
    ])
    expect((await home.ok('topic', 'ls', '--json')).stdout).not.toContain('"order"')
    const short = await home.run(['consume', 'orders', '--max', '1', '--timeout', '1s'])
    expect([short.code, short.stderr]).toEqual([
      3,
      expect.stringMatching(/^Received 0 of 1 records, then nothing for 1.0 s/),
    ])
    expect((await home.ok('consume', 'orders', '--from-beginning', '--timeout', '1s')).stdout).toMatch(/^a$/m)
  })

  it('--timeout: who does not answer, or is not up, is waited for no longer', async () => {
    const late = await home.run(['cluster', 'up', '-c', 'late', '--new-ports', '--timeout', '50ms'])
    expect([late.code, late.stderr]).toEqual([3, 'late did not start within 50 ms: nothing was left running.\n'])
    expect((await home.ok('cluster', 'ls', '--json')).stdout).not.toMatch(/"late","state":"(up|starting)"/)
    const {pid} = JSON.parse(readFileSync(join(home.clusters, 'default', 'supervisor.json'), 'utf8'))
    process.kill(pid, 'SIGSTOP')
    try {
      for (const command of ['status', 'heal', 'cluster down']) {
        const silent = await home.run([...command.split(' '), '--timeout', '500ms'])
        expect([command, silent.code, silent.stderr]).toEqual([
          command,
          3,
          expect.stringMatching(/^the supervisor: no response within 500 ms/),
        ])
      }
    } finally {
      process.kill(pid, 'SIGCONT')
    }
  })

  it('consume waits for no cluster whose files were deleted', async () => {
    const readers = [[], ['--group', 'watch']].map(how => home.start(['consume', 'orders', '--from-beginning', ...how]))
    const ended = readers.map(outcome)
    await Promise.all(readers.map(reader => once(reader.stdout!, 'data')))
    await home.ok('cluster', 'purge', '--yes')
    for (const reader of await Promise.all(ended))
      expect(reader).toMatchObject({code: 5, stderr: expect.stringContaining('Cluster default is gone')})
  })
})
