import type {Offset} from '../../../base/ids.ts'
import type {AbortedTransaction, ProducerState} from '../../../protocol/wal/partition-state.ts'

/**
 * Tracks what read_committed consumers must not see: everything from the oldest open transaction on, and aborted
 * transactions, which are listed in fetch responses.
 */
export class Transactions {
  /** Producer → first offset. The oldest is the first, because a transaction begins at the end of the log. */
  readonly #open = new Map<number, Offset>()
  #aborted: AbortedTransaction[] = []

  /** The first offset of the oldest open transaction. */
  get openFrom(): Offset | undefined {
    return this.#open.values().next().value
  }

  /** Sorted by their last offset. */
  get aborted(): readonly AbortedTransaction[] {
    return this.#aborted
  }

  begin(producerId: number, firstOffset: Offset): void {
    if (!this.#open.has(producerId)) this.#open.set(producerId, firstOffset)
  }

  /** `lastOffset`: that of the marker. */
  end(producerId: number, lastOffset: Offset, committed: boolean): void {
    const firstOffset = this.#open.get(producerId)
    this.#open.delete(producerId)
    if (firstOffset !== undefined && !committed) this.#aborted.push({producerId, firstOffset, lastOffset})
  }

  /** The aborted transactions with records between these offsets, `to` excluded; by their first offset. */
  abortedWithin(from: Offset, to: Offset): AbortedTransaction[] {
    let at = this.#aborted.length
    while (at > 0 && this.#aborted[at - 1].lastOffset >= from) at--
    const within = this.#aborted.slice(at).filter(({firstOffset}) => firstOffset < to)
    return within.sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** There are no records below this offset any more. */
  forgetBelow(offset: Offset): void {
    if (this.#aborted.length > 0 && this.#aborted[0].lastOffset < offset)
      this.#aborted = this.#aborted.filter(({lastOffset}) => lastOffset >= offset)
  }

  restore(producers: readonly ProducerState[], aborted: readonly AbortedTransaction[]): void {
    this.#open.clear()
    const open = producers.flatMap(({id, openFrom}) => (openFrom === undefined ? [] : [{id, openFrom}]))
    for (const {id, openFrom} of open.sort((a, b) => a.openFrom - b.openFrom)) this.#open.set(id, openFrom)
    this.#aborted = [...aborted]
  }
}
