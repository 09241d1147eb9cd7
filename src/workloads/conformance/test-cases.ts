import {UsageError} from '../../base/errors.ts'
import {WireError} from '../../protocol/kafka/wire.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {changeConfigs} from './configs.ts'
import {classicGroupLifecycle} from './groups.ts'
import {movePartition, stopLeader, writeWithoutLeader} from './leaders.ts'
import {changeProtocol, joinAndLeave} from './rebalances.ts'
import {
  retryIdempotently,
  writeAndRead,
  writeInvalid,
  writeOversized,
  writePromptly,
  writeWithoutAcks,
} from './records.ts'
import {restartCluster} from './restart.ts'
import type {ConformanceTarget} from './target.ts'
import {changeTopic, createInvalid, createTopic, deleteTopic, paginate} from './topics.ts'
import {commitOffsets, transact} from './transactions.ts'
import {changeUsers} from './users.ts'

/** A test case on a new topic. Test cases are independent, so a seed can run just one. */
export interface TestCase {
  name: string
  /** The topic's configs. */
  configs?: Record<string, number | string>
  /** Its time limit, if 3 s is too short. */
  withinMs?: number
  run(client: CheckingClient, target: ConformanceTarget): Promise<void>
}

export const TEST_CASES: readonly TestCase[] = [
  {
    name: 'topics come and go',
    run: async (client, {topic}) => {
      await createInvalid(client, topic)
      await changeTopic(client, topic)
      await paginate(client, topic)
      await deleteTopic(client, topic)
    },
  },
  {
    name: 'records come and go',
    run: async (client, {topic}) => {
      await writeAndRead(client, topic)
      await writeWithoutAcks(client, topic)
    },
  },
  {
    name: 'configurations are changed',
    run: async (client, {topic}) => {
      await changeConfigs(client, topic)
      await writeOversized(client, topic)
      await writeInvalid(client, topic)
    },
  },
  {
    name: 'batches are repeated',
    run: async (client, {topic}) => {
      await retryIdempotently(client, topic)
      await describeCluster(client, topic)
    },
  },
  {name: 'transactions end', run: (client, {topic}) => transact(client, topic)},
  {name: 'a classic group rebalances', run: (client, {topic}) => classicGroupLifecycle(client, topic)},
  {name: 'consumers come and go', withinMs: 60_000, run: (client, target) => joinAndLeave(client, target, 'uniform')},
  {name: 'consumers share by range', withinMs: 60_000, run: (client, target) => joinAndLeave(client, target, 'range')},
  {name: 'a group changes its protocol', withinMs: 20_000, run: changeProtocol},
  {
    name: 'a leader is killed',
    // Its writes are timed, and rolling a segment costs three extra syncs.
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
  {name: 'all nodes die, and remember', withinMs: 30_000, run: restartCluster},
]

export function testCaseNamed(name: string): TestCase {
  const testCase = TEST_CASES.find(one => one.name === name)
  if (!testCase) throw new UsageError(`Unknown conformance test case "${name}".`)
  return testCase
}

/**
 * Runs a test case on an idle cluster. It uses only its own topics and groups, so every response is predictable
 * whatever faults came before. Resolves to the first wrong or late response, or undefined if all were correct.
 */
export async function runTestCase(
  client: CheckingClient,
  testCase: TestCase,
  target: ConformanceTarget,
): Promise<string | undefined> {
  try {
    await createTopic(client, target.topic, testCase.configs)
    await testCase.run(client, target)
    return undefined
  } catch (error) {
    if (error instanceof ConformanceFailure) return error.message
    if (error instanceof WireError) return `a response cannot be decoded: ${error.message}`
    throw error
  }
}

async function describeCluster(client: CheckingClient, topic: string): Promise<void> {
  const controllers = new Set<number>()
  for (const node of client.nodes) {
    const cluster = await client.ask(CALLS.DescribeCluster, {endpointType: 1}, client.to(node))
    const brokers = cluster.brokers.map(b => b.brokerId).sort()
    client.expectEqual(`the cluster by n${node}`, [cluster.errorCode, brokers], [0, [...client.nodes].sort()])
    controllers.add(cluster.controllerId)
  }
  // In KRaft mode Kafka names a random broker.
  if (client.differs('one-controller'))
    client.expectEqual('brokers that are named as the controller', [controllers.size], [1])
  const {leader, replicas} = await client.partition(topic, 0)
  for (const node of replicas) {
    const asked = {topics: [{topic, partitions: [0]}]}
    const {results} = await client.ask(CALLS.DescribeLogDirs, asked, client.to(node))
    const logs = results[0].topics.flatMap(t =>
      t.partitions.map(p => [p.partitionIndex, p.partitionSize > 0, p.offsetLag]),
    )
    // The partition has no records, but a Raft log is never empty.
    client.expectEqual(`the log of ${topic}/0 on n${node}, led by n${leader}`, logs, [
      [0, client.differs('nonempty-logs'), 0],
    ])
  }
  const {topics} = await client.ask(CALLS.ListPartitionReassignments, {topics: null, timeoutMs: 100})
  client.expectEqual('reassignments', topics, [])
}
