// A directory with Kafka's files as a log.
import {join, relative} from 'node:path'
import {linkedFiles} from '../../../../base/io/node/linked-files.ts'
import {once} from '../../../../base/once.ts'
import type {DecodedLog, DumpedFile} from '../../../disk/reader.ts'
import {sizesOf} from '../../../disk/reread.ts'
import {segmentedLog} from '../../../disk/segmented-log.ts'
import {readOffsetCheckpoint, readPartitionMetadata} from '../files.ts'
import {ifValid, logDirPath} from '../log-dir.ts'
import {offsetInName} from '../names.ts'
import {readSideFile} from '../side-files.ts'
import {openTransactions} from '../transactions.ts'
import {currentFiles, type Entry, type Folder, isMetadataLog, latestSnapshot, relist, segmentsOf} from '../volume.ts'
import {kafkaSegments} from './items.ts'
import {quorumStateOf} from './quorum-state.ts'

export interface KafkaLog extends DecodedLog {
  folder: Folder
  owner: {dir: string; id?: number}
}

/** These are dumped with the segments of their directory. Other files are dumped only when they are named. */
const DUMPED: ReadonlySet<Entry['kind']> = new Set([
  'snapshot',
  'quorum-state',
  'meta.properties',
  'leader-epoch-checkpoint',
])

/** `root`: the path that was read. */
export function kafkaLog(root: string, folder: Folder, owner: KafkaLog['owner']): KafkaLog {
  const group = folder.name.replace(/-(\d+)$/, '/$1')
  const segments = segmentsOf(linkedFiles, folder)
  const stateFile = currentFiles(folder, 'quorum-state').at(0)
  const state = stateFile && once(() => quorumStateOf(stateFile, {root, broker: owner.id, group: folder.name}))
  const paths = (folder.kind === 'files' ? folder.entries : [folder]).map(({path}) => path)
  return {
    folder,
    owner,
    group,
    folderName: folder.name,
    hasOffsets: true,
    isAuxiliary: folder.kind !== 'partition' && segments.length === 0,
    ...segmentedLog(root, segments, kafkaSegments(folder, true)),
    whyNoHardState: state ? undefined : 'No quorum-state file found. Only the KRaft metadata log has one.',
    get hardState() {
      return state?.().hardState
    },
    get hardStateProblem() {
      return state?.().problem
    },
    describeHardState: state,
    get id() {
      return ifValid(() => readPartitionMetadata(linkedFiles, join(folder.path, 'partition.metadata')))?.topicId
    },
    get checkpoint() {
      return checkpointOf(folder, segments)
    },
    reopen: () => kafkaLog(root, relist(linkedFiles, folder), owner),
    version: () => sizesOf(linkedFiles, ...paths),
    dumpedFiles: () =>
      dumpedEntries(folder, segments).map(entry => dumpedFile(entry, {root, folder, group, last: segments.at(-1)})),
    async openTransactions() {
      if (isMetadataLog(folder)) return undefined
      const found = await openTransactions(linkedFiles, relist(linkedFiles, folder))
      return {...found, json: {broker: owner.id, dir: folder.path}}
    },
  }
}

function checkpointOf(folder: Folder, segments: readonly Entry[]): DecodedLog['checkpoint'] {
  const path = join(logDirPath(folder), 'replication-offset-checkpoint')
  const rows = ifValid(() => readOffsetCheckpoint(linkedFiles, path))
  const highWatermark = rows?.find(({topic, partition}) => `${topic}-${partition}` === folder.name)?.offset
  const first = latestSnapshot(folder) ?? segments.at(0)
  const start = first ? offsetInName(first.name) : 0
  return {
    snapshot: start > 0 ? start - 1 : undefined,
    commit: highWatermark === undefined ? undefined : highWatermark - 1,
  }
}

function dumpedEntries(folder: Folder, segments: readonly Entry[]): Entry[] {
  const {path, name, error, entries} = folder
  if (error) return [{path, name, error, kind: 'directory', role: 'foreign', bytes: 0}]
  if (folder.kind === 'files') return entries
  const loaded = new Set(segments)
  return entries.filter(entry => loaded.has(entry) || (entry.role === 'current' && DUMPED.has(entry.kind)))
}

function dumpedFile(entry: Entry, of: {root: string; folder: Folder; group: string; last?: Entry}): DumpedFile {
  const {kind, error, path} = entry
  const {root, folder, group, last} = of
  return {
    file: relative(root, path),
    kind,
    open() {
      if (error || kind === 'directory' || kind === 'other') throw new Error(error ?? 'not a Kafka file')
      if (kind !== 'segment' && kind !== 'snapshot') return {content: readSideFile(linkedFiles, path, kind)}
      const lists = segmentedLog(root, [entry], kafkaSegments(folder, entry === last))
      return {log: {group, folderName: folder.name, hasOffsets: true, ...lists}}
    },
  }
}
