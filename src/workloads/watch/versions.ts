// The committed changes of each key, in the order of their revisions.
import type {KeyChange} from './client.ts'
import type {WatchCall, Write} from './keys.ts'
import {countBelow} from './sorted.ts'

/** Where in the history something was committed. */
export interface Place {
  /** Its revision is in this range. The changes of one write may have consecutive ones. */
  first: number
  last: number
  /** The call that has shown that. */
  proof: WatchCall
  /** It was inferred from these, and need not be true if one of them was lost. */
  premises?: Change[]
  /** Nothing shows it but a read that lacks the first premise. */
  isPresumed?: boolean
}

export interface Change extends KeyChange, Place {
  /** The calls that may have made it. For a put, that is one. */
  writes: Write[]
}

export class Versions {
  /** The puts, and the deletions that an event has shown. */
  readonly #byId = new Map<string, Change>()
  readonly #byKey = new Map<string, Change[]>()

  /** Undefined for a put that is not known to be committed. */
  of(change: KeyChange & {revision?: number}): Change | undefined {
    return this.#byId.get(idOf(change))
  }

  /** `revision`: that of a deletion's event. */
  add(change: Change, revision?: number): Change {
    if (change.value !== null || revision !== undefined) this.#byId.set(idOf({...change, revision}), change)
    const versions = this.#byKey.get(change.key) ?? []
    this.#byKey.set(change.key, versions)
    versions.splice(countUpTo(versions, change.last), 0, change)
    return change
  }

  /** Call it after a change of their revisions. */
  sort(): void {
    for (const versions of this.#byKey.values()) versions.sort(byRevision)
  }

  all(): Change[] {
    return [...this.#byKey.values()].flat().sort(byRevision)
  }

  /** The last change of a key that is certainly part of this revision. */
  latest(key: string, revision: number, accepts: (change: Change) => boolean = () => true): Change | undefined {
    for (const change of this.backFrom(key, revision)) if (accepts(change)) return change
    return undefined
  }

  /** All of those, from the last to the first. */
  *backFrom(key: string, revision: number): Iterable<Change> {
    const versions = this.#byKey.get(key) ?? []
    for (let at = countUpTo(versions, revision) - 1; at >= 0; at--) yield versions[at]
  }

  /** Can one of the deletions here have removed this put by this revision? */
  mayBeRemoved({key, first}: Change, revision: number): boolean {
    const versions = this.#byKey.get(key) ?? []
    for (let at = countUpTo(versions, first); versions[at]?.first <= revision; at++)
      if (versions[at].value === null) return true
    return false
  }
}

/** How many are certainly part of this revision. They are sorted. */
export function countUpTo(changes: readonly Change[], revision: number): number {
  return countBelow(changes, revision + 1, ({last}) => last)
}

function byRevision(a: Change, b: Change): number {
  return a.last - b.last
}

/** No value is written twice to a key, but it may be deleted repeatedly. */
export function idOf({key, value, revision}: KeyChange & {revision?: number}): string {
  return value === null ? `${key} ${revision}` : `${key}=${value}`
}

/** The earliest call that shows that it was committed. */
export function committedBy({proof, value, writes: [write]}: Change): WatchCall {
  return value !== null && write.result === 'ok' ? write : proof
}

/** `revision 7`, `a revision from 5 to 7` */
export function revisionWords({first, last}: Place): string {
  return first === last ? `revision ${last}` : `a revision from ${first} to ${last}`
}
