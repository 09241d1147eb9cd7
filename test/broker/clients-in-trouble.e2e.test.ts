import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {outcome} from '../helpers/chronik.ts'
import {home} from './clients-in-trouble.setup.ts'

describe('clients of a cluster in trouble', {timeout: 240_000}, () => {
  it('link set with one node alone means all its links, both ways', async () => {
    await home.ok('link', 'set', '2', '--latency', '20ms')
    const links = (await home.ok('link', 'ls', '--json')).stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    const slow = links.filter(({faults, from}) => faults.length > 0 && from !== 'clients')
    expect(slow.map(({from, to}) => `${from}-${to}`).sort()).toEqual(['1-2', '2-1', '2-3', '3-2'])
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
