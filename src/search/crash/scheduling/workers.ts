// Starts the workers of a search. It begins with a number for each CPU, and adds workers while the CPUs are idle, for
// example because the workers wait for the program's timeouts. If the CPUs are overloaded later, fewer workers may be
// busy at once.
import {freemem} from 'node:os'
import {cpusAllowed} from '../../../base/io/node/cpus-allowed.ts'
import type {FirstTrace} from '../first-trace.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import {type CpuLoad, watchCpuLoad} from './cpu-load.ts'
import {Worker} from './worker.ts'

/** A further worker is started only if this much memory is free. */
const WORKER_BYTES = 2 ** 31
/** Each worker has a supervisor and traces of its own. More workers would take chronik's memory beyond 1 GB. */
const WORKERS_MAX = 6

/** Does the work of a search. `jobs`: the number of workers that the user has asked for. */
export async function checkAndDiagnose(
  search: SearchState,
  first: FirstTrace,
  newSubject: () => Promise<Subject>,
  jobs: number | undefined,
): Promise<void> {
  const others: Subject[] = []
  await runWorkers(search, first, others, newSubject, jobs)
  if (!search.mustStartAgain) return
  search.startAgain()
  if (!search.isOver) await runWorkers(search, first, others, newSubject, jobs)
}

/** `others` has the subjects besides the first. Each gets a worker, because it may have failures to diagnose. */
async function runWorkers(
  search: SearchState,
  first: FirstTrace,
  others: Subject[],
  newSubject: () => Promise<Subject>,
  jobs: number | undefined,
): Promise<void> {
  const {pool, ledger, plan} = search
  const count = workerCount(search, first.tookMs, jobs)
  const running: Promise<void>[] = []
  const errors: unknown[] = []
  const track = (work: Promise<void>): void => {
    const stop = (error: unknown): void => {
      search.stop()
      errors.push(error)
    }
    running.push(work.catch(stop))
  }
  const runOther = async (): Promise<void> => {
    const subject = await newSubject()
    others.push(subject)
    await new Worker(subject, search).run()
  }
  const growTo = (size: number): void => {
    for (; pool.size < Math.min(size, count.most); pool.size++) track(runOther())
  }
  const adjustTo = (load: CpuLoad): void => {
    if (load === 'overloaded') pool.admission.concurrency = Math.max(count.first, pool.concurrency - 1)
    else if (load === 'idle' && !search.isOver) {
      const wanted = pool.concurrency + 1
      if (ledger.pending > pool.size && !pool.hasIdleWorker) growTo(wanted)
      pool.admission.concurrency = wanted
    }
  }
  let stopAdjusting = (): void => undefined
  const startOthers = (): void => {
    for (const subject of others) track(new Worker(subject, search).run())
    pool.size += others.length
    growTo(count.first)
    stopAdjusting = watchCpuLoad(cpusAllowed(), adjustTo)
  }
  const startFirst = async (): Promise<void> => {
    const worker = new Worker(first.subject, search)
    // Joining now makes the other workers wait for the jobs that this worker is about to plan.
    pool.join()
    try {
      const {waitsForFirstCheck} = plan.workers
      await worker.begin(first.timeline, waitsForFirstCheck ? undefined : startOthers)
      if (waitsForFirstCheck) startOthers()
      track(worker.run())
    } finally {
      pool.leave()
    }
  }
  track(startFirst())
  // The loop also visits the workers that are added meanwhile.
  for (const work of running) await work
  stopAdjusting()
  if (errors.length === 0) return
  // An interruption removes the directories that the workers are using.
  search.options.signal.throwIfAborted()
  throw errors[0]
}

/** Returns the number of workers at the beginning, and the highest number of workers while the CPUs are idle. */
function workerCount(search: SearchState, traceMs: number, jobs: number | undefined): {first: number; most: number} {
  const {perCpu, most = Infinity, tracesInLimitMin} = search.plan.workers
  if (jobs !== undefined) return {first: jobs, most: Math.min(jobs, most)}
  const hasTimeForTraces = search.events.results.size > 0 || search.budget.limitMs >= tracesInLimitMin * traceMs
  if (!hasTimeForTraces) return {first: 1, most: 1}
  return {
    first: Math.max(1, Math.round(perCpu * cpusAllowed())),
    most: Math.min(most, WORKERS_MAX, 1 + Math.floor(freemem() / WORKER_BYTES)),
  }
}
