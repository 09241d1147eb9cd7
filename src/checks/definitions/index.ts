import {type Lacks, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import {invariant} from '../../base/invariant.ts'
import type {Check} from '../check.ts'
import * as all from './all.ts'

type Registered = (typeof all)[keyof typeof all]
type CurrentName = Registered['name']
export type CheckName = CurrentName | keyof typeof FORMER_NAMES
export type CheckId = Registered['id']

/** The names under which some checks were released. Labs may still use them. */
export const FORMER_NAMES = {
  'nobody-died-alone': 'no-unexpected-exit',
  'writes-go-on': 'writes-resume',
  'topics-as-ordered': 'topics-as-requested',
  'nothing-open-is-read': 'no-uncommitted-read',
  'nothing-refused-is-read': 'no-aborted-read',
  'one-leader-a-term': 'one-leader-per-term',
  'one-vote-a-term': 'one-vote-per-term',
  'one-record-an-offset': 'one-record-per-offset',
  'term-never-falls': 'term-monotonic',
  'commit-never-falls': 'commit-monotonic',
  'transactions-whole': 'transactions-atomic',
  'nothing-taken-back': 'persisted-state-kept',
  'records-sound': 'records-valid',
  'snapshots-sound': 'snapshots-valid',
} as const satisfies Record<string, CurrentName>

/** The first letter of an id: disks, live nodes, client history, processes. */
const FAMILIES = 'DLHP'

const rank = ({id}: Check): number => 1_000 * FAMILIES.indexOf(id[0]) + Number.parseInt(id.slice(1), 10)
const ALL: readonly Registered[] = Object.values(all).sort((a, b) => rank(a) - rank(b) || (a.id < b.id ? -1 : 1))

/** Every check by its id, in the order of the ids. */
export const CHECKS: ReadonlyMap<string, Check> = new Map(ALL.map(check => [check.id, check]))

export const CHECK_IDS = Object.fromEntries(ALL.map(check => [check.name, check.id])) as Record<CurrentName, CheckId>

invariant(CHECKS.size === ALL.length && Object.keys(CHECK_IDS).length === ALL.length, 'ids and names are unique')

/** Finds a check by the name that labs use, or by its id. */
export function findCheck(nameOrId: string): Check | undefined {
  const name = FORMER_NAMES[nameOrId as keyof typeof FORMER_NAMES] ?? nameOrId
  return CHECKS.get(CHECK_IDS[name] ?? nameOrId)
}

/** The name that a check had when it was first released, for keys that are stored. */
export function releasedName(id: string): string | undefined {
  const name = CHECKS.get(id)?.name
  return Object.entries(FORMER_NAMES).find(([, current]) => current === name)?.[0] ?? name
}

/**
 * The checks that an engine with these `lacks` gains by offering all of `added`. Without `lacks`: every check that
 * depends on one of them.
 */
export function checksAddedBy(added: readonly Need[], lacks: Lacks = {}): CheckName[] {
  const withReason = (reason?: string): Lacks => ({...lacks, ...Object.fromEntries(added.map(need => [need, reason]))})
  const [before, after] = [withReason('not offered'), withReason(undefined)]
  return ALL.filter(({needs}) => unmetNeed(before, needs) && !unmetNeed(after, needs)).map(check => check.name)
}
