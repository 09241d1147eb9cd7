import {existsSync, readdirSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {rolesOf} from '../../../../src/base/contracts/layout.ts'
import {readSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {FakeCluster} from './fake-cluster.ts'

async function clusterOf(...args: Parameters<typeof FakeCluster.of>): Promise<FakeCluster> {
  const cluster = await FakeCluster.of(...args)
  onTestFinished(() => rmSync(cluster.dir, {recursive: true}))
  return cluster
}

const storedIds = ({dir}: FakeCluster) => readSpec(dir)?.nodes.map(n => n.id)

describe('add', () => {
  it('gives a static quorum a broker without a vote, which can be removed', async () => {
    const cluster = await clusterOf('kafka', 3, {a: [1, 2, 3]})
    await cluster.change().add()
    const stored = readSpec(cluster.dir) ?? {}
    expect([rolesOf(stored, 3), rolesOf(stored, 4)]).toEqual([['broker', 'controller'], ['broker']])
    expect(cluster.calls).toEqual(['start 4'])
    await cluster.change().remove(4)
    expect(readSpec(cluster.dir)?.addedBrokers).toBeUndefined()
    await cluster.change().add()
    expect(storedIds(cluster)).toEqual([1, 2, 3, 5])
  })

  it('moves a share of the replicas on request', async () => {
    const cluster = await clusterOf('nats', 3, {a: [1, 2, 3], b: [1, 2, 3], c: [1, 2, 3], d: [1, 2, 3]})
    await cluster.change().add(true)
    expect(Object.values(cluster.topics).flat().sort().join('')).toBe('111222333444')
  })

  it('does not wait for a topic that was created again on both nodes', async () => {
    const cluster = await clusterOf('nats', 3, {a: [1, 2, 3]})
    cluster.onCall = call => call.startsWith('move') && cluster.recreate('a', [2, 3, 4])
    await cluster.change().add(true)
    expect(cluster.calls).toEqual(['start 4', 'move a 3>4'])
  })

  it('refuses a tenth node', async () => {
    await expect((await clusterOf('nats', 9, {})).change().add()).rejects.toMatchObject({code: 'CHRONIK_CLUSTER_SIZE'})
  })
})

describe('remove', () => {
  it('moves the replicas, stops the node, removes it and keeps its data', async () => {
    const cluster = await clusterOf('nats', 4, {a: [1, 2, 3], b: [1, 3, 4]})
    expect((await cluster.change().remove(2)).did).toMatchObject([{node: 2, effect: 'removed'}])
    expect(cluster.calls).toEqual(['move a 2>4', 'stop 2', 'remove 2'])
    expect(storedIds(cluster)).toEqual([1, 3, 4])
    expect(readdirSync(join(cluster.dir, 'aside'))).toHaveLength(1)
  })

  it('keeps the node while a new copy is incomplete, and continues when it is repeated', async () => {
    const cluster = await clusterOf('nats', 4, {a: [1, 2, 3]})
    cluster.stalled.add(4)
    cluster.withinMs = 50
    await expect(cluster.change().remove(2)).rejects.toMatchObject({code: 'CHRONIK_TIMEOUT'})
    expect(cluster.calls).toEqual(['move a 2>4'])
    cluster.stalled.clear()
    cluster.withinMs = 10_000
    await cluster.change().remove(2)
    expect(cluster.topics).toEqual({a: [1, 3, 4]})
  })

  it.each(['move a 2>4', 'stop 2'])('can be repeated after an interruption at %s', async at => {
    const cluster = await clusterOf('nats', 4, {a: [1, 2, 3]})
    cluster.onCall = call => {
      cluster.isCancelled = call === at
    }
    await expect(cluster.change().remove(2)).rejects.toMatchObject({code: 'CHRONIK_GIVEN_UP'})
    cluster.isCancelled = false
    await cluster.change().remove(2)
    expect(cluster.calls).toEqual(['move a 2>4', 'stop 2', 'remove 2'])
  })

  it('starts the node again for a topic that was created on it at the last moment', async () => {
    const cluster = await clusterOf('nats', 4, {a: [1]})
    cluster.onCall = call => {
      if (call === 'stop 2') cluster.topics.late ??= [2]
    }
    await cluster.change().remove(2)
    expect(cluster.calls).toEqual(['stop 2', 'start 2', 'move late 2>3', 'stop 2', 'remove 2'])
  })
})

describe('replace', () => {
  it('moves an only copy away first', async () => {
    const cluster = await clusterOf('kafka', 3, {a: [1, 2, 3], b: [2]})
    const before = cluster.spec.nodes[1].directoryId
    await cluster.change().replace(2)
    expect(cluster.calls).toEqual(['move b 2>1', 'stop 2', 'start 2'])
    expect(readSpec(cluster.dir)?.nodes[1].directoryId).not.toBe(before)
  })

  it('keeps the disk if another replica falls behind as the node stops', async () => {
    const cluster = await clusterOf('kafka', 3, {a: [1, 2, 3]})
    cluster.withinMs = 200
    cluster.onCall = () => cluster.stalled.add(3)
    await expect(cluster.change().replace(2)).rejects.toMatchObject({code: 'CHRONIK_TIMEOUT'})
    expect(cluster.calls).toEqual(['stop 2'])
    expect(existsSync(join(cluster.dir, 'aside'))).toBe(false)
  })
})

it.each([
  ['remove', 'a voter of a static quorum', 'kafka', 3, [1], 0, 'CHRONIK_STATIC_QUORUM'],
  ['remove', 'one of the last two servers', 'nats', 2, [1], 0, 'CHRONIK_CLUSTER_SIZE'],
  ['remove', 'a node that the quorum needs', 'nats', 3, [1], 3, 'CHRONIK_NO_QUORUM'],
  ['remove', 'a replica without another place', 'nats', 3, [1, 2, 3], 0, 'CHRONIK_NO_PLACE'],
  ['remove', 'the only copy, which is down', 'nats', 4, [2], 2, 'CHRONIK_NO_QUORUM'],
  ['replace', 'the only node', 'kafka', 1, [1], 0, 'CHRONIK_NO_QUORUM'],
  ['replace', 'the only copy, which is down', 'kafka', 3, [2], 2, 'CHRONIK_NO_QUORUM'],
  ['replace', 'a replica while another is down', 'kafka', 5, [1, 2, 3], 3, 'CHRONIK_NO_QUORUM'],
] as const)('%s refuses %s, and changes nothing', async (verb, _, engine, nodes, replicas, down, code) => {
  const cluster = await clusterOf(engine, nodes, {a: [...replicas]})
  const before = readSpec(cluster.dir)
  cluster.setState(down, 'stopped')
  await expect(cluster.change()[verb](Math.min(2, nodes))).rejects.toMatchObject({code})
  expect([cluster.calls, readSpec(cluster.dir)]).toEqual([[], before])
})
