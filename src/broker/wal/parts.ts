import type {Index, Term} from '../../base/ids.ts'
import type {Disk} from '../../base/io/ports.ts'
import {decodeEntry, type Entry, type HardState} from '../../protocol/wal/eraftpb.ts'
import {scanWalRecord, type WalRecord, writeWalRecord} from '../../protocol/wal/wal-record.ts'
import type {EntryIndex} from './entry-index.ts'
import {decide, type Facts, type Rule} from './rules.ts'
import {AT_START_BYTES_MAX} from './segment-checks.ts'

/** How records are decoded. One reader uses all of these together. */
export interface RecordReading {
  /** The kind of a valid record. */
  payloadKind(record: WalRecord): number
  decodeEntry(data: Uint8Array): Entry
  /** Is a log with contradicting records refused? */
  refusesBrokenFold(): boolean
}

export interface PlacedEntry {
  index: Index
  term: Term
  /** The segment, position and length of its record. */
  segment: number
  place: number
  bytes: number
}

export interface BatchContent {
  entries: readonly Entry[]
  hardState: HardState | undefined
}

/** How records are written and read back: the reader checks what the writer protects. */
export interface RecordBytes {
  write: typeof writeWalRecord
  scan: typeof scanWalRecord
}

interface Start {
  hardState: HardState
  first: Index
  last: Index
}

/** Decisions of the WAL that a planted bug may replace. */
export interface WalParts {
  reading: RecordReading
  records: RecordBytes
  /** When the end of a batch is torn, are its valid records kept? */
  keepsHalf(): boolean
  /** The HardState and the last index that a log starts with, given what is in its files. */
  recovered(found: Start): Start
  /** Chooses the rule for a group's directory. */
  decide(facts: Facts): Rule
  /** Puts an entry into the index, in the order of the file. */
  place(index: EntryIndex, entry: PlacedEntry): void
  /** Splits what is to be written into batches, each with a sync of its own. */
  batches(all: BatchContent): readonly BatchContent[]
  /** Sorts the segment files. */
  segmentOrder(a: {name: string; number: number}, b: {name: string; number: number}): number
  /** The HardState in the head of a new segment: the synced one, because `newest` may still be queued. */
  headHardState(synced: HardState, newest: HardState): HardState
  /** The log start that the head of a new segment records. */
  headMarker(marker: {index: Index; term: Term}): {index: Index; term: Term}
  /** Which of a group's snapshot files is kept; `named` is the one that the newest head names. */
  keptSnapshot(names: readonly string[], named: string): string
  /** Does a snapshot that a leader sent replace the entries after it, too? */
  installDropsTail(): boolean
  /** Wraps the disk that the logs use. */
  disk(disk: Disk): Disk
  /** How many bytes of sealed segments are read at startup, over all logs of a node. The rest is read afterwards. */
  readAtStart(): number
}

export const defaultWalParts: WalParts = {
  reading: {
    payloadKind: record => record.kind,
    decodeEntry,
    refusesBrokenFold: () => true,
  },
  records: {write: writeWalRecord, scan: scanWalRecord},
  keepsHalf: () => false,
  recovered: found => found,
  decide,
  place: (index, {index: at, term, segment, place, bytes}) => {
    index.truncate(at)
    index.push(term, segment, place, bytes)
  },
  batches: all => [all],
  segmentOrder: (a, b) => a.number - b.number,
  headHardState: synced => synced,
  headMarker: marker => marker,
  keptSnapshot: (_names, named) => named,
  installDropsTail: () => true,
  disk: disk => disk,
  readAtStart: () => AT_START_BYTES_MAX,
}
