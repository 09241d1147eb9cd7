// The results of sites as they are reported, and how those of several searches add up.
import {
  CRASH_FAULTS,
  type CrashCoverage,
  type FaultCoverage,
  type SiteCoverage,
} from '../../../base/contracts/crash-search.ts'
import type {WorkItem} from '../../../base/contracts/work.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {isCovered} from '../check/coverage.ts'

/** Of two results of one fault at one site, the earlier in this list counts. */
const PRECEDENCE: readonly FaultCoverage[] = ['failed', 'unknown', 'passed', 'screened', 'not tried']

const NOT_TRACED = 'only the traces of other shards have it'

/** Lists each site once. */
function addSites(all: readonly SiteCoverage[]): SiteCoverage[] {
  const sites = new Map<string, SiteCoverage>()
  for (const site of all) {
    const faults = sites.get(siteName(site))?.faults ?? {}
    for (const fault of CRASH_FAULTS) {
      const result = PRECEDENCE.find(one => one === faults[fault] || one === site.faults[fault])
      if (result) faults[fault] = result
    }
    const {withoutSync = site.withoutSync} = sites.get(siteName(site)) ?? {}
    sites.set(siteName(site), {call: site.call, file: site.file, faults, ...(withoutSync && {withoutSync})})
  }
  return [...sites.values()]
}

/** The coverage of one search that was divided into `count` shards, from those that have any. */
export function addShards(shards: readonly CrashCoverage[], count: number): CrashCoverage {
  const sum = (of: (shard: CrashCoverage) => number | undefined): number =>
    shards.reduce((total, shard) => total + (of(shard) ?? 0), 0)
  const own = shards.flatMap(shard => shard.sites)
  const names = new Set(own.map(siteName))
  const left = shards.flatMap(shard => shard.leftToOthers ?? []).filter(site => !names.has(siteName(site)))
  const sites = addSites([...own, ...left.map(site => ({...site, faults: {kill: 'not tried' as const}}))])
  // A shard that has not traced a script has not tried its part of that script's sites.
  const untraced = [...new Set(shards.flatMap(shard => shard.untraced ?? []))]
  const indexes = Array.from({length: count}, (_, at) => at + 1)
  const missing = indexes.filter(index => !shards.some(({shard}) => shard?.index === index))
  const inAll = (of: (shard: CrashCoverage) => string[] | undefined): string[] | undefined => {
    const names = shards.at(0) && of(shards[0])?.filter(name => shards.every(shard => of(shard)?.includes(name)))
    return names?.length ? names : undefined
  }
  const limits = new Map(shards.flatMap(shard => shard.limits ?? []).map(limit => [limit.id, limit]))
  return {
    states: sum(shard => shard.states),
    screened: sum(shard => shard.screened) || undefined,
    work: addWork(shards, missing),
    extent: (shards.find(shard => shard.extent === 'each kind of state') ?? shards.at(0))?.extent,
    sensitivity: shards.find(shard => shard.sensitivity)?.sensitivity,
    limits: limits.size > 0 ? [...limits.values()] : undefined,
    fileSystems: shards.at(0)?.fileSystems,
    hiddenDamage: sum(shard => shard.hiddenDamage) || undefined,
    sites,
    events: shards.some(shard => shard.events) ? shards.flatMap(shard => shard.events ?? []) : undefined,
    covered: sites.filter(isCovered).length,
    stacks: shards.some(shard => shard.stacks)
      ? {pairs: sum(shard => shard.stacks?.pairs), tried: sum(shard => shard.stacks?.tried)}
      : undefined,
    untraced: untraced.length > 0 ? untraced : undefined,
    skipped: inAll(shard => shard.skipped),
    absent: inAll(shard => shard.absent),
    hasUntriedOperations: shards.some(shard => shard.hasUntriedOperations) || undefined,
    neededMs: Math.max(0, ...shards.map(shard => shard.neededMs ?? 0)) || undefined,
    missingShards: missing.length > 0 ? missing : undefined,
    // The shards usually continue the same runs, which must count once.
    earlier: shards.flatMap(shard => shard.earlier ?? []).sort((a, b) => b.runs - a.runs)[0],
  }
}

/** Each shard traces for itself, so the owner of a site may not have seen it. That work stays open. */
function addWork(shards: readonly CrashCoverage[], missing: readonly number[]): WorkItem[] {
  const all = shards.flatMap(shard => shard.work)
  const isLeft = (item: WorkItem): boolean => item.result === 'open' && item.reason === 'other shard'
  const nameOf = ({kind, name}: WorkItem): string => `${kind} ${name}`
  const own = all.filter(item => !isLeft(item))
  const owned = new Set(own.map(nameOf))
  const unowned = new Map(
    all.filter(item => isLeft(item) && !owned.has(nameOf(item))).map(item => [nameOf(item), item]),
  )
  const ending =
    missing.length > 0 ? ({reason: 'no report'} as const) : ({reason: 'not reached', detail: NOT_TRACED} as const)
  return [
    ...own,
    ...[...unowned.values()].map((item): WorkItem => ({...item, result: 'open', ...ending})),
    ...missing.map((index): WorkItem => ({kind: 'run', name: `shard ${index}`, result: 'open', reason: 'no report'})),
  ]
}

/** It is covered, but the cluster has checked none of its states. */
export function isOnlyScreenedSite(site: SiteCoverage): boolean {
  return isCovered(site) && Object.values(site.faults).every(result => result === 'screened' || result === 'not tried')
}
