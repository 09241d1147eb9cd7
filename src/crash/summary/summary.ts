// What a search can claim: its coverage, its list of work, and what it has left out.
import {some} from '../../base/lists.ts'
import {
  CRASH_FAULTS,
  type CrashCoverage,
  type EventCoverage,
  type OriginalProgram,
} from '../../contracts/crash-search.ts'
import type {OpenItem, WorkItem} from '../../contracts/work.ts'
import {conclude} from '../../judge/conclusion.ts'
import {openLines} from '../../judge/open-work.ts'
import {type Judgement, pass, unknown} from '../../judge/verdict.ts'
import {count} from '../../judge/words.ts'
import {isCovered} from '../check/coverage.ts'
import {describeCause} from '../diagnosis/causes.ts'
import {describeState} from '../finding/describe.ts'
import {timeLeft} from '../scheduling/time-left.ts'
import type {SearchState} from '../search-state.ts'
import {sensitivityNotes} from '../sensitivity/verdict.ts'
import {isOptional} from '../subject.ts'
import {UNOBSERVED_MAPPINGS} from '../trace/caveats.ts'
import {siteName, siteOf} from '../trace/sites.ts'
import {describeCoverage, describeEvents, gapsOf, sitesTriedWith, timeAdvice} from './coverage-words.ts'
import {isOnlyScreenedSite} from './site-results.ts'

const NOTES_MAX = 5

export function coverageOf(search: SearchState): CrashCoverage {
  const {coverage, counts, options, implied, traced, extent} = search
  const {syncs, ...sensitivity} = search.sensitivity
  const work = workOf(search)
  const sites = coverage.sites.map(site => ({...site, withoutSync: syncs.get(siteName(site))}))
  const open = work.filter(item => item.result === 'open')
  const covered = sites.filter(isCovered).length
  const names = (all: string[]): string[] | undefined => (all.length > 0 ? all : undefined)
  const scripts = (options.scripts ?? []).filter(({name}) => !traced.has(name))
  const hasOpenStates = open.some(
    ({kind, reason}) => (kind === 'state' || kind === 'error') && reason === 'out of time',
  )
  return {
    states: counts.states,
    screened: counts.screened || undefined,
    work,
    extent: options.only ? undefined : extent,
    sensitivity: (sensitivity.emptied ?? sensitivity.withoutSyncs) ? sensitivity : undefined,
    sites,
    events: eventsOf(search, work),
    covered,
    stacks: options.only ? undefined : search.pairs.counts,
    untraced: names(scripts.filter(one => !isOptional(one)).map(({name}) => name)),
    skipped: names(scripts.filter(isOptional).map(({name}) => name)),
    absent: options.only ? undefined : names([...implied].flatMap(([name, hasAppeared]) => (hasAppeared ? [] : name))),
    hasUntriedOperations: (hasOpenStates && covered === sites.length) || undefined,
    usesAio: search.usesAio || undefined,
    neededMs: neededMsOf(search, open),
    shard: options.shard,
    leftToOthers: options.shard && coverage.unplanned,
    earlier: options.record?.earlier,
  }
}

/** The ledger, and one more item if nothing in it shows what the search is about. */
function workOf(search: SearchState): WorkItem[] {
  const {ledger, options, findings, coverage, hasEvidence, events} = search
  const {only, shard} = options
  const {items} = ledger
  if (findings.hasFailure && search.isOver)
    return items.map(item => (isLate(item) ? {...item, reason: 'after a failure'} : item))
  const isOfEvent = only !== undefined && only.file === undefined && events.size > 0
  const isOfRestart = only?.finding !== undefined && only.file === undefined
  const hasNoSite = shard !== undefined && !only && coverage.sites.length === 0
  if (hasEvidence || isOfEvent || isOfRestart || hasNoSite || findings.hasFailure) return items
  const item = {kind: 'state', name: 'a crash at any site', result: 'open', isEssential: true} as const
  if (items.some(isLate)) return [...items, {...item, reason: 'out of time'}]
  const run = only?.finding?.after?.fault ? 'no recovery' : 'no trace'
  const detail = only?.finding
    ? `${run} has an operation on ${only.file} that could be checked, so nothing shows that the bug is fixed`
    : only && 'no site of the trace matches the selector'
  return [...items, {...item, reason: 'not reached', detail}]
}

function isLate(item: WorkItem): item is OpenItem {
  return item.result === 'open' && item.reason === 'out of time'
}

function neededMsOf(search: SearchState, open: readonly OpenItem[]): number | undefined {
  return open.some(isLate) ? Math.round(search.budget.elapsedMs + timeLeft(search).ms) : undefined
}

/** An event without a checked state is not reached. */
function eventsOf({events}: SearchState, work: readonly WorkItem[]): EventCoverage[] | undefined {
  const items = work.filter(item => item.kind === 'event' && !(item.result === 'open' && item.reason === 'other shard'))
  const all = [...new Set([...items.map(({name}) => name), ...events.keys()])].map((name): EventCoverage => {
    const {confirmedBy, states = 0, isExhausted = false} = events.get(name) ?? {}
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
export function originalOf(search: SearchState): OriginalProgram {
  const {coverage, extent, ledger, findings, options} = search
  const isWhole = extent === 'every state' && !options.only && !options.shard && findings.suspects.size === 0
  // Where a site's states are left after failures, it is among those that fail.
  const isDone = ledger.items.every(item => item.result !== 'open' || item.reason === 'after a failure')
  return {sites: coverage.traced.sort(), failing: isWhole && isDone ? coverage.failing.sort() : undefined}
}

/** The verdict on the work that gave no finding. The findings have verdicts of their own. */
export function judgeCoverage(search: SearchState): Judgement {
  const coverage = coverageOf(search)
  const {forMs, shard} = search.options
  const work = coverage.work ?? []
  const {result, isPartial, open} = conclude(work, {hasTimeLimit: forMs !== undefined, isShard: shard !== undefined})
  const parts = {expected: 'a verdict on all required work', seen: describeCoverage(coverage)}
  if (search.hasUnobservedFiles) parts.seen += `; ${UNOBSERVED_MAPPINGS}`
  if (result === 'pass') return {...pass(parts), source: 'client history', work}
  const advice = coverage.neededMs === undefined ? [] : [timeAdvice(coverage)]
  const because = [...openLines(open), ...advice].join('; ') || 'a state has failed'
  return {...unknown({...parts, because}), work, ...(isPartial && {partial: true})}
}

/** Observations for the report that are no verdicts. */
export function notesOf(search: SearchState): string[] {
  const {findings, suspicions, counts, skippedWorkloads, unconfirmed} = search
  const coverage = coverageOf(search)
  const {all} = findings
  const {stacks} = coverage
  const blamed = new Set(
    all.flatMap(({culprit}) => (culprit ? [culprit.file, siteOf(culprit.step.operation).file] : [])),
  )
  const failed = new Set(coverage.sites.filter(site => Object.values(site.faults).includes('failed')).map(siteName))
  const harmless = [...suspicions.values()].filter(
    one => !blamed.has(one.file) && !failed.has(siteName(siteOf(one.step.operation))),
  )
  const screenedOnly = coverage.sites.filter(isOnlyScreenedSite).length
  const undiagnosed = [...findings.suspects].filter(({violation}) => !all.some(one => one.violation === violation))
  return [
    ...search.caveats,
    harmless.length > 0 &&
      `These patterns did no harm in the states tried: ${some(harmless.map(describeCause), NOTES_MAX)}.`,
    ...[...search.untraceable].map(([script, why]) => `A trace of ${script} could not be used: ${why}.`),
    unconfirmed.length > 0 &&
      `${count(unconfirmed.length, 'state')} failed on a lone node, and passed on the cluster. The first: ${unconfirmed[0]}.`,
    ...gapsOf(coverage),
    counts.started > 0 &&
      `The crashed node was also started alone on ${count(counts.started, 'disk')}, which does not check its data. With \`disk\` or \`alone\` in the engine file, it could, and the search would be faster.`,
    screenedOnly > 0 && `${count(screenedOnly, 'site')} passed on a lone node, and had no check of the cluster.`,
    ...describeEvents(coverage),
    ...(findings.hasBug ? [] : sensitivityNotes(coverage)),
    coverage.absent !== undefined && `No trace had ${coverage.absent.join('; ')}.`,
    coverage.extent === 'each kind of state' &&
      `Sites tried with each fault: ${describeFaults(coverage)}. A longer --for reaches further contexts.`,
    stacks !== undefined &&
      stacks.tried < stacks.pairs &&
      `Pairs of site and stack with a kill and a power loss: ${stacks.tried} of ${stacks.pairs}. A longer --for tries the others first.`,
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
