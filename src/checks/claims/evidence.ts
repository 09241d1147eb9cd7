import type {About, Evidence} from '../evidence.ts'
import type {Verdict} from '../verdict.ts'

/** All that a run has collected, and what its checks have made of it. */
export interface RunEvidence {
  evidence: Evidence
  about: About
  verdicts: readonly Verdict[]
  /** The nodes that a wait has seen catch up. */
  catchUps: number
  /** Under rapid faults: all leader changes, and those whose writes were read. */
  leaderChanges?: {seen: number; read: number}
}

/** What the evidence shows of one claim. */
export type Showing =
  | {occasions: number; text: string}
  /** It had no occasion to fail. */
  | {missing: string}
  /** A longer run would not have given it one either. */
  | {obstacle: string}
  /** The program does not have or promise it. */
  | {lacked: string}

/** The verdicts of these checks that have examined something. A permitted loss is a verdict too. */
export function decidedBy(checks: readonly string[], verdicts: readonly Verdict[]): Verdict[] {
  const isDecided = ({loss, occasions, result}: Verdict): boolean =>
    result === 'fail' || loss !== undefined || (result === 'pass' && occasions !== 0)
  return verdicts.filter(verdict => checks.includes(verdict.check) && isDecided(verdict))
}
