// Describes the crashes before a recovery as faults, so that `Permissions` decides what they permit.

import {removedBy} from '../../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../../base/ids.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {type About, type Evidence, emptyEvidence, type FaultRecord} from '../../../../checks/evidence.ts'
import {Permissions} from '../../../../checks/promise/permissions.ts'
import type {Step} from '../../../../disk/power-loss/states/disk-history.ts'
import {firstWrites} from '../../trace/acknowledgements.ts'
import {type CrashState, cutOf, MOMENT_MS, type Timeline} from '../../trace/timeline.ts'
import {ClusterTimeline} from './cluster-timeline.ts'

/** The trace shows where the values of the main workload are stored, but not those of the others. */
type Data = 'main workload' | 'other workloads'

type Kept = NonNullable<FaultRecord['kept']>[number]

/** By recovery, whose checks each need them. */
const known = new WeakMap<Timeline, Partial<Record<Data, FaultRecord[]>>>()

/** The crashes that led to a recovery, and the kill in its middle. */
export function faultsBefore(recovery: Timeline, data: Data): FaultRecord[] {
  const {origin, disks, endedAtMs} = recovery
  const crashes = known.get(recovery)?.[data] ?? faultsOf(origin, data)
  known.set(recovery, {...known.get(recovery), [data]: crashes})
  return [
    ...crashes,
    ...faultsOfScript(recovery, endedAtMs),
    ...(endedAtMs < Infinity ? [fault('kill', [...disks.keys()], endedAtMs)] : []),
  ]
}

/** What the crashes before a recovery permit for metadata, whose place the trace does not show. */
export function permissionsAfter(recovery: Timeline, about: About): Permissions {
  return new Permissions(evidenceWith({faults: faultsBefore(recovery, 'other workloads')}), about)
}

/** The evidence for one check of the search. Its limits are extended by the waits for a CPU, as in a lab. */
export function evidenceWith(parts: Partial<Evidence>): Evidence {
  return {...emptyEvidence(), cpuWaits: timeoutClock.cpuWaits(), ...parts}
}

/** A crash ends those that are still in force. */
function faultsOfScript(timeline: Timeline, untilMs: number): FaultRecord[] {
  const begun = timeline instanceof ClusterTimeline ? timeline.faults.filter(({atMs}) => atMs <= untilMs) : []
  const limited = (ms = Infinity): number => Math.min(ms, untilMs)
  return begun.map(one => ({...one, doneAtMs: limited(one.doneAtMs), healedAtMs: limited(one.healedAtMs)}))
}

function fault(what: string, nodes: NodeId[], atMs: number): FaultRecord {
  return {what, nodes, atMs, landed: true, doneAtMs: atMs}
}

function faultsOf(state: CrashState | undefined, data: Data): FaultRecord[] {
  if (!state) return []
  const {timeline, losses, cuts, atMs} = state
  const killed = [...cuts.keys()].filter(node => !losses.has(node))
  const faults = [
    ...faultsOf(timeline.origin, data),
    ...faultsOfScript(timeline, atMs),
    ...(killed.length > 0 ? [fault('kill', killed, atMs)] : []),
  ]
  if (losses.size === 0) return faults
  const removed = [...losses.keys()].map(node =>
    removedBy(
      node,
      lostOn(state, node).map(({operation: {kind, path, length, beganMs}}) => {
        return {
          path,
          what: kind === 'write' ? 'bytes' : kind,
          bytes: kind === 'write' ? length : 0,
          ageMs: atMs - beganMs,
        }
      }),
    ),
  )
  const kept = [...cuts.keys()].map(node => keptOn(state, node, data))
  return [...faults, {...fault('power loss', [...losses.keys()], atMs), removed, kept}]
}

function lostOn(state: CrashState, node: NodeId): Step[] {
  const loss = state.losses.get(node)
  const cut = cutOf(state, node)
  return loss ? state.timeline.disk(node).steps.filter(step => loss.has(step) || step.failedAt < cut) : []
}

function keptOn(state: CrashState, node: NodeId, data: Data): Kept {
  const {timeline, atMs} = state
  const acknowledgements = timeline.acknowledgements()
  const writes = firstWrites(timeline, node)
  const cut = cutOf(state, node)
  const lost = lostOn(state, node)
  const untilFirstWithout = (holds: (write: Step) => boolean): number => {
    const first = acknowledgements.find(one => {
      const write = writes.get(one.id)
      // After a first power loss, the values that have survived it are part of the disk, and not of the trace.
      return write ? !holds(write) : one.atMs > (timeline.origin?.atMs ?? -Infinity)
    })
    return Math.min(atMs, (first?.atMs ?? Infinity) - MOMENT_MS)
  }
  const beforeLoss = lost[0]?.operation.beganMs ?? atMs
  const written = writes.size > 0 ? untilFirstWithout(write => write.index < cut) : atMs
  if (data === 'other workloads' || writes.size === 0)
    return {node, untilMs: Math.min(written, beforeLoss), isUnlocated: true}
  const lostSet = new Set(lost)
  const synced = untilFirstWithout(write => write.durableAt < cut && !lostSet.has(write))
  return {node, untilMs: Math.max(Math.min(written, beforeLoss), synced)}
}
