// Compares what a restarted node has recovered with its disk, for `start`, the checks and the BEFORE/AFTER table.
import {type HardStateFound, votesDiffer} from '../base/contracts/disk-reading.ts'
import type {RecoveryMatch} from '../base/contracts/node-recovery.ts'
import type {GroupState, LoggedState, RecoveryReport} from '../base/contracts/node-state.ts'
import type {NodeId} from '../base/ids.ts'
import type {Permissions} from './promise/permissions.ts'

/** Fields that the node has not reported are absent. */
export interface RecoveredState extends Partial<RecoveryReport> {
  /** It is not a report of the recovery, but the first state that was polled after it. */
  polled?: 'before peers' | 'after peers'
  /** See `LoggedState.hardState`. */
  isVoteLater?: true
}

/** Takes the best source that a process offers for one group: its output, its own report, or its first state. */
export function recoveredStateOf(group?: GroupState, logged?: LoggedState): RecoveredState | undefined {
  if (logged) {
    const {term, vote, commit, isVoteLater} = logged.hardState ?? {}
    const {entries, firstIndex, lastIndex} = logged.entries ?? {}
    return {term, vote, commit, isVoteLater, entries, firstIndex, lastIndex}
  }
  if (group?.recovery || !group?.firstObserved) return group?.recovery
  const {isBeforePeers, ...first} = group.firstObserved
  return {...first, polled: isBeforePeers ? 'before peers' : 'after peers'}
}

type Stored = Pick<HardStateFound, 'term' | 'vote' | 'voteId' | 'commit'>

/** Compares the fields that both have. A polled state may have changed since the recovery, as far as Raft allows. */
export function matchWithDisk(
  node: NodeId,
  disk: Stored,
  state: RecoveredState & {term: number},
  permissions: Pick<Permissions, 'mayRestartWithVote'>,
): RecoveryMatch {
  const {term, vote = 0, commit, polled, isVoteLater} = state
  if (term > disk.term && polled) return notExact('a later term had begun')
  if (term !== disk.term) return {result: 'differs', why: `its term is ${term < disk.term ? 'lower' : 'higher'}`}
  if (votesDiffer(disk, state)) {
    if (disk.vote === 0 && (polled || isVoteLater)) return notExact('it has voted since')
    if (polled && permissions.mayRestartWithVote(node, vote)) return notExact('it has replaced its vote')
    return {result: 'differs', why: vote === 0 ? 'it has lost its vote' : 'it has another vote'}
  }
  if (polled === 'after peers') return notExact('it may have heard from a peer')
  // Raft lets a node learn its commit index again, so only a report of the recovery must have the stored one.
  if (commit !== undefined && disk.commit !== undefined && commit !== disk.commit)
    return polled ? notExact('it has another commit index') : {result: 'differs', why: 'it has another commit index'}
  if (state.vote === undefined) return {result: 'same', why: 'vote not reported'}
  return disk.voteId === undefined ? {result: 'same'} : {result: 'same', why: 'vote not compared'}
}

function notExact(why: string): RecoveryMatch {
  return {result: 'not exact', why}
}
