// The coverage of the crash search, in words.
import {formatCount} from '../base/units.ts'
import type {CrashCoverage} from '../contracts/crash-search.ts'
import {count} from '../judge/words.ts'

/** `8 of 82 sites`. Several searches, such as the shards of one, are added up. */
export function sitesWords(searches: readonly CrashCoverage[]): string {
  const covered = searches.reduce((sum, one) => sum + one.covered, 0)
  const sites = searches.reduce((sum, one) => sum + one.sites.length, 0)
  if (sites === 0) return 'no sites traced'
  const [{shard}] = searches
  const ofShard = shard ? ` in shard ${shard.index}/${shard.count}` : ''
  return `${formatCount(covered)} of ${count(sites, 'site')}${searches.length > 1 ? ` in ${searches.length} searches` : ofShard}`
}

/** `31 crash states, 8 of 82 sites; all sites need about --for 12m` */
export function coverageWords(coverage: CrashCoverage): string {
  const {states, neededMs} = coverage
  const needed = neededMs === undefined ? '' : `; all sites need about --for ${Math.ceil(neededMs / 60_000)}m`
  return `${count(states, 'crash state')}, ${sitesWords([coverage])}${needed}`
}
