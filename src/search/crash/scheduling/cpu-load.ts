// Measures whether the processes of a search leave CPU time unused, or get far too little CPU time.
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'

export type CpuLoad = 'idle' | 'busy' | 'overloaded'

const INTERVAL_MS = 4_000
/** The CPUs are idle if less than this share of their time was used or waited for. */
const IDLE_SHARE = 0.65
/**
 * The CPUs are overloaded if the processes have waited for a CPU for more than this share of the time. Nodes then miss
 * their heartbeats, and spend their CPU time on elections, so that more workers do less work.
 */
const OVERLOADED_SHARE = 0.75

/** Calls `onLoad` after each interval. Returns a function that ends the measurements. */
export function watchCpuLoad(cpus: number, onLoad: (load: CpuLoad) => void): () => void {
  let last = sample()
  const timer = setInterval(() => {
    const now = sample()
    const passedMs = now.atMs - last.atMs
    const usedShare = (now.ranMs - last.ranMs) / (cpus * passedMs)
    const waitedShare = (now.withheldMs - last.withheldMs) / passedMs
    last = now
    if (waitedShare > OVERLOADED_SHARE) onLoad('overloaded')
    else onLoad(usedShare + waitedShare < IDLE_SHARE ? 'idle' : 'busy')
  }, INTERVAL_MS)
  return () => clearInterval(timer)
}

function sample(): {atMs: number; ranMs: number; withheldMs: number} {
  return {atMs: performance.now(), ranMs: timeoutClock.ranMs, withheldMs: timeoutClock.withheldMs}
}
