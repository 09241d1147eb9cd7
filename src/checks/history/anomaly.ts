import type {Offset} from '../../base/ids.ts'

/** Errors that a client history can show. Those that only transactions have are in checks/transactions.ts. */
export type AnomalyKind =
  /** One offset had two values. */
  | 'inconsistent-offsets'
  /** One value is at two offsets. */
  | 'duplicate'
  /** An idempotent producer's next batch was rejected as out of sequence. */
  | 'retry-refused'
  /** An acknowledged record at or below the highest offset that was read, which the final read lacks. */
  | 'lost-write'
  /** An acknowledged record above all that was read, although everything was read. */
  | 'unseen'
  /** The log start offset is above the offset of every requested deletion. */
  | 'deleted-too-much'
  /** A record was read, or named as the first of its log, after its deletion had been acknowledged. */
  | 'deleted-read'
  /** A later send of the same process got a lower offset. */
  | 'nonmonotonic-send'
  /** A reader went back, within a poll or from one to the next. */
  | 'nonmonotonic-poll'
  | 'int-nonmonotonic-poll'
  /** A reader skipped a record that exists, within a poll or from one to the next. */
  | 'poll-skip'
  | 'int-poll-skip'
  /** A record was read once, and was not there in the end. */
  | 'vanished'
  /** A record was read although its send certainly failed (G1a). */
  | 'aborted-read'
  /** A record was read that no client sent. */
  | 'phantom-read'
  /** A record was sent after another one was acknowledged, but has a lower offset. */
  | 'realtime-order'
  /** A response had a lower high watermark than one that completed before its request. */
  | 'stale-high-watermark'
  /** A response held a record at or above its own high watermark. */
  | 'read-above-high-watermark'
  /** A log end offset was below an acknowledged record. */
  | 'stale-end'
  /** A read missed a record that was acknowledged before it began. Only linearizable reads rule that out. */
  | 'stale-read'
  /** The final high watermark is at or below an acknowledged record. */
  | 'high-watermark-regress'
  /** A group's offset was older than an acknowledged commit, or was never committed. */
  | 'group-offset-regress'
  /**
   * A group's offset was too old, but the last response was right again. That may be lag, or a loss that a later commit
   * hides.
   */
  | 'stale-group-offset'
  /** A group's offset is beyond the end of the log. */
  | 'offset-beyond-log'

/** One anomaly, with the operations that show it. */
export interface Anomaly {
  kind: AnomalyKind
  /** `topic/partition`. */
  key: string
  value?: string
  offset?: Offset
  /** The different values that were observed at `offset`. */
  values?: string[]
  /** The first record that a reader has skipped. */
  skipped?: {offset: Offset; value: string}
  /** A description in the terms of a log. `anomalyText` gives one for any engine. */
  text: string
  operations: number[]
  /** Present if the record is nowhere in the final read. `goneAtMs` is the time at which the loss was first evident. */
  lost?: {
    acknowledged: boolean
    wasRead: boolean
    topicMissing?: true
    isUnreadable?: boolean
    lastSeenMs?: number
    goneAtMs: number
  }
  /** The final read itself shows this duplicate or order. */
  inFinalLog?: boolean
  /** The final read still has the record whose loss could otherwise explain the anomaly. */
  isWithoutLoss?: boolean
}

/** This many anomalies of each kind are kept with a description. All anomalies are counted. */
export const KEPT = 1_000

export class Anomalies {
  readonly list: Anomaly[] = []
  readonly counts: Partial<Record<AnomalyKind, number>> = {}

  readonly #visit: ((anomaly: Anomaly) => void) | undefined

  /** With `visit`, every anomaly is passed to that function, and no anomaly is kept. */
  constructor(visit?: (anomaly: Anomaly) => void) {
    this.#visit = visit
  }

  /** `words` is called only for an anomaly that is kept or visited. */
  add(kind: AnomalyKind, words: () => Omit<Anomaly, 'kind'>): void {
    const n = (this.counts[kind] ?? 0) + 1
    this.counts[kind] = n
    if (this.#visit) this.#visit({kind, ...words()})
    else if (n <= KEPT) this.list.push({kind, ...words()})
  }
}
