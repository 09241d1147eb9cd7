// The states that one replica's disk has gone through.
import {UNNAMED_VOTE} from '../../base/contracts/disk-reading.ts'
import type {NodeId} from '../../base/ids.ts'
import type {LogRecording, LogWrite, StoredState} from './recording.ts'
import {runsAfter} from './stored-log.ts'

export interface ReplicaState extends StoredState {
  node: NodeId
  atMs: number
}

/** A state that a write has led to. */
export interface Change extends ReplicaState {
  before: ReplicaState
  write: LogWrite
}

export interface Replica {
  node: NodeId
  /** The first state, and then the changes. */
  states: ReplicaState[]
  changes: Change[]
}

/** Whether the stored vote may be for this candidate. */
export function isFor({vote}: StoredState, candidate: NodeId): boolean {
  return vote === candidate || vote === UNNAMED_VOTE
}

export function replicasOf({first, fromMs, writes}: LogRecording): Replica[] {
  return first.map(state => {
    const own = writes.filter(({node}) => node === state.node)
    const votes = votesOf(state, own)
    const states: ReplicaState[] = [{...state, atMs: fromMs}]
    const changes = own.map((write, at): Change => {
      const {node, atMs, term, snapshot} = write
      const before = states[at]
      const change = {node, atMs, term, vote: votes[at], snapshot, runs: runsAfter(before.runs, write), before, write}
      states.push(change)
      return change
    })
    return {node: state.node, states, changes}
  })
}

/**
 * Some stores need several writes for a term and a vote, such as the StableStore of HashiCorp's library. Between them,
 * or after a kill between them, the disk has the vote of an earlier term. Such a vote is taken as unknown.
 */
function votesOf(first: StoredState, writes: readonly LogWrite[]): NodeId[] {
  let before = first.vote
  let term = first.term
  let lastCast = first.vote || undefined
  let isLeftOver = false
  return writes.map((write, at) => {
    const isNewTerm = write.term !== term
    if (isNewTerm || write.vote !== before) {
      const mayBeOld = write.vote !== 0 && write.vote === (lastCast ?? write.vote)
      isLeftOver = mayBeOld && mayBeIncomplete(write, writes.at(at + 1), isNewTerm)
    }
    term = write.term
    before = write.vote
    lastCast = write.vote || lastCast
    return isLeftOver ? UNNAMED_VOTE : write.vote
  })
}

function mayBeIncomplete(write: LogWrite, next: LogWrite | undefined, isNewTerm: boolean): boolean {
  if (!next || next.isAfterStart) return true
  return next.term === write.term && next.vote !== write.vote && (isNewTerm || next.vote !== 0)
}
