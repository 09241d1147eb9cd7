// The committed changes and their revisions, as far as acknowledgements and events show them.
import {changeWords} from '../anomaly.ts'
import type {KeyChange, WatchEvent} from '../client.ts'
import type {Write} from '../group.ts'
import {markerOf, type WatchCall} from '../keys.ts'
import {isWrite} from '../store-history.ts'
import {eventsOf} from '../subscription.ts'
import {changesOf, Deletions, revisionOf} from './deletions.ts'
import {onNode, type Symptom} from './symptom.ts'

export interface Change extends KeyChange {
  /** Its revision is in this range. The changes of a transaction may have consecutive ones. */
  first: number
  last: number
  /** The calls that may have made it. For a put, that is one. */
  writes: Write[]
  /** The call that has shown its revision. */
  proof: WatchCall
}

/** A contradiction between two changes. */
export interface Conflict extends Symptom {
  changes?: [Change, Change]
}

export class Changes {
  /** Sorted by `last`. */
  readonly all: readonly Change[]
  readonly deletions: Deletions
  readonly conflicts: Conflict[] = []
  /** By value. */
  readonly #puts = new Map<string, {change: KeyChange; write: Write}>()
  readonly #byId = new Map<string, Change>()
  /** A put of the write that has each revision. */
  readonly #owners = new Map<number, Change>()
  /** The marker's key, if its value may have been written twice. */
  readonly #ignoredKey: string | undefined

  constructor(calls: readonly WatchCall[]) {
    const writes = calls.filter(isWrite)
    const accepted = writes.filter(call => call.result !== 'fail')
    const marker = markerOf(writes[0].request.bucket)
    const markers = writes.filter(call => changesOf(call)[0]?.key === marker)
    this.#ignoredKey = markers.length > 1 ? marker : undefined
    this.deletions = new Deletions(accepted)
    for (const write of writes)
      for (const change of changesOf(write))
        if (change.value !== null && !this.isIgnored(change)) this.#puts.set(change.value, {change, write})
    for (const write of accepted.filter(revisionOf)) this.#acknowledge(write)
    for (const call of calls)
      if (call.f === 'watch')
        for (const event of eventsOf(call))
          if (!this.isIgnored(event)) event.value === null ? this.#seeDeletion(event, call) : this.#seePut(event, call)
    this.all = [...this.#byId.values()].sort((a, b) => a.last - b.last)
    for (const change of this.all) if (change.value === null) this.#checkDeletion(change)
  }

  isIgnored({key}: KeyChange): boolean {
    return key === this.#ignoredKey
  }

  /** Undefined for a put whose revision is not known. */
  of(change: KeyChange & {revision?: number}): Change | undefined {
    return this.#byId.get(idOf(change))
  }

  /** The write of a value that a call has returned. Notes a conflict if there is none, or if it was refused. */
  writeOf(seen: KeyChange, revision: number, call: WatchCall): Write | undefined {
    const {change, write} = this.#puts.get(seen.value ?? '') ?? {}
    const what = (): string => `${changeWords(seen)} shows at revision ${revision}${onNode(call)}`
    if (!write || change?.key !== seen.key || change.bytes !== seen.bytes || write.invokedAtMs > call.endedAtMs)
      this.conflicts.push({kind: 'unexpected', revision, text: `${what()}, but no call wrote it`, calls: [call]})
    else if (write.result === 'fail') {
      const text = `${what()}, but its write was refused${onNode(write)}: ${write.error}`
      this.conflicts.push({kind: 'refused', revision, text, calls: [write, call]})
    } else return write
    return undefined
  }

  #acknowledge(write: Write): void {
    const last = revisionOf(write)
    const [put] = this.#addPuts(write, last - changesOf(write).length + 1, last, write)
    if (put) this.#own(last, put, write)
  }

  #addPuts(write: Write, first: number, last: number, proof: WatchCall): Change[] {
    const puts = changesOf(write).filter(change => change.value !== null && !this.isIgnored(change))
    const added = puts.map(put => ({...put, first: Math.max(1, first), last, writes: [write], proof}))
    for (const change of added) this.#byId.set(idOf(change), change)
    return added
  }

  #seePut(event: WatchEvent, call: WatchCall): void {
    const {revision} = event
    const write = this.writeOf(event, revision, call)
    if (!write) return
    // One event shows that the whole write was committed.
    const others = changesOf(write).length - 1
    if (!this.of(event)) this.#addPuts(write, revision - others, revision + others, call)
    const change = this.of(event) as Change
    const {first, last, proof} = change
    if (revision < first || revision > last) {
      const text = `${changeWords(event)} has revision ${last}${onNode(proof)}, and revision ${revision}${onNode(call)}`
      this.conflicts.push({kind: 'diverged', revision: Math.min(revision, last), text, calls: [write, proof, call]})
      return
    }
    if (first < last) Object.assign(change, {first: revision, last: revision, proof: call})
    this.#own(revision, change, call)
  }

  #seeDeletion(event: WatchEvent, call: WatchCall): void {
    if (this.of(event)) return
    const {key, revision} = event
    const acknowledged = this.deletions.withEventBetween(key, revision, revision)
    const writes = [...acknowledged, ...this.deletions.inDoubt(key, call.endedAtMs)]
    this.#byId.set(idOf(event), {key, value: null, bytes: 0, first: revision, last: revision, writes, proof: call})
  }

  #checkDeletion(deletion: Change): void {
    const {key, last: revision, proof, writes} = deletion
    const owner = this.#owners.get(revision)
    if (owner && !this.deletions.mayDelete(owner.writes[0], key)) this.#noteTwoWrites(revision, owner, deletion, proof)
    else if (writes.length === 0) {
      const text = `${changeWords(deletion)} shows at revision ${revision}${onNode(proof)}, but no call made it there`
      this.conflicts.push({kind: 'unexpected', revision, text, calls: [proof], isVague: true})
    }
  }

  #own(revision: number, put: Change, call: WatchCall): void {
    const owner = this.#owners.get(revision)
    if (!owner) this.#owners.set(revision, put)
    else if (owner.writes[0] !== put.writes[0]) this.#noteTwoWrites(revision, owner, put, call)
  }

  #noteTwoWrites(revision: number, owner: Change, other: Change, call: WatchCall): void {
    const text = `revision ${revision} is ${changeWords(owner)}${onNode(owner.proof)}, and ${changeWords(other)}${onNode(call)}`
    this.conflicts.push({kind: 'diverged', revision, text, calls: [owner.proof, call], changes: [owner, other]})
  }
}

/** Values are unique, and deletions are not. */
function idOf({key, value, revision}: KeyChange & {revision?: number}): string {
  return value === null ? `${revision} ${key}` : `=${value}`
}
