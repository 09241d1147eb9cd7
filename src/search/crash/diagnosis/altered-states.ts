// Builds the states with which predictions are tested: a crash state with one difference, such as that of a fix.
import type {NodeId} from '../../../base/ids.ts'
import {type Image, ROOT} from '../../../disk/power-loss/states/image.ts'
import {keptRanges, type Range} from '../../../disk/power-loss/states/loss.ts'
import {applyStep, isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {withPowerLoss} from '../trace/state-losses.ts'
import {type CrashState, cutOf, imageOf, killAfter, killAt, killDuring, type Timeline} from '../trace/timeline.ts'

function altered(state: CrashState, alter: (image: Image) => void): CrashState {
  const image = imageOf(state, state.node)
  alter(image)
  return {...state, alteredDisk: {node: state.node, image}}
}

/**
 * The same kill, as if these later steps had been made before it. The clients have had no further responses, so a
 * later request cannot hide a loss by overwriting the lost key.
 */
export function withSteps(kill: CrashState, steps: readonly Step[]): CrashState {
  const {timeline, node, atMs} = kill
  const last = steps[steps.length - 1]
  const later = killAfter(timeline, {node, step: last})
  const between = timeline.disk(node).steps.slice(cutOf(kill, node), cutOf(later, node)).filter(isChange)
  // A real kill is better, because its result is probably known already.
  const isRealKill =
    between.length === steps.length &&
    between.every((step, nth) => step === steps[nth]) &&
    timeline.responsesBy(later.atMs) === timeline.responsesBy(atMs)
  if (isRealKill) return later
  return altered(kill, image => {
    for (const step of steps) applyStep(image, step)
  })
}

/** The same crash without any name of the step's file. */
export function withoutFile(state: CrashState, {inode}: Step): CrashState {
  return altered(state, image => {
    const contents = [image.directory(ROOT), ...Array.from(image.walk(), ({content}) => content)]
    for (const directory of contents.filter(content => content instanceof Map))
      for (const [name, named] of directory) if (named === inode) directory.delete(name)
  })
}

/** The same crash, in which a file has only what was written from this step on. With `keepsSize`, the rest is zeros. */
export function withoutEarlierContents(state: CrashState, {inode, index}: Step, keepsSize: boolean): CrashState {
  const {timeline, node, losses} = state
  const since = timeline.disk(node).steps.slice(index, cutOf(state, node))
  return altered(state, image => {
    const file = image.file(inode)
    const {size} = file
    file.truncate(0)
    for (const step of since.filter(one => one.inode === inode && isWrite(one))) {
      const {at, length, data} = step.operation
      const remainder = losses.get(node)?.get(step)
      const ranges: Range[] = remainder ? keptRanges(remainder) : [{from: at, to: at + length}]
      for (const {from, to} of ranges) if (data && from < to) file.write(from, data.subarray(from - at, to - at))
    }
    if (keepsSize) file.extend(size)
  })
}

/** How much of an incomplete write is on the disk. The rest reads as zeros, or is beyond the end of the file. */
export interface Tear {
  hasFirstHalf: boolean
  keepsSize: boolean
}

/** A crash during a write, which leaves it incomplete. Undefined: the write is too short for that. */
export function tornAt(timeline: Timeline, node: NodeId, step: Step, tear: Tear): CrashState | undefined {
  const {at, length, data} = step.operation
  const kept = tear.hasFirstHalf ? Math.floor(length / 2) : 0
  if (!data || (kept === 0 && !tear.keepsSize)) return undefined
  const image = timeline.disk(node).imageAt(step.index)
  const file = image.file(step.inode)
  if (kept > 0) file.write(at, data.subarray(0, kept))
  if (tear.keepsSize) file.extend(at + length)
  return {...killDuring(timeline, {node, step}), alteredDisk: {node, image}}
}

/** The same crash as a power loss that removes the unsynced changes of one site, and leaves no part of them. */
export function losingSite(state: CrashState, site: string, nodes: Iterable<NodeId>): CrashState | undefined {
  return withPowerLoss(state, {loses: 'site', site, fileSystem: 'posix'}, nodes)
}

/** The same damage to the steps up to this one, in a power loss right after it. */
export function sameDamageAfter(state: CrashState, last: Step): CrashState {
  const {timeline, node, losses, variant} = state
  const loss = new Map([...(losses.get(node) ?? [])].filter(([{index}]) => index <= last.index))
  return {...killAt(timeline, node, last.operation.endedMs), variant, losses: new Map([[node, loss]])}
}
