// The coverage of the crash search, in words.

import type {CrashCoverage, CrashFault} from '../../../base/contracts/crash-search.ts'
import {fileSystemWords} from '../../../base/contracts/power-loss.ts'
import {some} from '../../../base/lists.ts'
import {count} from '../../../base/plural.ts'
import {formatCount} from '../../../base/units.ts'
import {isRead, siteName} from '../../../disk/tracer/sites.ts'
import {isCovered} from '../check/coverage.ts'

const SITES_MAX = 12
const EXTENTS = {'every state': 'every crash', 'each kind of state': 'each kind of crash'} as const

/** For a last line, if a crash has damaged a node and its cluster has recovered. */
export const HIDDEN_DAMAGE = 'replication hides damage'

/** `31 crash states`, or `900 screened and 31 cluster states` */
export function statesWords({states, screened}: Pick<CrashCoverage, 'states' | 'screened'>): string {
  return screened
    ? `${formatCount(screened)} screened and ${count(states, 'cluster state')}`
    : count(states, 'crash state')
}

/** `8 of 82 sites`. Separate searches are added up. */
export function sitesWords(searches: readonly CrashCoverage[]): string {
  const covered = searches.reduce((sum, one) => sum + one.covered, 0)
  const sites = searches.reduce((sum, one) => sum + one.sites.length, 0)
  if (sites === 0) return 'no sites traced'
  const totals = `${formatCount(covered)} of ${count(sites, 'site')}`
  const partial = searches.some(one => one.hasUntriedOperations && !one.work) ? ', not at every operation' : ''
  if (searches.length > 1) return `${totals} in ${searches.length} searches${partial}`
  const [{shard, earlier, untraced, missingShards}] = searches
  return [
    totals,
    shard && ` in shard ${shard.index}/${shard.count}`,
    earlier && ` with ${count(earlier.runs, 'earlier run')}`,
    untraced && `, ${count(untraced.length, 'further trace')} not made`,
    missingShards && `, ${count(missingShards.length, 'shard')} missing`,
    partial,
  ].join('')
}

/** `931 crashes (31 on the whole cluster)` */
function crashesWords({states, screened = 0}: CrashCoverage): string {
  return `${formatCount(states + screened)} crashes (${formatCount(states)} on the whole cluster)`
}

/**
 * For the last line of a run. It has the crashes if they are of two kinds, and the file system if the user has chosen
 * one.
 */
export function coverageParts(coverage: CrashCoverage): string[] {
  const {screened, extent, work, fileSystems, hiddenDamage} = coverage
  const checked = [
    `checked: ${sitesWords([coverage])}`,
    extent && work.every(({result}) => result !== 'open') && EXTENTS[extent],
    fileSystems?.length === 1 && `on ${fileSystemWords(fileSystems)}`,
  ]
  return [
    screened && crashesWords(coverage),
    checked.filter(Boolean).join(', '),
    hiddenDamage && HIDDEN_DAMAGE,
  ].flatMap(part => part || [])
}

/** `120 crash states at 8 of 82 sites` */
export function describeCoverage(coverage: CrashCoverage): string {
  return `${statesWords(coverage)} at ${sitesWords([coverage])}`
}

/** At how many sites a fault was tried, of those to which it applies. */
export function sitesTriedWith({sites}: CrashCoverage, fault: CrashFault): {tried: number; of: number} {
  const results = sites.flatMap(({faults}) => faults[fault] ?? [])
  // A power loss that a pass does not need is listed only once it was tried.
  const crashed = sites.filter(({call}) => !isRead({kind: call}))
  const of = fault === 'power-loss' && results.length > 0 ? crashed.length : results.length
  return {tried: results.filter(result => result !== 'not tried').length, of}
}

export function timeAdvice({neededMs = 0}: CrashCoverage): string {
  return `the required work needs about --for ${Math.max(1, Math.ceil(neededMs / 60_000))}m`
}

/** With the advice, if required work is left for lack of time. */
export function coverageWords(coverage: CrashCoverage): string {
  return describeCoverage(coverage) + (coverage.neededMs === undefined ? '' : `; ${timeAdvice(coverage)}`)
}

/** What a search has left out, one sentence each. */
export function gapsOf(coverage: CrashCoverage): string[] {
  const {sites, untraced, missingShards, neededMs, hasUntriedOperations, work} = coverage
  const untried = sites.filter(site => !isCovered(site)).map(siteName)
  const advice = neededMs === undefined ? '' : `; ${timeAdvice(coverage)}`
  return [
    missingShards !== undefined && `These shards have no coverage: ${missingShards.join(', ')}.`,
    untraced !== undefined &&
      `Plain writes and reads were traced. These further traces, which may have more sites, were not made: ${untraced.join(', ')}.`,
    untried.length > 0 &&
      `${count(untried.length, 'site')} without a kill and a power loss: ${some(untried, SITES_MAX)}${advice}.`,
    hasUntriedOperations === true &&
      !work &&
      'There was no time for a crash at each operation and each acknowledgement.',
  ].filter(gap => gap !== false)
}

/** One sentence for the events that were reached, and one for each reason why others were not. */
export function describeEvents({events = []}: CrashCoverage): string[] {
  const reached = events.flatMap(({name, isReached, states, isCutShort}) =>
    isReached ? `${name} (${count(states, 'crash state')}${isCutShort ? ', with more left' : ''})` : [],
  )
  const missed = new Map<string, string[]>()
  for (const {name, isReached, detail} of events)
    if (!isReached) missed.set(detail, [...(missed.get(detail) ?? []), name])
  return [
    ...(reached.length > 0 ? [`Raft events reached: ${reached.join(', ')}.`] : []),
    ...[...missed].map(([why, names]) => `Raft events not reached: ${names.join(', ')} (${why}).`),
  ]
}
