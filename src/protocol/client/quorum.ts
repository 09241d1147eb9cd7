import type {NodeId, Term} from '../../base/ids.ts'
import * as DescribeQuorum from '../kafka/generated/apis/describe-quorum.ts'
import type * as responses from '../kafka/generated/describe-quorum-response.ts'
import type {KafkaConnection} from './connection.ts'

const CALL = {...DescribeQuorum.client, version: 2}

const METADATA_LOG = '__cluster_metadata'

/** One replica of the metadata log, as its leader describes it. Times are wall clock ms; -1: not known. */
export interface QuorumReplica {
  node: NodeId
  /** 16 bytes, hex. */
  directoryId: string
  /** The offset after its last record. */
  logEndOffset: number
  lastFetchMs: number
  lastCaughtUpMs: number
}

export interface Quorum {
  leader: NodeId
  epoch: Term
  highWatermark: number
  voters: QuorumReplica[]
  observers: QuorumReplica[]
  nodes: Array<{node: NodeId; listeners: Array<{name: string; host: string; port: number}>}>
}

/**
 * Describes the metadata quorum (KIP-595), or returns a Kafka error code: only the leader can respond. Rejects with
 * `NoResponse`. Kafka has version 2 since 3.9; 0 and 1 lack directory ids and listeners.
 */
export async function describeQuorum(from: KafkaConnection, withinMs: number): Promise<Quorum | number> {
  const asked = [{topicName: METADATA_LOG, partitions: [{partitionIndex: 0}]}]
  const response = await from.ask(CALL, {topics: asked}, withinMs)
  const seen = response.topics[0]?.partitions[0]
  const wrong = response.errorCode || seen?.errorCode
  if (!seen || wrong) return wrong || -1
  const replica = (r: responses.ReplicaState): QuorumReplica => ({
    node: r.replicaId,
    directoryId: r.replicaDirectoryId,
    logEndOffset: r.logEndOffset,
    lastFetchMs: r.lastFetchTimestamp,
    lastCaughtUpMs: r.lastCaughtUpTimestamp,
  })
  return {
    leader: seen.leaderId,
    epoch: seen.leaderEpoch,
    highWatermark: seen.highWatermark,
    voters: seen.currentVoters.map(replica),
    observers: seen.observers.map(replica),
    nodes: response.nodes.map(n => ({
      node: n.nodeId,
      listeners: n.listeners.map(({name, host, port}) => ({name, host, port})),
    })),
  }
}

/** A voter or an observer. After a disk is replaced, the leader lists an observer once for each directory. */
export function replicaOf({voters, observers}: Quorum, node: NodeId): QuorumReplica | undefined {
  return [...voters, ...observers].filter(r => r.node === node).sort((a, b) => b.lastFetchMs - a.lastFetchMs)[0]
}
