// A read has the latest change of each key up to its revision, and reads at one revision agree.
import {valueWords} from '../../checks/words.ts'
import type {Changes} from './changes.ts'
import type {KeyChange} from './client.ts'
import {changeWords, type Read, type WatchCall} from './keys.ts'
import {allOrNone, type Losses} from './losses.ts'
import {onNode, type Symptom} from './symptom.ts'
import {type Change, revisionWords} from './versions.ts'

export class ReadCheck {
  readonly symptoms: Symptom[] = []
  readonly #changes: Changes
  readonly #losses: Losses
  /** The first read at each revision, for each prefix. */
  readonly #earlier = new Map<number, Map<string, Read>>()

  constructor(reads: readonly Read[], changes: Changes, losses: Losses) {
    this.#changes = changes
    this.#losses = losses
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
    for (const key of this.#changes.deletions.keysUnder(prefix)) if (!entries.has(key)) this.#checkAbsent(key, read)
    const earlier = this.#earlier.get(revision) ?? new Map<string, Read>()
    for (const other of earlier.values()) this.#compare(other, read)
    if (!earlier.has(prefix)) this.#earlier.set(revision, earlier.set(prefix, read))
  }

  #checkPresent(entry: KeyChange, read: Read): void {
    const {versions} = this.#changes
    const held = versions.of(entry)
    if (!held) return
    if (held.first > read.value.revision) {
      this.#note('wrong', read, `has ${changeWords(held)} of ${revisionWords(held)}`, [held.proof])
      return
    }
    const missing: Change[] = []
    for (const change of versions.backFrom(entry.key, read.value.revision)) {
      if (change.last <= held.last) break
      if (change.first > held.last || change.premises?.at(-1) === held) missing.push(change)
    }
    this.#noteMissing(missing, read, held)
  }

  #checkAbsent(key: string, read: Read): void {
    const {deletions, versions} = this.#changes
    const {revision} = read.value
    const mayBeDeleted = ({first}: Change): boolean =>
      first < revision && deletions.candidates(key, first + 1, revision, read.endedAtMs).length > 0
    const missing: Change[] = []
    for (const change of versions.backFrom(key, revision)) {
      if (change.value === null || mayBeDeleted(change)) break
      missing.push(change)
    }
    this.#noteMissing(missing, read)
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
    const lost = allOrNone([earlier], one => this.#losses.between(one, read))
    this.#note('diverged', read, text, [earlier], {lost})
  }

  #entriesOf({value}: Read): Map<string, KeyChange> {
    return new Map(value.entries.flatMap(entry => (this.#changes.isIgnored(entry) ? [] : [[entry.key, entry]])))
  }

  /** `missing`: the changes of a key after the one that the read has, from the last to the first. */
  #noteMissing(missing: readonly Change[], read: Read, held?: Change): void {
    if (missing.length === 0) return
    const losses = this.#losses
    const isInRead = (put: KeyChange): boolean =>
      read.value.entries.some(({key, value}) => key === put.key && value === put.value)
    const torn = missing.find(({writes}) => writes.length === 1 && this.#changes.putsOf(writes[0]).some(isInRead))
    // A write is lost as a whole.
    const lossOf = (one: Change) =>
      losses.ofPremise(one, read, held) ??
      (one === torn ? undefined : (losses.of(one, read) ?? losses.between(read, one.proof)))
    const change = torn ?? missing[0]
    const has = held ? `has ${changeWords(held)} of ${revisionWords(held)}, and ` : ''
    const rest = torn ? ', but has another part of that transaction' : ''
    const text = `${has}lacks ${changeWords(change)} of ${revisionWords(change)}${rest}`
    const details = {lost: allOrNone(missing, lossOf), isVague: change.isPresumed}
    this.#note(torn ? 'wrong' : 'lost', read, text, [change.proof], details)
  }

  #note(kind: Symptom['kind'], read: Read, what: string, earlier: WatchCall[] = [], details?: Partial<Symptom>): void {
    const {revision} = read.value
    const text = `a read at revision ${revision}${onNode(read)} ${what}`
    this.symptoms.push({kind, revision, text, calls: [...earlier, read], ...details})
  }
}
