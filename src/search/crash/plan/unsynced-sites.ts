// Follows a trace, and knows the sites that have changes which a power loss can still remove.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'

const LATEST_MAX = 6

/** `Name` is the type by which the caller identifies a site. */
export class UnsyncedSites<Name> {
  readonly #fileSystem: FileSystemModel
  readonly #nameOf: (step: Step) => Name
  readonly #counts = new Map<Name, number>()
  readonly #persistedBy = new Map<number, Name[]>()
  readonly #latestLast: Name[] = []

  constructor(fileSystem: FileSystemModel, nameOf: (step: Step) => Name) {
    this.#fileSystem = fileSystem
    this.#nameOf = nameOf
  }

  /** The sites with the most recent unsynced changes, the latest first. */
  get latest(): Name[] {
    return this.#latestLast.slice(-LATEST_MAX).reverse()
  }

  advance(step: Step): void {
    for (const other of this.#persistedBy.get(step.index) ?? []) if (this.#count(other, -1) === 0) this.#remove(other)
    this.#persistedBy.delete(step.index)
    const until = persistedAt(step, this.#fileSystem)
    if (until <= step.index) return
    const site = this.#nameOf(step)
    if (this.#count(site, 1) > 1) this.#remove(site)
    this.#latestLast.push(site)
    if (until < Infinity && !this.#persistedBy.get(until)?.push(site)) this.#persistedBy.set(until, [site])
  }

  /** Returns the new number of the site's unsynced changes. */
  #count(site: Name, by: number): number {
    const count = (this.#counts.get(site) ?? 0) + by
    this.#counts.set(site, count)
    return count
  }

  #remove(site: Name): void {
    this.#latestLast.splice(this.#latestLast.lastIndexOf(site), 1)
  }
}
