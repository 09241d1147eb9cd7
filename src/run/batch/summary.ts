import {relative} from 'node:path'
import type {WorkItem} from '../../base/contracts/work.ts'
import {EXIT} from '../../base/errors.ts'
import {distinct} from '../../base/lists.ts'
import {packageVersion} from '../../base/package-root.ts'
import {count} from '../../base/plural.ts'
import {formatDuration} from '../../base/units.ts'
import type {Circumstances} from '../../checks/conclusion.ts'
import {openWords} from '../../checks/open-work.ts'
import {type Outcome, outcomeOf, worstLoss} from '../../checks/verdict.ts'
import {runName} from '../../lab/request.ts'
import {distinctFailures} from '../../report/distinct-failures.ts'
import {lastLines} from '../../report/last-line.ts'
import {limitWords, settingWarningWords} from '../../report/limit-words.ts'
import {distinctLimits} from '../../report/limits.ts'
import {type Report, type SideBySide, type SummaryReport, verdictsOf} from '../../report/report.ts'
import {concluded, hasWarning, whyOnlySummaryFails, workOfRun} from '../../report/run-work.ts'
import {sideBySide} from '../../report/side-by-side.ts'
import {hasOpenWork, openWorkWords} from '../../report/text.ts'
import {coverageParts, HIDDEN_DAMAGE, sitesWords} from '../../search/crash/summary/coverage-words.ts'

export interface FinishedRun {
  dir: string
  report: Report
  isOptional?: boolean
}

/** No step of the suite applied to its cluster. A permitted loss has the same result, but is an outcome. */
export function wasSkipped({steps, error, interrupted, loss}: Report): boolean {
  return (
    !error && !interrupted && !loss && steps.length > 0 && steps.every(step => outcomeOf(step) === 'not applicable')
  )
}

/** A run is one item, unless it is partial. So no flag of a batch accepts what the run itself has not accepted. */
export function workOfFinished(report: Report): WorkItem[] {
  const [name, {result}] = [runName(report), report]
  if (wasSkipped(report)) return [{kind: 'run', name, result: 'not applicable'}]
  if (report.partial) return workOfRun(verdictsOf(report), report)
  if (result === 'pass' || result === 'fail') return [{kind: 'run', name, result}]
  const detail = hasOpenWork(report) ? openWords(report.open) : undefined
  return [{kind: 'run', name, result: 'open', reason: 'no verdict', detail}]
}

/** The summary for the folder `top`. `work` is all that the command requires, with or without a run. */
export function summaryOf(
  top: string,
  runs: readonly FinishedRun[],
  work: readonly WorkItem[],
  given: Circumstances = {},
): SummaryReport {
  const reports = runs.map(run => run.report)
  const failures = distinctFailures(reports)
  const settingWarnings = distinct(reports.flatMap(({cluster}) => cluster?.warnings ?? []))
  return {
    schema: 1,
    chronik: packageVersion(),
    ...concluded(work, {
      isShard: given.isShard,
      // Runs that are repeated have the flags that were stored with them.
      hasTimeLimit: given.hasTimeLimit || reports.some(({request}) => request?.for !== undefined),
      allowsPartial: given.allowsPartial,
      isStrict: given.isStrict,
      hasWarning: reports.some(report => hasWarning(verdictsOf(report), report)),
      interrupted: given.interrupted || reports.some(({exitCode}) => exitCode === EXIT.interrupted),
      error: reports.find(({error, exitCode}) => error && exitCode !== EXIT.unknown),
    }),
    loss: worstLoss(reports),
    limits: distinctLimits(reports.flatMap(({limits}) => limits ?? [])),
    settingWarnings: settingWarnings.length > 0 ? settingWarnings : undefined,
    failures: failures.length > 0 ? failures : undefined,
    runs: runs.map(({dir, report, isOptional}) => ({
      dir: relative(top, dir),
      suite: report.suite,
      brief: report.request?.brief || undefined,
      optional: isOptional || undefined,
      seed: report.seed,
      result: wasSkipped(report) ? 'not applicable' : report.result,
      partial: report.partial,
      exitCode: report.exitCode,
      open: report.open.length > 0 ? report.open : undefined,
      loss: report.loss,
      counts: report.counts,
      coverage: report.coverage,
      limits: report.limits,
      tookMs: report.tookMs,
      engine: report.cluster?.engine,
    })),
  }
}

/** One table for each suite, with a column for each of its runs. */
export function engineTables(runs: readonly FinishedRun[]): SideBySide[] {
  const reports = runs.map(run => run.report)
  const suites = [...new Set(reports.map(r => r.suite))]
  return suites.map(suite => sideBySide(reports.filter(r => r.suite === suite)))
}

/** `FAIL: 36 runs: 35 passed, 1 failed, 0 unknown`. `ruledOut`: suites that were known not to apply. */
export function totalsLine(summary: SummaryReport, ruledOut = 0, columns?: number): string {
  const {runs, missing, coverage, explored, requiredDoneMs} = summary
  const ofExplore: Partial<Record<Outcome, number>> = {
    pass: explored && explored.passed - explored.permittedLoss,
    fail: explored?.failed,
    unknown: explored?.unknown,
  }
  const of = (outcome: Outcome): number =>
    runs.filter(run => outcomeOf(run) === outcome).length + (ofExplore[outcome] ?? 0)
  const total = Object.values(ofExplore).reduce((sum, some) => sum + (some ?? 0), runs.length)
  const ifAny = (outcome: Outcome, words: string): string[] => (of(outcome) > 0 ? [`${of(outcome)} ${words}`] : [])
  const isComplete = summary.result === 'pass' && requiredDoneMs !== undefined
  const done = isComplete && `required work complete after ${formatDuration(requiredDoneMs)}`
  // A run that was cut short may have lost data too.
  const lostRuns = runs.filter(({loss, result}) => loss?.permitted && result !== 'fail')
  const lostCount = lostRuns.length + (explored?.permittedLoss ?? 0)
  const lost = lostCount > 0 ? [`${lostCount} LOST data (permitted)`] : []
  const warningCount = runs.reduce((sum, run) => sum + (run.counts.warnings ?? 0), 0)
  const accepted = runs.reduce((sum, run) => sum + (run.counts.accepted ?? 0), explored?.accepted ?? 0)
  const warnings = [
    accepted > 0 && count(accepted, 'accepted finding'),
    warningCount > 0 && count(warningCount, 'warning'),
    settingWarningWords(summary.settingWarnings),
    whyOnlySummaryFails(summary),
  ].filter(Boolean)
  const counts = [
    ...lost,
    `${of('pass')} passed, ${of('fail')} failed, ${of('unknown')} unknown`,
    ...ifAny('partial', isComplete ? 'optional and cut short' : 'partial'),
    ...ifAny('not applicable', 'n/a'),
  ]
  const more = [missing && `${missing.length} more without a report`, ruledOut > 0 && `${ruledOut} more n/a`]
  const isOpen = hasOpenWork(summary)
  const totals = isOpen
    ? [[count(total, 'run'), ...lost, '0 failed', ...warnings].join(', '), openWorkWords(summary)]
    : [`${count(total, 'run')}: ${counts.join(', ')}`, done, ...more, ...warnings]
  // A failure stands whatever the runs have left untested.
  const limits = summary.result !== 'fail' && limitWords(summary.limits)
  const searches = coverage ? [coverage] : runs.flatMap(run => run.coverage ?? [])
  const ofSeveral = [`checked: ${sitesWords(searches)}`, searches.some(one => one.hiddenDamage) && HIDDEN_DAMAGE]
  const ofNone = [isComplete && 'no crash search']
  const covered = searches.length === 1 ? coverageParts(searches[0]) : searches.length > 1 ? ofSeveral : ofNone
  return lastLines(summary, [...totals, limits, ...covered], columns).join('\n')
}
