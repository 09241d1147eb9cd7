// The rules for changes of a log (Raft, section 5.3).
import type {Index, Term} from '../../../base/ids.ts'
import type {RaftHistory} from '../history.ts'
import type {EntryId} from '../recording.ts'
import type {Change, ReplicaState} from '../replica-states.ts'
import {changeBetween, clipped, entryAt, holds} from '../stored-log.ts'
import {byWrite, entryWords, type Violation} from '../violation.ts'
import {mayRewriteBefore} from '../write-order.ts'

export function* needlessTruncations(history: RaftHistory): Generator<Violation> {
  for (const {changes} of history.replicas) {
    // A recovery may cut its log in several steps, before the node has heard from a leader.
    let isRecovering = false
    for (const change of changes) {
      const {adds, isAfterStart} = change.write
      isRecovering = (isRecovering || isAfterStart === true) && !adds
      const entry = isRecovering ? undefined : needlesslyRemoved(history, change)
      if (entry) yield truncation(history, change, entry)
    }
  }
}

/** The first entry that a write has removed, if the leader of the node's term has it. */
function needlesslyRemoved(history: RaftHistory, change: Change): EntryId | undefined {
  const {atMs, before, snapshot, term, write} = change
  // A node may discard its whole log for a snapshot, and may truncate it before it stores the term of a new leader.
  if (write.removesFrom === undefined || write.removesFrom <= snapshot || snapshot !== before.snapshot) return undefined
  const entry = entryAt(before, write.removesFrom)
  if (!entry || history.mayHaveLeaderAfter(term, atMs) || mayRewriteBefore(history, change, term)) return undefined
  const [elected] = history.leaderStates(term)
  if (entry.term === term) return entry
  return elected && holds(elected, entry) && !precedesSnapshot(history, change, elected) ? entry : undefined
}

/**
 * Before it installs a snapshot that conflicts with its log, openraft removes all entries that it does not know to be
 * committed (`install_full_snapshot` in its following_handler). That is safe only because of the conflict: the leader's
 * entry there is committed, so a majority without this node has it, and all entries before it.
 */
function precedesSnapshot(history: RaftHistory, removal: Change, leader: ReplicaState): boolean {
  const {atMs, node, write} = removal
  const {changes, states} = history.replica(node)
  // The entries may be removed in several steps, from the end.
  const whole = states[changes.findLastIndex(change => change.atMs < atMs && change.write.adds) + 1]
  const [own, ofLeader] = [whole, leader].map(({runs}) => clipped(runs, write.removesFrom ?? 0, Infinity))
  const conflict = changeBetween(own, ofLeader).removesFrom
  if (conflict === undefined) return false
  const next = changes
    .slice(changes.indexOf(removal))
    .find(({snapshot, write}) => snapshot >= conflict || write.adds || write.replacesLog || write.isAfterStart)
  if (next && next.snapshot >= conflict) return true
  // A kill, the end of the recording or the purge of the log may come before the snapshot.
  const appends = next?.write.adds && !next.write.replacesLog && !next.write.isAfterStart
  return !appends && history.stateAt(leader.node, atMs).snapshot >= conflict
}

function truncation(history: RaftHistory, change: Change, entry: EntryId): Violation {
  const {node, term} = change
  const leader = history.leaderOf(term)
  const removes = `n${node} removes ${entryWords(entry)}`
  if (leader === node)
    return {...byWrite(change), rule: 'leader-append-only', entry, text: `${removes} while it leads term ${term}`}
  const name = leader === undefined ? 'its leader' : `its leader n${leader}`
  const text = `${removes}, although ${name} in term ${term} has that entry`
  return {...byWrite(change), rule: 'truncate-at-conflict', entry, text}
}

/** Where the entries of a term begin in one log. */
interface Beginning {
  state: ReplicaState
  index: Index
  previousTerm: Term
}

/** One leader creates all entries of a term, so they begin at the same index, after the same term, in every log. */
export function* mismatchedLogs({changes, replicas}: RaftHistory): Generator<Violation> {
  const known = new Map<Term, Beginning>()
  for (const [state] of replicas.map(({states}) => states))
    for (const {from, term} of state.runs) {
      const beginning = beginningAt(state, from, term)
      if (beginning) known.set(term, beginning)
    }
  for (const change of changes)
    for (const {from, term} of change.write.adds ?? []) {
      const own = beginningAt(change, from, term)
      if (!own) continue
      const other = known.get(term) ?? own
      known.set(term, other)
      const text = mismatchWords(term, own, other)
      if (text) yield {...byWrite(change), rule: 'log-matching', entry: {index: from, term}, text}
    }
}

function beginningAt(state: ReplicaState, index: Index, term: Term): Beginning | undefined {
  const previous = index - 1 > state.snapshot ? entryAt(state, index - 1) : undefined
  return previous && previous.term !== term ? {state, index, previousTerm: previous.term} : undefined
}

function mismatchWords(term: Term, own: Beginning, other: Beginning): string | undefined {
  const appends = `n${own.state.node} appends ${entryWords({index: own.index, term})} after one of term ${own.previousTerm}`
  if (own.previousTerm > term) return appends
  if (own.index === other.index && own.previousTerm === other.previousTerm) return undefined
  return `${appends}; on n${other.state.node}, term ${term} begins at ${other.index}, after term ${other.previousTerm}`
}
