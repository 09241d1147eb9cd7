// The calls that may have deleted a key. A deletion has no value by which its event could name its call.
import type {KeyChange} from '../client.ts'
import type {Write} from '../group.ts'
import {countBelow} from './sorted.ts'

export function changesOf({f, request}: Write): KeyChange[] {
  return f === 'write' ? [request.change] : f === 'transact' ? request.changes : []
}

export class Deletions {
  /** By key. They are acknowledged, and sorted by revision. */
  readonly #acknowledged = new Map<string, Write[]>()
  readonly #inDoubt = new Map<string, Write[]>()
  /** The keys that were written with each lease. */
  readonly #leased = new Map<string, Set<string>>()
  readonly #keys: number

  /** None of `writes` was rejected. */
  constructor(writes: readonly Write[]) {
    const keys = new Set(writes.flatMap(call => changesOf(call).map(({key}) => key)))
    this.#keys = keys.size
    for (const {f, request} of writes)
      if (f === 'write' && request.lease !== undefined)
        this.#leased.set(request.lease, (this.#leased.get(request.lease) ?? new Set<string>()).add(request.change.key))
    const sorted = writes.toSorted((a, b) => revisionOf(a) - revisionOf(b))
    for (const key of keys) {
      const own = sorted.filter(call => this.mayDelete(call, key))
      this.#acknowledged.set(key, own.filter(revisionOf))
      this.#inDoubt.set(
        key,
        own.filter(call => call.result === 'info'),
      )
    }
  }

  mayDelete(call: Write, key: string): boolean {
    if (call.f === 'deleteRange') return key.startsWith(call.request.prefix)
    if (call.f === 'revokeLease') return this.#leased.get(call.request.lease)?.has(key) ?? false
    return changesOf(call).some(change => change.key === key && change.value === null)
  }

  /** The acknowledged ones with a revision from `first` to `last`. They may have found nothing to delete. */
  between(key: string, first: number, last: number): Write[] {
    const calls = this.#acknowledged.get(key) ?? []
    return calls.slice(countBelow(calls, first, revisionOf), countBelow(calls, last + 1, revisionOf))
  }

  /** The acknowledged ones that can have an event from `first` to `last`. That may precede their own revision. */
  withEventBetween(key: string, first: number, last: number): Write[] {
    const changesMax = (call: Write): number => changesOf(call).length || this.#keys
    return this.between(key, first, last + this.#keys).filter(call => revisionOf(call) - changesMax(call) < last)
  }

  /** Those with an unknown outcome that had been sent by this time. */
  inDoubt(key: string, atMs: number): Write[] {
    return (this.#inDoubt.get(key) ?? []).filter(call => call.invokedAtMs <= atMs)
  }
}

/** 0 unless it was acknowledged with one. */
export function revisionOf(call: Write): number {
  return call.value?.revision ?? 0
}
