// What the runs of `verify all --for` have reached, what they have not, and what the engine would need for that.

import type {Lacks, Need, UnmetNeed} from '../../base/contracts/capabilities.ts'
import {CRASH_FAULTS, type CrashCoverage, type CrashFault, type RaftEvent} from '../../base/contracts/crash-search.ts'
import {NO_COMMIT_INDEX} from '../../base/contracts/reported-indexes.ts'
import {WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import {count} from '../../base/plural.ts'
import {runName} from '../../lab/request.ts'
import {type ReachRow, type Report, verdictsOf} from '../../report/report.ts'
import {sitesTriedWith, sitesWords, timeAdvice} from '../../search/crash/summary/coverage-words.ts'
import {isOnlyScreenedSite} from '../../search/crash/summary/site-results.ts'
import {CRASH_POINTS} from '../suites.ts'
import {isCutShort, progressOf} from './required-suites.ts'
import {wasSkipped} from './summary.ts'

export interface TimedRuns {
  reports: readonly Report[]
  /** The suites that were not started. */
  late: ReadonlyArray<Parameters<typeof runName>[0]>
  /** The suites that do not apply to the engine. */
  ruledOut: ReadonlyArray<{suite: string; unmet?: UnmetNeed}>
  /** A failure or the user has ended the command before its time. */
  isStopped: boolean
  hasEngineFile: boolean
  /** What the engine lacks on every cluster. */
  lacks: Lacks
  /** The rows of `explore`. They get the reason for work that is open. */
  exploreRows?(noTime: string): ReachRow[]
  /** The kinds of fault that its runs have injected. */
  exploredFaults?: readonly string[]
}

/** The field of an engine file that meets a need. */
const FIELDS: Partial<Record<Need, string>> = {
  'raft-state': 'state',
  'per-node-state': 'state',
  'recovered-state': 'state',
  'replica-state': 'state',
  'partition-leaders': 'partitions',
  'disk-reader': 'disk',
  damage: 'damage',
  members: 'membership',
  transfer: 'transferLeadership',
  ...Object.fromEntries(WORKLOAD_NAMES.map(name => [name, `workloads.${name}`])),
}

interface ListedFault {
  name: string
  /** Its kinds in the reports of the suites. */
  kinds: readonly string[]
  /** The events of the crash search that inject it too. */
  events?: readonly RaftEvent[]
  needs?: readonly Need[]
}

const FAULTS: readonly ListedFault[] = [
  {name: 'kill under load', kinds: ['kill']},
  {name: 'power loss under load', kinds: ['power loss'], needs: ['power-loss']},
  {name: 'pause', kinds: ['pause'], events: ['paused leader']},
  {name: 'partition', kinds: ['partition'], events: ['paused leader', 'log conflict'], needs: ['links', 'peers']},
  {name: 'damaged file', kinds: ['cut', 'tear', 'flip', 'lost file', 'damage'], needs: ['damage']},
  {name: 'membership change', kinds: ['add', 'remove', 'replace'], needs: ['members']},
  {name: 'clock change', kinds: ['clock'], needs: ['clock']},
  {name: 'leadership transfer', kinds: ['transfer'], needs: ['transfer']},
]

const AT_SITES: Record<CrashFault, string> = {
  kill: 'kill',
  'power-loss': 'power loss',
  error: 'I/O error',
  'all-nodes': 'kill of each node',
}

const AIO_WORDS = 'Linux AIO is tracked, but gets no I/O errors'

export function reachOf(runs: TimedRuns): ReachRow[] {
  const coverage = runs.reports.find(report => report.coverage)?.coverage
  const noTime = runs.isStopped ? 'the command ended early' : 'a longer --for gets there'
  return mergedRows([
    ...eventRows(coverage, noTime),
    ...faultRows(runs, coverage, noTime),
    ...(runs.exploreRows?.(noTime) ?? []),
    ...siteRows(runs, coverage, noTime),
    ...stepRows(runs),
    ...suiteRows(runs, noTime),
  ])
}

/** Joins the rows that differ only in what they list. */
export function mergedRows(rows: readonly ReachRow[]): ReachRow[] {
  const merged = new Map<string, ReachRow>()
  for (const row of rows.filter(({what}) => what.length > 0)) {
    const key = [row.of, row.isReached, row.why].join('|')
    merged.set(key, {...row, what: [...new Set([...(merged.get(key)?.what ?? []), ...row.what])]})
  }
  return [...merged.values()]
}

function reached(of: ReachRow['of'], what: string[]): ReachRow {
  return {of, isReached: true, what}
}

function missed(of: ReachRow['of'], what: readonly string[] = [], why?: string): ReachRow {
  return {of, isReached: false, what: [...what], why}
}

function eventRows(coverage: CrashCoverage | undefined, noTime: string): ReachRow[] {
  const events = coverage?.events ?? []
  const checked = events.filter(({isReached}) => isReached)
  return [
    reached(
      'events',
      checked.map(({name, states}) => `${name} (${count(states, 'state')})`),
    ),
    ...events.flatMap(({name, isReached, detail, reason}) =>
      isReached ? [] : missed('events', [name], reason === 'out of time' ? noTime : detail),
    ),
  ]
}

function faultRows(runs: TimedRuns, coverage: CrashCoverage | undefined, noTime: string): ReachRow[] {
  const kinds = new Set([...runs.reports.flatMap(report => report.faults ?? []), ...(runs.exploredFaults ?? [])])
  const lacks = new Map(
    unmetNeeds(runs).map(({need, reason}) => [need, remedyOf({need, reason}, runs.hasEngineFile) ?? reason]),
  )
  const wasShort = runs.late.length > 0 || runs.reports.some(isCutShort)
  const rows = FAULTS.map(({name, kinds: own, events = [], needs = []}) => {
    const limit = coverage?.usesAio && needs.includes('power-loss') ? AIO_WORDS : undefined
    const isInEvent = coverage?.events?.some(one => one.isReached && events.some(event => event === one.name))
    if (isInEvent || own.some(kind => kinds.has(kind))) return {...reached('faults', [name]), why: limit}
    const lacked = needs.map(need => lacks.get(need)).find(Boolean)
    const why = wasShort ? noTime : 'no suite could inject it'
    return missed('faults', [name], lacked ?? (limit ? `${why}; ${limit}` : why))
  })
  const atSites = CRASH_FAULTS.flatMap(fault => {
    const {tried = 0, of = 0} = coverage ? sitesTriedWith(coverage, fault) : {}
    const what = [`${AT_SITES[fault]} at ${tried > 0 ? `${tried} of ` : ''}${count(of, 'site')}`]
    if (of === 0) return []
    return tried > 0 ? reached('faults', what) : missed('faults', what, noTime)
  })
  return [...rows, ...atSites].sort((a, b) => Number(b.isReached) - Number(a.isReached))
}

function siteRows(runs: TimedRuns, coverage: CrashCoverage | undefined, noTime: string): ReachRow[] {
  if (!coverage) {
    const search = runs.reports.find(({suite}) => suite === CRASH_POINTS)
    const ruledOut = runs.ruledOut.find(({suite}) => suite === CRASH_POINTS)?.unmet?.reason
    return [missed('sites', ['all'], (search && whyNothing(search, runs)) ?? ruledOut ?? noTime)]
  }
  const {sites, covered, untraced = [], skipped = [], absent} = coverage
  const screened = sites.filter(isOnlyScreenedSite).length
  const all = sitesWords([{...coverage, untraced: undefined}])
  const advice =
    runs.isStopped || coverage.neededMs === undefined ? noTime : `verify crash-points: ${timeAdvice(coverage)}`
  return [
    reached('sites', covered === 0 ? [] : [screened > 0 ? `${all}, ${screened} of them only on a lone node` : all]),
    missed('sites', covered < sites.length ? [count(sites.length - covered, 'site')] : [], advice),
    missed('sites', untraced.map(scriptWords), 'no time, or no usable trace; plain writes and reads were traced'),
    missed(
      'sites',
      skipped.length > 0 ? [`those of ${count(skipped.length, 'further script')}`] : [],
      'no time, or no usable trace',
    ),
    ...(absent ?? []).map(one => missed('sites', [one])),
  ]
}

function scriptWords(script: string): string {
  return `any that only a further trace of ${script} has`
}

function stepRows(runs: TimedRuns): ReachRow[] {
  return runs.reports.flatMap(({suite, steps}) =>
    steps.flatMap(step => (step.missed ? missed('steps', [`${suite}: ${step.title}`], step.missed) : [])),
  )
}

/** What the crash search has reached is in the rows above, so it is listed only if it has tried no state. */
function suiteRows(runs: TimedRuns, noTime: string): ReachRow[] {
  // A suite that was cut short may have been repeated.
  const latest = [...new Map(runs.reports.map(report => [runName(report), report])).values()]
  const [searches, suites] = [true, false].map(is => latest.filter(({suite}) => (suite === CRASH_POINTS) === is))
  const ran = suites.filter(report => !wasSkipped(report))
  const partial = ran.flatMap(({suite, steps}) =>
    steps.flatMap(({checks}) =>
      checks.map(({lacks: need, because: reason}) => ({what: `part of ${suite}`, unmet: need && {need, reason}})),
    ),
  )
  const lacking = [...runs.ruledOut.map(({suite, unmet}) => ({what: suite, unmet})), ...partial]
  const untried = searches.filter(({coverage}) => !coverage || coverage.states + (coverage.screened ?? 0) === 0)
  const hasEnded = (report: Report): boolean => !isCutShort(report) && !report.error
  const [required, optional] = [true, false].map(is =>
    runs.late.filter(({suite, request}) => (request?.brief === true || suite === CRASH_POINTS) === is).map(runName),
  )
  return [
    reached(
      'suites',
      ran.filter(hasEnded).map(report => `${runName(report)}${hasFailed(report) ? ' (failed)' : ''}`),
    ),
    ...ran.flatMap(report =>
      hasEnded(report)
        ? []
        : missed('suites', [`the end of ${runName(report)}`], report.error?.message ?? progressOf(report)),
    ),
    ...[...untried, ...suites.filter(wasSkipped)].map(report =>
      missed('suites', [runName(report)], whyNothing(report, runs) ?? noTime),
    ),
    missed('suites', required, noTime),
    missed('suites', withoutScenarios(optional), `optional; ${noTime}`),
    ...lacking.flatMap(({what, unmet}) => {
      const isOfProgram = unmet?.need === 'power-loss' && !what.startsWith('part of')
      const why = unmet && (remedyOf(unmet, runs.hasEngineFile) ?? (isOfProgram ? unmet.reason : undefined))
      return why === undefined ? [] : missed('suites', [what], why)
    }),
  ]
}

function hasFailed(report: Report): boolean {
  return verdictsOf(report).some(({result}) => result === 'fail')
}

/** Why a run has tried nothing, unless it was for lack of time. */
function whyNothing(report: Report, {lacks}: TimedRuns): string | undefined {
  if (report.suite === CRASH_POINTS && lacks['power-loss']) return lacks['power-loss']
  const first = verdictsOf(report).find(({result}) => result !== 'pass')
  return (
    report.error?.message ??
    (report.coverage ? undefined : first && (first.result === 'not applicable' ? first.because : first.seen))
  )
}

/** What this run has found out about the program. Only a suite that needs a power loss has tried to get one. */
export function whyNoPowerLossIn(report: Report): string | undefined {
  const claim = report.claims?.find(({id, reason}) => id === 'power-loss' && reason === 'not tested')
  if (claim && report.counts.passed === 0) return claim.text
  return wasSkipped(report) ? verdictsOf(report).find(({lacks}) => lacks === 'power-loss')?.because : undefined
}

/** The scenarios of one suite have a run each. */
function withoutScenarios(suites: readonly string[]): string[] {
  return [...new Set(suites.map(suite => suite.replace(/\/.*/, '')))]
}

function unmetNeeds({reports, ruledOut, lacks}: TimedRuns): UnmetNeed[] {
  const checks = reports.flatMap(({steps}) => steps.flatMap(step => step.checks))
  return [
    ...Object.entries(lacks).map(([need, reason]) => ({need: need as Need, reason})),
    ...ruledOut.flatMap(({unmet}) => unmet ?? []),
    ...checks.flatMap(({lacks: need, because: reason}) => (need ? {need, reason} : [])),
  ]
}

export function remedyOf({need, reason}: UnmetNeed, hasEngineFile: boolean): string | undefined {
  if (reason === NO_COMMIT_INDEX) return 'the engine file needs `commit` in its `state`'
  return hasEngineFile && FIELDS[need] ? `the engine file needs \`${FIELDS[need]}\`` : undefined
}
