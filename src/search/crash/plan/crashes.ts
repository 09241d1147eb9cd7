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
  type Occurrence,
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

export function powerLossAt(timeline: Timeline, at: Occurrence, variant: Variant): Crash {
  return {kill: isTear(variant) ? killDuring(timeline, at) : momentAfter(timeline, at), variant}
}

/** Just before the node's next operation. */
export function momentAfter(timeline: Timeline, at: Occurrence): CrashState {
  return killAfter(timeline, at, () => true)
}

/** The last moment at which a power loss can remove an operation that still matters. The most depends on it then. */
export function lastMoment(timeline: Timeline, {node, step}: Occurrence, fileSystem: FileSystemModel): CrashState {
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

/** A power loss at this moment that loses `one` change, or all `others`. Other nodes lose the same at that site. */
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

/** The kill, and the loss of everything if a pass needs that. */
export function crashesAt(kill: CrashState, options: PlanOptions): Crash[] {
  const needsPowerLoss = options.powerLoss !== undefined && !options.hasUnsyncedMetadata
  return needsPowerLoss ? [{kill}, everythingLost(kill, options)] : [{kill}]
}
