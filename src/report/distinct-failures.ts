// One bug fails every run that meets it, and often several checks in each. The closing summary lists it once.

import {distinct} from '../base/lists.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {hanging} from '../base/wrap.ts'
import {crashOf, restartOf} from '../checks/verdict.ts'
import {runName} from '../lab/request.ts'
import {type Failure, failuresOf, groupFailures, workloadOf} from './failure-groups.ts'
import {headlineOf} from './headline.ts'
import type {DistinctFailure, Report} from './report.ts'

const HEADLINE_MAX = 260

/** A finding of `explore`. */
export interface ExploredFailure extends Pick<DistinctFailure, 'needs' | 'again'> {
  failure: Failure
  report: Report
  /** How many runs had it. */
  runs: number
}

interface Met {
  failure: Failure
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
    ...explored.map(one => ({...one, keys: keysOf(one.failure, one.report), explored: one})),
    ...reports.flatMap(report => findingsOf(report).map(failure => ({failure, report, keys: keysOf(failure, report)}))),
  ]
  const groups: Met[][] = []
  // The failure that says the most heads its entry: a diagnosis, or else one whose test does not repeat a whole suite.
  const rankOf = ({explored, failure: {verdict}}: Met): number =>
    crashOf(verdict)?.cause ? 0 : explored || (verdict.finding?.of ?? 'run') !== 'run' ? 1 : 2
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
  const [{failure, report, explored: first}] = group
  const {title, again} = failure.verdict
  const seen = workloadOf(failure) === undefined ? failure.verdict.seen : failure.anomaly.text
  const ofSearches = group.map(one => one.failure.verdict).filter(({finding}) => finding && finding.of !== 'run')
  const also = distinct(ofSearches.map(one => one.title)).filter(other => other !== title)
  const explored = group.find(one => one.explored)?.explored
  const runs = [
    ...distinct(group.flatMap(one => (one.explored ? [] : one.report))).map(runName),
    ...Array<string>(explored?.runs ?? 0).fill('explore'),
  ]
  const headline = headlineOf({...failure.verdict, anomalies: [failure.anomaly]})
  const found = {headline, title, seen, also: also.length > 0 ? also : undefined}
  return {...found, runs, needs: first?.needs, again: first?.again ?? (again || report.again)}
}

/** The first failure of each group. A finding of a search is one bug, whatever anomalies it has. */
function findingsOf({steps}: Report): Failure[] {
  const firsts = groupFailures(failuresOf(steps)).map(([first]) => first)
  return firsts.filter(
    (failure, at) => !crashOf(failure.verdict) || firsts.findIndex(({verdict}) => verdict === failure.verdict) === at,
  )
}

/** Failures that share a key show the same bug. A search adds the site or the calls that it has found. */
function keysOf(failure: Failure, {steps}: Report): string[] {
  const {verdict} = failure
  const [crash, restart] = [crashOf(verdict), restartOf(verdict)]
  if (!crash && !restart) return [failure.key]
  const specific = failuresOf(steps).filter(
    one => one.verdict === verdict && one.anomaly.identity && (one.anomaly.harm === 'crash' || !crash?.cause),
  )
  const site = crash && JSON.stringify([crash.cause ?? crash.selector, crash.call, crash.file, crash.harm])
  return [...specific.map(({key}) => key), site ?? JSON.stringify([restart?.kind, restart?.restarts])]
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
  const text = failure.headline
  return [
    ...hanging('FAIL  ', oneLine(text.length > HEADLINE_MAX ? `${text.slice(0, HEADLINE_MAX)} …` : text), columns),
    ...(failure.also ?? []).flatMap(title => hanging('      also  ', oneLine(title), columns)),
    ...hanging('      ', runsOfFailure(failure), columns),
  ]
}
