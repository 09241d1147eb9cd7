// Measures whether a search leaves cores idle, or gets far too little CPU time.
import {cpus} from 'node:os'
import {everyRealMs, realMs} from '../../../base/io/node/real-time.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'

export type CpuLoad = 'idle' | 'busy' | 'overloaded'

/** Each time but `atMs` is a sum since some earlier moment. */
export interface CpuSample {
  atMs: number
  /** The idle time of all cores of the machine. */
  idleMs: number
  /** The time in which the processes of the search have run, and in which they have waited for a CPU. */
  ranMs: number
  waitedMs: number
}

const INTERVAL_MS = 4_000
/** There is room for another worker if this share of the CPUs is idle. */
const IDLE_SHARE = 0.25
/**
 * CPUs that are not idle are overloaded if the processes have waited for one for more than this share of the time.
 * Nodes then miss their heartbeats, and spend their CPU time on elections, so that more workers do less work.
 */
const OVERLOADED_SHARE = 0.75

/** Calls `onLoad` after each interval. Returns a function that ends the measurements. */
export function watchCpuLoad(allowedCpus: number, onLoad: (load: CpuLoad) => void): () => void {
  let last = sample()
  return everyRealMs(INTERVAL_MS, () => {
    const now = sample()
    onLoad(loadBetween(last, now, allowedCpus))
    last = now
  })
}

/** An idle core is of no use if a quota or an affinity keeps the search from running on it. */
export function loadBetween(from: CpuSample, to: CpuSample, allowedCpus: number): CpuLoad {
  const rateOf = (time: keyof CpuSample): number => (to[time] - from[time]) / (to.atMs - from.atMs)
  const idleCpus = Math.min(rateOf('idleMs'), allowedCpus - rateOf('ranMs'))
  if (idleCpus >= IDLE_SHARE * allowedCpus) return 'idle'
  return rateOf('waitedMs') > OVERLOADED_SHARE ? 'overloaded' : 'busy'
}

function sample(): CpuSample {
  const idleMs = cpus().reduce((sum, {times}) => sum + times.idle, 0)
  return {atMs: realMs(), idleMs, ranMs: timeoutClock.ranMs, waitedMs: timeoutClock.withheldMs}
}
