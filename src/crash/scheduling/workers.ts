// Starts the workers of a search: one for each CPU, and more while they mostly wait for the program's timeouts.
import {freemem} from 'node:os'
import {cpusAllowed} from '../../io/node/cpus-allowed.ts'
import {timeoutClock} from '../../io/node/timeout-clock.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'
import {Worker} from './worker.ts'

const JOB_BYTES = 2 ** 31
/** Each worker has a supervisor and traces of its own, and more would take chronik's memory beyond 1 GB. */
const JOBS_MAX = 6
/** A worker is added after an interval in which less than this share of the CPUs was used or waited for. */
const IDLE = {intervalMs: 4_000, share: 0.65}

/** `jobs`: the user's number of workers. */
export async function runWorkers(
  search: SearchState,
  first: {subject: Subject; timeline: Timeline},
  newSubject: () => Promise<Subject>,
  {jobs, traceMs}: {jobs?: number; traceMs: number},
): Promise<void> {
  const {only} = search.options
  const {isCheap} = first.subject.planner
  const cpus = cpusAllowed()
  // A further worker needs a trace of its own, unless there are events for it.
  const isShort = !isCheap && (only !== undefined || (search.events.size === 0 && search.budget.limitMs < 4 * traceMs))
  const fixed = !isCheap && (only?.finding || only?.script) ? 1 : (jobs ?? (isShort ? 1 : undefined))
  const most = fixed ?? Math.min(JOBS_MAX, 1 + Math.floor(freemem() / JOB_BYTES))
  const running: Promise<void>[] = []
  const errors: unknown[] = []
  const track = (work: Promise<void>): void => {
    const stop = (error: unknown): void => {
      search.isStopped = true
      errors.push(error)
    }
    running.push(work.catch(stop))
  }
  const growTo = (workers: number): void => {
    for (; search.workers < Math.min(workers, most); search.workers++)
      track(newSubject().then(subject => new Worker(subject, search).run()))
  }
  let cancel = (): void => undefined
  const start = (): void => {
    growTo(fixed ?? Math.max(1, Math.round(isCheap ? 2 * cpus : cpus)))
    cancel = whileIdle(
      cpus,
      () => search.ledger.pending > search.workers && !search.isOver && growTo(search.workers + 1),
    )
  }
  const lead = async (): Promise<void> => {
    const worker = new Worker(first.subject, search)
    // The others wait for this one's jobs, also before it takes any.
    search.pool.join()
    try {
      // A command that cannot run twice at once must not fail its first check for that.
      await worker.begin(first.timeline, isCheap ? undefined : start)
      if (isCheap) start()
      track(worker.run())
    } finally {
      search.pool.leave()
    }
  }
  track(lead())
  // The loop also visits the workers that are added meanwhile.
  for (const work of running) await work
  cancel()
  if (errors.length === 0) return
  // An interruption removes the directories that the workers are using.
  search.options.signal.throwIfAborted()
  throw errors[0]
}

/** Calls `onIdle` after each interval with CPU time to spare. Returns a function that ends this. */
function whileIdle(cpus: number, onIdle: () => void): () => void {
  const usedMs = (): number => timeoutClock.ranMs + cpus * timeoutClock.withheldMs
  let last = {atMs: performance.now(), usedMs: usedMs()}
  const timer = setInterval(() => {
    const now = {atMs: performance.now(), usedMs: usedMs()}
    if (now.usedMs - last.usedMs < IDLE.share * cpus * (now.atMs - last.atMs)) onIdle()
    last = now
  }, IDLE.intervalMs)
  return () => clearInterval(timer)
}
