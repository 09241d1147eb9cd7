// Scenes in which a partition gets another leader.
import type {NodeId} from '../../base/ids.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, Wrong} from './client.ts'
import {batchOf, Log} from './records.ts'
import type {ConformanceTarget, Nodes} from './target.ts'
import {reassign} from './topics.ts'

/** Several changes of members are committed one after the other, and a new replica is filled. */
const MOVED_MS = 3_000
/** A leader that has to leave hands over to a replica that stays. An election would often take longer. */
const HANDED_OVER_MS = 250

/** A leader whose process is dead is replaced at once, and not after an election timeout. */
const ELECTED_MS = 1_500

export async function writeWithoutLeader(client: CheckingClient, topic: string, nodes: Nodes): Promise<void> {
  const {leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const {clock} = client.kafka
  await nodes.kill(leader)
  const isLate = client.deadline(ELECTED_MS)
  const [other] = replicas.filter(n => n !== leader)
  for (let isWritten = false; !isWritten; ) {
    if (isLate()) throw new Wrong(`no write for ${client.limit(ELECTED_MS)} ms without n${leader}`)
    await client.kafka.pause(10)
    const {topics} = await client.ask(CALLS.Metadata, {topics: [{name: topic}]}, client.to(other), ELECTED_MS)
    const next = topics[0].partitions.find(p => p.partitionIndex === 0)?.leaderId ?? -1
    if (next < 0 || next === leader) continue
    const done = await new Log(client, topic, 0).write(batchOf([clock.wallMs()]), {to: client.to(next)})
    isWritten = typeof done === 'string'
  }
  await nodes.start(leader)
}

/** A node that is asked to end hands over what it leads: nobody waits for an election timeout, or has to vote twice. */
export async function stopLeader(client: CheckingClient, {nodes, topic}: ConformanceTarget): Promise<void> {
  const {epoch, leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const log = new Log(client, topic, 0)
  client.same('a write before the leader is stopped', await log.write(batchOf([client.kafka.clock.wallMs()])), 'at 0')
  await nodes.stop(leader)
  const others = replicas.filter(node => node !== leader)
  const served = async (): Promise<unknown> => {
    const responses = await Promise.all(others.map(node => log.read(0, {to: client.to(node), epoch: epoch + 1})))
    return responses.filter(response => typeof response === 'string')
  }
  // On Kafka the follower serves them too.
  await client.soon('the records of the leader of the next epoch', served, client.foreign ? ['0', '0'] : ['0'])
  await nodes.start(leader)
}

/** A partition with records is taken from its leader, and given to that node alone; it gains and loses replicas. */
export async function movePartition(client: CheckingClient, {topic}: ConformanceTarget): Promise<void> {
  const {leader, replicas} = await client.partition(topic, 0)
  if (replicas.length < 3) return
  const log = new Log(client, topic, 0)
  const batch = batchOf([client.kafka.clock.wallMs()])
  client.same('a write before the partition is moved', await log.write(batch), 'at 0')
  const move = async (to: NodeId[], batches: string, withinMs: number): Promise<void> => {
    client.same(`a reassignment to ${to}`, await reassign(client, topic, to), 0)
    const seen = async (): Promise<unknown> => {
      const moving = await client.ask(CALLS.ListPartitionReassignments, {topics: null, timeoutMs: MOVED_MS})
      const {topics} = await client.ask(CALLS.Metadata, {topics: [{name: topic}]}, client.any(), withinMs)
      const [{isrNodes, leaderId, replicaNodes}] = topics[0].partitions.filter(p => p.partitionIndex === 0)
      const read = to.includes(leaderId) && (await log.read(0, {to: client.to(leaderId)}))
      return {moving: moving.topics.length, replicas: replicaNodes, inSync: isrNodes.length, batches: read}
    }
    await client.soon('the moved partition', seen, {moving: 0, replicas: to, inSync: to.length, batches}, withinMs)
  }
  await move(
    replicas.filter(node => node !== leader),
    '0',
    HANDED_OVER_MS,
  )
  const refused = await log.write(batch, {to: client.to(leader)})
  client.same('a write to the node that led it', refused, KafkaError.NOT_LEADER_OR_FOLLOWER)
  await client.soon('a write to the node that leads it now', () => log.write(batch), 'at 1')
  await move([leader], '0,1', MOVED_MS)
  await move(replicas, '0,1', MOVED_MS)
  await move([leader], '0,1', MOVED_MS)
}
