// Chooses the earlier and the later crash with which a state is compared.
import type {DiskHistory, Step} from '../../../disk/power-loss/states/disk-history.ts'
import {firstWrites, logSiteOf} from '../trace/acknowledgements.ts'
import {type CrashState, cutOf} from '../trace/timeline.ts'
import type {Expectation} from './compare.ts'

const SECTION_STEPS_MIN = 16

/**
 * Up to `most` cuts, and the end of the trace. Each is the longest pause in its section of the trace, where an update
 * is least likely to be in progress.
 */
export function quietCuts({steps}: DiskHistory, most: number): number[] {
  // With powers of two, a recovery shares the cuts of the trace that it continues.
  const length = Math.max(SECTION_STEPS_MIN, 2 ** Math.ceil(Math.log2(steps.length / most)))
  const pauseAt = (cut: number): number => steps[cut].operation.beganMs - steps[cut - 1].operation.endedMs
  const cuts: number[] = []
  for (let first = 1; first < steps.length; first += length) {
    let best = first
    for (let cut = first; cut < Math.min(first + length, steps.length); cut++)
      if (pauseAt(cut) > pauseAt(best)) best = cut
    cuts.push(best)
  }
  return [...cuts, steps.length]
}

/**
 * The last cut whose effects must all have survived. A program that fsyncs what it needs must be able to do without
 * the changes that it never syncs.
 */
export function lastIntactCut(state: CrashState, fsyncs: boolean): number {
  // The trace of a recovery ends with a kill, so it does not show what would have been synced.
  const isWhole = fsyncs && !state.timeline.origin
  let cut = cutOf(state, state.node) - 1
  for (const {index, durableAt} of state.losses.get(state.node)?.keys() ?? [])
    if (!isWhole || durableAt < Infinity) cut = Math.min(cut, index)
  return cut
}

export function acknowledgedBefore(state: CrashState): Expectation['acknowledged'] {
  const {timeline, node, atMs} = state
  const writes = firstWrites(timeline, node)
  // A write that first arrives in a snapshot counts only once that is installed, so only the node's log is considered.
  const log = logSiteOf(timeline, node)
  const isDurable = (write: Step | undefined): boolean =>
    write !== undefined && !timeline.origin && write.durableAt < cutOf(state, node) && write.site === log
  const isOnDisk = (write: Step | undefined): boolean =>
    write?.site === log && write !== undefined && write.index < cutOf(state, node) && !state.losses.has(node)
  return timeline
    .acknowledgements()
    .filter(one => one.atMs <= atMs)
    .map(({id}) => ({id, isDurable: isDurable(writes.get(id)), isOnDisk: isOnDisk(writes.get(id))}))
}
