// The required work of one run, and its conclusion as reports store it.
import type {CrashCoverage} from '../base/contracts/crash-search.ts'
import type {WorkItem} from '../base/contracts/work.ts'
import {type Circumstances, conclude} from '../checks/conclusion.ts'
import {outcomeOf, type Verdict} from '../checks/verdict.ts'
import {workOf} from '../checks/work-of-verdicts.ts'
import {GONE_TITLE} from './accepted-findings.ts'
import type {Report, SummaryReport} from './report.ts'

export type Concluded = Pick<Report, 'result' | 'partial' | 'exitCode' | 'required' | 'closed' | 'open'>

type Run = Partial<
  Pick<Report, 'cluster' | 'coverage' | 'request' | 'interrupted' | 'error' | 'leftOpen' | 'timeLimitMs'>
>

/** For a last line, if the result is a failure although no check has failed. */
export const STRICT_WORDS = '--strict fails on a warning'

/** Undefined unless several runs have failed although none of their checks has. */
export function whyOnlySummaryFails({result, runs, acceptedFindings}: SummaryReport): string | undefined {
  if (result !== 'fail' || runs.some(({counts}) => counts.failed > 0)) return undefined
  return acceptedFindings?.gone.length ? GONE_TITLE : STRICT_WORDS
}

export function concluded(work: readonly WorkItem[], circumstances: Circumstances): Concluded {
  const {result, isPartial, exitCode, required, closed, open} = conclude(work, circumstances)
  return {result, partial: isPartial || undefined, exitCode, required, closed, open}
}

/** A search that has failed or was interrupted may have no verdict that lists its work. */
export function workOfRun(verdicts: readonly Verdict[], {coverage, leftOpen = []}: Run): WorkItem[] {
  const unlisted = verdicts.some(verdict => verdict.work) ? [] : (coverage?.work ?? [])
  return [...workOf(verdicts), ...unlisted.filter(item => item.result === 'open'), ...leftOpen]
}

/** Is a verdict or a setting of the run shown as WARN? */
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

/** Up to version 0.4.0, a search had no list, and passed with any part of its sites under `--for` or `--shard`. */
export function workOfStoredRun(verdicts: readonly Verdict[], run: Run): WorkItem[] {
  const {coverage} = run
  const {hasTimeLimit, isShard} = circumstancesOf(verdicts, run)
  const work = workOfRun(verdicts, run)
  if (!coverage || coverage.work || !(hasTimeLimit || isShard)) return work
  return [...work, ...workOfSites(coverage)]
}

/** Derives a list from the sites of a search that has none. It counts one crash state for each site. */
export function workOfSites(coverage: CrashCoverage): WorkItem[] {
  const {sites, covered, untraced = [], hasUntriedOperations, shard, missingShards = []} = coverage
  const late = {result: 'open', reason: 'out of time'} as const
  const items: WorkItem[] = [
    {kind: 'state', name: 'covered sites', result: 'pass', count: covered},
    {kind: 'state', name: 'sites that were not covered', ...late, count: sites.length - covered},
    {kind: 'state', name: 'further operations', ...late, count: hasUntriedOperations ? 1 : 0},
    ...untraced.map((name): WorkItem => ({kind: 'trace', name, ...late})),
    {kind: 'run', name: 'other shards', result: 'open', reason: 'other shard', count: (shard?.count ?? 1) - 1},
    {kind: 'run', name: 'shards without coverage', result: 'open', reason: 'no report', count: missingShards.length},
  ]
  return items.filter(({count = 1}) => count > 0)
}
