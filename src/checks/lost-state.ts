// When a replica may start again without its term, its vote and its log, because of what the lab did to it.
import {offers} from '../base/contracts/capabilities.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import {wasDamaged} from './damage.ts'
import {type About, type Call, type Evidence, metadataGroupOf} from './evidence.ts'
import {mayHaveMoved, wasReplaced} from './node-changes.ts'
import type {Period} from './promise/timeline.ts'

/** One report of a replica's state. */
export interface ReplicaReport {
  node: NodeId
  group: GroupName
  incarnation: string
  atMs: number
}

/** A replica that has moved away and back starts from term 0. With `raft-members`, a former one is kept. */
export function mayBeNewReplica(group: GroupName, between: Period, e: Evidence, about: About): boolean {
  return !offers(about.engine, 'raft-members') && group !== metadataGroupOf(about) && mayHaveMoved(e, between)
}

/**
 * Did a workload delete the group's topic in this period? A restarted node may create a deleted group again, from term
 * 0, until its replay of the metadata reaches the deletion (applyMetaEntries in NATS's jetstream_cluster.go).
 */
export function wasDeletedIn(group: GroupName, {fromMs, toMs}: Period, {calls}: Evidence): boolean {
  return calls
    .filter(isDeletion)
    .filter(({invokedAtMs, endedAtMs}) => fromMs <= invokedAtMs && endedAtMs <= toMs)
    .some(({request}) => group.startsWith(`${(request as {topic: string}).topic}/`))
}

function isDeletion({workload, f, result}: Call): boolean {
  return workload === 'administration' && f === 'delete' && result === 'ok'
}

/** Returns a function that says whether a replica may have started anew between two of its reports. */
export function startsAnew(e: Evidence, about: About): (earlier: ReplicaReport, later: ReplicaReport) => boolean {
  const disks = new Map(e.readings.map(r => [r.incarnation, r.live?.directoryId]))
  const hasDeletions = e.calls.some(isDeletion)
  const firstSeenMs = (group: GroupName): number =>
    Math.min(
      e.changes.find(change => change.group === group)?.atMs ?? Infinity,
      e.readings.find(r => r.live?.groups.some(g => g.group === group))?.monotonicMs ?? Infinity,
    )
  return (earlier, {node, group, incarnation, atMs}) => {
    const between = {fromMs: earlier.atMs, toMs: atMs}
    if (mayBeNewReplica(group, between, e, about)) return true
    if (earlier.incarnation === incarnation) return false
    const [was, is] = [disks.get(earlier.incarnation), disks.get(incarnation)]
    if (was !== undefined && is !== undefined && was !== is) return true
    if (wasDamaged(e, node, between) || wasReplaced(e, node, between)) return true
    return hasDeletions && wasDeletedIn(group, {fromMs: firstSeenMs(group), toMs: atMs}, e)
  }
}

/** A report of one process may arrive after a report of the node's next process. This leaves out such late ones. */
export function withoutLateReports<Report extends ReplicaReport>(reports: readonly Report[]): Report[] {
  const incarnations = new Map<NodeId, string[]>()
  return reports.filter(({node, incarnation}) => {
    const own = incarnations.get(node) ?? []
    if (own.includes(incarnation)) return own.at(-1) === incarnation
    incarnations.set(node, [...own, incarnation])
    return true
  })
}
