// Values in the database have no checksum, but the WAL has a copy of the recent ones.
import type {Database} from './database.ts'
import type {Member} from './member.ts'
import {putsOf} from './requests.ts'
import {digestOf} from './revisions.ts'
import {scanSegments} from './segments.ts'

export interface ValueCheck {
  /** The number of values that have no copy in the WAL. */
  unchecked: number
  /** The newest revision whose value should be in the WAL, but is not. `isCertain`: the WAL has every write. */
  changed?: {revision: number; isCertain: boolean}
}

interface Puts {
  /** Those that were applied without a condition, and the rest. */
  plain: Digests
  others: Digests
  /** The number of puts that keep the earlier value or lease, so that their result is not in the entry. */
  partial: number
  isComplete: boolean
}

/**
 * Entries do not state their revisions. So the values are matched with puts from the newest on, and the WAL is known to
 * reach back to the oldest value that a put without a condition has written.
 */
export function checkValues(member: Member, {revisions: {digests, numbers}, consistentIndex}: Database): ValueCheck {
  const puts = putsIn(member, consistentIndex)
  if (!puts) return {unchecked: digests.length}
  const unmatched: number[] = []
  let covered = 0
  for (let i = digests.length - 1; i >= 0; i--)
    if (puts.plain.take(digests[i])) covered = unmatched.length
    else if (!puts.others.take(digests[i])) unmatched.push(numbers[i])
  // A changed value leaves its put over. Without that, the database has been copied from another cluster.
  const isCertain = puts.isComplete && unmatched.length <= puts.plain.left + puts.others.left
  const isChanged = (isCertain ? unmatched.length : covered) > puts.partial
  return {unchecked: unmatched.length, changed: isChanged ? {revision: unmatched[0], isCertain} : undefined}
}

/** Undefined if the WAL is damaged, or ends before the database. */
function putsIn({segments, wal}: Member, applied: number): Puts | undefined {
  let plain: number[] = []
  let others: number[] = []
  let partial = 0
  let last = 0
  // A restored backup has a snapshot in term 1, and keys that no entry has written.
  let isComplete = !wal.snapshots.some(({index, term}) => index > 0 && term === 1)
  for (const scanned of scanSegments(segments)) {
    const {content} = scanned
    if (content.kind === 'damage') break
    if (content.kind !== 'entry' || wal.truncations.replaces(content.index, scanned)) continue
    if (content.index > last + 1) [plain, others, partial, isComplete] = [[], [], 0, false]
    last = content.index
    for (const {key, value, lease, isPartial, isConditional} of putsOf(content)) {
      const isPlain = !isConditional && lease === '0' && content.index <= applied
      if (isPartial) partial++
      else (isPlain ? plain : others).push(digestOf(key, value, lease))
    }
  }
  return last < applied ? undefined : {plain: new Digests(plain), others: new Digests(others), partial, isComplete}
}

/** A multiset that takes 12 bytes for each element. */
class Digests {
  left: number
  readonly #sorted: Float64Array
  /** At the first of equal elements: how many of them have been taken. */
  readonly #taken: Uint32Array

  constructor(all: readonly number[]) {
    this.#sorted = Float64Array.from(all).sort()
    this.#taken = new Uint32Array(all.length)
    this.left = all.length
  }

  take(digest: number): boolean {
    let [low, high] = [0, this.#sorted.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#sorted[middle] < digest) low = middle + 1
      else high = middle
    }
    if (this.#sorted[low + this.#taken[low]] !== digest) return false
    this.#taken[low]++
    this.left--
    return true
  }
}
