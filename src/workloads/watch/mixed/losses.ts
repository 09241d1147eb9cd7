// Finds a write whose loss the faults permit, and that explains a symptom.
import type {LostWrite} from '../../../checks/promise/lost-write.ts'
import type {FaultEffects} from '../../calls/definition.ts'
import type {WatchCall} from '../keys.ts'
import {storedBy} from '../losses.ts'
import type {Change} from './changes.ts'
import {countBelow} from './sorted.ts'

export class Losses {
  readonly #changes: readonly Change[]
  readonly #faults: FaultEffects
  readonly #lastSeenBy: ReadonlyMap<Change, WatchCall>
  readonly #renumberings = new Map<Change, LostWrite | undefined>()
  #losable: readonly Change[] | undefined

  /** `lastSeenBy`: the first call of the latest replay that has each change. */
  constructor(changes: readonly Change[], lastSeenBy: ReadonlyMap<Change, WatchCall>, faults: FaultEffects) {
    this.#changes = changes
    this.#lastSeenBy = lastSeenBy
    this.#faults = faults
  }

  /** What `call` wrote or saw was lost before `missedBy` ended. */
  between(call: WatchCall, missedBy: LostWrite['missedBy'], lastSeenBy?: WatchCall): LostWrite | undefined {
    const loss = {write: storedBy(call), missedBy, lastSeenBy, topic: call.request.bucket}
    return loss.write.endedAtMs < missedBy.endedAtMs && this.#faults.lossPeriods(loss).length > 0 ? loss : undefined
  }

  /** The change was lost before this call ended. */
  of(change: Change, missedBy: WatchCall): LostWrite | undefined {
    // A deletion may be seen because another one got its revision.
    const lastSeenBy = change.value === null ? undefined : this.#lastSeenBy.get(change)
    return firstOf(change.writes, write => this.between(write, missedBy, lastSeenBy))
  }

  /** The writes of two changes have this revision, because one was lost before the other was made. */
  ofEither([one, other]: readonly [Change, Change], revision: number): LostWrite | undefined {
    // A change at another revision may have survived the loss of the end of its transaction.
    const lossOf = (lost: Change, later: Change): LostWrite | undefined =>
      lost.last === revision ? this.of(lost, committedBy(later)) : this.between(lost.writes[0], committedBy(later))
    return lossOf(one, other) ?? lossOf(other, one)
  }

  /** The change got a revision that a lost one had reached. */
  before(change: Change): LostWrite | undefined {
    if (!this.#renumberings.has(change)) this.#renumberings.set(change, this.#findBefore(change))
    return this.#renumberings.get(change)
  }

  #findBefore(change: Change): LostWrite | undefined {
    this.#losable ??= this.#findLosable()
    const fromThere = this.#losable.slice(countBelow(this.#losable, change.first, ({last}) => last))
    return firstOf(fromThere, other => (other === change ? undefined : this.of(other, committedBy(change))))
  }

  /** The changes that any later fault can have destroyed. In most runs there are none. */
  #findLosable(): Change[] {
    const writes = [...new Set(this.#changes.flatMap(change => change.writes))]
    const losable = new Set(writes.filter(write => this.between(write, {endedAtMs: Infinity})))
    return this.#changes.filter(change => change.writes.some(write => losable.has(write)))
  }
}

/** The earliest call that shows that it was committed. */
function committedBy({proof, value, writes: [write]}: Change): WatchCall {
  return value !== null && write.result === 'ok' ? write : proof
}

function firstOf<T>(all: readonly T[], lossOf: (one: T) => LostWrite | undefined): LostWrite | undefined {
  for (const one of all) {
    const loss = lossOf(one)
    if (loss) return loss
  }
  return undefined
}

/** A loss for each, or else none. */
export function allOrNone<T>(all: readonly T[], lossOf: (one: T) => LostWrite | undefined): LostWrite[] {
  const losses: LostWrite[] = []
  for (const one of all) {
    const loss = lossOf(one)
    if (!loss) return []
    losses.push(loss)
  }
  return losses
}
