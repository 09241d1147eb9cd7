// The order of a node's writes need not be that of its decisions. It may handle several messages, store its HardState
// and its entries in either order, and only then respond, as a loop over etcd/raft's Ready does.
import type {NodeId, Term} from '../../base/ids.ts'
import type {StoredState} from './recording.ts'
import type {Change, Replica, ReplicaState} from './replica-states.ts'
import {entryAt, holds} from './stored-log.ts'

interface ElectedTerm {
  term: Term
  firstSign?: {atMs: number}
}

/** The part of `RaftHistory` that says who may have sent a write. */
interface Leaders {
  readonly elections: readonly ElectedTerm[]
  readonly termsWithLeader: readonly Term[]
  electionOf(term: Term): ElectedTerm | undefined
  leaderOf(term: Term): NodeId | undefined
  leaderStates(term: Term): ReplicaState[]
  mayHaveLeaderAfter(term: Term, atMs: number, except?: NodeId): boolean
  replica(node: NodeId): Replica
}

/** Whether a write may store what its node had accepted in this term or an earlier one, whichever term its disk has. */
export function mayBeFromTerm(history: Leaders, change: Change, term: Term): boolean {
  const addsLater = ({write}: Change): boolean => write.adds?.some(run => run.term > term) ?? false
  let leaving = change
  while (leaving.before.term > term) {
    const previous = previousInProcess(leaving)
    if (!previous || addsLater(previous)) return false
    leaving = previous
  }
  // A later leader in the same batch cannot have had this node's vote.
  return leaving === change || !addsLater(change) || history.mayHaveLeaderAfter(term, leaving.atMs, change.node)
}

/**
 * Whether a write may belong to the batch with which its node has left this term. A batch stores one term, and has
 * ended once a leader is elected that needs the node's vote.
 */
export function mayShareBatch(history: Leaders, leaving: Change, change: Change, term: Term): boolean {
  const needsVote = ({firstSign, term: later}: ElectedTerm): boolean =>
    later > term &&
    firstSign !== undefined &&
    firstSign.atMs < change.atMs &&
    !history.mayHaveLeaderAfter(term, firstSign.atMs, change.node)
  return change.term === leaving.term && mayBeFromTerm(history, change, term) && !history.elections.some(needsVote)
}

/**
 * Whether a write may remove entries, or install a snapshot, at the request of a leader before this term, although the
 * disk has this term or a later one already.
 */
export function mayRewriteBefore(history: Leaders, change: Change, term: Term): boolean {
  const {atMs, before, node, snapshot, write} = change
  const {firstSign} = history.electionOf(term) ?? {}
  if (history.leaderOf(term) === node && (firstSign?.atMs ?? 0) <= atMs) return false
  if (write.replacesLog || snapshot !== before.snapshot) return mayBeFromTerm(history, change, term - 1)
  const removed = write.removesFrom === undefined ? undefined : entryAt(before, write.removesFrom)
  if (!removed) return false
  const mayLackIt = (earlier: Term): boolean => {
    const [elected] = history.leaderStates(earlier)
    return !elected || holds(elected, removed) !== true
  }
  return history.termsWithLeader.some(
    earlier =>
      removed.term < earlier && earlier < term && mayBeFromTerm(history, change, earlier) && mayLackIt(earlier),
  )
}

/** The logs that a node may have had when it cast this vote, or campaigned with it. */
export function logsAtVote(history: Leaders, vote: Change): Array<Pick<StoredState, 'runs' | 'snapshot'>> {
  const {atMs, node, term} = vote
  const earlier: ReplicaState[] = []
  // The writes before the vote may hold what a leader of its term has sent after it.
  for (
    let at = previousInProcess(vote);
    at && history.mayHaveLeaderAfter(term - 1, at.atMs);
    at = previousInProcess(at)
  )
    earlier.push(at.before)
  const later = history
    .replica(node)
    .changes.filter(change => change.atMs > atMs && mayRewriteBefore(history, change, term))
    .map(({runs, snapshot}) => ({runs: runs.filter(run => run.term < term), snapshot}))
  return [...earlier, vote, ...later]
}

/** Undefined for the first write of a process, or of the recording. */
function previousInProcess({before, write}: Change): Change | undefined {
  return !write.isAfterStart && 'write' in before ? (before as Change) : undefined
}
