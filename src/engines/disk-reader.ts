import {existsSync} from 'node:fs'
import {join, relative, resolve} from 'node:path'
import {systemCode} from '../base/errors.ts'
import {type GroupName, groupName, type NodeId} from '../base/ids.ts'
import type {BrokerId, DiskEntry, DiskLog, DiskProblem, DiskRecord, FilePosition} from './api.ts'
import type {Definition} from './defined/definition.ts'
import {DATA, numberOf} from './defined/node.ts'
import type {Engine} from './engine.ts'

type Position = Required<FilePosition>

export type DecodedItem = Position &
  (({kind: 'Entry' | 'Snapshot'} & DiskEntry) | ({kind: 'Record'} & DiskRecord) | ({kind: 'Problem'} & DiskProblem))

/** Files are relative to the path that was read. */
export interface DecodedLog {
  group: GroupName
  /** `vote` is a node number, and 0 for none. `voteId` replaces it for a node that chronik did not name. */
  hardState?: Position & {term: number; vote: NodeId; voteId?: BrokerId; commit?: number}
  /** Snapshots, entries and records, in this order. It can be iterated once. */
  items: Iterable<DecodedItem>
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
    const decoded = (group: GroupName, {hardState: state, ...log}: DiskLog): DecodedLog => ({
      group,
      hardState: state && {term: state.term, ...voteOf(definition, state.vote), commit: state.commit, ...place(state)},
      items: itemsOf(log, place),
    })
    const {partitions = [], ...metadata} = disk(dir)
    return [
      decoded(contract.metadataGroup, metadata),
      ...partitions.map(p => decoded(groupName(p.topic, p.partition), p)),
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

function voteOf(definition: Definition, id: BrokerId | null): {vote: NodeId; voteId?: BrokerId} {
  if (id === null) return {vote: 0}
  const vote = numberOf(definition, id)
  return vote === undefined ? {vote: 0, voteId: id} : {vote}
}

function* itemsOf(log: DiskLog, place: (position: FilePosition) => Position): Generator<DecodedItem> {
  for (const [kind, items = []] of [
    ['Snapshot', log.snapshots],
    ['Entry', log.entries],
    ['Record', log.records],
  ] as const)
    for (const item of items) {
      if ('problem' in item) {
        yield {kind: 'Problem', problem: item.problem, why: item.why, ...place(item)}
        continue
      }
      const {index, term, commit, offset, value, deleted, deletedFrom, retention, summary, content} =
        item as DiskEntry & DiskRecord
      if (kind === 'Record')
        yield {kind, offset, value, deleted, deletedFrom, retention, summary, content, ...place(item)}
      else yield {kind, index, term, commit, summary, content, ...place(item)}
    }
}
