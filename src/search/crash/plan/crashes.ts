// The crashes around one operation.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {Change} from '../../../disk/power-loss/states/changes.ts'
import {isTear, persistedAt, siteChangeOf, type Variant} from '../../../disk/power-loss/states/power-loss.ts'
import {
  type CrashState,
  cutOf,
  endOf,
  killAfter,
  killAt,
  killBefore,
  killDuring,
  type NodeStep,
  type Timeline,
} from '../trace/timeline.ts'
import type {Crash, PlanOptions} from './task.ts'

/** The hardest crash that the program promises to survive on all nodes, after all the work of a script. */
export function crashBeforeStop(timeline: Timeline, {powerLoss, fileSystem}: PlanOptions): Crash {
  const kill = killAt(timeline, endOf(timeline).node, timeline.phases.at(-1)?.fromMs ?? timeline.endedAtMs)
  const isAtStop = timeline.phases.length > 1
  const variant = {loses: 'everything', fileSystem} as const
  return {
    kill: isAtStop ? kill : endOf(timeline),
    isAtEnd: true,
    ...(powerLoss === 'all-nodes' && {variant, onAllNodes: true}),
  }
}

export function powerLossAt(timeline: Timeline, at: NodeStep, variant: Variant): Crash {
  return {kill: isTear(variant) ? killDuring(timeline, at) : momentAfter(timeline, at), variant}
}

/** Just before the node's next operation. */
export function momentAfter(timeline: Timeline, at: NodeStep): CrashState {
  return killAfter(timeline, at, () => true)
}

/**
 * Returns the last moment at which a power loss can remove this operation, while the operation's file is still in use.
 * By that moment, the most writes depend on the operation.
 */
export function lastMoment(timeline: Timeline, {node, step}: NodeStep, fileSystem: FileSystemModel): CrashState {
  const {steps} = timeline.disk(node)
  const until = Math.min(persistedAt(step, fileSystem), steps.length)
  let path = step.operation.to || step.operation.path
  let end = step.index + 1
  for (; end < until; end++) {
    const {inode, operation} = steps[end]
    if (inode === step.inode && operation.kind === 'rename') path = operation.to
    else if (operation.kind === 'rename' ? operation.to === path : inode === step.inode && operation.kind === 'unlink')
      break
  }
  return end < steps.length ? killBefore(timeline, {node, step: steps[end]}) : endOf(timeline, node)
}

/**
 * A power loss at this moment that loses only this change (`one`), or all unsynced changes except this one (`others`).
 * If all nodes lose power, the other nodes lose the corresponding change at the same site.
 */
export function singleChange(
  kill: CrashState,
  loses: 'one' | 'others',
  change: Change,
  {fileSystem, powerLoss}: PlanOptions,
): Crash {
  const named = siteChangeOf(kill.timeline.disk(kill.node), cutOf(kill, kill.node), change)
  if (change.step.operation.isSynced) return {kill, variant: {loses, ...named, isInProgress: true, fileSystem}}
  return {kill, variant: {loses, ...named, fileSystem}, onAllNodes: powerLoss === 'all-nodes'}
}

export function everythingLost(kill: CrashState, {fileSystem, powerLoss}: PlanOptions): Crash {
  return {kill, variant: {loses: 'everything', fileSystem}, onAllNodes: powerLoss === 'all-nodes'}
}

/** Returns the kill, and also a power loss that loses everything unsynced if the program promises to survive that. */
export function crashesAt(kill: CrashState, options: PlanOptions): Crash[] {
  const needsPowerLoss = options.powerLoss !== undefined && !options.hasUnsyncedMetadata
  return needsPowerLoss ? [{kill}, everythingLost(kill, options)] : [{kill}]
}
