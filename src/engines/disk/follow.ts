// Follows a log that a node is writing, for `wal dump --follow` and the dashboard.
import {LastItems} from '../../base/last-items.ts'
import {descriptionOf, numbersOf} from './items.ts'
import type {DecodedItem, DecodedLog} from './reader.ts'

/** This many items of each list are remembered, so that those before a truncated tail do not appear as new. */
const REMEMBERED = 2_000
const LISTS = ['snapshots', 'entries', 'records'] as const

/** A pass yields undefined after each item that it only reads, so that its caller can suspend it. */
type Pass<Result = void> = Generator<DecodedItem | undefined, Result>

export interface FollowOptions {
  /** The first pass yields the whole log, or only its newest part. */
  from: 'start' | 'end'
  /** The most items that a pass yields of each list. */
  limit?: number
}

export class LogFollower {
  readonly #options: FollowOptions
  readonly #lists = new Map<string, FollowedList>()
  #hardStateIsInLog = false
  #hardStateKey: string | undefined

  constructor(options: FollowOptions) {
    this.#options = options
  }

  /** Yields the items that no earlier pass has seen. `log` must have been opened for this pass. */
  *pass(log: DecodedLog): Pass {
    for (const name of LISTS) {
      const list = this.#lists.get(name) ?? new FollowedList(name, this.#options)
      this.#lists.set(name, list)
      for (const item of list.pass(log)) {
        this.#hardStateIsInLog ||= item?.kind === 'HardState'
        yield item
      }
    }
    const hardState = this.#hardStateIsInLog ? undefined : log.hardState
    if (!hardState) return
    const item: DecodedItem = {kind: 'HardState', ...hardState}
    // A store may move its HardState at each write.
    const key = keyOf({...item, at: 0})
    if (key !== this.#hardStateKey) yield item
    this.#hardStateKey = key
  }
}

class FollowedList {
  readonly #name: (typeof LISTS)[number]
  readonly #options: FollowOptions
  readonly #seen = new LastItems<DecodedItem>(REMEMBERED)
  #isFirstPass = true

  constructor(name: (typeof LISTS)[number], options: FollowOptions) {
    this.#name = name
    this.#options = options
  }

  *pass(log: DecodedLog): Pass {
    const list = log[this.#name]
    const isFirstPass = this.#isFirstPass
    this.#isFirstPass = false
    if (!list) return
    if (isFirstPass && this.#options.from === 'start') {
      for (const item of list) if (!isInProgress(item)) yield this.#remember(item)
      return
    }
    const resumed = this.#resumed(log)
    const fresh = yield* this.#newItems(resumed ? [resumed] : (list.fromEnd?.() ?? [list]), isFirstPass)
    for (const item of fresh) this.#remember(item)
    yield* fresh.slice(-(this.#options.limit ?? Infinity))
  }

  /** The entries from the last one seen on, if the reader can begin there, and that entry is still in its place. */
  #resumed({entries, entriesFrom, segments}: DecodedLog): Iterable<DecodedItem> | undefined {
    // Without `segments`, `entriesFrom` may leave out fields that `fromEnd` gives.
    if (this.#name !== 'entries' || !entriesFrom || (entries?.fromEnd && !segments)) return undefined
    const last = this.#seen.items.findLast(item => item.kind === 'Entry')
    const [first] = last ? entriesFrom(last) : []
    return last && first && keyOf(first) === keyOf(last) ? entriesFrom(last) : undefined
  }

  /** Reads back to the newest entry or record that is known, and returns the unknown items after it. */
  *#newItems(parts: Iterable<Iterable<DecodedItem>>, isFirstPass: boolean): Pass<DecodedItem[]> {
    const {limit = Infinity} = this.#options
    const known = new Set(this.#seen.items.map(keyOf))
    const kept = isFirstPass || limit < Infinity ? REMEMBERED : Infinity
    let fresh: DecodedItem[] = []
    for (const part of parts) {
      let own = new LastItems<DecodedItem>(kept)
      let hasKnown = false
      for (const item of part) {
        if (!known.has(keyOf(item))) {
          if (!isInProgress(item)) own.add(item)
        } else if (isNumbered(item)) {
          hasKnown = true
          own = new LastItems(kept)
        }
        yield
      }
      fresh = own.items.concat(fresh)
      if (hasKnown || (fresh.some(isNumbered) && (isFirstPass || fresh.length >= limit))) break
    }
    return fresh
  }

  #remember(item: DecodedItem): DecodedItem {
    this.#seen.add(item)
    return item
  }
}

/** Entries and records are identified by their numbers, because some stores move them. */
export function keyOf(item: DecodedItem): string {
  const term = 'term' in item ? item.term : ''
  if (isNumbered(item)) return `${item.kind} ${numbersOf(item)} ${term} ${'deleted' in item && item.deleted}`
  return `${item.kind} ${item.file}@${item.at} ${term} ${descriptionOf(item)}`
}

function isNumbered({kind}: DecodedItem): boolean {
  return kind === 'Entry' || kind === 'Record'
}

/** An incomplete last write may be one that is not finished yet. */
function isInProgress(item: DecodedItem): boolean {
  return item.kind === 'Problem' && item.problem === 'torn'
}
