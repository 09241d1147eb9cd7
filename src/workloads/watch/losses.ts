// Finds the writes whose loss explains an anomaly, among those that the faults can have destroyed.
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {FaultEffects} from '../calls/definition.ts'
import type {LossCondition, WatchAnomaly} from './anomaly.ts'
import type {Events} from './events.ts'
import type {Step} from './group.ts'
import type {WatchCall} from './keys.ts'
import type {Reuse} from './revisions.ts'

export class Losses {
  readonly #events: Events
  readonly #faults: FaultEffects
  /** For each write with a reused revision: the first call that had returned it. */
  readonly #witnesses: ReadonlyMap<Step, WatchCall>
  /** Those committed without a response. A mirror may show their revisions only after these are reused. */
  readonly #unacknowledged: readonly Step[]

  constructor(steps: readonly Step[], events: Events, reuses: readonly Reuse[], faults: FaultEffects) {
    this.#events = events
    this.#faults = faults
    this.#witnesses = new Map(reuses.map(({step, calls: [first]}) => [step, first]))
    this.#unacknowledged = steps.filter(({call, proof}) => call.result !== 'ok' && proof)
  }

  /** One for each condition, or none if no permitted loss explains it. */
  explaining({calls, conditions = []}: WatchAnomaly): LostWrite[] {
    const lost = conditions.map(condition =>
      this.#candidates(condition, calls).find(
        loss => loss.write.endedAtMs < loss.missedBy.endedAtMs && this.#faults.lossPeriods(loss).length > 0,
      ),
    )
    return lost.every(loss => loss !== undefined) ? lost : []
  }

  #candidates({lost = [], renumbered}: LossCondition, calls: readonly WatchCall[]): LostWrite[] {
    const {request} = calls[calls.length - 1]
    const mirror = 'mirror' in request ? request.mirror : undefined
    const missedBy = {endedAtMs: Math.max(...calls.map(call => call.endedAtMs))}
    const inBucket = [
      ...lost.map(({call, change}) => {
        // A deletion may be seen because it was repeated.
        const lastSeenBy = change && change.value !== null ? this.#events.lastSeenBy(change) : undefined
        return {write: storedBy(call), lastSeenBy, missedBy}
      }),
      ...(renumbered ? this.#earlierAtRevisionOf(renumbered) : []),
    ]
    return [
      ...inBucket.map(loss => ({...loss, topic: request.bucket})),
      ...(mirror === undefined ? [] : inBucket.map(({write, missedBy}) => ({write, missedBy, topic: mirror}))),
    ]
  }

  #earlierAtRevisionOf(step: Step): LostWrite[] {
    const {by, call, proof = call} = step
    const earlier = this.#unacknowledged.filter(
      one => one.call.number < call.number && one.by + one.changes.length > by - step.changes.length + 1,
    )
    const calls = [this.#witnesses.get(step) ?? [], earlier.map(one => one.call)].flat()
    return calls.map(one => ({write: storedBy(one), missedBy: proof}))
  }
}

/** A write with an unknown outcome may have been stored as soon as it was sent. */
export function storedBy(call: WatchCall): LostWrite['write'] {
  return call.result === 'ok' ? call : {endedAtMs: call.invokedAtMs}
}
