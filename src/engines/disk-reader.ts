import {existsSync} from 'node:fs'
import {join, relative, resolve} from 'node:path'
import {systemCode} from '../base/errors.ts'
import {type GroupName, groupName, type NodeId} from '../base/ids.ts'
import type {
  BrokerId,
  DiskEntry,
  DiskFile,
  DiskMarker,
  DiskProblem,
  DiskRecord,
  DiskState,
  FilePosition,
  NextStart,
  NextStep,
} from './api.ts'
import type {Definition} from './defined/definition.ts'
import {DATA, numberOf} from './defined/node.ts'
import type {Engine} from './engine.ts'

type Position = Required<FilePosition>
type Place = (position: FilePosition) => Position

/** `vote` is a node number, and 0 for none. `voteId` replaces it for a node that chronik did not name. */
export type DecodedHardState = Position & {term: number; vote: NodeId; voteId?: BrokerId; commit?: number}

export type DecodedItem = Position &
  (
    | ({kind: 'Entry' | 'Snapshot' | 'SnapshotMarker'} & DiskEntry)
    | ({kind: 'Record'} & DiskRecord)
    | ({kind: 'Problem'} & DiskProblem)
    | ({kind: 'HardState'} & DecodedHardState)
    | {kind: 'Metadata'; summary: string}
  )

export type DecodedFile = (Position & {kind: 'File'} & DiskFile) | (DecodedItem & {kind: 'Problem'})

/** Files are relative to the path that was read. A reader may decode them only when a field is used. */
export interface DecodedLog {
  group: GroupName
  hardState?: DecodedHardState
  hardStateProblem?: Position & DiskProblem
  /** See `DiskLog.id`. */
  id?: string
  lifetime?: DiskState['lifetime']
  /** These four are about the whole node, and only its first log has them. */
  nextStart?: NextStart
  whyUndecided?: string
  nextSteps?: readonly NextStep[]
  /** See `DiskState.isUnused`. It takes an absolute path. */
  isUnused?(file: string): boolean
  /** See `DiskLog.files`. It can be iterated once. */
  files?: Iterable<DecodedFile>
  /** Snapshots, entries and records, in this order. It can be iterated once. */
  items: Iterable<DecodedItem>
  /** See `DiskLog.entriesFrom`. */
  entriesFrom?(position?: {file: string; at: number}): Iterable<DecodedItem>
}

/**
 * Reads a node's directory or a copy, with the broker's files in `folder`. The first log is that of the metadata.
 * Throws if the files cannot be decoded.
 */
export type DiskReader = (nodeDir: string, folder?: string) => DecodedLog[]

/** Undefined if the engine supplies no reader. */
export function diskReaderOf({definition, contract}: Engine): DiskReader | undefined {
  if (!definition?.disk) return undefined
  const {disk} = definition
  return (nodeDir, folder = DATA) => {
    const dir = join(nodeDir, folder)
    const files = new Map<string, string>()
    const place = ({file, at = 0, bytes = 0}: FilePosition): Position => {
      const shown = files.get(file) ?? relative(nodeDir, resolve(dir, file))
      files.set(file, shown)
      return {file: shown, at, bytes}
    }
    const decoded = (group: GroupName, log: DiskState): DecodedLog => ({
      group,
      get hardState() {
        return log.hardState && hardStateOf(definition, log.hardState, place)
      },
      get hardStateProblem() {
        return log.hardStateProblem && {...log.hardStateProblem, ...place(log.hardStateProblem)}
      },
      get nextStart() {
        return log.nextStart
      },
      get whyUndecided() {
        return log.whyUndecided
      },
      get nextSteps() {
        return log.nextSteps
      },
      isUnused: log.isUnused,
      get id() {
        return log.id
      },
      get lifetime() {
        return log.lifetime
      },
      files: filesOf(log, place),
      items: itemsOf(definition, log, place),
      entriesFrom:
        log.entriesFrom &&
        (from => {
          const entries = log.entriesFrom?.(from && {file: resolve(nodeDir, from.file), at: from.at})
          return itemsOf(definition, {entries}, place)
        }),
    })
    const state = disk(dir)
    return [
      decoded(contract.metadataGroup, state),
      ...(state.partitions ?? []).map(p => decoded(groupName(p.topic, p.partition), p)),
    ]
  }
}

/** Where the broker's files are: a path is a node's directory as chronik keeps it, or the broker's own. */
export function folderIn(path: string): string {
  return existsSync(join(path, 'node.json')) ? DATA : '.'
}

export function findsLogs({definition}: Engine, path: string): boolean {
  try {
    const disk = definition?.disk?.(join(path, folderIn(path)))
    return Boolean(disk?.entries ?? disk?.partitions?.length)
  } catch (error) {
    // The reader of another format may not need the directory that cannot be listed.
    if (systemCode(error)) return false
    throw error
  }
}

function hardStateOf(definition: Definition, state: Required<DiskState>['hardState'], place: Place): DecodedHardState {
  return {term: state.term, ...voteOf(definition, state.vote), commit: state.commit, ...place(state)}
}

function voteOf(definition: Definition, id: BrokerId | null): {vote: NodeId; voteId?: BrokerId} {
  if (id === null) return {vote: 0}
  const vote = numberOf(definition, id)
  return vote === undefined ? {vote: 0, voteId: id} : {vote}
}

function* itemsOf(definition: Definition, log: DiskState, place: Place): Generator<DecodedItem> {
  for (const [kind, items = []] of [
    ['Snapshot', log.snapshots],
    ['Entry', log.entries],
    ['Record', log.records],
  ] as const)
    for (const item of items)
      if ('problem' in item) yield problemOf(item, place)
      else if ('marker' in item) yield markerOf(definition, item, place)
      else if (kind === 'Record') {
        const {offset, sequence, value, deleted, deletedFrom, retention, summary, content} = item as DiskRecord
        yield {kind, offset, sequence, value, deleted, deletedFrom, retention, summary, content, ...place(item)}
      } else {
        const {index, term, commit, overwritten, summary, content} = item as DiskEntry
        yield {kind, index, term, commit, overwritten, summary, content, ...place(item)}
      }
}

function* filesOf(log: DiskState, place: Place): Generator<DecodedFile> {
  for (const item of log.files ?? [])
    yield 'problem' in item
      ? problemOf(item, place)
      : {kind: 'File', summary: item.summary, checked: item.checked, holdsData: item.holdsData, ...place(item)}
}

function problemOf(item: DiskProblem, place: Place): DecodedItem & {kind: 'Problem'} {
  const {problem, loss, why, nextStart} = item
  return {kind: 'Problem', problem, loss, why, nextStart, ...place(item)}
}

function markerOf(definition: Definition, item: DiskMarker, place: Place): DecodedItem {
  if (item.marker === 'HardState') return {kind: item.marker, ...hardStateOf(definition, item, place)}
  if (item.marker === 'Metadata') return {kind: item.marker, summary: item.summary, ...place(item)}
  return {kind: item.marker, index: item.index, term: item.term, summary: item.summary, ...place(item)}
}
