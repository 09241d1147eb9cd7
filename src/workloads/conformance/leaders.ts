// Test cases in which a partition changes its leader.
import type {NodeId} from '../../base/ids.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {batchOf, Log} from './records.ts'
import type {ConformanceTarget, Nodes} from './target.ts'
import {reassign} from './topics.ts'

/** Several membership changes are committed in sequence, and a new replica catches up. */
const MOVED_MS = 3_000
/** A departing leader transfers leadership to a remaining replica. An election would often take longer. */
const HANDED_OVER_MS = 250

/** A leader whose process has died is replaced at once, without an election timeout. */
const ELECTED_MS = 1_500

export async function writeWithoutLeader(client: CheckingClient, topic: string, nodes: Nodes): Promise<void> {
  const {leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const {clock} = client.kafka
  await nodes.kill(leader)
  const isLate = client.deadline(ELECTED_MS)
  const [other] = replicas.filter(n => n !== leader)
  for (let isWritten = false; !isWritten; ) {
    if (isLate()) throw new ConformanceFailure(`no write for ${client.limit(ELECTED_MS)} ms without n${leader}`)
    await client.kafka.pause(10)
    const {topics} = await client.ask(CALLS.Metadata, {topics: [{name: topic}]}, client.to(other), ELECTED_MS)
    const next = topics[0].partitions.find(p => p.partitionIndex === 0)?.leaderId ?? -1
    if (next < 0 || next === leader) continue
    const done = await new Log(client, topic, 0).write(batchOf([clock.wallMs()]), {to: client.to(next)})
    isWritten = typeof done === 'string'
  }
  await nodes.start(leader)
}

/** A graceful shutdown transfers leadership, without an election timeout or a second election. */
export async function stopLeader(client: CheckingClient, {nodes, topic}: ConformanceTarget): Promise<void> {
  const {epoch, leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const log = new Log(client, topic, 0)
  client.expectEqual(
    'a write before the leader is stopped',
    await log.write(batchOf([client.kafka.clock.wallMs()])),
    'at 0',
  )
  await nodes.stop(leader)
  const others = replicas.filter(node => node !== leader)
  const served = async (): Promise<unknown> => {
    const responses = await Promise.all(others.map(node => log.read(0, {to: client.to(node), epoch: epoch + 1})))
    return responses.filter(response => typeof response === 'string')
  }
  // On Kafka the follower serves them too.
  await client.expectEventually(
    'the records of the leader of the next epoch',
    served,
    client.differs('leader-only-reads') ? ['0'] : ['0', '0'],
  )
  await nodes.start(leader)
}

/** Moves a partition with records off its leader, and to that node alone, so that it gains and loses replicas. */
export async function movePartition(client: CheckingClient, {topic}: ConformanceTarget): Promise<void> {
  const {leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const log = new Log(client, topic, 0)
  const batch = batchOf([client.kafka.clock.wallMs()])
  client.expectEqual('a write before the partition is moved', await log.write(batch), 'at 0')
  const move = async (to: NodeId[], batches: string, withinMs: number): Promise<void> => {
    client.expectEqual(`a reassignment to ${to}`, await reassign(client, topic, to), 0)
    const seen = async (): Promise<unknown> => {
      const moving = await client.ask(CALLS.ListPartitionReassignments, {topics: null, timeoutMs: MOVED_MS})
      const {topics} = await client.ask(CALLS.Metadata, {topics: [{name: topic}]}, client.any(), withinMs)
      const [{isrNodes, leaderId, replicaNodes}] = topics[0].partitions.filter(p => p.partitionIndex === 0)
      const read = to.includes(leaderId) && (await log.read(0, {to: client.to(leaderId)}))
      return {moving: moving.topics.length, replicas: replicaNodes, inSync: isrNodes.length, batches: read}
    }
    await client.expectEventually(
      'the moved partition',
      seen,
      {moving: 0, replicas: to, inSync: to.length, batches},
      withinMs,
    )
  }
  await move(
    replicas.filter(node => node !== leader),
    '0',
    HANDED_OVER_MS,
  )
  const refused = await log.write(batch, {to: client.to(leader)})
  client.expectEqual('a write to the node that led it', refused, KafkaError.NOT_LEADER_OR_FOLLOWER)
  await client.expectEventually('a write to the node that leads it now', () => log.write(batch), 'at 1')
  await move([leader], '0,1', MOVED_MS)
  await move(replicas, '0,1', MOVED_MS)
  await move([leader], '0,1', MOVED_MS)
}
