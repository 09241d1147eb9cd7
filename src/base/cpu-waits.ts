// Extends limits by the time in which a run waited for a CPU. Running waits and the checks of stored evidence both use
// these functions. Times themselves are never changed.
import {partitionPoint} from './lists.ts'

/** By `atMs` on the monotonic clock, the processes had waited for a CPU for `waitedMs` in total. */
export type CpuWaitSample = readonly [atMs: number, waitedMs: number]

/** Samples in the order of time. The total grows evenly between two of them, and stays the same outside them. */
export type CpuWaits = readonly CpuWaitSample[]

/** The part of a period that counts towards a limit. Compare it with a limit, and never print it. */
export function countedBetween(waits: CpuWaits, fromMs: number, toMs: number): number {
  return toMs - fromMs - (waitedBy(waits, toMs, timeOf) - waitedBy(waits, fromMs, timeOf))
}

/** When a limit that begins at `fromMs` ends. */
export function endOfLimit(waits: CpuWaits, fromMs: number, limitMs: number): number {
  const waitedMs = waitedBy(waits, fromMs, timeOf)
  return fromMs + limitMs + (limitMs === 0 ? 0 : waitedBy(waits, fromMs - waitedMs + limitMs, countedOf) - waitedMs)
}

/** When a limit that ends at `toMs` began. */
export function startOfLimit(waits: CpuWaits, toMs: number, limitMs: number): number {
  return endOfLimit(waits, toMs, -limitMs)
}

const timeOf = ([atMs]: CpuWaitSample): number => atMs
const countedOf = ([atMs, waitedMs]: CpuWaitSample): number => atMs - waitedMs

/** The total of the waits where `position`, which never decreases, reaches `ms`. */
function waitedBy(waits: CpuWaits, ms: number, position: (sample: CpuWaitSample) => number): number {
  const at = partitionPoint(waits, sample => position(sample) < ms)
  const [before, after] = [waits[at - 1], waits[at]]
  if (!before || !after) return (before ?? after)?.[1] ?? 0
  return before[1] + ((after[1] - before[1]) * (ms - position(before))) / (position(after) - position(before))
}
