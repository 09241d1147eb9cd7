// The cases and results of `verify restart`, as labs and reports store them.
import type {FieldDifference, Json} from './generated-calls.ts'

export const RESTARTS = ['stop', 'kill', 'power loss', 'absence'] as const

/** What ends a round of calls. `absence`: one node was stopped during the round, and now catches up. */
export type Restart = (typeof RESTARTS)[number]

export function isCrash(restart: Restart): boolean {
  return restart === 'kill' || restart === 'power loss'
}

export interface CallStep {
  call: string
  args: Json
  /** The number of restarts before it. */
  round: number
}

/** How a server is set up and restarted. */
export interface ServerPlan {
  nodes: number
  /** As for `--set`. */
  settings: Readonly<Record<string, string>>
  restarts: readonly Restart[]
}

export interface CallSequence {
  steps: readonly CallStep[]
  /** It may make server-wide calls. */
  ownsServer?: boolean
}

export interface RestartCase extends ServerPlan, CallSequence {}

export interface RestartFinding extends RestartCase {
  /** The main difference, without names and numbers. */
  kind: string
  differences: FieldDifference[]
  repeats: {failed: number; tried: number}
}

export interface RestartCounts {
  servers: number
  sequences: number
  calls: number
  refused: number
  /** Comparisons of one sequence's state across one restart, or between replicas. */
  comparisons: number
  /** Starts after a kill or power loss, and those that have replayed writes. Absent: the engine cannot show that. */
  starts?: {afterCrash: number; withReplay: number}
  /** Sequences whose state did not settle, or that had a call with an unknown outcome. */
  unknown: number
  /** Sequences with a difference, and those of them that contain the calls of a finding. */
  differing: number
  explained: number
  /** Cases that also differ without a restart. */
  changeByThemselves: number
  /** In how many comparisons each rule ignored a field. */
  ignored: Array<{field: string; reason: string; count: number}>
}
