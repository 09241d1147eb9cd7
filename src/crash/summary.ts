// What a search can claim: its coverage, the verdict if it has found nothing, and what it has left out.
import {formatCount} from '../base/units.ts'
import {CRASH_FAULTS, type CrashCoverage} from '../contracts/crash-search.ts'
import {type Judgement, pass, unknown} from '../judge/verdict.ts'
import {count, some} from '../judge/words.ts'
import {isCovered} from './check/coverage.ts'
import {describeCause} from './diagnosis/causes.ts'
import {describeState} from './finding/describe.ts'
import type {SearchState} from './search-state.ts'
import {siteName, siteOf} from './trace/sites.ts'

const NOTES_MAX = 5
const SITES_MAX = 12
/** A kill between an operation and its record makes one trace inexact, but hardly so many in a row. */
const INEXACT_RECOVERIES_MAX = 5

export function coverageOf({coverage, counts, budget, options, workers}: SearchState): CrashCoverage {
  const {sites} = coverage
  const covered = sites.filter(isCovered).length
  const neededMs = Math.round(budget.elapsedMs + (coverage.missing * budget.checkMs) / workers)
  const isPartial = covered < sites.length && coverage.missing > 0
  return {states: counts.states, sites, covered, neededMs: isPartial ? neededMs : undefined, shard: options.shard}
}

/** `120 crash states at 8 of 82 sites` */
export function describeCoverage({states, covered, sites}: CrashCoverage): string {
  return `${count(states, 'crash state')} at ${formatCount(covered)} of ${count(sites.length, 'site')}`
}

/** The verdict on the states that gave no finding. */
export function judgeCoverage(search: SearchState): Judgement {
  const coverage = coverageOf(search)
  const parts = {expected: 'a recovery from a crash at every site', seen: describeCoverage(coverage)}
  const because = whyUnknown(search, coverage)
  return because === undefined ? {...pass(parts), source: 'client history'} : unknown({...parts, because})
}

function whyUnknown(search: SearchState, coverage: CrashCoverage): string | undefined {
  const {unknown: reasons, options, counts, isCutShort} = search
  const {only, shard, forMs} = options
  if (reasons.length > 0) return `the check of ${count(reasons.length, 'state')} gave no verdict: ${reasons[0]}`
  if (counts.exactRecoveries === 0 && counts.inexactRecoveries >= INEXACT_RECOVERIES_MAX)
    return 'no second crash was tried, because recovery changes files in a way that the trace does not show'
  // A fix may have removed the operation, and a shard may have no site.
  if (search.coverage.sites.length === 0)
    return only && !only.finding ? 'no site of the trace matches the selector' : undefined
  if (only && search.coverage.hasPassed === false)
    return isCutShort && counts.tasks === 0 ? 'there was no time for a crash' : 'no selected state could be checked'
  if (coverage.covered === 0) return `there was no time for a crash at any site; ${advice(coverage)}`
  const left = coverage.sites.length - coverage.covered
  if (left === 0 || shard || forMs !== undefined) return undefined
  return `a kill or a power loss was not tried at ${count(left, 'site')}; ${advice(coverage)}`
}

function advice({neededMs = 0}: CrashCoverage): string {
  return `all sites need about --for ${Math.ceil(neededMs / 60_000)}m, or use --shard`
}

/** Observations for the report that are no verdicts. */
export function notesOf(search: SearchState): string[] {
  const {findings, suspicions, counts, isCutShort, skippedWorkloads} = search
  const [coverage, {all}] = [coverageOf(search), findings]
  const blamed = new Set(
    all.flatMap(({culprit}) => (culprit ? [culprit.file, siteOf(culprit.step.operation).file] : [])),
  )
  const failed = new Set(coverage.sites.filter(site => Object.values(site.faults).includes('failed')).map(siteName))
  const harmless = [...suspicions.values()].filter(
    one => !blamed.has(one.file) && !failed.has(siteName(siteOf(one.step.operation))),
  )
  const untried = coverage.sites.filter(site => !isCovered(site)).map(siteName)
  const undiagnosed = [...findings.suspects].filter(({violation}) => !all.some(one => one.violation === violation))
  return [
    harmless.length > 0 &&
      `These patterns did no harm in the states tried: ${some(harmless.map(describeCause), NOTES_MAX)}.`,
    coverage.neededMs !== undefined &&
      `${count(untried.length, 'site')} not tried with each fault that a pass needs: ${some(untried, SITES_MAX)}; ${advice(coverage)}.`,
    isCutShort && `Sites tried with each fault: ${describeFaults(coverage)}. A longer --for reaches further contexts.`,
    undiagnosed.length > 0 &&
      `${count(undiagnosed.length, 'more state')} failed like a finding, with no time left for a diagnosis. The first: ${describeState(undiagnosed[0].state)}.`,
    skippedWorkloads.size > 0 &&
      `After they had failed, these workloads were left out of some checks: ${[...skippedWorkloads].join(', ')}.`,
    counts.slow > 0 && `${count(counts.slow, 'state')} timed out once, and recovered when repeated.`,
  ].filter(note => note !== false)
}

/** `kill 9 of 9, error 2 of 12` */
function describeFaults({sites}: CrashCoverage): string {
  return CRASH_FAULTS.flatMap(fault => {
    const results = sites.flatMap(({faults}) => faults[fault] ?? [])
    const tried = results.filter(result => result !== 'not tried')
    return results.length === 0 ? [] : `${fault} ${tried.length} of ${results.length}`
  }).join(', ')
}
