// One bug fails every run that meets it, and often several checks in each. The closing summary lists it once.

import {distinct} from '../base/lists.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {hanging} from '../base/wrap.ts'
import {isOfCrash} from '../checks/accepted-findings.ts'
import {meaningOf} from '../checks/definitions/index.ts'
import {errorsOf, kindsOf, RULES_CHECK} from '../checks/failure-kinds.ts'
import {findingOf} from '../checks/verdict.ts'
import {runName} from '../lab/request.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {checkNameOf} from '../workloads/calls/workload-check.ts'
import {failuresIn} from './findings.ts'
import {type DistinctFailure, type Report, verdictsOf} from './report.ts'

const SEEN_MAX = 200

/** A finding of `explore`. Its verdict has only its own kind of anomaly. */
export interface ExploredFailure extends Pick<DistinctFailure, 'needs'> {
  verdict: NumberedVerdict
  report: Report
  /** How many runs had it. */
  runs: number
}

interface Met {
  verdict: NumberedVerdict
  report: Report
  keys: string[]
  explored?: ExploredFailure
}

/** The grouping is only for the reader. Each finding keeps its verdict, and needs its own entry to be accepted. */
export function distinctFailures(
  reports: readonly Report[],
  explored: readonly ExploredFailure[] = [],
): DistinctFailure[] {
  const all: Met[] = [
    ...explored.map(one => ({verdict: one.verdict, report: one.report, keys: keysOf(one.verdict), explored: one})),
    ...reports.flatMap(report => leadingFailures(report).map(verdict => ({verdict, report, keys: keysOf(verdict)}))),
  ]
  const groups: Met[][] = []
  // The failure that says the most heads its entry: a diagnosis, or else a finding, which has a regression test.
  const rankOf = ({explored, verdict}: Met): number =>
    verdict.crash?.cause ? 0 : explored || findingOf(verdict) ? 1 : 2
  for (const met of all.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    // `explore` has told its own findings apart.
    const open = groups.filter(some => !met.explored || !some.some(({explored}) => explored))
    const group = open.find(some => some.some(({keys}) => keys.some(key => met.keys.includes(key))))
    if (group) group.push(met)
    else groups.push([met])
  }
  return groups.map(entryOf)
}

function entryOf(group: readonly Met[]): DistinctFailure {
  const [{verdict, report}] = group
  const {title, seen, again} = verdict
  const also = distinct(
    group.flatMap(one => (findingOf(one.verdict) && one.verdict.title !== title ? one.verdict.title : [])),
  )
  const explored = group.find(one => one.explored)?.explored
  const runs = [
    ...distinct(group.flatMap(one => (one.explored ? [] : one.report))).map(runName),
    ...Array<string>(explored?.runs ?? 0).fill('explore'),
  ]
  const needs = group[0].explored?.needs
  return {title, seen, also: also.length > 0 ? also : undefined, runs, needs, again: again || report.again}
}

/** Each finding of a search is a bug of its own. In a suite, a broken rule, a loss or an exit stands for the rest. */
function leadingFailures(report: Report): NumberedVerdict[] {
  const failed = failuresIn(verdictsOf(report)).flatMap(([first]) => (first.result === 'fail' ? first : []))
  const rapid = failed.find(({faults}) => faults?.isRapid)
  if (rapid) return [rapid]
  const findings = failed.filter(({crash, restart}) => crash ?? restart)
  const others = failed.filter(verdict => !findings.includes(verdict))
  const causes = [
    others.find(({check}) => check === RULES_CHECK) ?? others.find(({loss}) => loss),
    others.find(one => meaningOf(one) === 'crash'),
  ].flatMap(one => one ?? [])
  return [...findings, ...(causes.length > 0 ? causes : others)]
}

/** Failures that share a key show the same bug. Numbers, such as those of nodes and terms, do not tell them apart. */
function keysOf(verdict: NumberedVerdict): string[] {
  const {check, crash, loss, restart, seen, signature, title} = verdict
  const errors = errorsOf(verdict).map(error => `exit ${error}`)
  if (crash?.cause) return [...errors, [crash.cause, crash.call, crash.file, crash.harm].join(' ')]
  if (crash) {
    const {workload, anomalies = []} = signature && isOfCrash(signature) ? signature : {}
    return [
      ...errors,
      title + crash.harm,
      ...(workload ? anomalies.map(kind => `${checkNameOf(workload)} ${kind}`) : []),
    ]
  }
  if (restart) return [...errors, `${title} ${restart.kind}`]
  if (errors.length > 0) return errors
  const kinds = kindsOf(verdict)
  if (kinds.length > 0) return kinds.map(kind => `${check} ${kind}`)
  if (loss) return ['loss']
  const detail = meaningOf(verdict) === 'crash' || check === 'lab-assertion' ? seen : ''
  return [`${check} ${title} ${detail.replace(/\d+/g, '#')}`]
}

/** `in 3 runs: network --brief, recovery --brief, chaos` */
export function runsOfFailure({needs, runs}: DistinctFailure): string {
  return `in ${count(runs.length, 'run')}: ${distinct(runs).join(', ')}${needs ? `; ${needsWords(needs)}` : ''}`
}

/** `needs: defragment, kill` */
export function needsWords(needs: readonly string[]): string {
  return `needs: ${needs.length > 0 ? needs.join(', ') : 'only plain writes'}`
}

/** The terminal's lines for a failure, without its command. */
export function failureLines(failure: DistinctFailure, columns: number | undefined): string[] {
  const seen = failure.seen.length > SEEN_MAX ? `${failure.seen.slice(0, SEEN_MAX)} …` : failure.seen
  return [
    ...hanging('FAIL  ', oneLine(`${failure.title}: ${seen}`), columns),
    ...(failure.also ?? []).flatMap(title => hanging('      also  ', oneLine(title), columns)),
    ...hanging('      ', runsOfFailure(failure), columns),
  ]
}
