// The few keys that all clients change, `BUCKET.shared.HALF.NAME`, and what the clients know about them.
import {oneOf} from '../../base/random.ts'
import {largeBytes} from '../large-records.ts'
import type {KeyChange} from './client.ts'
import {type Context, changesOf, isWrite, type WatchCall} from './keys.ts'
import type {Profile} from './profile.ts'

const HALVES = ['x', 'y']
const RECENT_WRITES = 100
const LAST_WRITES = 5
/** From the newest revision: the next one, one that is reached within a run, and one that may never be. */
const FUTURE_DISTANCES = [1, 100, 1_000]

/** Its number has two digits. So five keys differ only in their last character. */
function keyOf(bucket: string, n: number): string {
  return `${bucket}.shared.${HALVES[n % HALVES.length]}.k${10 + n}`
}

/** The write of the setup, from which the clients learn the store's revision. */
export function firstChange(bucket: string): KeyChange {
  return {key: keyOf(bucket, 0), value: 'v0', bytes: 'v0'.length}
}

export class SharedKeys {
  readonly keys: readonly string[]
  /** The revisions of the acknowledged puts, which are certain to have events. */
  readonly recentPuts: number[] = []
  /** Granted, and not yet revoked. */
  readonly leases: string[] = []
  readonly #context: Context
  readonly #prefix: string
  readonly #profile: Profile
  /** Those of the latest acknowledged writes, in ascending order. */
  readonly #revisions: number[] = []
  #oldest = 1
  /** The revision of the latest write that only deleted keys. */
  #lastDeletion = 0
  #values = 0

  constructor(context: Context, profile: Profile) {
    const {calls, prefix: bucket} = context
    this.#context = context
    this.#profile = profile
    this.#prefix = `${bucket}.shared.`
    this.keys = Array.from({length: profile.keys}, (_, n) => keyOf(bucket, n))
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

  /** The prefix of a range deletion. */
  range(): string {
    return this.#profile.keepsData ? this.key().slice(0, -1) : this.prefix()
  }

  /** No value is written twice. A large one gets a key of its own, which only the final read reads. */
  put(key = this.key()): KeyChange {
    const {prefix: bucket, random} = this.#context
    const {keepsData, paddingsBytes} = this.#profile
    const value = `v${++this.#values}`
    const bytes = keepsData ? largeBytes(this.#values, random) : undefined
    if (bytes !== undefined) return {key: `${bucket}.large.${value}`, value, bytes}
    return {key, value, bytes: value.length + oneOf(random, paddingsBytes)}
  }

  /** For a scheduled compaction. Those are few, and one at a deletion is the most delicate. */
  revisionToCompact(): number {
    const isAtDeletion = this.#lastDeletion > this.#oldest && this.#context.random.below(2) === 0
    return isAtDeletion ? this.#lastDeletion : this.#recentRevision(RECENT_WRITES)
  }

  /** That of one of the last writes. */
  #recentRevision(writes: number): number {
    return oneOf(this.#context.random, this.#revisions.slice(-writes)) ?? 1
  }

  /** A revision that the store has reached: mostly the newest, one near it, or that of the last compaction. */
  pastRevision(): number {
    const recent = [1, 1, LAST_WRITES, RECENT_WRITES].map(writes => this.#recentRevision(writes))
    return oneOf(this.#context.random, [...recent, this.#oldest])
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
    if (!isWrite(call) || call.value?.revision === undefined) return
    const {revision} = call.value
    if (revision > this.newest && changesOf(call).every(({value}) => value === null)) this.#lastDeletion = revision
    if (revision > this.newest) keepRecent(this.#revisions, revision)
    if (call.f === 'write' && call.request.change.value !== null) keepRecent(this.recentPuts, revision)
  }
}

function keepRecent(recent: number[], revision: number): void {
  if (recent.push(revision) > RECENT_WRITES) recent.shift()
}
