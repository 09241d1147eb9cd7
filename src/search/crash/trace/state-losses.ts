// Applies the rules for one disk to all the nodes of a crash state.

import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../base/ids.ts'
import {
  fileSystemsOf,
  isTorn,
  type Loss,
  lossOf,
  restrictLoss,
  type Variant,
} from '../../../disk/power-loss/states/power-loss.ts'
import {type CrashState, cutOf, type NodeStep, type Timeline} from './timeline.ts'

/** An operation that does not survive whole. */
export interface LostStep extends NodeStep {
  /** Some of its bytes survive, or the length that it gave its file. */
  isTorn: boolean
}

/** The same crash as a power loss of these nodes. Undefined: the variant applies to none of them. */
export function withPowerLoss(state: CrashState, variant: Variant, nodes: Iterable<NodeId>): CrashState | undefined {
  const losses = new Map<NodeId, Loss>()
  for (const node of nodes) {
    const loss = lossOf(state.timeline.disk(node), cutOf(state, node), variant)
    if (loss) losses.set(node, loss)
  }
  return losses.size > 0 ? {...state, variant, losses} : undefined
}

export function asKill(state: CrashState): CrashState {
  return {...state, losses: new Map(), variant: undefined}
}

/** The same crash, in which these operations survive, with those that the file system persists before them. */
export function keeping(state: CrashState, keeps: (lost: LostStep) => boolean): CrashState {
  const kept = new Set(
    lostSteps(state)
      .filter(keeps)
      .map(lost => lost.step),
  )
  if (kept.size === 0 || !state.variant) return state
  const losses = new Map<NodeId, Loss>()
  for (const [node, loss] of state.losses) {
    const disk = state.timeline.disk(node)
    const rest = restrictLoss(disk, cutOf(state, node), loss, state.variant.fileSystem, step => kept.has(step))
    if (rest.size > 0) losses.set(node, rest)
  }
  return {...state, losses}
}

/** In the order in which they were made. */
export function lostSteps({losses}: CrashState): LostStep[] {
  const lost: LostStep[] = []
  for (const [node, loss] of losses)
    for (const [step, remainder] of loss) lost.push({node, step, isTorn: isTorn(remainder) || remainder.keepsSize})
  return lost.sort((a, b) => a.step.operation.endedMs - b.step.operation.endedMs || a.step.index - b.step.index)
}

/** Says whether an earlier power loss of this trace was planned for XFS. Its further ones must then be, too. */
export function followsLossOnXfs({origin}: Timeline): boolean {
  if (!origin) return false
  return (origin.losses.size > 0 && origin.variant?.fileSystem === 'xfs') || followsLossOnXfs(origin.timeline)
}

/** The models that allow this state, and the first crash that led to it. */
export function fileSystemsAllowing(state: CrashState | undefined): FileSystemModel[] {
  if (!state) return [...FILE_SYSTEM_MODELS]
  const {timeline, losses} = state
  const ofNodes = [...losses].map(([node, loss]) => fileSystemsOf(timeline.disk(node), cutOf(state, node), loss))
  return fileSystemsAllowing(timeline.origin).filter(model => ofNodes.every(allowed => allowed.includes(model)))
}
