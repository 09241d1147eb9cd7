// The required work of one search. Planning enters each item as open, and only a check's verdict closes the item.

import {type Ending, OUT_OF_TIME, type WorkItem} from '../../../base/contracts/work.ts'
import {invariant} from '../../../base/invariant.ts'

export type Requirement = Pick<WorkItem, 'kind' | 'name' | 'isEssential'>

interface Entry extends Requirement {
  status: 'waiting' | 'running' | 'ended'
  ending: Ending
  /** Entries with the same `key` are listed as one item. The key is computed again when the entry's ending changes. */
  listed?: {key: string; ending: Ending}
}

export function traceKey(script: string): string {
  return `trace ${script}`
}

export function restartKey(script: string): string {
  return `restart ${script}`
}

export function eventKey(script: string): string {
  return `event ${script}`
}

/** An item goes from waiting to running to ended. Any other transition is a bug in chronik, and throws. */
export class Ledger {
  readonly #entries = new Map<string, Entry>()
  #pending = 0

  /** The number of items that are waiting or running. */
  get pending(): number {
    return this.#pending
  }

  get size(): number {
    return this.#entries.size
  }

  /** Equal items are listed once, with their number. */
  get items(): WorkItem[] {
    const items = new Map<string, WorkItem & {count: number}>()
    for (const entry of this.#entries.values()) {
      const {kind, name, isEssential, ending} = entry
      // The progress line asks every second, for thousands of entries.
      if (entry.listed?.ending !== ending)
        entry.listed = {
          key: [kind, name, isEssential, ending.result, 'reason' in ending && ending.reason].join('|'),
          ending,
        }
      const {key} = entry.listed
      const item = items.get(key) ?? {...ending, kind, name, count: 0, ...(isEssential && {isEssential})}
      items.set(key, item)
      item.count++
    }
    return [...items.values()]
  }

  /** The items that are waiting or running. */
  *unfinished(): Generator<[key: string, kind: Requirement['kind']]> {
    for (const [key, {status, kind}] of this.#entries) if (status !== 'ended') yield [key, kind]
  }

  has(key: string): boolean {
    return this.#entries.has(key)
  }

  isWaiting(key: string): boolean {
    return this.#entries.get(key)?.status === 'waiting'
  }

  /** Returns undefined for an item that is waiting or running. */
  resultOf(key: string): Ending['result'] | undefined {
    const {status, ending} = this.#entryOf(key)
    return status === 'ended' ? ending.result : undefined
  }

  hasEnded(key: string): boolean {
    return this.#entries.get(key)?.status === 'ended'
  }

  /** An item that another trace has entered already stays as it is. */
  require(key: string, requirement: Requirement): void {
    if (this.#entries.has(key)) return
    this.#entries.set(key, {...requirement, status: 'waiting', ending: OUT_OF_TIME})
    this.#pending++
  }

  /**
   * Enters an item that has ended without a job, because it belongs to another shard, does not apply, or has had no
   * verdict.
   */
  note(key: string, requirement: Requirement, ending: Ending): void {
    if (!this.#entries.has(key)) this.#entries.set(key, {...requirement, status: 'ended', ending})
  }

  /** Returns false if another worker has claimed the item, or if the item has ended. */
  claim(key: string): boolean {
    const entry = this.#entryOf(key)
    if (entry.status !== 'waiting') return false
    entry.status = 'running'
    return true
  }

  /** Lets a claimed item wait for another attempt. If no attempt follows, the item ends with this `ending`. */
  release(key: string, ending: Ending & {result: 'open'}): void {
    const entry = this.#entryOf(key)
    invariant(entry.status === 'running', 'only a running item is given back', {key, status: entry.status})
    entry.status = 'waiting'
    entry.ending = ending
  }

  /** A diagnosis may revise a verdict, but nothing closes an item that has ended as open. */
  end(key: string, ending: Ending): void {
    const entry = this.#entryOf(key)
    invariant(entry.status !== 'waiting', 'an item is claimed before it ends', {key})
    if (entry.status === 'ended' && entry.ending.result === 'open') return
    if (entry.status === 'running') this.#pending--
    entry.status = 'ended'
    entry.ending = ending
  }

  /** Removes all items but those that have ended as open, so that the search can plan its work again. */
  clear(): void {
    for (const [key, {status, ending}] of this.#entries)
      if (status !== 'ended' || ending.result !== 'open') this.#entries.delete(key)
    this.#pending = 0
  }

  #entryOf(key: string): Entry {
    const entry = this.#entries.get(key)
    invariant(entry, 'the ledger has each item that is worked on', {key})
    return entry
  }
}
