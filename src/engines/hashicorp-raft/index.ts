// The reader of a node of hashicorp/raft: its log in raft-boltdb or raft-wal, its term and vote, and its snapshots.
import {resolve} from 'node:path'
import type {BuiltInState} from '../disk/decoded.ts'
import {NO_CACHE} from '../disk/read-cache.ts'
import {isAffectedBy, isUnused, layoutOf} from './layout.ts'
import {RaftNode} from './node.ts'

/** Reads only the names of files, and the buckets of bolt files, until a field is used. */
export function readRaftStores(path: string, cache = NO_CACHE): BuiltInState {
  const layout = cache.ofNames('layout', () => layoutOf(path, cache))
  if (!layout) return {}
  const node = new RaftNode(layout, cache)
  return {
    get hardState() {
      return node.stable().hardState
    },
    get hardStateProblem() {
      return node.stable().damage ?? node.lostTerm()
    },
    get nextStart() {
      return node.nextStart()
    },
    get hasChecksums() {
      return node.logStore()?.hasChecksums
    },
    isUnused: file => isUnused(layout, file),
    isAffectedBy: change => isAffectedBy(layout, {...change, file: resolve(path, change.file)}),
    isTrusted: true,
    snapshots: {[Symbol.iterator]: () => node.snapshotItems().values()},
    entries: {[Symbol.iterator]: () => node.entries(), fromEnd: () => node.entriesFromEnd()},
    files: {[Symbol.iterator]: () => node.files().values()},
  }
}
