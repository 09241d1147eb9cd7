// A crash proves little at an operation that has nothing to lose. So operations count as different, depending on
// whether they replace or remove acknowledged data.

import type {NodeId} from '../../../base/ids.ts'
import {partitionPoint} from '../../../base/lists.ts'
import type {Inode} from '../../../disk/power-loss/states/image.ts'
import {isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import type {NodeStep, Timeline} from '../trace/timeline.ts'

/** A file with one acknowledged write may hold only its header. One with two has a record. */
const RECORDS_MAX = 2

/** For each file of each node, the times of the first acknowledgements that have followed writes to it. */
type AcknowledgedFiles = Map<NodeId, Map<Inode, number[]>>

const acknowledgedFiles = new WeakMap<Timeline, AcknowledgedFiles>()

/**
 * Returns a number for each step of a recovery's node: how many acknowledged writes, up to two, the step's file had at
 * the first crash. It is 0 until the recovery has truncated, overwritten, deleted or replaced that file.
 */
export function recordsAtStake(recovery: Timeline, node: NodeId): number[] {
  const {origin} = recovery
  const atStake = new Map<Inode, number>()
  return recovery.ownSteps(node).map(step => {
    const file = step.replaced ?? step.inode
    if (origin && removesData(step)) {
      const times = acknowledgedFilesOf(origin.timeline).get(node)?.get(file) ?? []
      atStake.set(file, times.filter(atMs => atMs <= origin.atMs).length)
    }
    return atStake.get(file) ?? 0
  })
}

/**
 * Says whether a step of a run without faults belongs to an update that replaces acknowledged data. The requests of an
 * adapter tell that. For a command, the step must itself remove data from a file that has had an acknowledged write.
 */
export function replacesData(run: Timeline, {node, step}: NodeStep): boolean {
  if (run.origin || run.injected || !run.printedBy) return false
  if (run.replacesDataAt) return run.replacesDataAt(step)
  if (!removesData(step)) return false
  const times =
    acknowledgedFilesOf(run)
      .get(node)
      ?.get(step.replaced ?? step.inode) ?? []
  return times.some(atMs => atMs < step.operation.endedMs)
}

function removesData(step: Step): boolean {
  const {kind, at, error} = step.operation
  if (error) return false
  if (kind === 'write' || kind === 'truncate') return at < step.sizeBefore
  return kind === 'unlink' || step.replaced !== undefined
}

function acknowledgedFilesOf(run: Timeline): AcknowledgedFiles {
  const known = acknowledgedFiles.get(run)
  if (known) return known
  const acknowledgements = run.acknowledgements()
  const byNode: AcknowledgedFiles = new Map()
  for (const [node, disk] of run.disks) {
    const files = new Map<Inode, number[]>()
    for (const {inode, operation} of disk.steps.filter(isWrite)) {
      const times = files.get(inode) ?? []
      const next = acknowledgements.at(partitionPoint(acknowledgements, ({atMs}) => atMs < operation.endedMs))
      if (next && times.length < RECORDS_MAX && !times.includes(next.atMs)) files.set(inode, [...times, next.atMs])
    }
    byNode.set(node, files)
  }
  acknowledgedFiles.set(run, byNode)
  return byNode
}
