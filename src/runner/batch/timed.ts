// Divides the time of `verify all --for`. The crash search, which finds most bugs, has all of it. Beside it the other
// suites run one at a time, each only if it is likely to end in time.
import {CRASH_POINTS} from '../suites.ts'
import {durationOf, type Run} from './schedule.ts'

/** The others follow these. `chaos` is late because it waits for six failover timeouts. */
const ORDER = ['recovery', 'network', 'raft', 'replication', 'snapshots', 'metadata', 'power-loss', 'storage', 'chaos']
/** With one job, the suites get this part of the time, and the search follows them. */
const SUITES_SHARE = 1 / 3

export interface TimedOptions<T> {
  forMs: number
  /** How many runs may be in progress at once. */
  width: number
  /** Until one has ended: how many times as long as on the embedded broker a suite takes. */
  slowness: number
  now(): number
  isStopped(): boolean
  run(task: T): Promise<unknown>
}

/** Returns the runs that were not started. */
export async function runTimed<T extends Run>(tasks: readonly T[], options: TimedOptions<T>): Promise<T[]> {
  const {forMs, width, now, isStopped, run} = options
  const rank = ({lab}: T): number => (ORDER.includes(lab.name) ? ORDER.indexOf(lab.name) : ORDER.length)
  const search = tasks.find(({lab}) => lab.name === CRASH_POINTS)
  const waiting = tasks.filter(task => task !== search).sort((a, b) => rank(a) - rank(b))
  const [beganMs, ended] = [now(), {tookMs: 0, typicalMs: 0}]
  const runSuites = async (withinMs: number): Promise<void> => {
    while (!isStopped()) {
      const slowness = ended.typicalMs > 0 ? ended.tookMs / ended.typicalMs : options.slowness
      const at = waiting.findIndex(task => now() + slowness * durationOf(task) <= beganMs + withinMs)
      if (at < 0) return
      const [[task], startedMs] = [waiting.splice(at, 1), now()]
      await run(task)
      ended.tookMs += now() - startedMs
      ended.typicalMs += durationOf(task)
    }
  }
  let isSearched = false
  const runSearchAndSuites = async (): Promise<void> => {
    if (search && width === 1) await runSuites(SUITES_SHARE * forMs)
    isSearched = !isStopped()
    if (search && isSearched) await run(search)
    await runSuites(forMs)
  }
  const ends = await Promise.allSettled([runSearchAndSuites(), ...(width > 1 ? [runSuites(forMs)] : [])])
  for (const end of ends) if (end.status === 'rejected') throw end.reason
  return search && !isSearched ? [search, ...waiting] : waiting
}
