// What the verdict of a run does not cover.
import type {Limit} from '../base/contracts/limits.ts'
import type {Report} from './report.ts'

const READ_FRESHNESS: Limit = {
  id: 'stale-reads',
  what: 'freshness of reads',
  why: 'Some reads were stale. That fails a run only if the engine declares `linearizableReads`.',
}

/** `others`: those that the run's parts have reported themselves. Each limit is listed once. */
export function limitsOfRun(
  {steps, records, coverage}: Pick<Report, 'steps' | 'records' | 'coverage'>,
  others: readonly Limit[] = [],
): Limit[] | undefined {
  const missed = steps.flatMap(({title, missed}): Limit[] =>
    missed === undefined ? [] : [{id: 'missed-moment', what: title, why: `The fault missed its moment: ${missed}.`}],
  )
  const all = [
    ...(coverage?.limits ?? []),
    ...steps.flatMap(({checks}) => checks.flatMap(({limit}) => limit ?? [])),
    ...missed,
    ...(records?.staleReads ? [READ_FRESHNESS] : []),
    ...others,
  ]
  return distinctLimits(all)
}

/** Each limit once. Undefined: there is none. */
export function distinctLimits(all: readonly Limit[]): Limit[] | undefined {
  const distinct = [...new Map(all.map(limit => [limit.what, limit])).values()]
  return distinct.length > 0 ? distinct : undefined
}
