import type {Index, Term} from '../../base/ids.ts'
import type {BatchMark} from '../../protocol/wal/batch-mark.ts'
import type {ConfState, HardState} from '../../protocol/wal/eraftpb.ts'

/** The position of an entry's record; its payload is not kept. */
export interface BatchEntry {
  index: Index
  term: Term
  at: number
  bytes: number
}

/** One valid batch: its mark, and the content of its records. */
export interface Batch {
  at: number
  end: number
  mark: BatchMark
  /** It ends its segment: a lone mark with record count 1. */
  seal: boolean
  entries: BatchEntry[]
  hardState?: HardState
  confState?: ConfState
  marker?: {index: number; term: number; installed: boolean}
  records: number
}
