// What a check has found wrong, or why it cannot tell. Whatever decides about a verdict reads these, and not its text.
import type {NodeId} from '../ids.ts'

/** The most serious comes first. */
export const ANOMALY_HARMS = ['loss', 'divergence', 'crash', 'wrong result', 'timeout'] as const

/**
 * `loss`: a node or the cluster no longer has what it had promised to keep. `divergence`: replicas differ. `crash`: a
 * process has exited by itself, or does not start. `timeout`: something has not happened in time, and may yet happen.
 * `wrong result`: any other response, state or file that a correct program cannot have.
 */
export type AnomalyHarm = (typeof ANOMALY_HARMS)[number]

export interface ObservedAnomaly {
  /** A name for programs, such as `term-decreased`. */
  kind: string
  harm: AnomalyHarm
  /** On the run's time axis. Absent: the evidence has no time. */
  atMs?: number
  /** The nodes that are at fault, if the evidence shows them. */
  nodes: NodeId[]
  /** What was observed. Each kind has its own fields. */
  facts: Readonly<Record<string, unknown>>
  /** What tells its bug from others that fail the same check. It is the same in every run, so it has no numbers. */
  identity?: string[]
  /** Of a timeout: the run itself has shown that a slow machine is not the cause. */
  isConfirmed?: true
}

/** The more serious the harm, the lower its rank. */
export function harmRank({harm}: ObservedAnomaly): number {
  return ANOMALY_HARMS.indexOf(harm)
}

/** An anomaly as a verdict has it. */
export interface DescribedAnomaly extends ObservedAnomaly {
  /** For display only. */
  text: string
  /** Of a workload: the methods whose effects this kind has undone. */
  undone?: string[]
}

/** For these, a run reports a failed check as unknown. They are not in the evidence that the check examines. */
export const EXCUSES = ['busy machine', 'overloaded', 'node exited', 'stalled', 'interrupted'] as const

export type Excuse = (typeof EXCUSES)[number]

export const UNKNOWN_REASONS = ['no evidence', 'not exercised', 'unreadable', 'undecided', 'error', ...EXCUSES] as const

/**
 * `no evidence`: what the check needs was not observed. `not exercised`: what it is about has not happened.
 * `unreadable`: the data could not be read to its end, or decoded. `undecided`: a fault may explain what was seen.
 * `error`: the check, the lab or its process has failed.
 */
export type UnknownReason = (typeof UNKNOWN_REASONS)[number]
