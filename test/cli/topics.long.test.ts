import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('topics, produce and consume from the command line', {timeout: 60_000}, () => {
  const home = new Home()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports')
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  it('a topic that is deleted is gone from the list, and its name can be used again', async () => {
    await home.ok('topic', 'create', 'short')
    await home.ok('topic', 'delete', 'short')
    expect((await home.ok('topic', 'ls')).stdout).not.toContain('short')
    await home.ok('topic', 'create', 'short', '--partitions', '2')
    expect((await home.ok('topic', 'describe', 'short', '--json')).stdout.trim().split('\n')).toHaveLength(2)
  })

  it('consume: who reads next in the group goes on behind the last record that was printed, and waits for nobody that has left', async () => {
    await home.ok('topic', 'create', 'shared', '--partitions', '1')
    await home.run(['produce', 'shared'], {input: 'a\nb\nc\nd\n'})
    const read = () => home.ok('consume', 'shared', '--group', 'g', '--from-beginning', '--max', '2')
    expect((await read()).stdout).toBe('a\nb\n')
    const before = performance.now()
    expect((await read()).stdout).toBe('c\nd\n')
    // A member that only went away is waited for until its session of 10 s ends.
    expect(performance.now() - before).toBeLessThan(9_000)
  })

  it('the commands that read files take selectors, also on a stopped cluster', async () => {
    const run = async (words: string) => (await home.ok(...words.split(' '), '-c', 'read', '--json')).stdout
    const nodesOf = async (words: string): Promise<number[]> => {
      const lines = (await run(words)).trim().split('\n')
      return [...new Set<number>(lines.map(line => JSON.parse(line).node))]
    }
    await run('cluster up --new-ports')
    await run('kill --leader')
    const {leader, health} = JSON.parse(await run('status'))
    expect(health).toBe('DEGRADED')
    expect(await nodesOf('wal ls --leader')).toEqual([leader])
    // The killed node is a follower whose files can be read.
    expect(await nodesOf('hardstate --history --followers')).toEqual([1, 2, 3].filter(node => node !== leader))
    await run('cluster down')
    expect(await nodesOf('wal dump --brokers')).toEqual([1, 2, 3])
  })

  it("quorum describe prints the layout of Kafka's tool", async () => {
    const {clusterId} = JSON.parse((await home.ok('quorum', 'describe', '--json')).stdout)
    const status = (await home.ok('quorum', 'describe')).stdout
    expect(status).toMatch(
      /^ClusterId: {14}\S+\nLeaderId: {15}\d\nLeaderEpoch: {12}\d+\nHighWatermark: {10}\d+\nMaxFollowerLag: /,
    )
    expect(status).toContain(clusterId)
    const lines = (await home.ok('quorum', 'describe', '--replication')).stdout.trimEnd().split('\n')
    expect(lines.map(l => l.split('\t').at(-1))).toEqual(['Status', 'Leader', 'Follower', 'Follower'])
    expect(lines[1].split('\t')[1]).toMatch(/^[\w-]{22}$/)
  })
})
