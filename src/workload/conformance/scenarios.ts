import {UsageError} from '../../base/errors.ts'
import {WireError} from '../../formats/kafka/wire.ts'
import {CALLS} from './calls.ts'
import {type Asker, Wrong} from './client.ts'
import {changeConfigs} from './configs.ts'
import {belong} from './groups.ts'
import {movePartition, stopLeader, writeWithoutLeader} from './leaders.ts'
import {changeProtocol, comeAndGo} from './rebalances.ts'
import {repeat, writeAndRead, writePromptly, writeTooMuch, writeUnanswered, writeUnfit} from './records.ts'
import {outliveAll} from './restart.ts'
import type {Visited} from './target.ts'
import {changeTopic, createTopic, createWrongly, deleteTopic, turnPages} from './topics.ts'
import {commitOffsets, transact} from './transactions.ts'
import {changeUsers} from './users.ts'

/** What a user may want of a new topic. Each is begun anew, so that a seed can do with one of them. */
export interface Scene {
  name: string
  /** What the topic is created with. */
  configs?: Record<string, number | string>
  /** How long it may take, where 3 s are too few. */
  withinMs?: number
  run(asker: Asker, visited: Visited): Promise<void>
}

export const SCENES: readonly Scene[] = [
  {
    name: 'topics come and go',
    run: async (asker, {topic}) => {
      await createWrongly(asker, topic)
      await changeTopic(asker, topic)
      await turnPages(asker, topic)
      await deleteTopic(asker, topic)
    },
  },
  {
    name: 'records come and go',
    run: async (asker, {topic}) => {
      await writeAndRead(asker, topic)
      await writeUnanswered(asker, topic)
    },
  },
  {
    name: 'configurations are changed',
    run: async (asker, {topic}) => {
      await changeConfigs(asker, topic)
      await writeTooMuch(asker, topic)
      await writeUnfit(asker, topic)
    },
  },
  {
    name: 'batches are repeated',
    run: async (asker, {topic}) => {
      await repeat(asker, topic)
      await look(asker, topic)
    },
  },
  {name: 'transactions end', run: (asker, {topic}) => transact(asker, topic)},
  {name: 'a classic group rebalances', run: (asker, {topic}) => belong(asker, topic)},
  {name: 'consumers come and go', withinMs: 60_000, run: (asker, visited) => comeAndGo(asker, visited, 'uniform')},
  {name: 'consumers share by range', withinMs: 60_000, run: (asker, visited) => comeAndGo(asker, visited, 'range')},
  {name: 'a group changes its protocol', withinMs: 20_000, run: changeProtocol},
  {
    name: 'a leader is killed',
    // Its writes are timed, and one that begins a new segment needs three syncs more.
    configs: {'segment.bytes': 1024 * 1024},
    run: async (asker, {nodes, topic}) => {
      await writePromptly(asker, topic)
      await writeWithoutLeader(asker, topic, nodes)
    },
  },
  {name: 'a leader is stopped', withinMs: 10_000, run: stopLeader},
  {name: 'a partition is moved', withinMs: 10_000, run: movePartition},
  {name: 'quotas, passwords and ACLs', run: changeUsers},
  {
    name: 'offsets in transactions',
    withinMs: 10_000,
    run: (asker, {topic}) => commitOffsets(asker, topic),
  },
  {name: 'all nodes die, and remember', withinMs: 30_000, run: outliveAll},
]

export function sceneNamed(name: string): Scene {
  const scene = SCENES.find(one => one.name === name)
  if (!scene) throw new UsageError(`Unknown conformance test case "${name}".`)
  return scene
}

/**
 * A new user comes to a cluster at rest. What it has is its alone, so each answer is known beforehand, whatever has
 * happened to the cluster. Settles to the first answer that is wrong or late; undefined: all were right.
 */
export async function visit(asker: Asker, scene: Scene, visited: Visited): Promise<string | undefined> {
  try {
    await createTopic(asker, visited.topic, scene.configs)
    await scene.run(asker, visited)
    return undefined
  } catch (error) {
    if (error instanceof Wrong) return error.message
    if (error instanceof WireError) return `a response cannot be decoded: ${error.message}`
    throw error
  }
}

async function look(asker: Asker, topic: string): Promise<void> {
  const controllers = new Set<number>()
  for (const node of asker.nodes) {
    const cluster = await asker.ask(CALLS.DescribeCluster, {endpointType: 1}, asker.to(node))
    const brokers = cluster.brokers.map(b => b.brokerId).sort()
    asker.same(`the cluster by n${node}`, [cluster.errorCode, brokers], [0, [...asker.nodes].sort()])
    controllers.add(cluster.controllerId)
  }
  // In KRaft mode Kafka names a random broker.
  if (!asker.foreign) asker.same('brokers that are named as the controller', [controllers.size], [1])
  const {leader, replicas} = await asker.partition(topic, 0)
  for (const node of replicas) {
    const asked = {topics: [{topic, partitions: [0]}]}
    const {results} = await asker.ask(CALLS.DescribeLogDirs, asked, asker.to(node))
    const logs = results[0].topics.flatMap(t =>
      t.partitions.map(p => [p.partitionIndex, p.partitionSize > 0, p.offsetLag]),
    )
    // The partition has no records, but a Raft log is never empty.
    asker.same(`the log of ${topic}/0 on n${node}, led by n${leader}`, logs, [[0, !asker.foreign, 0]])
  }
  const {topics} = await asker.ask(CALLS.ListPartitionReassignments, {topics: null, timeoutMs: 100})
  asker.same('reassignments', topics, [])
}
