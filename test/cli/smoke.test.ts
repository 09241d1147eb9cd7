import {afterAll, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

describe('smoke tests on real processes', () => {
  const home = new Home()
  afterAll(() => home.remove())

  it('cluster up, kill --leader, wal dump: a record survives the failover, and is on disk', async () => {
    const status = async () => JSON.parse((await home.ok('cluster', 'status', '--json')).stdout)
    await home.ok('cluster', 'up', '--new-ports')
    await home.ok('topic', 'create', 'orders', '--partitions', '1')
    expect(await home.run(['produce', 'orders'], {input: 'first-order\n'})).toMatchObject({code: 0})
    const before = await status()

    await home.ok('kill', '--leader')
    const after = await status()
    expect(after.health).toBe('DEGRADED')
    expect(after.leaderTerm).toBeGreaterThan(before.leaderTerm)

    expect((await home.ok('consume', 'orders', '--from-beginning', '--max', '1')).stdout).toContain('first-order')
    const dump = await home.ok('wal', 'dump', String(after.leader), '-t', 'orders')
    expect(dump.stdout).toMatch(/Entry.*1 record/)
    const nodesOf = async (...args: string[]): Promise<number[]> => {
      const lines = (await home.ok(...args, '--json')).stdout.trim().split('\n')
      return [...new Set<number>(lines.map(line => JSON.parse(line).node))]
    }
    expect(await nodesOf('wal', 'ls', '--leader')).toEqual([after.leader])
    // The killed node is a follower whose files can be read.
    expect(await nodesOf('hardstate', '--history', '--followers')).toEqual([1, 2, 3].filter(n => n !== after.leader))
    await home.ok('cluster', 'down')
    expect(await nodesOf('wal', 'dump', '--brokers')).toEqual([1, 2, 3])
  })

  it('verify recovery fails a broker that forgets its HardState', async () => {
    const done = await home.run([
      'verify',
      'recovery',
      '--seed',
      '1',
      '--plant',
      'ignore-hardstate',
      '--fail-fast',
      '--json',
    ])
    expect(done.code, done.stderr).toBe(1)
    const report: Report = JSON.parse(done.stdout)
    expect(verdictsOf(report).find(verdict => verdict.result === 'fail')?.check).toBe('hard-state-recovered')
  })
})
