// Divides the time of `verify all --for`. The required work comes first: the crash search, and beside it the brief
// forms of the suites, one at a time, and then `explore`. The whole suites share the time that is left after that,
// while `explore` goes on beside them. It has the last part of the time to itself, unless required work is left.
import type {Exploration} from './exploration.ts'
import type {Run} from './schedule.ts'

/** The others follow these. */
const BRIEF_ORDER = ['network', 'recovery', 'power-loss']
const WHOLE_ORDER = [
  'restart',
  'recovery',
  'network',
  'raft',
  'replication',
  'snapshots',
  'metadata',
  'power-loss',
  'storage',
]
/** In multiples of an average brief form, which also has to start a cluster and to read it back. */
const SHARE_MIN = 2
/** A suite that was cut short is repeated only with so many times its earlier share. */
const REPEAT_GROWTH = 1.5

export interface TimedTasks<T> {
  search?: T
  brief: readonly T[]
  whole: readonly T[]
  explore: Pick<Exploration, 'runRequired' | 'runOptional'>
}

export interface TimedOptions<T> {
  endsAtMs: number
  /** When the whole suites have to end. */
  optionalEndsAtMs: number
  /** How many runs may be in progress at once. */
  width: number
  now(): number
  isStopped(): boolean
  /** False: an earlier run has shown that it does not apply. */
  applies(task: T): boolean
  /** Resolves once the search that is in progress has no required work left. It may never do so. */
  searched(): Promise<void>
  run(task: T, endsAtMs: number): Promise<{isCutShort: boolean}>
}

export async function runTimed<T extends Run>(tasks: TimedTasks<T>, options: TimedOptions<T>): Promise<void> {
  const {endsAtMs, optionalEndsAtMs, width, now, isStopped, applies, searched, run} = options
  const briefMs: number[] = []
  const waiting = inOrder(tasks.whole, WHOLE_ORDER).map(task => ({task, hadMs: 0}))
  const runBrief = async (): Promise<void> => {
    for (const task of inOrder(tasks.brief, BRIEF_ORDER)) {
      const beganMs = now()
      if (isStopped() || beganMs >= endsAtMs || !applies(task)) continue
      await run(task, endsAtMs)
      briefMs.push(now() - beganMs)
    }
  }
  const runSearch = async (): Promise<void> => {
    if (tasks.search && !isStopped() && now() < endsAtMs && applies(tasks.search)) await run(tasks.search, endsAtMs)
  }
  const runWhole = async (): Promise<void> => {
    const averageMs = briefMs.reduce((sum, ms) => sum + ms, 0) / Math.max(1, briefMs.length)
    for (let next = waiting.shift(); next && !isStopped(); next = waiting.shift()) {
      const {task, hadMs} = next
      const leftMs = optionalEndsAtMs - now()
      const sharing = 1 + waiting.filter(other => applies(other.task) && (hadMs > 0 || other.hadMs === 0)).length
      const shareMs = Math.min(leftMs, Math.max(leftMs / sharing, SHARE_MIN * averageMs))
      if (!applies(task) || leftMs <= averageMs || shareMs < REPEAT_GROWTH * hadMs) continue
      const {isCutShort} = await run(task, now() + shareMs)
      if (isCutShort) waiting.push({task, hadMs: shareMs})
    }
  }
  const runFaults = (): Promise<void> => runBrief().then(() => tasks.explore.runRequired())
  const exploreFurther = (): Promise<void> => tasks.explore.runOptional()
  if (width === 1) return runFaults().then(runSearch).then(runWhole).then(exploreFurther)
  const search = runSearch()
  const faults = runFaults()
  const required = faults.then(() => Promise.race([search, searched()]))
  const ends = await Promise.allSettled([search, required.then(runWhole), required.then(exploreFurther)])
  for (const end of ends) if (end.status === 'rejected') throw end.reason
}

function inOrder<T extends Run>(tasks: readonly T[], order: readonly string[]): T[] {
  const rank = ({lab}: T): number => (order.includes(lab.name) ? order.indexOf(lab.name) : order.length)
  return tasks.toSorted((a, b) => rank(a) - rank(b))
}
