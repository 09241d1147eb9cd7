// Recognises the recoveries that make the same changes, and so get the same crashes.
import {createHash} from 'node:crypto'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {partCounts} from '../../../disk/power-loss/states/changes.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import {grows, isChange, type Step} from '../../../disk/power-loss/states/step.ts'
import {followsLossOnXfs} from '../trace/state-losses.ts'
import type {Timeline} from '../trace/timeline.ts'
import {inheritedDamageOf} from './inherited-damage.ts'
import {recordsAtStake} from './records-at-stake.ts'

/** A plan tries the first, the middle and the last part of a write, so further parts add no task. */
const PARTS_MAX = 3

/**
 * Returns a digest of the operations, the unsynced changes at the beginning, when each change becomes durable, the
 * records at stake, and the inherited damage. Two recoveries with the same digest may differ in their reads, in their
 * data and in the exact sizes of their writes.
 */
export function shapeOfChanges(recovery: Timeline, fileSystem: FileSystemModel): string {
  const followsError = recovery.origin?.timeline.injected !== undefined
  const isPlannedForXfs = fileSystem === 'ext4' && followsLossOnXfs(recovery)
  const features: unknown[] = [recovery.script, followsError, isPlannedForXfs, inheritedDamageOf(recovery)]
  for (const [node, disk] of recovery.disks) {
    const own = recovery.ownSteps(node)
    const first = disk.steps.length - own.length
    const describe = (step: Step): unknown[] => {
      const {at, length, isSynced, isMapped, isAsynchronous, isUnnamed, error} = step.operation
      const persistedAfter = Math.max(-1, persistedAt(step, fileSystem) - first)
      const parts = partCounts(step, fileSystem).map(([unit, count]) => `${unit} ${Math.min(count, PARTS_MAX)}`)
      const extent = [at === 0, length > PAGE_BYTES, step.sizeBefore > 0, grows(step), isChange(step), ...parts]
      const flags = [isSynced, isMapped, isAsynchronous, isUnnamed, error]
      return [step.site, recovery.phaseOf(step), persistedAfter, ...extent, ...flags]
    }
    features.push(node, disk.unsyncedAt(first).map(describe), 'own', own.map(describe), recordsAtStake(recovery, node))
  }
  return createHash('sha1').update(features.join()).digest('base64')
}
