// What a search can claim: its coverage, its list of work, and what it has left out.

import {
  CRASH_FAULTS,
  type CrashCoverage,
  type EventCoverage,
  type OriginalProgram,
} from '../../../base/contracts/crash-search.ts'
import type {OpenItem, WorkItem} from '../../../base/contracts/work.ts'
import {some} from '../../../base/lists.ts'
import {count} from '../../../base/plural.ts'
import {conclude} from '../../../checks/conclusion.ts'
import {openLines} from '../../../checks/open-work.ts'
import {type Judgement, pass, unknown} from '../../../checks/verdict.ts'
import {siteName, siteOf} from '../../../disk/tracer/sites.ts'
import {isCovered} from '../check/coverage.ts'
import {describeState} from '../finding/describe.ts'
import {describeSuspicion} from '../finding/file-words.ts'
import {countedFileSystems} from '../plan/file-systems.ts'
import type {SearchState} from '../search-state.ts'
import {sensitivityItem, sensitivityNotes} from '../sensitivity/verdict.ts'
import {isOptional} from '../subject.ts'
import {UNOBSERVED_MAPPINGS} from '../trace/limits.ts'
import {describeCoverage, describeEvents, gapsOf, sitesTriedWith, timeAdvice} from './coverage-words.ts'
import {limitsOfSearch} from './limits.ts'
import {isOnlyScreenedSite} from './site-results.ts'

const NOTES_MAX = 5

export function coverageOf(search: SearchState): CrashCoverage {
  const {options, traces, plan} = search
  const {coverage, counts, pairs} = search.results
  const {syncs, ...sensitivity} = search.results.sensitivity
  const {coversProgram} = plan.work
  const work = workOf(search)
  const limits = limitsOfSearch(search)
  const sites = coverage.sites.map(site => ({...site, withoutSync: syncs.get(siteName(site))}))
  const open = work.filter(item => item.result === 'open')
  const covered = sites.filter(isCovered).length
  const names = (all: string[]): string[] | undefined => (all.length > 0 ? all : undefined)
  const scripts = plan.work.scripts.filter(({name}) => !traces.hasTraced(name))
  const hasOpenStates = open.some(
    ({kind, reason}) => (kind === 'state' || kind === 'error') && reason === 'out of time',
  )
  return {
    states: counts.states,
    screened: counts.screened || undefined,
    work,
    extent: coversProgram ? traces.extent : undefined,
    sensitivity: Object.values(sensitivity).some(Boolean) ? sensitivity : undefined,
    limits: limits.length > 0 ? limits : undefined,
    fileSystems: options.powerLoss && countedFileSystems(options),
    hiddenDamage: search.findings.all.filter(one => one.isRepaired).length || undefined,
    sites,
    events: eventsOf(search, work),
    covered,
    stacks: coversProgram ? pairs.counts : undefined,
    untraced: names(scripts.filter(one => !isOptional(one)).map(({name}) => name)),
    skipped: names(scripts.filter(isOptional).map(({name}) => name)),
    absent: coversProgram ? names(traces.absent) : undefined,
    hasUntriedOperations: (hasOpenStates && covered === sites.length) || undefined,
    usesAio: traces.usesAio || undefined,
    neededMs: neededMsOf(search, open),
    regression: plan.work.testedBug,
    shard: options.shard,
    leftToOthers: options.shard && coverage.unplanned,
    earlier: options.record?.earlier,
  }
}

/** Returns the items of the ledger, and one more if none of them shows anything about the subject. */
function workOf(search: SearchState): WorkItem[] {
  const {ledger, findings, results, events} = search
  const {evidence} = search.plan.work
  const items = [...ledger.items, ...sensitivityItemsOf(search)]
  if (findings.hasFailure && search.isOver)
    return items.map(item => (isLate(item) ? {...item, reason: 'after a failure'} : item))
  if (results.hasEvidence || findings.hasFailure) return items
  if (!evidence.isNeeded({hasEvents: events.results.size > 0, hasSites: results.coverage.sites.length > 0}))
    return items
  const item = {kind: 'state', name: 'a crash at any site', result: 'open', isEssential: true} as const
  if (items.some(isLate)) return [...items, {...item, reason: 'out of time'}]
  return [...items, {...item, reason: 'not reached', detail: evidence.whyAbsent}]
}

/** A finding has shown that the test can fail. */
function sensitivityItemsOf({plan, options, findings, results}: SearchState): WorkItem[] {
  const isNeeded = plan.work.coversProgram && !options.allowsDataLoss && !findings.hasBug
  return isNeeded ? [sensitivityItem(results)] : []
}

function isLate(item: WorkItem): item is OpenItem {
  return item.result === 'open' && item.reason === 'out of time'
}

function neededMsOf({budget, timeLeft, pool}: SearchState, open: readonly OpenItem[]): number | undefined {
  return open.some(isLate) ? Math.round(budget.elapsedMs + timeLeft.ofSearch(pool.concurrency)) : undefined
}

/** An event without a checked state is not reached. */
function eventsOf({events}: SearchState, work: readonly WorkItem[]): EventCoverage[] | undefined {
  const items = work.filter(item => item.kind === 'event' && !(item.result === 'open' && item.reason === 'other shard'))
  const all = [...new Set([...items.map(({name}) => name), ...events.results.keys()])].map((name): EventCoverage => {
    const {confirmedBy, states = 0, isExhausted = false} = events.results.get(name) ?? {}
    const own = items.filter(item => item.name === name)
    if (confirmedBy !== undefined && (states > 0 || own.some(({result}) => result === 'fail')))
      return {name, isReached: true, detail: confirmedBy, states, ...(!isExhausted && {isCutShort: true})}
    const [item = {result: 'open', reason: 'out of time', detail: 'it is optional; a longer --for gets there'}] = own
    const reason = item.result === 'open' ? item.reason : item.result === 'not applicable' ? item.result : 'out of time'
    const late = confirmedBy === undefined ? 'the search ended first' : 'it happened, but no crash in it was checked'
    const detail = ('detail' in item && item.detail) || `${late}; a longer --for gets there`
    return {name, isReached: false, reason, detail, states}
  })
  return all.length > 0 ? all : undefined
}

/** What the regression test of a finding must know about this program. */
export function originalOf({results}: SearchState): OriginalProgram {
  return {sites: results.coverage.traced.sort()}
}

/** The verdict on the work that gave no finding. The findings have verdicts of their own. */
export function judgeCoverage(search: SearchState): Judgement {
  const coverage = coverageOf(search)
  const {forMs, shard} = search.options
  const {work} = coverage
  const {result, isPartial, open, closed} = conclude(work, {
    hasTimeLimit: forMs !== undefined,
    isShard: shard !== undefined,
  })
  const parts = {expected: 'a verdict on all required work', seen: describeCoverage(coverage)}
  if (search.traces.hasUnobservedFiles) parts.seen += `; ${UNOBSERVED_MAPPINGS}`
  if (result === 'pass') return {...pass({...parts, occasions: closed}), source: 'client history', work}
  const advice = coverage.neededMs === undefined ? [] : [timeAdvice(coverage)]
  const because = [...openLines(open), ...advice].join('; ') || 'a state has failed'
  return {...unknown({...parts, reason: 'not exercised', because}), work, ...(isPartial && {partial: true})}
}

/** Explains why a search has become slow, also if it is then interrupted. */
export function notesOnReuse({reuse}: SearchState): string[] {
  if (reuse.isTrusted) return []
  const why = `A reused process could not be trusted, because ${reuse.whyDistrusted}.`
  return [`Each state needed a new process, which is slower. ${why}`]
}

/** Observations for the report that are no verdicts. */
export function notesOf(search: SearchState): string[] {
  const {findings, traces} = search
  const {suspicions, counts, skippedWorkloads} = search.results
  const {unconfirmed} = search.localDamage
  const coverage = coverageOf(search)
  const {all} = findings
  const blamed = new Set(
    all.flatMap(({culprit}) => (culprit ? [culprit.file, siteOf(culprit.step.operation).file] : [])),
  )
  const failed = new Set(coverage.sites.filter(site => Object.values(site.faults).includes('failed')).map(siteName))
  const harmless = suspicions.filter(one => !blamed.has(one.file) && !failed.has(siteName(siteOf(one.step.operation))))
  const screenedOnly = coverage.sites.filter(isOnlyScreenedSite).length
  const undiagnosed = [...findings.suspects].filter(({violation}) => !all.some(one => one.violation === violation))
  return [
    ...traces.caveats,
    harmless.length > 0 &&
      `These patterns did no harm in the states tried: ${some(harmless.map(describeSuspicion), NOTES_MAX)}.`,
    unconfirmed.length > 0 &&
      `${count(unconfirmed.length, 'state')} failed on a lone node, and passed on the cluster. The first: ${unconfirmed[0]}.`,
    ...gapsOf(coverage),
    counts.started > 0 &&
      `The crashed node was also started alone on ${count(counts.started, 'disk')}, which does not check its data. With \`disk\` or \`alone\` in the engine file, it could, and the search would be faster.`,
    screenedOnly > 0 && `${count(screenedOnly, 'site')} passed on a lone node, and had no check of the cluster.`,
    ...describeEvents(coverage),
    ...(findings.hasBug ? [] : sensitivityNotes(coverage)),
    coverage.extent === 'each kind of state' &&
      `Sites tried with each fault: ${describeFaults(coverage)}. A longer --for reaches further contexts.`,
    undiagnosed.length > 0 &&
      `${count(undiagnosed.length, 'more state')} failed like a finding, with no time left for a diagnosis. The first: ${describeState(undiagnosed[0].state)}.`,
    skippedWorkloads.size > 0 &&
      `After they had failed, these workloads were left out of some checks: ${[...skippedWorkloads].join(', ')}.`,
    counts.slow > 0 && `${count(counts.slow, 'state')} timed out or gave no verdict once, and passed when repeated.`,
  ].filter(note => note !== false)
}

/** `kill 9 of 9, error 2 of 12` */
function describeFaults(coverage: CrashCoverage): string {
  return CRASH_FAULTS.flatMap(fault => {
    const {tried, of} = sitesTriedWith(coverage, fault)
    return of === 0 ? [] : `${fault} ${tried} of ${of}`
  }).join(', ')
}
