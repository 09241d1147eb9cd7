// Adds what a node reports to what its files hold.

import type {GroupState, PartitionState} from '../../base/contracts/node-state.ts'
import {
  type ClusterSnapshot,
  isDown,
  type NodeReading,
  type NodeView,
} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, groupName, type Index} from '../../base/ids.ts'
import {formatCount} from '../../base/units.ts'
import {lastIndexOf, type ReplicaLog, type StoredLog} from './model.ts'

const STATUS = {leader: 'LEADER', follower: 'follower', candidate: 'candidate', 'pre-candidate': 'pre-vote'}

/** Snapshots are throttled, so a lab that has polled a node may know a later state of it. */
export function withNewerReadings(snapshot: ClusterSnapshot, readings: readonly NodeReading[]): ClusterSnapshot {
  const nodes = snapshot.nodes.map(view => {
    const last = view.state === 'up' ? readings.findLast(({node}) => node === view.id) : undefined
    if (!last?.live || last.incarnation !== view.incarnation || last.wallMs < (view.asOfWallMs ?? 0)) return view
    return {...view, live: last.live, asOfWallMs: last.wallMs}
  })
  return {...snapshot, nodes}
}

export function holdsReplica(view: NodeView, group: GroupName): boolean {
  return raftState(view, group) !== undefined || partitionState(view, group)?.replicas.includes(view.id) === true
}

/** What a node with `pushed-changes` has fsynced. Undefined if the files are newer than the report. */
export function reportedSync(log: StoredLog, view: NodeView, group: GroupName): Index | undefined {
  const raft = raftState(view, group)
  return raft && isCurrent(raft, log) ? raft.synced : undefined
}

function isCurrent({lastIndex, commit, unreported}: GroupState, log: StoredLog): boolean {
  return !unreported && lastIndexOf(log) <= lastIndex && (log.commit ?? 0) <= commit
}

export function withNodeState(log: StoredLog, view: NodeView, group: GroupName): ReplicaLog {
  const replica = {...log, name: `n${view.id}`}
  const raft = raftState(view, group)
  if (view.state !== 'up') return {...replica, status: view.state, ...(raft && isDown(view) && lastReport(log, raft))}
  // A role from before the term of its last entry no longer applies.
  if (raft && raft.term < (log.runs.at(-1)?.term ?? 0)) return {...replica, status: view.state}
  if (raft) {
    const commit = Math.min(lastIndexOf(log), Math.max(raft.commit, log.commit ?? 0))
    const leaderTerm = raft.role === 'leader' ? raft.term : undefined
    return {...replica, status: STATUS[raft.role], leaderTerm, commit, isCommitCurrent: isCurrent(raft, log)}
  }
  const partition = partitionState(view, group)
  if (!partition) return {...replica, status: view.state}
  if (partition.leader !== view.id) return {...replica, status: STATUS.follower}
  return {...replica, status: STATUS.leader, leaderTerm: partition.epoch}
}

/** The commit index that a dead node reported last, and the entries of that report that its files lack. */
function lastReport(log: StoredLog, {commit, lastIndex}: GroupState): Partial<ReplicaLog> {
  const stored = lastIndexOf(log)
  // A disk reader need not decode entries.
  if (stored < 0 || log.problem !== undefined) return {}
  const lost = {from: stored + 1, to: lastIndex, note: `${formatCount(lastIndex - stored)} lost in crash`}
  return {commit: Math.max(Math.min(commit, lastIndex), log.commit ?? 0), marks: stored < lastIndex ? [lost] : []}
}

function raftState({live}: NodeView, group: GroupName): GroupState | undefined {
  return live?.groups.find(state => state.group === group && !state.former)
}

function partitionState({live}: NodeView, group: GroupName): PartitionState | undefined {
  return live?.partitions.find(({topic, partition}) => groupName(topic, partition) === group)
}
