// Runs spend much of their time waiting for the broker's timeouts, so the number that fits is measured.
import {childrenOf, cpuTimeOf} from '../../base/io/node/cpu-time.ts'
import {cpusAllowed} from '../../base/io/node/cpus-allowed.ts'
import {processTree} from '../../base/io/node/process-tree.ts'

/** How many runs may be in progress. */
export interface Jobs {
  min: number
  max: number
}

/** Only one run is added in this time, so that its load shows before the next. */
export const ADJUST_EVERY_MS = 1_000
/** In runnable threads per CPU. */
const LOAD_MAX = 1.2
/** The weight of a new sample in the average load. */
const SMOOTHING = 0.3

export class JobLimit {
  /** How many runs may be in progress now. */
  current: number
  /** The most that have run with CPU time to spare. */
  fitting: number
  readonly #jobs: Jobs
  #load = 0

  constructor(jobs: Jobs) {
    this.#jobs = jobs
    this.current = jobs.min
    this.fitting = jobs.min
  }

  /** `load`: the runnable threads per CPU since the last call. */
  adjust(running: number, load: number | undefined): void {
    if (load === undefined) return
    const {min, max} = this.#jobs
    this.#load += SMOOTHING * (load - this.#load)
    const hasRoom = Math.max(load, this.#load) < LOAD_MAX
    this.current = hasRoom ? Math.max(min, Math.min(max, running + 1)) : min
    if (hasRoom) this.fitting = Math.max(this.fitting, running)
  }
}

/**
 * Returns a function that measures the load of this process and its descendants since its last call. Their waits for a
 * CPU count, so other programs raise it too. It is undefined where the system does not report it.
 */
export function loadMeter(): () => number | undefined {
  const cpus = cpusAllowed()
  let last = {atMs: performance.now(), times: runnableTimes()}
  return () => {
    const before = last
    last = {atMs: performance.now(), times: runnableTimes()}
    let runnableMs = 0
    for (const [pid, ms] of last.times) runnableMs += Math.max(0, ms - (before.times.get(pid) ?? 0))
    return last.times.size > 1 ? runnableMs / (last.atMs - before.atMs) / cpus : undefined
  }
}

function runnableTimes(): Map<number, number> {
  const times = new Map<number, number>()
  for (const pid of processTree(process.pid, childrenOf)) {
    const time = cpuTimeOf(pid)
    if (time) times.set(pid, time.ranMs + time.waitedMs)
  }
  return times
}
