import type {RapidCounts, RapidPattern} from '../../base/contracts/rapid-faults.ts'

/** How long rapid faults go on. They also end at the first failed check. */
export interface RapidSpec {
  /** They go on until so many new leaders have been seen. */
  leaderChanges: number
  /** They also go on for at least this long, so that a program with short timeouts gets more of them. */
  atLeastMs?: number
  /** They also go on until so many rounds are complete, each of which has every pattern. */
  rounds?: number
  /**
   * Those that the cluster does not support are left out. Default: all but `replacements`, `additions` and `wipes`,
   * which change its nodes or their disks.
   */
  patterns?: 'all' | readonly RapidPattern[]
  /** Asked after each fault. If it is true, they end as if there had been enough leader changes. */
  isOver?(): boolean
}

export interface RapidResult extends RapidCounts {
  /** The cluster has recovered from every fault, and no check has failed. */
  isHealthy: boolean
  /** The healed cluster acknowledges writes, so a final read can follow. A check may still have failed. */
  acceptsWrites: boolean
}
