// Finds a write whose loss the faults permit, and that explains a symptom.
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {FaultEffects} from '../calls/definition.ts'
import type {Subscription} from './deliveries.ts'
import type {WatchCall} from './keys.ts'
import {type Change, committedBy, countUpTo, type Versions} from './versions.ts'

export class Losses {
  readonly #changes: readonly Change[]
  readonly #faults: FaultEffects
  /** The first call of the latest subscription which shows that the bucket still had a change. */
  readonly #lastSeenBy = new Map<Change, WatchCall>()
  readonly #renumberings = new Map<Change, LostWrite | undefined>()
  #losable: readonly Change[] | undefined

  constructor(versions: Versions, subscriptions: readonly Subscription[], faults: FaultEffects) {
    this.#changes = versions.all()
    this.#faults = faults
    // Until the final read, a replica may still have a copy that the others have replaced.
    const replaced = replacedAmong(this.#changes)
    for (const {opening, deliveries} of subscriptions.filter(one => one.opening.request.mirror === undefined))
      for (const {event} of deliveries) {
        const change = event && versions.of(event)
        // A deletion may be seen because another one got its revision.
        if (change && change.value !== null && (opening.final || !replaced.has(change)))
          this.#lastSeenBy.set(change, opening)
      }
  }

  /** What `call` wrote or saw was lost before `missedBy` ended. */
  between(call: WatchCall, missedBy: LostWrite['missedBy'], lastSeenBy?: WatchCall): LostWrite | undefined {
    return this.#permitted({write: storedBy(call), missedBy, lastSeenBy, topic: call.request.bucket})
  }

  /** The change was lost before this call ended: by the bucket, or by the mirror that the call has read. */
  of(change: Change, missedBy: WatchCall): LostWrite | undefined {
    const mirror = missedBy.f === 'watch' ? missedBy.request.mirror : undefined
    return firstOf(
      change.writes,
      write =>
        this.between(write, missedBy, this.#lastSeenBy.get(change)) ??
        (mirror === undefined ? undefined : this.#permitted({write: storedBy(write), missedBy, topic: mirror})),
    )
  }

  /** The change was inferred from one that was lost. That is not `held`, which `missedBy` has returned. */
  ofPremise({premises = [], proof, isPresumed}: Change, missedBy: WatchCall, held?: Change): LostWrite | undefined {
    const later = proof.endedAtMs > missedBy.endedAtMs ? proof : missedBy
    const lost = firstOf(premises, premise => (premise === held ? undefined : this.of(premise, later)))
    // The read that lacks it may have seen what was lost before it.
    return lost ?? (isPresumed ? this.before(premises[0]) : undefined)
  }

  /** Two changes contradict each other at this revision, because one was lost before the other was made. */
  ofEither([one, other]: readonly [Change, Change], revision: number): LostWrite | undefined {
    // A change at another revision may have survived the loss of the end of its transaction.
    const lossOf = (lost: Change, later: Change): LostWrite | undefined =>
      lost.last === revision
        ? this.of(lost, committedBy(later))
        : firstOf(lost.writes, write => this.between(write, committedBy(later)))
    return lossOf(one, other) ?? lossOf(other, one)
  }

  /** The change got a revision that a lost one had reached. */
  before(change: Change): LostWrite | undefined {
    if (!this.#renumberings.has(change)) this.#renumberings.set(change, this.#findBefore(change))
    return this.#renumberings.get(change)
  }

  #permitted(loss: LostWrite): LostWrite | undefined {
    return loss.write.endedAtMs < loss.missedBy.endedAtMs && this.#faults.lossPeriods(loss).length > 0
      ? loss
      : undefined
  }

  #findBefore(change: Change): LostWrite | undefined {
    this.#losable ??= this.#findLosable()
    const fromThere = this.#losable.slice(countUpTo(this.#losable, change.first - 1))
    return firstOf(fromThere, other => (other === change ? undefined : this.of(other, committedBy(change))))
  }

  /** The changes that any later fault can have destroyed. In most runs there are none. */
  #findLosable(): Change[] {
    const writes = [...new Set(this.#changes.flatMap(change => change.writes))]
    const losable = new Set(writes.filter(write => this.between(write, {endedAtMs: Infinity})))
    return this.#changes.filter(change => change.writes.some(write => losable.has(write)))
  }
}

/** Those whose revision, or a lower one, may have gone to a later write. They are sorted by revision. */
function replacedAmong(changes: readonly Change[]): Set<Change> {
  const latestSentAtMs: number[] = []
  for (const {writes} of changes)
    latestSentAtMs.push(Math.max(latestSentAtMs.at(-1) ?? -Infinity, ...writes.map(write => write.invokedAtMs)))
  const isReplaced = ({last, writes}: Change): boolean =>
    writes.some(write => latestSentAtMs[countUpTo(changes, last) - 1] > storedBy(write).endedAtMs)
  return new Set(changes.filter(isReplaced))
}

/** A write with an unknown outcome may have been stored as soon as it was sent. */
function storedBy(call: WatchCall): LostWrite['write'] {
  return call.result === 'ok' ? call : {endedAtMs: call.invokedAtMs}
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
