// Made by scripts/kafka-codecs.mjs from ../schemas/DescribeTopicPartitionsRequest.json.
import type {Init, WireReader, WireWriter} from '../wire.ts'

export const describeTopicPartitionsRequestFlexible = 0
export const describeTopicPartitionsRequestVersions = {first: 0, last: 0} as const

export interface DescribeTopicPartitionsRequest {
  topics: TopicRequest[]
  responsePartitionLimit: number
  cursor: Cursor | null
}
export type DescribeTopicPartitionsRequestInit = Init<DescribeTopicPartitionsRequest>

export function readDescribeTopicPartitionsRequest(r: WireReader, v: number): DescribeTopicPartitionsRequest {
  const f = true
  const m: DescribeTopicPartitionsRequest = {
    topics: r.array(f, () => readTopicRequest(r, v)),
    responsePartitionLimit: r.int32(),
    cursor: r.int8() < 0 ? null : readCursor(r, v),
  }
  if (f) r.tagged()
  return m
}

export function writeDescribeTopicPartitionsRequest(w: WireWriter, m: Init<DescribeTopicPartitionsRequest>, v: number): void {
  const f = true
  w.array(m.topics ?? [], f, item => writeTopicRequest(w, item, v))
  w.int32(m.responsePartitionLimit ?? 2000)
  w.nullable(m.cursor ?? null, item => writeCursor(w, item, v))
  if (f) w.tagged()
}

export interface TopicRequest {
  name: string
}
export type TopicRequestInit = Init<TopicRequest>

function readTopicRequest(r: WireReader, v: number): TopicRequest {
  const f = true
  const m: TopicRequest = {
    name: r.string(f),
  }
  if (f) r.tagged()
  return m
}

function writeTopicRequest(w: WireWriter, m: Init<TopicRequest>, v: number): void {
  const f = true
  w.string(m.name ?? '', f)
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
