import {relative} from 'node:path'
import {EXIT} from '../../base/errors.ts'
import {packageVersion} from '../../base/package-root.ts'
import {withCommand} from '../../base/wrap.ts'
import {isComplete} from '../../crash/check/site-results.ts'
import {briefCoverage, sitesWords} from '../../crash/coverage-words.ts'
import {type Outcome, outcomeOf, worst, worstLoss} from '../../judge/verdict.ts'
import {count} from '../../judge/words.ts'
import {type Report, type SideBySide, type SummaryReport, worstExit} from '../../report/report.ts'
import {sideBySide} from '../../report/side-by-side.ts'

export interface FinishedRun {
  dir: string
  report: Report
}

/** No step of the suite applied to its cluster. A permitted loss has the same result, but is an outcome. */
export function wasSkipped({steps, error, interrupted, loss}: Report): boolean {
  return (
    !error && !interrupted && !loss && steps.length > 0 && steps.every(step => outcomeOf(step) === 'not applicable')
  )
}

/** The summary for the folder `top`. `missing` names planned runs without a report; each counts as unknown. */
export function summaryOf(top: string, runs: readonly FinishedRun[], missing: string[]): SummaryReport {
  const counted = runs.filter(run => !wasSkipped(run.report))
  return {
    schema: 1,
    chronik: packageVersion(),
    result: worst([...counted.map(r => r.report.result), ...missing.map(() => 'unknown' as const)]),
    exitCode: worstExit([...counted.map(r => r.report.exitCode), ...missing.map(() => EXIT.unknown)]),
    loss: worstLoss(runs.map(r => r.report)),
    runs: runs.map(({dir, report}) => ({
      dir: relative(top, dir),
      suite: report.suite,
      seed: report.seed,
      result: wasSkipped(report) ? 'not applicable' : report.result,
      exitCode: report.exitCode,
      loss: report.loss,
      counts: report.counts,
      coverage: report.coverage,
      tookMs: report.tookMs,
      engine: report.cluster?.engine,
    })),
    missing: missing.length > 0 ? missing : undefined,
  }
}

/** One table for each suite, with a column for each of its runs. */
export function engineTables(runs: readonly FinishedRun[]): SideBySide[] {
  const reports = runs.map(run => run.report)
  const suites = [...new Set(reports.map(r => r.suite))]
  return suites.map(suite => sideBySide(reports.filter(r => r.suite === suite)))
}

/** `36 runs: 35 passed, 1 failed, 0 unknown`. `ruledOut`: suites that were known not to apply. */
export function totalsLine({runs, missing, coverage, result}: SummaryReport, ruledOut = 0, columns?: number): string {
  const of = (outcome: Outcome): number => runs.filter(run => outcomeOf(run) === outcome).length
  const lost = of('lost') > 0 ? `${of('lost')} LOST data (permitted), ` : ''
  const skipped = of('not applicable') > 0 ? `, ${of('not applicable')} n/a` : ''
  const totals = `${count(runs.length, 'run')}: ${lost}${of('pass')} passed, ${of('fail')} failed, ${of('unknown')} unknown${skipped}`
  const more = [missing && `${missing.length} more without a report`, ruledOut > 0 && `${ruledOut} more n/a`]
  const warnings = runs.reduce((sum, run) => sum + (run.counts.warnings ?? 0), 0)
  const line = [totals, ...more, warnings && count(warnings, 'warning')].filter(Boolean).join('; ')
  const searches = coverage ? [coverage] : runs.flatMap(run => run.coverage ?? [])
  if (searches.length === 0) return line
  const covered = searches.length === 1 ? briefCoverage(searches[0]) : sitesWords(searches)
  const partial = coverage && !isComplete(coverage) ? ` incomplete${result === 'unknown' ? ', so unknown' : ''}:` : ''
  return withCommand(`${line};${partial}`, covered, columns)
}
