// A read has the latest change of each key up to its revision, and reads at one revision agree.
import {valueWords} from '../../../checks/words.ts'
import {changeWords} from '../anomaly.ts'
import type {KeyChange} from '../client.ts'
import type {Write} from '../group.ts'
import type {WatchCall} from '../keys.ts'
import type {Read} from '../reads.ts'
import type {Change, Changes} from './changes.ts'
import {revisionOf} from './deletions.ts'
import {allOrNone, type Losses} from './losses.ts'
import {countBelow} from './sorted.ts'
import {onNode, type Symptom} from './symptom.ts'

/** A subscription without a gap has delivered every change of these keys with a revision between the two. */
export interface Delivered {
  prefix: string
  after: number
  before: number
}

export class ReadCheck {
  readonly symptoms: Symptom[] = []
  readonly #changes: Changes
  readonly #losses: Losses
  readonly #delivered: readonly Delivered[]
  /** Sorted by revision. */
  readonly #byKey = new Map<string, Change[]>()
  /** The first read at each revision, for each prefix. */
  readonly #earlier = new Map<number, Map<string, Read>>()

  constructor(reads: readonly Read[], changes: Changes, losses: Losses, delivered: readonly Delivered[]) {
    this.#changes = changes
    this.#losses = losses
    this.#delivered = delivered
    for (const change of changes.all) {
      if (!this.#byKey.has(change.key)) this.#byKey.set(change.key, [])
      this.#byKey.get(change.key)?.push(change)
    }
    for (const read of reads) this.#check(read)
  }

  #check(read: Read): void {
    const {at, prefix} = read.request
    const {revision} = read.value
    if (at !== undefined && at !== revision) {
      this.#note('wrong', read, `was asked for revision ${at}`)
      return
    }
    const entries = this.#entriesOf(read)
    for (const entry of entries.values())
      if (entry.key.startsWith(prefix)) this.#checkPresent(entry, read)
      else this.#note('unexpected', read, `has ${changeWords(entry)}, which is not one of its keys`)
    for (const key of this.#byKey.keys()) if (key.startsWith(prefix) && !entries.has(key)) this.#checkAbsent(key, read)
    const earlier = this.#earlier.get(revision) ?? new Map<string, Read>()
    for (const other of earlier.values()) this.#compare(other, read)
    if (!earlier.has(prefix)) this.#earlier.set(revision, earlier.set(prefix, read))
  }

  #checkPresent(entry: KeyChange, read: Read): void {
    const {revision} = read.value
    const write = this.#changes.writeOf(entry, revision, read)
    const change = write && this.#changes.of(entry)
    if (!change) return
    const has = `has ${changeWords(entry)} of revision ${change.last}`
    const latest = this.#latest(entry.key, revision)
    const deletion = this.#changes.deletions.between(entry.key, change.last + 1, revision).find(one => ends(one, write))
    if (change.first > revision) this.#note('wrong', read, has, [change.proof])
    else if (latest && latest.first > change.last) this.#noteLost(read, latest, `${has}, and `)
    else if (deletion) {
      const lost = allOrNone([deletion], one => this.#losses.between(one, read) ?? this.#losses.between(read, one))
      this.#note('lost', read, `${has}, which was deleted by revision ${revisionOf(deletion)}`, [deletion], lost)
    }
  }

  #checkAbsent(key: string, read: Read): void {
    const {deletions} = this.#changes
    const {revision} = read.value
    const latest = this.#latest(key, revision)
    if (!latest || latest.value === null) return
    const mayBeDeleted =
      deletions.withEventBetween(key, latest.first + 1, revision).length > 0 ||
      deletions.inDoubt(key, read.endedAtMs).length > 0
    const hasAllChanges = ({prefix, after, before}: Delivered): boolean =>
      after <= latest.first && revision < before && key.startsWith(prefix)
    if (!mayBeDeleted || this.#delivered.some(hasAllChanges)) this.#noteLost(read, latest, '')
  }

  #compare(earlier: Read, read: Read): void {
    const [before, now] = [this.#entriesOf(earlier), this.#entriesOf(read)]
    const isInBoth = (key: string): boolean => [earlier, read].every(({request}) => key.startsWith(request.prefix))
    const key = [...before.keys(), ...now.keys()].find(
      one => isInBoth(one) && before.get(one)?.value !== now.get(one)?.value,
    )
    if (key === undefined) return
    const words = (entry?: KeyChange): string => (entry ? changeWords(entry) : `no ${valueWords(key)}`)
    const text = `has ${words(now.get(key))}, and one${onNode(earlier)} has ${words(before.get(key))}`
    this.#note(
      'diverged',
      read,
      text,
      [earlier],
      allOrNone([earlier], one => this.#losses.between(one, read)),
    )
  }

  #entriesOf({value}: Read): Map<string, KeyChange> {
    return new Map(value.entries.flatMap(entry => (this.#changes.isIgnored(entry) ? [] : [[entry.key, entry]])))
  }

  #latest(key: string, revision: number): Change | undefined {
    const changes = this.#byKey.get(key) ?? []
    return changes[countBelow(changes, revision + 1, ({last}) => last) - 1]
  }

  #noteLost(read: Read, change: Change, has: string): void {
    const lost = allOrNone([change], one => this.#losses.of(one, read) ?? this.#losses.between(read, one.proof))
    this.#note('lost', read, `${has}lacks ${changeWords(change)} of revision ${change.last}`, [change.proof], lost)
  }

  #note(kind: Symptom['kind'], read: Read, what: string, earlier: WatchCall[] = [], lost?: Symptom['lost']): void {
    const {revision} = read.value
    const text = `a read at revision ${revision}${onNode(read)} ${what}`
    this.symptoms.push({kind, revision, text, calls: [...earlier, read], lost})
  }
}

/** Does a later deletion of its key certainly remove what this call wrote? A revocation needs the same lease. */
function ends(deletion: Write, write: Write): boolean {
  return deletion.f !== 'revokeLease' || (write.f === 'write' && write.request.lease === deletion.request.lease)
}
