// Made by scripts/kafka-codecs.mjs from ../schemas/AlterReplicaLogDirsResponse.json.
import type {Init, WireReader, WireWriter} from '../wire.ts'

export interface AlterReplicaLogDirsResponse {
  throttleTimeMs: number
  results: AlterReplicaLogDirTopicResult[]
}
export type AlterReplicaLogDirsResponseInit = Init<AlterReplicaLogDirsResponse>

export function readAlterReplicaLogDirsResponse(r: WireReader, v: number): AlterReplicaLogDirsResponse {
  const f = v >= 2
  const m: AlterReplicaLogDirsResponse = {
    throttleTimeMs: r.int32(),
    results: r.array(f, () => readAlterReplicaLogDirTopicResult(r, v)),
  }
  if (f) r.tagged()
  return m
}

export function writeAlterReplicaLogDirsResponse(w: WireWriter, m: Init<AlterReplicaLogDirsResponse>, v: number): void {
  const f = v >= 2
  w.int32(m.throttleTimeMs ?? 0)
  w.array(m.results ?? [], f, item => writeAlterReplicaLogDirTopicResult(w, item, v))
  if (f) w.tagged()
}

export interface AlterReplicaLogDirTopicResult {
  topicName: string
  partitions: AlterReplicaLogDirPartitionResult[]
}
export type AlterReplicaLogDirTopicResultInit = Init<AlterReplicaLogDirTopicResult>

function readAlterReplicaLogDirTopicResult(r: WireReader, v: number): AlterReplicaLogDirTopicResult {
  const f = v >= 2
  const m: AlterReplicaLogDirTopicResult = {
    topicName: r.string(f),
    partitions: r.array(f, () => readAlterReplicaLogDirPartitionResult(r, v)),
  }
  if (f) r.tagged()
  return m
}

function writeAlterReplicaLogDirTopicResult(w: WireWriter, m: Init<AlterReplicaLogDirTopicResult>, v: number): void {
  const f = v >= 2
  w.string(m.topicName ?? '', f)
  w.array(m.partitions ?? [], f, item => writeAlterReplicaLogDirPartitionResult(w, item, v))
  if (f) w.tagged()
}

export interface AlterReplicaLogDirPartitionResult {
  partitionIndex: number
  errorCode: number
}
export type AlterReplicaLogDirPartitionResultInit = Init<AlterReplicaLogDirPartitionResult>

function readAlterReplicaLogDirPartitionResult(r: WireReader, v: number): AlterReplicaLogDirPartitionResult {
  const f = v >= 2
  const m: AlterReplicaLogDirPartitionResult = {
    partitionIndex: r.int32(),
    errorCode: r.int16(),
  }
  if (f) r.tagged()
  return m
}

function writeAlterReplicaLogDirPartitionResult(w: WireWriter, m: Init<AlterReplicaLogDirPartitionResult>, v: number): void {
  const f = v >= 2
  w.int32(m.partitionIndex ?? 0)
  w.int16(m.errorCode ?? 0)
  if (f) w.tagged()
}
