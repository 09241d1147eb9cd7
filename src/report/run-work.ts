// The required work of one run, and its conclusion as reports store it.

import type {WorkItem} from '../base/contracts/work.ts'
import {type Circumstances, conclude} from '../checks/conclusion.ts'
import {outcomeOf, type Verdict} from '../checks/verdict.ts'
import {workOf} from '../checks/work-of-verdicts.ts'
import {GONE_TITLE} from './accepted-findings.ts'
import {openClaims} from './claim-table.ts'
import type {Report, SummaryReport} from './report.ts'

export type Concluded = Pick<Report, 'result' | 'partial' | 'exitCode' | 'required' | 'closed' | 'open'>

type Run = Partial<
  Pick<Report, 'claims' | 'cluster' | 'coverage' | 'request' | 'interrupted' | 'error' | 'leftOpen' | 'timeLimitMs'>
>

/** For a last line, if the result is a failure although no check has failed. */
export const STRICT_WORDS = '--strict fails on a warning'

/** Undefined unless several runs have failed although none of their checks has. */
export function whyOnlySummaryFails({result, runs, explored, acceptedFindings}: SummaryReport): string | undefined {
  if (result !== 'fail' || explored?.failed || runs.some(({counts}) => counts.failed > 0)) return undefined
  return acceptedFindings?.gone.length ? GONE_TITLE : STRICT_WORDS
}

export function concluded(work: readonly WorkItem[], circumstances: Circumstances): Concluded {
  const {result, isPartial, exitCode, required, closed, open} = conclude(work, circumstances)
  return {result, partial: isPartial || undefined, exitCode, required, closed, open}
}

/** A search that has failed or was interrupted may have no verdict that lists its work. */
export function workOfRun(verdicts: readonly Verdict[], {claims, coverage, leftOpen = []}: Run): WorkItem[] {
  const unlisted = verdicts.some(verdict => verdict.work) ? [] : (coverage?.work ?? [])
  return [...workOf(verdicts), ...unlisted.filter(item => item.result === 'open'), ...leftOpen, ...openClaims(claims)]
}

/** Is a verdict or a setting of the run shown as WARNING? */
export function hasWarning(verdicts: readonly Verdict[], {cluster}: Run): boolean {
  return verdicts.some(verdict => outcomeOf(verdict) === 'warning') || (cluster?.warnings ?? []).length > 0
}

export function circumstancesOf(verdicts: readonly Verdict[], run: Run): Circumstances {
  const {coverage, request, interrupted, error, timeLimitMs} = run
  return {
    hasTimeLimit: request?.for !== undefined || timeLimitMs !== undefined,
    isShard: coverage?.shard !== undefined,
    allowsPartial: request?.allowPartial,
    isStrict: request?.strict,
    hasWarning: hasWarning(verdicts, run),
    interrupted,
    error,
  }
}

export function concludeRun(verdicts: readonly Verdict[], run: Run): Concluded {
  return concluded(workOfRun(verdicts, run), circumstancesOf(verdicts, run))
}
