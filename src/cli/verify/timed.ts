// `verify all --for`: runs what fits the time, and sums up what that has reached.
import {join} from 'node:path'
import {parseDuration} from '../../base/units.ts'
import {lacksOfEngine, unmetNeed} from '../../contracts/capabilities.ts'
import {contractOf} from '../../engines/index.ts'
import {writeSummary} from '../../report/json.ts'
import type {SummaryReport} from '../../report/report.ts'
import {reachOf} from '../../runner/batch/reach.ts'
import {RequiredSuites} from '../../runner/batch/required-suites.ts'
import type {FinishedRun} from '../../runner/batch/summary.ts'
import {runTimed} from '../../runner/batch/timed.ts'
import type {ResolvedRun} from '../../runner/resolved-run.ts'
import {makeRunDir} from '../../runner/runs.ts'
import {CRASH_POINTS} from '../../runner/suites.ts'
import type {VerifyFlags} from './flags.ts'
import type {PlannedRun} from './plan.ts'

/** About how many times as long as on the embedded broker a suite takes on another one. */
const FOREIGN_SLOWNESS = 6
/** A suite may exceed the time by this share of it, and is then stopped. The search ends by itself. */
const OVERTIME_SHARE = 0.1

export interface TimedCommand {
  planned: readonly PlannedRun[]
  applicable: readonly PlannedRun[]
  flags: VerifyFlags
  isInterrupted(): boolean
  /** Runs one suite and prints it. `stop` ends it early. */
  run(run: PlannedRun & Partial<ResolvedRun>, options: {beside: boolean; stop: AbortSignal}): Promise<FinishedRun>
}

export async function verifyWithin(command: TimedCommand): Promise<{dir: string; summary: SummaryReport}> {
  const {planned, applicable, flags, isInterrupted} = command
  const [forMs, beganWallMs, contract] = [parseDuration(flags.for ?? ''), Date.now(), contractOf(planned[0])]
  const top = flags.out === undefined ? undefined : makeRunDir('all', {out: flags.out, atWallMs: beganWallMs})
  const width = Math.min(2, flags.jobs ?? 2)
  const search = {jobs: flags.jobs && Math.max(1, flags.jobs - 1), endsAtWallMs: beganWallMs + forMs}
  const [failure, overtime] = [new AbortController(), new AbortController()]
  const required = new RequiredSuites(applicable, {
    isStrict: flags.strict,
    isInterrupted,
    isEndedByFailure: () => failure.signal.aborted,
  })
  const run = async (one: PlannedRun): Promise<void> => {
    const isSearch = one.lab.typed === CRASH_POINTS
    const out = top && join(top, 'runs', `${applicable.indexOf(one) + 1}-${one.lab.name}`)
    const stop = AbortSignal.any(isSearch ? [failure.signal] : [failure.signal, overtime.signal])
    const {dir, report} = await command.run({...one, ...(isSearch && search), out}, {beside: width > 1, stop})
    required.ended(one, {dir, report})
    if (report.result === 'fail' && flags['fail-fast']) failure.abort()
  }
  const isStopped = (): boolean => isInterrupted() || failure.signal.aborted
  const slowness = contract.bundled ? 1 : FOREIGN_SLOWNESS
  const timer = setTimeout(() => overtime.abort(), Math.min(2 ** 31 - 1, (1 + OVERTIME_SHARE) * forMs))
  const notStarted = await runTimed(applicable, {forMs, width, slowness, now: Date.now, isStopped, run}).finally(() =>
    clearTimeout(timer),
  )
  const [dir, lacks] = [top ?? makeRunDir('all', {atWallMs: Date.now()}), lacksOfEngine(contract)]
  const ruledOut = planned.filter(one => !applicable.includes(one))
  const reach = reachOf({
    reports: required.runs.map(({report}) => report),
    late: notStarted.map(({lab}) => lab.typed),
    ruledOut: ruledOut.map(({lab}) => ({suite: lab.name, unmet: unmetNeed(lacks, lab.requires)})),
    isStopped: isStopped(),
    hasEngineFile: planned[0].engineOptions?.file !== undefined,
    lacks,
  })
  const summary = {...required.summary(dir), reach}
  writeSummary(dir, summary)
  return {dir, summary}
}
