// The few keys that all clients change, `BUCKET.shared.HALF.NAME`, and what the clients know about them.
import {oneOf} from '../../../base/random.ts'
import type {KeyChange} from '../client.ts'
import type {Context, WatchCall} from '../keys.ts'
import {isWrite} from '../store-history.ts'
import type {Recent} from '../writer.ts'

const HALVES = ['x', 'y']
const KEY_COUNTS = [2, 8, 40]
const PADDINGS_BYTES = [0, 500, 4_000]
const RECENT_WRITES = 100
const LAST_WRITES = 5
/** From the newest revision: the next one, one that is reached within a run, and one that may never be. */
const FUTURE_DISTANCES = [1, 100, 1_000]

function sharedPrefix(bucket: string): string {
  return `${bucket}.shared.`
}

/** The write of the setup, by which the calls show that the run had a mix. */
export function firstChange(bucket: string): KeyChange {
  return {key: `${sharedPrefix(bucket)}${HALVES[0]}.k0`, value: 'v0', bytes: 'v0'.length}
}

export function hasSharedKeys(calls: readonly WatchCall[]): boolean {
  return calls.some(({f, request}) => f === 'write' && request.change.key.startsWith(sharedPrefix(request.bucket)))
}

export class SharedKeys {
  readonly keys: readonly string[]
  /** The acknowledged puts, which are certain to have events. */
  readonly recentPuts: Recent[] = []
  /** Granted, and not yet revoked. */
  readonly leases: string[] = []
  readonly #context: Context
  readonly #prefix: string
  readonly #paddingBytes: number
  /** Those of the latest acknowledged writes, in ascending order. */
  readonly #revisions: number[] = []
  #oldest = 1
  #values = 0

  constructor(context: Context) {
    const {calls, prefix: bucket, random} = context
    this.#context = context
    this.#prefix = sharedPrefix(bucket)
    const length = oneOf(random, KEY_COUNTS)
    this.keys = Array.from({length}, (_, n) => `${this.#prefix}${HALVES[n % HALVES.length]}.k${n}`)
    this.#paddingBytes = oneOf(random, PADDINGS_BYTES)
    for (const call of calls) this.note(call)
  }

  get newest(): number {
    return this.#revisions.at(-1) ?? 0
  }

  key(): string {
    return oneOf(this.#context.random, this.keys)
  }

  /** Of all keys, or of half of them. */
  prefix(): string {
    const {random} = this.#context
    return random.below(3) > 0 ? this.#prefix : `${this.#prefix}${oneOf(random, HALVES)}.`
  }

  /** No value is written twice. */
  put(key = this.key()): KeyChange {
    const value = `v${++this.#values}`
    return {key, value, bytes: value.length + this.#paddingBytes}
  }

  /** A revision that the store has reached: mostly the newest, one near it, or that of the last compaction. */
  pastRevision(): number {
    const {random} = this.#context
    const among = (last: number): number => oneOf(random, this.#revisions.slice(-last)) ?? 1
    return oneOf(random, [among(1), among(1), among(LAST_WRITES), among(RECENT_WRITES), this.#oldest])
  }

  futureRevision(): number {
    return this.newest + oneOf(this.#context.random, FUTURE_DISTANCES)
  }

  anyRevision(): number {
    return this.#context.random.below(8) === 0 ? this.futureRevision() : this.pastRevision()
  }

  note(call: WatchCall): void {
    if (call.f === 'compact' && call.result !== 'fail') this.#oldest = Math.max(this.#oldest, call.request.revision)
    if (call.f === 'grantLease' && call.value) this.leases.push(call.value.lease)
    const revision = isWrite(call) ? call.value?.revision : undefined
    if (revision === undefined) return
    if (revision > this.newest) keepRecent(this.#revisions, revision)
    if (call.f === 'write' && call.request.change.value !== null)
      keepRecent(this.recentPuts, {group: this.#prefix, revision})
  }
}

function keepRecent<T>(recent: T[], one: T): void {
  if (recent.push(one) > RECENT_WRITES) recent.shift()
}
