// The reader for a `disk` function.
import {existsSync} from 'node:fs'
import {join, relative, resolve} from 'node:path'
import {systemCode} from '../../base/errors.ts'
import {type GroupName, groupName, type NodeId} from '../../base/ids.ts'
import type {
  BrokerId,
  DiskEntry,
  DiskList,
  DiskMarker,
  DiskProblem,
  DiskRecord,
  DiskState,
  FilePosition,
} from '../api.ts'
import {DATA} from '../defined/node.ts'
import type {ReadCache} from './read-cache.ts'
import type {DecodedFile, DecodedHardState, DecodedItem, DecodedLog, DiskReader, Naming, Position} from './reader.ts'

type Place = (position: FilePosition) => Position
type Item = DiskEntry | DiskRecord | DiskMarker | DiskProblem
type ListKind = 'Snapshot' | 'Entry' | 'Record'

/** The `disk` function of an engine file gets no cache, and cannot return the further field. */
type DiskFunction = (dir: string, cache?: ReadCache) => BuiltInState
export type BuiltInState = DiskState & Pick<DecodedLog, 'isTrusted'>

export function decodedWith(disk: DiskFunction): (naming: Naming) => DiskReader {
  return naming => {
    const read = (path: string, folder: string, only: GroupName | undefined, cache?: ReadCache): DecodedLog[] => {
      const dir = join(path, folder)
      const state = disk(dir, cache)
      const logs: Array<[GroupName, DiskState]> = [[naming.metadataGroup, state]]
      for (const log of state.partitions ?? []) logs.push([groupName(log.topic, log.partition), log])
      const wanted = logs.filter(([group]) => only === undefined || group === only)
      return wanted.map(([group, log]) => decoded(naming, group, log, {path, dir}))
    }
    return {
      metadataGroup: naming.metadataGroup,
      recognises: path => hasLogs(() => disk(join(path, folderIn(path)))),
      logsOfNode: (nodeDir, only, cache) => read(nodeDir, DATA, only, cache),
      logsAt: (path, only) => read(path, folderIn(path), only),
    }
  }
}

/** Where the broker's files are: a path is a node's directory as chronik keeps it, or the broker's own. */
export function folderIn(path: string): string {
  return existsSync(join(path, 'node.json')) ? DATA : '.'
}

function hasLogs(read: () => DiskState): boolean {
  try {
    const {entries, partitions} = read()
    return Boolean(entries ?? partitions?.length)
  } catch (error) {
    // The reader of another format may not need the directory that cannot be listed.
    if (systemCode(error)) return false
    throw error
  }
}

/** The function names files relative to `dir`, and the result names them relative to `path`. */
function decoded(
  naming: Naming,
  group: GroupName,
  log: BuiltInState,
  {path, dir}: {path: string; dir: string},
): DecodedLog {
  const files = new Map<string, string>()
  const place: Place = ({file, at = 0, bytes = 0}) => {
    let shown = files.get(file)
    if (shown === undefined) {
      shown = relative(path, resolve(dir, file))
      files.set(file, shown)
    }
    return {file: shown, at, bytes}
  }
  const inDir = (file: string): string =>
    `${path}/${file}`.startsWith(`${dir}/`) ? file.slice(dir.length - path.length) : relative(dir, resolve(path, file))
  const snapshots = log.snapshots && listOf(naming, 'Snapshot', log.snapshots, place)
  const entries = log.entries && listOf(naming, 'Entry', log.entries, place)
  const records = log.records && listOf(naming, 'Record', log.records, place)
  return {
    group,
    get hardState() {
      return log.hardState && hardStateOf(naming, log.hardState, place)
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
    hasChecksums: log.hasChecksums,
    files: filesOf(log, place),
    snapshots,
    entries,
    records,
    items: inTurn([snapshots, entries, records]),
    itemsWithoutContents: itemsWithoutContents(naming, log, place),
    entriesFrom:
      log.entriesFrom &&
      (from => {
        const items = log.entriesFrom?.(from && {file: resolve(path, from.file), at: from.at})
        return itemsOf(naming, 'Entry', items ?? [], place)
      }),
    isTrusted: log.isTrusted,
    isAffectedBy: log.isAffectedBy && (change => log.isAffectedBy?.({...change, file: inDir(change.file)}) !== false),
  }
}

function hardStateOf(naming: Naming, state: Required<DiskState>['hardState'], place: Place): DecodedHardState {
  return {term: state.term, ...voteOf(naming, state.vote), commit: state.commit, ...place(state)}
}

function voteOf(naming: Naming, id: BrokerId | null): {vote: NodeId; voteId?: BrokerId} {
  if (id === null) return {vote: 0}
  const vote = naming.nodeOf(id)
  return vote === undefined ? {vote: 0, voteId: id} : {vote}
}

function* itemsOf(naming: Naming, kind: ListKind, items: Iterable<Item>, place: Place): Generator<DecodedItem> {
  for (const item of items)
    if ('problem' in item) yield problemOf(item, place)
    else if ('marker' in item) yield markerOf(naming, item, place)
    else if (kind === 'Record') {
      const {offset, sequence, value, deleted, deletedFrom, retention, summary, content} = item as DiskRecord
      yield {kind, offset, sequence, value, deleted, deletedFrom, retention, summary, content, ...place(item)}
    } else {
      const {index, term, commit, overwritten, summary, content} = item as DiskEntry
      yield {kind, index, term, commit, overwritten, summary, content, ...place(item)}
    }
}

/** It does not touch the other fields, which a reader may compute on request. */
function* itemsWithoutContents(naming: Naming, log: DiskState, place: Place): Generator<DecodedItem> {
  yield* itemsOf(naming, 'Snapshot', log.snapshots ?? [], place)
  for (const item of log.entries ?? [])
    if ('problem' in item) yield problemOf(item, place)
    else if ('marker' in item) yield markerOf(naming, item, place)
    else {
      const {file, at, bytes} = place(item)
      const {index, term, commit, overwritten} = item
      yield {kind: 'Entry', index, term, commit, overwritten, file, at, bytes}
    }
  for (const item of log.records ?? [])
    if ('problem' in item) yield problemOf(item, place)
    else {
      const {file, at, bytes} = place(item)
      const {offset, sequence, deleted, deletedFrom} = item
      yield {kind: 'Record', offset, sequence, deleted, deletedFrom, file, at, bytes}
    }
}

function listOf(naming: Naming, kind: ListKind, list: DiskList<Item>, place: Place): DiskList<DecodedItem> {
  function* fromEnd(): Generator<Iterable<DecodedItem>> {
    for (const part of list.fromEnd?.() ?? []) yield itemsOf(naming, kind, part, place)
  }
  return {[Symbol.iterator]: () => itemsOf(naming, kind, list, place), fromEnd: list.fromEnd && fromEnd}
}

function* inTurn(lists: ReadonlyArray<Iterable<DecodedItem> | undefined>): Generator<DecodedItem> {
  for (const list of lists) if (list) yield* list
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

function markerOf(naming: Naming, item: DiskMarker, place: Place): DecodedItem {
  if (item.marker === 'HardState') return {kind: item.marker, ...hardStateOf(naming, item, place)}
  if (item.marker === 'Metadata') return {kind: item.marker, summary: item.summary, ...place(item)}
  return {kind: item.marker, index: item.index, term: item.term, summary: item.summary, ...place(item)}
}
