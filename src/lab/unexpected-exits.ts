// A node that exits by itself is the finding. What the cluster then fails to do without it is only a consequence.
import type {NodeId} from '../base/ids.ts'
import {nodeNames} from '../base/node-names.ts'
import {NOT_HIGHER} from '../judge/checks/live.ts'
import {isUnexpectedExit} from '../judge/checks/process.ts'
import type {Evidence} from '../judge/evidence.ts'
import type {Verdict} from '../judge/verdict.ts'

/** The nodes that have exited unexpectedly, and were not started again before `sinceMs`. */
export function exitedNodes({exits, starts}: Pick<Evidence, 'exits' | 'starts'>, sinceMs = Infinity): NodeId[] {
  const wasStarted = (incarnation: string): boolean =>
    starts.some(({previous, orderedAtMs}) => previous === incarnation && orderedAtMs < sinceMs)
  const exited = exits.filter(exit => isUnexpectedExit(exit) && !wasStarted(exit.incarnation))
  return [...new Set(exited.map(({node}) => node))]
}

/** Does this failure only say that something which needs a quorum did not happen in time? */
export function needsQuorum({because, check, errorCode, result}: Verdict): boolean {
  if (result !== 'fail') return false
  return check === 'L8w' || errorCode === 'CHRONIK_NOT_SEEN' || (check === 'L8' && because !== NOT_HIGHER)
}

export function exitWords(nodes: readonly NodeId[]): string {
  return `${nodeNames(nodes)} had exited unexpectedly`
}
