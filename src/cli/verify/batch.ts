// Repeats the runs of one `verify` command, divides the runs among shards and jobs, and sums up their results.

import {join} from 'node:path'
import type {WorkItem} from '../../base/contracts/work.ts'
import {runsRoot} from '../../cluster/supervisor/registry.ts'
import {contractOf} from '../../engines/index.ts'
import type {SummaryReport} from '../../report/report.ts'
import {writeManifest} from '../../run/batch/manifest.ts'
import {assignShards, defaultJobs, longestFirst, parseShard, type Shard} from '../../run/batch/schedule.ts'
import {engineTables, type FinishedRun, summaryOf, workOfFinished} from '../../run/batch/summary.ts'
import type {ResolvedRun} from '../../run/resolved-run.ts'
import {makeRunDir, requireOutside} from '../../run/runs.ts'
import {several} from '../../run/several.ts'
import {failureWriteError, isOfMachine, storeSummary} from '../../run/storing.ts'
import type {LabModule} from '../../run/suites.ts'
import {continuationFor} from './continue-flags.ts'
import {runOptionsOf, type VerifyFlags} from './flags.ts'
import type {PlannedRun} from './plan.ts'
import type {RunLayout} from './run-command.ts'

/** The values of `--runs` and `--shard`. */
export interface BatchSize {
  repeats: number
  shard: Shard | undefined
}

type BatchRun = PlannedRun & Pick<ResolvedRun, 'jobs' | 'shard' | 'continuation'>

export interface BatchOptions extends BatchSize {
  /** Each suite on each of its engines. */
  planned: readonly PlannedRun[]
  /** The planned runs that apply to their engine and cluster. */
  applicable: readonly PlannedRun[]
  suiteCount: number
  /** Without `--jobs`, only one run is under way at a time. */
  isSequential: boolean
  flags: VerifyFlags
  isInterrupted(): boolean
  note(text: string): void
  /** Reports an error that does not change the result. */
  warn(text: string): void
  /** Runs one suite and prints it. */
  run(run: BatchRun & Pick<ResolvedRun, 'out'>, layout: RunLayout): Promise<FinishedRun>
}

export interface BatchResult {
  summary: SummaryReport
  /** The folder of the summary; undefined if it was not written. */
  dir: string | undefined
  /** False for a single run, whose own output needs no totals. */
  hasSeveralRuns: boolean
}

interface Task {
  /** The name of the run's folder, such as `4-recovery`. */
  id: string
  lab: LabModule
  shard: number
  run: BatchRun
}

export function batchSizeOf(flags: VerifyFlags): BatchSize {
  const shard = flags.shard === undefined ? undefined : parseShard(flags.shard)
  return {repeats: flags.runs ?? 1, shard}
}

export async function runBatch(options: BatchOptions): Promise<BatchResult> {
  const {flags, planned, repeats, shard} = options
  requireOutside(
    flags.out,
    planned.flatMap(({lab}) => (lab.foreign ? lab.path : [])),
  )
  const tasks = tasksOf(options)
  const hasSeveralRuns = shard !== undefined || planned.length * repeats > 1
  const outDir =
    hasSeveralRuns && flags.out !== undefined ? makeRunDir('all', {out: flags.out, atWallMs: Date.now()}) : undefined
  if (outDir && shard) writeManifest(outDir, shard, tasks, {...runOptionsOf(flags), phase: flags.phase, runs: repeats})
  const finished = await runOwnTasks(tasks, options, {outDir, hasSeveralRuns})
  return {...summarise(tasks, finished, options, outDir), hasSeveralRuns}
}

/** The tasks of all shards. */
function tasksOf(options: BatchOptions): Task[] {
  const runs = runsOf(options)
  const shards = assignShards(runs, options.shard?.count ?? 1)
  return runs.map((run, at) => ({id: `${at + 1}-${run.lab.name}`, lab: run.lab, shard: shards[at], run}))
}

/**
 * If there is only one run, it may divide its own work among the jobs, and a crash search may also divide its work
 * among the shards. With `--jobs 1`, a lab's crash search has one worker in any case, because the lab's commands may
 * not be safe to run in parallel.
 */
function runsOf({applicable, flags, repeats, shard}: BatchOptions): BatchRun[] {
  const only = repeats === 1 && applicable.length === 1 ? applicable[0] : undefined
  const continuation = continuationFor(flags, {isOneSearch: only?.lab.isCrashSearch === true})
  if (only?.lab.isCrashSearch)
    return Array.from({length: shard?.count ?? 1}, () => ({...only, jobs: flags.jobs, shard, continuation}))
  if (only) return [{...only, jobs: flags.jobs}]
  const runs = applicable.map(run => (flags.jobs === 1 && !run.lab.hasWorkers ? {...run, jobs: 1} : run))
  return Array.from({length: repeats}, () => runs).flat()
}

function isOwn(task: Task, shard: Shard | undefined): boolean {
  return task.shard === (shard?.index ?? 1)
}

/** Runs the tasks of this shard, and returns those that were started, by their id. */
async function runOwnTasks(
  tasks: readonly Task[],
  options: BatchOptions,
  {outDir, hasSeveralRuns}: {outDir: string | undefined; hasSeveralRuns: boolean},
): Promise<Map<string, FinishedRun>> {
  const {flags, shard} = options
  const own = tasks.filter(task => isOwn(task, shard))
  const jobs = Math.min(own.length, flags.jobs ?? defaultJobsOf(options))
  if (shard) options.note(`Shard ${shard.index}/${shard.count}: ${own.length} of ${tasks.length} runs.`)
  if (jobs > 1) options.note(`${own.length} runs, ${jobs} at a time. Each is printed when it ends.`)
  const finished = new Map<string, FinishedRun>()
  const stop = (): boolean => options.isInterrupted() || (flags['fail-fast'] === true && hasFailure(finished))
  await several(jobs > 1 ? longestFirst(own) : own, jobs, stop, async ({id, run}) => {
    const out = outDir ? join(outDir, 'runs', id) : flags.out
    finished.set(id, await options.run({...run, out}, {several: hasSeveralRuns, beside: jobs > 1}))
  }).catch((error: unknown) => {
    if (!isOfMachine(error) || !hasFailure(finished)) throw error
    options.warn(error.message)
  })
  return finished
}

/** A single suite, repeated or on several engines, runs alone by default, so that its timings can be compared. */
function defaultJobsOf({isSequential, planned, suiteCount}: BatchOptions): number {
  if (isSequential || suiteCount === 1) return 1
  return defaultJobs(planned.every(run => contractOf(run).isCpuBound) ? 'cpuBound' : 'other')
}

function hasFailure(finished: ReadonlyMap<string, FinishedRun>): boolean {
  return [...finished.values()].some(({report}) => report.result === 'fail')
}

function summarise(
  tasks: readonly Task[],
  finished: ReadonlyMap<string, FinishedRun>,
  {flags, isInterrupted, planned, shard, suiteCount, warn}: BatchOptions,
  outDir: string | undefined,
): Pick<BatchResult, 'summary' | 'dir'> {
  const runs = tasks.flatMap(({id}) => finished.get(id) ?? [])
  const notStarted = tasks.filter(task => isOwn(task, shard) && !finished.has(task.id)).map(({id}) => id)
  const engines = planned.length > suiteCount ? engineTables(runs) : []
  // Each run has its own folder, so the table that compares engines gets a further folder.
  const dir = outDir ?? (engines.length > 0 ? sideBySideDir(hasFailure(finished), warn) : undefined)
  const summary = summaryOf(dir ?? '.', runs, workOf(tasks, finished, shard), {
    isShard: shard !== undefined,
    // A run that is repeated has the flags that were stored with it.
    allowsPartial: runs.every(({report}) => !report.partial || report.request?.allowPartial),
    isStrict: flags.strict,
    interrupted: isInterrupted() && notStarted.length > 0,
  })
  if (notStarted.length > 0) summary.missing = notStarted
  if (engines.length > 0) summary.engines = engines
  const whyNotStored = dir && storeSummary(dir, summary)
  if (whyNotStored) warn(whyNotStored)
  return {summary, dir: whyNotStored ? undefined : dir}
}

/** Undefined if it cannot be made after a failure, which is still to be printed. */
function sideBySideDir(hasFailed: boolean, warn: BatchOptions['warn']): string | undefined {
  try {
    return makeRunDir('side-by-side', {atWallMs: Date.now()})
  } catch (error) {
    const ofFailure = hasFailed ? failureWriteError(runsRoot(), error) : undefined
    if (!ofFailure) throw error
    warn(ofFailure.message)
    return undefined
  }
}

/** The required work of all shards. A task without a run is open. */
function workOf(
  tasks: readonly Task[],
  finished: ReadonlyMap<string, FinishedRun>,
  shard: Shard | undefined,
): WorkItem[] {
  const whyNotStarted = hasFailure(finished) ? 'after a failure' : 'no report'
  return tasks.flatMap((task): WorkItem[] => {
    const run = finished.get(task.id)
    if (run) return workOfFinished(run.report)
    return [{kind: 'run', name: task.id, result: 'open', reason: isOwn(task, shard) ? whyNotStarted : 'other shard'}]
  })
}
