// Made by scripts/kafka-codecs.mjs from ../schemas/DescribeTopicPartitionsResponse.json.
import {NO_UUID, type Init, type WireReader, type WireWriter} from '../wire.ts'

export interface DescribeTopicPartitionsResponse {
  throttleTimeMs: number
  topics: DescribeTopicPartitionsResponseTopic[]
  nextCursor: Cursor | null
}
export type DescribeTopicPartitionsResponseInit = Init<DescribeTopicPartitionsResponse>

export function readDescribeTopicPartitionsResponse(r: WireReader, v: number): DescribeTopicPartitionsResponse {
  const f = true
  const m: DescribeTopicPartitionsResponse = {
    throttleTimeMs: r.int32(),
    topics: r.array(f, () => readDescribeTopicPartitionsResponseTopic(r, v)),
    nextCursor: r.int8() < 0 ? null : readCursor(r, v),
  }
  if (f) r.tagged()
  return m
}

export function writeDescribeTopicPartitionsResponse(w: WireWriter, m: Init<DescribeTopicPartitionsResponse>, v: number): void {
  const f = true
  w.int32(m.throttleTimeMs ?? 0)
  w.array(m.topics ?? [], f, item => writeDescribeTopicPartitionsResponseTopic(w, item, v))
  w.nullable(m.nextCursor ?? null, item => writeCursor(w, item, v))
  if (f) w.tagged()
}

export interface DescribeTopicPartitionsResponseTopic {
  errorCode: number
  name: string | null
  topicId: string
  isInternal: boolean
  partitions: DescribeTopicPartitionsResponsePartition[]
  topicAuthorizedOperations: number
}
export type DescribeTopicPartitionsResponseTopicInit = Init<DescribeTopicPartitionsResponseTopic>

function readDescribeTopicPartitionsResponseTopic(r: WireReader, v: number): DescribeTopicPartitionsResponseTopic {
  const f = true
  const m: DescribeTopicPartitionsResponseTopic = {
    errorCode: r.int16(),
    name: r.nullableString(f),
    topicId: r.uuid(),
    isInternal: r.bool(),
    partitions: r.array(f, () => readDescribeTopicPartitionsResponsePartition(r, v)),
    topicAuthorizedOperations: r.int32(),
  }
  if (f) r.tagged()
  return m
}

function writeDescribeTopicPartitionsResponseTopic(w: WireWriter, m: Init<DescribeTopicPartitionsResponseTopic>, v: number): void {
  const f = true
  w.int16(m.errorCode ?? 0)
  w.string(m.name === undefined ? '' : m.name, f)
  w.uuid(m.topicId ?? NO_UUID)
  w.bool(m.isInternal ?? false)
  w.array(m.partitions ?? [], f, item => writeDescribeTopicPartitionsResponsePartition(w, item, v))
  w.int32(m.topicAuthorizedOperations ?? -2147483648)
  if (f) w.tagged()
}

export interface DescribeTopicPartitionsResponsePartition {
  errorCode: number
  partitionIndex: number
  leaderId: number
  leaderEpoch: number
  replicaNodes: number[]
  isrNodes: number[]
  eligibleLeaderReplicas: number[] | null
  lastKnownElr: number[] | null
  offlineReplicas: number[]
}
export type DescribeTopicPartitionsResponsePartitionInit = Init<DescribeTopicPartitionsResponsePartition>

function readDescribeTopicPartitionsResponsePartition(r: WireReader, v: number): DescribeTopicPartitionsResponsePartition {
  const f = true
  const m: DescribeTopicPartitionsResponsePartition = {
    errorCode: r.int16(),
    partitionIndex: r.int32(),
    leaderId: r.int32(),
    leaderEpoch: r.int32(),
    replicaNodes: r.array(f, () => r.int32()),
    isrNodes: r.array(f, () => r.int32()),
    eligibleLeaderReplicas: r.nullableArray(f, () => r.int32()),
    lastKnownElr: r.nullableArray(f, () => r.int32()),
    offlineReplicas: r.array(f, () => r.int32()),
  }
  if (f) r.tagged()
  return m
}

function writeDescribeTopicPartitionsResponsePartition(w: WireWriter, m: Init<DescribeTopicPartitionsResponsePartition>, v: number): void {
  const f = true
  w.int16(m.errorCode ?? 0)
  w.int32(m.partitionIndex ?? 0)
  w.int32(m.leaderId ?? 0)
  w.int32(m.leaderEpoch ?? -1)
  w.array(m.replicaNodes ?? [], f, item => w.int32(item))
  w.array(m.isrNodes ?? [], f, item => w.int32(item))
  w.array(m.eligibleLeaderReplicas ?? null, f, item => w.int32(item))
  w.array(m.lastKnownElr ?? null, f, item => w.int32(item))
  w.array(m.offlineReplicas ?? [], f, item => w.int32(item))
  if (f) w.tagged()
}

export interface Cursor {
  topicName: string
  partitionIndex: number
}
export type CursorInit = Init<Cursor>

function readCursor(r: WireReader, v: number): Cursor {
  const f = true
  const m: Cursor = {
    topicName: r.string(f),
    partitionIndex: r.int32(),
  }
  if (f) r.tagged()
  return m
}

function writeCursor(w: WireWriter, m: Init<Cursor>, v: number): void {
  const f = true
  w.string(m.topicName ?? '', f)
  w.int32(m.partitionIndex ?? 0)
  if (f) w.tagged()
}
