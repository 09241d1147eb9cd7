// The calls that may have deleted a key. A deletion has no value by which its event could name its call.
import {changesOf, revisionOf, type Write} from './keys.ts'
import {countBelow} from './sorted.ts'

export class Deletions {
  /** By key. They are acknowledged, and sorted by revision. */
  readonly #acknowledged = new Map<string, Write[]>()
  readonly #inDoubt = new Map<string, Write[]>()
  /** The keys that were written with each lease. */
  readonly #leased = new Map<string, Set<string>>()
  readonly #keys: readonly string[]
  readonly #keysByPrefix = new Map<string, string[]>()
  #sizeMax = 0

  /** None of `writes` was rejected. */
  constructor(writes: readonly Write[]) {
    this.#keys = [...new Set(writes.flatMap(call => changesOf(call).map(({key}) => key)))]
    for (const {f, request} of writes)
      if (f === 'write' && request.lease !== undefined)
        this.#leased.set(request.lease, (this.#leased.get(request.lease) ?? new Set<string>()).add(request.change.key))
    for (const call of writes.toSorted((a, b) => revisionOf(a) - revisionOf(b))) {
      const byKey = call.result === 'info' ? this.#inDoubt : revisionOf(call) ? this.#acknowledged : undefined
      for (const key of this.keysOf(call)) {
        if (!byKey?.has(key)) byKey?.set(key, [])
        byKey?.get(key)?.push(call)
      }
      this.#sizeMax = Math.max(this.#sizeMax, this.sizeOf(call))
    }
  }

  /** Of all keys that a call may have written. */
  keysUnder(prefix: string): readonly string[] {
    const keys = this.#keysByPrefix.get(prefix) ?? this.#keys.filter(key => key.startsWith(prefix))
    this.#keysByPrefix.set(prefix, keys)
    return keys
  }

  /** The keys that it may have deleted. */
  keysOf(call: Write): readonly string[] {
    if (call.f === 'deleteRange') return this.keysUnder(call.request.prefix)
    if (call.f === 'revokeLease') return [...(this.#leased.get(call.request.lease) ?? [])]
    return changesOf(call).flatMap(({key, value}) => (value === null ? key : []))
  }

  /** It makes at most so many changes, which may have consecutive revisions. */
  sizeOf(call: Write): number {
    return changesOf(call).length || this.keysOf(call).length
  }

  /** The calls, sent by `atMs`, that can have deleted the key at a revision from `first` to `last`, if it existed. */
  candidates(key: string, first: number, last: number, atMs: number): Write[] {
    const calls = this.#acknowledged.get(key) ?? []
    const near = calls.slice(countBelow(calls, first, revisionOf), countBelow(calls, last + this.#sizeMax, revisionOf))
    return [
      ...near.filter(call => revisionOf(call) - this.sizeOf(call) < last),
      ...(this.#inDoubt.get(key) ?? []).filter(call => call.invokedAtMs <= atMs),
    ]
  }
}
