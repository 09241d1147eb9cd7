import {toHex} from '../../../base/bytes.ts'
import {sha256Hex} from '../../../base/hash.ts'
import type {Offset} from '../../../base/ids.ts'
import type {BatchHeader, KafkaRecord} from '../../../protocol/kafka/record-batch.ts'
import type {TransactionMarker} from '../../../protocol/kafka/transaction-marker.ts'

/** Longer keys are known by their hash. */
const KEY_BYTES_MAX = 31

/** Which of two records of a key counts as the newest: both offsets, the later one last. */
export type Newer = (known: Offset, later: Offset) => Offset

interface Written {
  batches: Offset[]
  records: Array<[key: string, offset: Offset]>
}

/** The offset of each key's newest record, without those of aborted transactions. */
export class NewestRecords {
  readonly #newer: Newer
  readonly #offsets = new Map<string, Offset>()
  /** What transactions that have not ended yet have written, by producer id. */
  readonly #undecided = new Map<number, Written>()
  /** The base offsets of batches whose transactions were aborted. */
  readonly #aborted = new Set<Offset>()

  constructor(newer: Newer) {
    this.#newer = newer
  }

  get keys(): number {
    return this.#offsets.size
  }

  /** Are there records of open transactions? */
  get undecided(): boolean {
    return this.#undecided.size > 0
  }

  /** `open`: the transaction of this batch has not ended before it, as far as is known. */
  take({baseOffset, producerId}: BatchHeader, records: Iterable<KafkaRecord>, open: boolean): void {
    const into = open ? (this.#undecided.get(producerId) ?? {batches: [], records: []}) : undefined
    into?.batches.push(baseOffset)
    for (const {key, offset} of records)
      if (key && into) into.records.push([nameOf(key), offset])
      else if (key) this.#note(nameOf(key), offset)
    if (into) this.#undecided.set(producerId, into)
  }

  end({committed, producerId}: TransactionMarker): void {
    const {batches, records} = this.#undecided.get(producerId) ?? {batches: [], records: []}
    this.#undecided.delete(producerId)
    if (committed) for (const [key, offset] of records) this.#note(key, offset)
    else for (const baseOffset of batches) this.#aborted.add(baseOffset)
  }

  /** A transactional record takes effect after later records may have been written. */
  #note(key: string, offset: Offset): void {
    const known = this.#offsets.get(key)
    this.#offsets.set(key, known === undefined ? offset : this.#newer(Math.min(known, offset), Math.max(known, offset)))
  }

  isAborted(batch: Pick<BatchHeader, 'baseOffset'>): boolean {
    return this.#aborted.has(batch.baseOffset)
  }

  isNewest(key: Uint8Array, offset: Offset): boolean {
    return this.#offsets.get(nameOf(key)) === offset
  }
}

function nameOf(key: Uint8Array): string {
  return key.length > KEY_BYTES_MAX ? sha256Hex(key) : toHex(key)
}
