import type {Need} from './capabilities.ts'

/** What a cluster needs for rapid faults. */
export const RAPID_FAULTS_NEED: readonly Need[] = ['links', 'failover', 'acks-all']

/** The series of steps that rapid faults consist of. docs/internals/suites.md describes them. */
export const RAPID_PATTERNS = [
  'isolations',
  'uncommitted-entries',
  'mixed',
  'bridges',
  'deposed-leaders',
  'replacements',
  'additions',
  'transfers',
  'clocks',
  'pauses',
  'wipes',
] as const

export type RapidPattern = (typeof RAPID_PATTERNS)[number]

const QUICK_FAILOVER_MS = 5_000

/** Before an election has been timed, only the engine's limit for a failover says how quickly faults will follow. */
export function hasShortTimeouts(failoverMs: number): boolean {
  return failoverMs <= QUICK_FAILOVER_MS
}

/** What rapid faults have done to one cluster. */
export interface RapidCounts {
  /** The faults that were injected. Heals are not counted. */
  faults: number
  /** The new leaders that were seen, at most one in each step. Absent: the engine shows no leader. */
  leaderChanges?: number
  /** The patterns that have begun. */
  patterns?: RapidPattern[]
  /** The measured time to replace an isolated leader, which sets the pace. */
  electionMs: number
}

/** On an engine that shows no leader, so many faults take the place of one leader change. */
const FAULTS_PER_LEADER_CHANGE = 3

/** The counts of several executions or clusters together. The election time is the first one's. */
export function sumRapidCounts(all: readonly RapidCounts[]): RapidCounts | undefined {
  if (all.length === 0) return undefined
  const showsLeader = all.some(({leaderChanges}) => leaderChanges !== undefined)
  return {
    faults: all.reduce((sum, {faults}) => sum + faults, 0),
    leaderChanges: showsLeader ? all.reduce((sum, {leaderChanges = 0}) => sum + leaderChanges, 0) : undefined,
    patterns: RAPID_PATTERNS.filter(name => all.some(({patterns}) => patterns?.includes(name))),
    electionMs: all[0].electionMs,
  }
}

/** The work that was done, in leader changes. */
export function rapidWorkOf({faults, leaderChanges}: Pick<RapidCounts, 'faults' | 'leaderChanges'>): number {
  return leaderChanges ?? Math.floor(faults / FAULTS_PER_LEADER_CHANGE)
}
