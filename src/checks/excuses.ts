// The reasons for which a run reports a failed check as unknown. They are not in the evidence that the check examines.
import type {NodeId} from '../base/ids.ts'
import {nodeNames} from '../base/node-names.ts'
import type {Verdict} from './verdict.ts'

/** The wait of the check was shortened. */
export const STALLED = 'the cluster stalled after an earlier failure, and was not waited for again'
export const INTERRUPTED = 'the run was interrupted before this was decided'
export const OVERLOADED =
  "chronik's load may have caused the stall: single writes were acknowledged while it was paused"
const EXITED = 'had exited unexpectedly'

/** The exit is the finding, and what the cluster has failed to do without these nodes is only its consequence. */
export function exitWords(nodes: readonly NodeId[]): string {
  return `${nodeNames(nodes)} ${EXITED}`
}

/** A new evaluation of such a verdict would lack its reason, and turn it into a failure. */
export function isExcused({result, because, cause = because}: Verdict): boolean {
  return result === 'unknown' && [STALLED, INTERRUPTED, OVERLOADED, EXITED].some(excuse => cause.endsWith(excuse))
}
