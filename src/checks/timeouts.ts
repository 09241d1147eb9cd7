// Decides for every command whether a failure may be put down to its circumstances. Only a timeout can be caused by a
// slow machine, so no loss, divergence, crash or wrong result is excused by one, or cleared by a repetition.

import type {Excuse, ObservedAnomaly} from '../base/contracts/anomaly.ts'
import {OF_STATES} from './anomalies/states.ts'
import type {Judgement} from './verdict.ts'

/** The kind of anomaly of a lab's own assertion. It may be about anything, such as the result of a wait. */
export const ASSERTION = 'assertion'
/** The kind of anomaly of a lab's wait that has timed out. */
export const NOT_SEEN = 'not-seen'

/** These cannot happen in time without a quorum. */
const NEED_QUORUM: readonly string[] = ['no-leader', 'late-leader', 'no-writes', NOT_SEEN]

/** A busy machine excuses such an anomaly, and a repetition that passes clears it. */
export function mayBeSlowness({harm, isConfirmed}: ObservedAnomaly): boolean {
  return harm === 'timeout' && !isConfirmed
}

const EXPLAINS: Record<Excuse, (anomaly: ObservedAnomaly, verdict: Judgement) => boolean> = {
  'busy machine': mayBeSlowness,
  overloaded: mayBeSlowness,
  'node exited': anomaly => NEED_QUORUM.includes(anomaly.kind),
  // A wait was shortened, and the lab has gone on to judge what it was waiting for.
  stalled: anomaly => mayBeSlowness(anomaly) || anomaly.kind === ASSERTION,
  // It ends every wait and read early. It cannot cause a wrong state, or a record that a completed read has missed.
  interrupted: ({kind}, {loss}) => !loss && !Object.hasOwn(OF_STATES, kind),
}

const WORDS: Record<Excuse, string> = {
  'busy machine': 'the machine was busy',
  overloaded: "chronik's load may have caused the stall: single writes were acknowledged while it was paused",
  'node exited': 'a node had exited unexpectedly',
  stalled: 'the cluster stalled after an earlier failure, and was not waited for again',
  interrupted: 'the run was interrupted before this was decided',
}

/** Is it a failure, all of whose anomalies may be due to this? */
export function isExcusable(verdict: Judgement, excuse: Excuse): boolean {
  const {result, anomalies = []} = verdict
  return result === 'fail' && anomalies.length > 0 && anomalies.every(anomaly => EXPLAINS[excuse](anomaly, verdict))
}

/** Makes a failure unknown if the excuse applies to it. Any other verdict is returned as it is. */
export function excused<T extends Judgement>(verdict: T, excuse: Excuse, because = WORDS[excuse]): T {
  return isExcusable(verdict, excuse) ? {...verdict, result: 'unknown', reason: excuse, because} : verdict
}

/** The reason of an unknown result that has never been a failure, such as that of a skipped step. */
export function dueTo(reason: Excuse): {reason: Excuse; because: string} {
  return {reason, because: WORDS[reason]}
}
