import {UsageError} from '../../base/errors.ts'
import {WireError} from '../../formats/kafka/wire.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, Wrong} from './client.ts'
import {changeConfigs} from './configs.ts'
import {belong} from './groups.ts'
import {movePartition, stopLeader, writeWithoutLeader} from './leaders.ts'
import {changeProtocol, comeAndGo} from './rebalances.ts'
import {repeat, writeAndRead, writePromptly, writeTooMuch, writeUnanswered, writeUnfit} from './records.ts'
import {outliveAll} from './restart.ts'
import type {ConformanceTarget} from './target.ts'
import {changeTopic, createTopic, createWrongly, deleteTopic, turnPages} from './topics.ts'
import {commitOffsets, transact} from './transactions.ts'
import {changeUsers} from './users.ts'

/** What a user may want of a new topic. Each is begun anew, so that a seed can do with one of them. */
export interface TestCase {
  name: string
  /** What the topic is created with. */
  configs?: Record<string, number | string>
  /** How long it may take, where 3 s are too few. */
  withinMs?: number
  run(client: CheckingClient, target: ConformanceTarget): Promise<void>
}

export const SCENES: readonly TestCase[] = [
  {
    name: 'topics come and go',
    run: async (client, {topic}) => {
      await createWrongly(client, topic)
      await changeTopic(client, topic)
      await turnPages(client, topic)
      await deleteTopic(client, topic)
    },
  },
  {
    name: 'records come and go',
    run: async (client, {topic}) => {
      await writeAndRead(client, topic)
      await writeUnanswered(client, topic)
    },
  },
  {
    name: 'configurations are changed',
    run: async (client, {topic}) => {
      await changeConfigs(client, topic)
      await writeTooMuch(client, topic)
      await writeUnfit(client, topic)
    },
  },
  {
    name: 'batches are repeated',
    run: async (client, {topic}) => {
      await repeat(client, topic)
      await look(client, topic)
    },
  },
  {name: 'transactions end', run: (client, {topic}) => transact(client, topic)},
  {name: 'a classic group rebalances', run: (client, {topic}) => belong(client, topic)},
  {name: 'consumers come and go', withinMs: 60_000, run: (client, target) => comeAndGo(client, target, 'uniform')},
  {name: 'consumers share by range', withinMs: 60_000, run: (client, target) => comeAndGo(client, target, 'range')},
  {name: 'a group changes its protocol', withinMs: 20_000, run: changeProtocol},
  {
    name: 'a leader is killed',
    // Its writes are timed, and one that begins a new segment needs three syncs more.
    configs: {'segment.bytes': 1024 * 1024},
    run: async (client, {nodes, topic}) => {
      await writePromptly(client, topic)
      await writeWithoutLeader(client, topic, nodes)
    },
  },
  {name: 'a leader is stopped', withinMs: 10_000, run: stopLeader},
  {name: 'a partition is moved', withinMs: 10_000, run: movePartition},
  {name: 'quotas, passwords and ACLs', run: changeUsers},
  {
    name: 'offsets in transactions',
    withinMs: 10_000,
    run: (client, {topic}) => commitOffsets(client, topic),
  },
  {name: 'all nodes die, and remember', withinMs: 30_000, run: outliveAll},
]

export function sceneNamed(name: string): TestCase {
  const scene = SCENES.find(one => one.name === name)
  if (!scene) throw new UsageError(`Unknown conformance test case "${name}".`)
  return scene
}

/**
 * A new user comes to a cluster at rest. What it has is its alone, so each answer is known beforehand, whatever has
 * happened to the cluster. Settles to the first answer that is wrong or late; undefined: all were right.
 */
export async function runTestCase(
  client: CheckingClient,
  scene: TestCase,
  target: ConformanceTarget,
): Promise<string | undefined> {
  try {
    await createTopic(client, target.topic, scene.configs)
    await scene.run(client, target)
    return undefined
  } catch (error) {
    if (error instanceof Wrong) return error.message
    if (error instanceof WireError) return `a response cannot be decoded: ${error.message}`
    throw error
  }
}

async function look(client: CheckingClient, topic: string): Promise<void> {
  const controllers = new Set<number>()
  for (const node of client.nodes) {
    const cluster = await client.ask(CALLS.DescribeCluster, {endpointType: 1}, client.to(node))
    const brokers = cluster.brokers.map(b => b.brokerId).sort()
    client.same(`the cluster by n${node}`, [cluster.errorCode, brokers], [0, [...client.nodes].sort()])
    controllers.add(cluster.controllerId)
  }
  // In KRaft mode Kafka names a random broker.
  if (!client.foreign) client.same('brokers that are named as the controller', [controllers.size], [1])
  const {leader, replicas} = await client.partition(topic, 0)
  for (const node of replicas) {
    const asked = {topics: [{topic, partitions: [0]}]}
    const {results} = await client.ask(CALLS.DescribeLogDirs, asked, client.to(node))
    const logs = results[0].topics.flatMap(t =>
      t.partitions.map(p => [p.partitionIndex, p.partitionSize > 0, p.offsetLag]),
    )
    // The partition has no records, but a Raft log is never empty.
    client.same(`the log of ${topic}/0 on n${node}, led by n${leader}`, logs, [[0, !client.foreign, 0]])
  }
  const {topics} = await client.ask(CALLS.ListPartitionReassignments, {topics: null, timeoutMs: 100})
  client.same('reassignments', topics, [])
}
