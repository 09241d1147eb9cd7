// Made by scripts/kafka-codecs.mjs from ../schemas/AlterReplicaLogDirsRequest.json.
import type {Init, WireReader, WireWriter} from '../wire.ts'

export const alterReplicaLogDirsRequestFlexible = 2
export const alterReplicaLogDirsRequestVersions = {first: 1, last: 2} as const

export interface AlterReplicaLogDirsRequest {
  dirs: AlterReplicaLogDir[]
}
export type AlterReplicaLogDirsRequestInit = Init<AlterReplicaLogDirsRequest>

export function readAlterReplicaLogDirsRequest(r: WireReader, v: number): AlterReplicaLogDirsRequest {
  const f = v >= 2
  const m: AlterReplicaLogDirsRequest = {
    dirs: r.array(f, () => readAlterReplicaLogDir(r, v)),
  }
  if (f) r.tagged()
  return m
}

export function writeAlterReplicaLogDirsRequest(w: WireWriter, m: Init<AlterReplicaLogDirsRequest>, v: number): void {
  const f = v >= 2
  w.array(m.dirs ?? [], f, item => writeAlterReplicaLogDir(w, item, v))
  if (f) w.tagged()
}

export interface AlterReplicaLogDir {
  path: string
  topics: AlterReplicaLogDirTopic[]
}
export type AlterReplicaLogDirInit = Init<AlterReplicaLogDir>

function readAlterReplicaLogDir(r: WireReader, v: number): AlterReplicaLogDir {
  const f = v >= 2
  const m: AlterReplicaLogDir = {
    path: r.string(f),
    topics: r.array(f, () => readAlterReplicaLogDirTopic(r, v)),
  }
  if (f) r.tagged()
  return m
}

function writeAlterReplicaLogDir(w: WireWriter, m: Init<AlterReplicaLogDir>, v: number): void {
  const f = v >= 2
  w.string(m.path ?? '', f)
  w.array(m.topics ?? [], f, item => writeAlterReplicaLogDirTopic(w, item, v))
  if (f) w.tagged()
}

export interface AlterReplicaLogDirTopic {
  name: string
  partitions: number[]
}
export type AlterReplicaLogDirTopicInit = Init<AlterReplicaLogDirTopic>

function readAlterReplicaLogDirTopic(r: WireReader, v: number): AlterReplicaLogDirTopic {
  const f = v >= 2
  const m: AlterReplicaLogDirTopic = {
    name: r.string(f),
    partitions: r.array(f, () => r.int32()),
  }
  if (f) r.tagged()
  return m
}

function writeAlterReplicaLogDirTopic(w: WireWriter, m: Init<AlterReplicaLogDirTopic>, v: number): void {
  const f = v >= 2
  w.string(m.name ?? '', f)
  w.array(m.partitions ?? [], f, item => w.int32(item))
  if (f) w.tagged()
}
