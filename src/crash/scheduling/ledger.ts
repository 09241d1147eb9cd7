// The required work of one search. Planning enters each item as open, and only a check's verdict closes it.
import type {Ending, WorkItem} from '../../contracts/work.ts'

export type Requirement = Pick<WorkItem, 'kind' | 'name' | 'isEssential'>

interface Entry extends Requirement {
  status: 'waiting' | 'running' | 'ended'
  ending: Ending
  /** Equal for the entries that are listed together, with the ending for which it was made. */
  group?: {key: string; ending: Ending}
}

const UNTRIED: Ending = {result: 'open', reason: 'out of time'}

export class Ledger {
  readonly #entries = new Map<string, Entry>()
  #pending = 0

  /** The number of items that are waiting or running. */
  get pending(): number {
    return this.#pending
  }

  /** Equal items are listed once, with their number. */
  get items(): WorkItem[] {
    const items = new Map<string, WorkItem & {count: number}>()
    for (const entry of this.#entries.values()) {
      const {kind, name, isEssential, ending} = entry
      // The progress line asks every second, for thousands of entries.
      if (entry.group?.ending !== ending)
        entry.group = {
          key: [kind, name, isEssential, ending.result, 'reason' in ending && ending.reason].join('|'),
          ending,
        }
      const {key} = entry.group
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

  /** An item that another trace has entered already stays as it is. */
  require(key: string, requirement: Requirement): void {
    if (this.#entries.has(key)) return
    this.#entries.set(key, {...requirement, status: 'waiting', ending: UNTRIED})
    this.#pending++
  }

  /** Enters an item that needs no work: it is left to another shard, does not apply, or has had no verdict. */
  note(key: string, requirement: Requirement, ending: Ending): void {
    if (!this.#entries.has(key)) this.#entries.set(key, {...requirement, status: 'ended', ending})
  }

  /** False: another worker has it, or it has ended. */
  claim(key: string): boolean {
    const entry = this.#entries.get(key)
    if (entry?.status !== 'waiting') return false
    entry.status = 'running'
    return true
  }

  /** Gives a claimed item back, with what it ends as unless another attempt follows. */
  release(key: string, ending: Ending & {result: 'open'}): void {
    const entry = this.#entries.get(key)
    if (entry?.status === 'running') Object.assign(entry, {status: 'waiting', ending})
  }

  /** A diagnosis may revise a verdict, but nothing closes an item that has ended as open. */
  end(key: string, ending: Ending): void {
    const entry = this.#entries.get(key)
    if (!entry || (entry.status === 'ended' && entry.ending.result === 'open')) return
    if (entry.status !== 'ended') this.#pending--
    Object.assign(entry, {status: 'ended', ending})
  }
}
