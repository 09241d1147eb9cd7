// The committed changes and their revisions, as far as acknowledgements and events show them.
import type {KeyChange, WatchEvent} from './client.ts'
import {Deletions} from './deletions.ts'
import {changesOf, changeWords, deletionOf, isWrite, markerOf, revisionOf, type WatchCall, type Write} from './keys.ts'
import {eventsOf} from './subscription.ts'
import {onNode, type Symptom} from './symptom.ts'
import {type Change, idOf, type Place, Versions} from './versions.ts'

/** A contradiction between two changes. */
export interface Conflict extends Symptom {
  changes?: [Change, Change]
}

export class Changes {
  readonly versions = new Versions()
  readonly deletions: Deletions
  /** The writes that are known to be committed. */
  readonly commits = new Map<Write, Place>()
  readonly conflicts: Conflict[] = []
  /** The keys of the puts with an unknown outcome that no event has shown. */
  readonly keysInDoubt: ReadonlySet<string>
  readonly #puts = new Map<string, {change: KeyChange; write: Write}>()
  /** A put of the write that has each revision. */
  readonly #owners = new Map<number, Change>()
  /** One of the revisions of each committed write. */
  readonly #anchors = new Map<Write, number>()
  /** The marker's key, if its value may have been written twice. */
  readonly #ignoredKey: string | undefined
  /** An event has shown a write with several revisions. */
  #isConsecutive = false

  constructor(calls: readonly WatchCall[]) {
    const writes = calls.filter(isWrite)
    const accepted = writes.filter(call => call.result !== 'fail')
    const markers = writes.filter(call => changesOf(call)[0]?.key === markerOf(call.request.bucket))
    this.#ignoredKey = markers.length > 1 ? markerOf(markers[0].request.bucket) : undefined
    this.deletions = new Deletions(accepted)
    for (const write of writes) for (const change of this.putsOf(write)) this.#puts.set(idOf(change), {change, write})
    for (const write of accepted.filter(revisionOf)) this.#acknowledge(write)
    for (const call of calls)
      if (call.f === 'watch')
        for (const event of eventsOf(call))
          if (!this.isIgnored(event)) event.value === null ? this.#seeDeletion(event, call) : this.#seePut(event, call)
    const isUnseen = (put: KeyChange): boolean => !isExact(this.versions.of(put))
    const inDoubt = accepted.filter(call => call.result === 'info').flatMap(call => this.putsOf(call))
    this.keysInDoubt = new Set(inDoubt.filter(isUnseen).map(({key}) => key))
    // A write with several revisions may share some with a lost one.
    if (!this.#isConsecutive) this.#narrow(new Set(accepted.map(revisionOf)))
    this.versions.sort()
    for (const change of this.versions.all()) if (change.value === null) this.#checkDeletion(change)
  }

  isIgnored({key}: KeyChange): boolean {
    return key === this.#ignoredKey
  }

  putsOf(write: Write): KeyChange[] {
    return changesOf(write).filter(change => change.value !== null && !this.isIgnored(change))
  }

  /** Notes that a write was committed, and returns its puts. */
  commit(write: Write, place: Place): Change[] {
    this.commits.set(write, place)
    return this.putsOf(write).map(put => this.versions.add({...put, ...place, writes: [write]}))
  }

  /** The write of a value that a call has returned. Notes a conflict if there is none, or if it was refused. */
  writeOf(seen: KeyChange, revision: number, call: WatchCall): Write | undefined {
    const {change, write} = this.#puts.get(idOf(seen)) ?? {}
    const what = (): string => `${changeWords(seen)} shows at revision ${revision}${onNode(call)}`
    if (!write || change?.bytes !== seen.bytes || write.invokedAtMs > call.endedAtMs)
      this.conflicts.push({kind: 'unexpected', revision, text: `${what()}, but no call wrote it`, calls: [call]})
    else if (write.result === 'fail') {
      const text = `${what()}, but its write was refused${onNode(write)}: ${write.error}`
      this.conflicts.push({kind: 'refused', revision, text, calls: [write, call]})
    } else return write
    return undefined
  }

  #acknowledge(write: Write): void {
    const revision = revisionOf(write)
    const [put] = this.#commitAround(write, revision, write)
    if (put) this.#own(revision, put, write)
  }

  /** An acknowledgement has the last revision of its write. An event may have any, and shows the whole write. */
  #commitAround(write: Write, revision: number, proof: WatchCall): Change[] {
    const others = Math.max(0, this.deletions.sizeOf(write) - 1)
    this.#anchors.set(write, revision)
    const last = proof === write ? revision : revision + others
    return this.commit(write, {first: Math.max(1, revision - others), last, proof})
  }

  #seePut(event: WatchEvent, call: WatchCall): void {
    const {revision} = event
    const write = this.writeOf(event, revision, call)
    if (!write) return
    if (!this.commits.has(write)) this.#commitAround(write, revision, call)
    const change = this.versions.of(event) as Change
    if (!this.#isAt(change, write, event, call)) return
    if (!isExact(change)) Object.assign(change, {first: revision, last: revision, proof: call})
    this.#isConsecutive ||= revision !== this.#anchors.get(write)
    this.#own(revision, change, call)
  }

  #seeDeletion(event: WatchEvent, call: WatchCall): void {
    if (this.versions.of(event)) return
    const {key, revision} = event
    const writes = this.deletions.candidates(key, revision, revision, call.endedAtMs)
    this.versions.add({...deletionOf(key), first: revision, last: revision, writes, proof: call}, revision)
    if (writes.length !== 1) return
    const place = this.commits.get(writes[0])
    if (place) this.#isAt(place, writes[0], event, call)
    else this.#commitAround(writes[0], revision, call)
  }

  /** Notes a conflict if the event is elsewhere. */
  #isAt({first, last, proof}: Place, write: Write, event: WatchEvent, call: WatchCall): boolean {
    const {revision} = event
    if (first <= revision && revision <= last) return true
    const text = `${changeWords(event)} has revision ${last}${onNode(proof)}, and revision ${revision}${onNode(call)}`
    this.conflicts.push({kind: 'diverged', revision: Math.min(revision, last), text, calls: [write, proof, call]})
    return false
  }

  /** No other write has a revision among those of a write. */
  #narrow(acknowledged: ReadonlySet<number>): void {
    for (const [write, anchor] of this.#anchors) {
      const place = this.commits.get(write) as Place
      const isOfOther = (revision: number): boolean => (this.#owners.get(revision)?.writes[0] ?? write) !== write
      let [first, last] = [anchor, anchor]
      while (first > place.first && !isOfOther(first - 1) && !acknowledged.has(first - 1)) first--
      while (last < place.last && !isOfOther(last + 1)) last++
      for (const one of [place, ...this.putsOf(write).map(put => this.versions.of(put))])
        if (one && !isExact(one)) Object.assign(one, {first, last})
    }
  }

  #checkDeletion(deletion: Change): void {
    const {key, last: revision, proof, writes} = deletion
    // If its write is known, that had an effect, so its response must have a revision of its own.
    const taken = [revision, ...(writes.length === 1 ? [revisionOf(writes[0])] : [])].find(one => {
      const owner = this.#owners.get(one)
      return owner && !this.deletions.keysOf(owner.writes[0]).includes(key)
    })
    const earlier = this.versions.latest(key, revision - 1)
    const what = (): string => `${changeWords(deletion)} shows at revision ${revision}${onNode(proof)}`
    // A call that names a key may have an event even if the key does not exist.
    const needsKey = writes.every(write => changesOf(write).length === 0)
    if (taken) this.#noteTwoWrites(taken, this.#owners.get(taken) as Change, deletion, proof)
    else if (writes.length === 0) {
      const text = `${what()}, but no call made it there`
      this.conflicts.push({kind: 'unexpected', revision, text, calls: [proof], isVague: true})
    } else if (needsKey && earlier?.value === null && !this.keysInDoubt.has(key)) {
      const text = `${what()}, but the key was already deleted at revision ${earlier.last}`
      const calls = [earlier.proof, proof]
      this.conflicts.push({kind: 'unexpected', revision, text, calls, changes: [earlier, deletion], isVague: true})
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

function isExact(place: Place | undefined): boolean {
  return place !== undefined && place.first === place.last
}
