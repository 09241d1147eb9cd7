import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('topics, produce and consume from the command line', {timeout: 60_000}, () => {
  const home = new Home()

  beforeAll(async () => {
    // With the normal timing, a stall of 150 ms can replace the leader that a test has just looked up.
    await home.ok('cluster', 'up', '--new-ports', '--set', 'timing=calm')
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  it('lines that were produced are consumed, also after a leader was killed', async () => {
    await home.ok('topic', 'create', 'orders', '--partitions', '1')
    const first = await home.run(['produce', 'orders', '--json'], {input: 'a\nb\nc\n'})
    expect([first.code, JSON.parse(first.stdout).records]).toEqual([0, 3])
    const {leader} = JSON.parse((await home.ok('status', '-t', 'orders', '--json')).stdout)
    const killed = await home.ok('kill', '--leader', '-t', 'orders', '--partition', '0', '--json')
    expect(JSON.parse(killed.stdout).did).toMatchObject([{node: leader}])
    const second = await home.run(['produce', 'orders', '--json'], {input: 'd\n'})
    expect([second.code, second.stderr]).toEqual([0, ''])
    const read = await home.ok('consume', 'orders', '--from-beginning', '--max', '4')
    expect(read.stdout).toBe('a\nb\nc\nd\n')
    await home.ok('start')
    const described = await home.ok('topic', 'describe', 'orders', '--json')
    expect(JSON.parse(described.stdout)).toMatchObject({
      partition: 0,
      highWatermark: 4,
      replicas: expect.arrayContaining([1, 2, 3]),
    })
  })

  it('quorum describe: what the leader says of itself and of the others is what their disks say', async () => {
    const quorum = JSON.parse((await home.ok('quorum', 'describe', '--json')).stdout)
    const live = JSON.parse((await home.ok('status', '--json')).stdout)
    expect([quorum.leader, quorum.epoch, quorum.voters.map((v: {node: number}) => v.node)]).toEqual([
      live.leader,
      live.leaderTerm,
      [1, 2, 3],
    ])
    const commits = live.nodes.map((n: {commit: number}) => n.commit)
    expect(quorum.highWatermark).toBe(Math.max(...commits) + 1)
  })

  it('selectors take what they say', async () => {
    const followers = JSON.parse((await home.ok('pause', '--followers', '--json')).stdout)
    expect(followers.did).toHaveLength(2)
    await home.ok('resume')
    const minority = JSON.parse((await home.ok('stop', '--minority', '--json')).stdout)
    expect(minority.did).toHaveLength(1)
    await home.ok('start')
  })
})
