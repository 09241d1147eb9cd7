import type {AcceptedReport} from '../base/contracts/accepted-findings.ts'
import type {Claim} from '../base/contracts/claims.ts'
import type {CrashCoverage} from '../base/contracts/crash-search.ts'
import type {Limit} from '../base/contracts/limits.ts'
import type {RapidCounts} from '../base/contracts/rapid-faults.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import type {ExitCode} from '../base/errors.ts'
import type {PromiseName} from '../checks/promise/names.ts'
import type {RecordCounts} from '../checks/record-counts.ts'
import {type DataLoss, outcomeOf, type Result, type WithResult} from '../checks/verdict.ts'
import type {RunRequest} from '../lab/request.ts'
import type {BeforeAfter, ClusterReport, LoadReport, NumberedVerdict, StepReport} from '../lab/results.ts'
import type {Basis} from './basis.ts'

/** `report.json`: the complete result of a run. Every other report is made from it and the run folder. */
export interface Report {
  schema: 1
  chronik: string
  /** Name of the run folder. */
  run: string
  suite: string
  phase?: number
  /** What the suite shows if all of its checks apply and pass. */
  proves: string
  startedAt: string
  /** In real time. All other times of the run are on the cluster's clock. */
  tookMs: number
  /** The idle time that the cluster's clock has skipped. On that clock, the run took `tookMs + skippedMs`. */
  skippedMs?: number
  /** Why the clock could not skip idle time, for all of the run or a part of it. */
  whyRealTime?: string
  /** The clock has skipped time because the user's engine file or lab sets `skipsIdleTime`. */
  skippedByOptIn?: true
  /** The run was idle for most of its time, and did not skip it because these files lack `skipsIdleTime`. */
  mostlyIdle?: {files: string[]}
  result: Result
  /** With `unknown`: nothing failed, and `--for` or `--shard` accepts all that is open. */
  partial?: true
  exitCode: ExitCode
  /** The number of items of required work. */
  required: number
  /** The number of those that have a verdict. */
  closed: number
  /** The others, each with its reason. With any, the result is not a pass. */
  open: OpenItem[]
  /** What the lab itself has left open, such as the steps for which its time did not suffice. `open` includes it. */
  leftOpen?: OpenItem[]
  /** The time that `verify all --for` gave to this run. */
  timeLimitMs?: number
  /** Data was lost. If the promise permits that, `result` and `exitCode` are those of a promise that was kept. */
  loss?: DataLoss
  /** What became of the records that clients wrote. */
  records?: RecordCounts
  /** From `--promise`; absent: the engine's own. */
  promise?: PromiseName
  /** Each check is counted once. `warnings` and `accepted` are absent if there are none. */
  counts: {passed: number; failed: number; unknown: number; notApplicable: number; warnings?: number; accepted?: number}
  /** The flags that name the tested program, as an accepted finding stores them. Absent: no program is identified. */
  program?: string
  /** From `--accepted`. */
  acceptedFindings?: AcceptedReport
  /** What the run's last crash search tried. */
  coverage?: CrashCoverage
  /** What a pass had to show, each with its evidence. */
  claims?: Claim[]
  /** What the result rests on. Absent if no check reached a verdict. */
  basis?: Basis
  /** What the run has not tested, although the program could lose data there. The last line names each. */
  limits?: Limit[]
  interrupted: boolean
  /** Number of the step in which it was interrupted; absent before the first. */
  interruptedIn?: number
  cluster?: ClusterReport
  seed: string
  /** The planted bug, where one was asked for: known to the report only, never to the checks. */
  plant?: string
  /** Every kill was a power loss. */
  powerLoss?: true
  /** `withheldMs`: how long the run's processes waited for a CPU. Limits are extended by that time. */
  machine: {platform: string; arch: string; node: string; cpus: number; withheldMs?: number}
  steps: StepReport[]
  /** Each node's metadata HardState in its latest disk copy, and as it was recovered. */
  table: BeforeAfter[]
  /**
   * Milliseconds: `upMs`, `rejoinMs` (start to caught up), `electionMs` (kill to new leader), `writesStoodMs` (kill to
   * a write on every partition), `restartMs` (full start to leader) and `totalMs`.
   */
  times: Record<string, number>
  load?: LoadReport
  /** The kinds of fault that took effect, without those of a crash search. */
  faults?: string[]
  /** The number of rapid faults and of the leader changes under them, if the run had any. */
  rapidFaults?: RapidCounts
  /** Observations that change no verdict, such as malformed responses; one sentence each. */
  findings?: string[]
  /** Why the run ended before the lab did. */
  error?: {code: string; message: string; exitCode: number; next?: string}
  /** What was asked for, without secrets. Absent if no request describes the run, as for `verify from`. */
  request?: RunRequest
  /** The files of the copied data directories that hold a secret, relative to the run folder. A bundle omits them. */
  filesWithSecrets?: string[]
  /** The command that repeats it. */
  again: string
  /**
   * The number of the temporary cluster's processes that were stopped at the end; absent if the suite host had exited.
   */
  stopped?: number
}

/** One suite on several engines: a label and a value for each column. */
export interface SideBySide {
  columns: string[]
  rows: string[][]
}

export interface ReachRow {
  of: 'events' | 'faults' | 'leaders' | 'explore' | 'sites' | 'steps' | 'suites'
  isReached: boolean
  what: string[]
  /** Why it was not reached, or what the engine needs for that. If it was reached: what limits that. */
  why?: string
}

/** A failure that one or more runs have met. */
export interface DistinctFailure {
  /** What went wrong, in one sentence. */
  headline: string
  title: string
  /** What its first run has seen. */
  seen: string
  /** The other findings of searches that show the same bug, each as its title. Each is accepted by itself. */
  also?: string[]
  /** The names of the runs, such as `recovery --brief`. */
  runs: string[]
  /** The faults, calls and settings without which `explore` did not see it. */
  needs?: string[]
  /** The command that repeats it. */
  again: string
}

/** Of several runs of one command: `report.json` of the folder above them. */
export interface SummaryReport {
  schema: 1
  chronik: string
  result: Result
  /** With `unknown`: nothing failed, and `--for` or `--shard` accepts all that is open. */
  partial?: true
  exitCode: ExitCode
  /** The number of items of required work, in which a run is one item unless it is partial. */
  required: number
  /** The number of those that have a verdict. */
  closed: number
  /** The others, each with its reason. With any, the result is not a pass. */
  open: OpenItem[]
  loss?: DataLoss
  runs: Array<{
    dir: string
    suite: string
    /** It was the brief form of the suite. */
    brief?: true
    /** `verify all --for` does not require it. Only a failure or a check without a verdict counts. */
    optional?: true
    seed: string
    result: Result
    partial?: true
    exitCode: ExitCode
    open?: OpenItem[]
    loss?: DataLoss
    counts: Report['counts']
    coverage?: CrashCoverage
    limits?: Limit[]
    tookMs: number
    engine?: string
  }>
  /** The limits of all runs, each once. The last line names each. */
  limits?: Limit[]
  /** The warnings of all runs about their settings, each once. */
  settingWarnings?: string[]
  /** Of the merged shards of one crash search, by site. */
  coverage?: CrashCoverage
  /** Of merged shards that had `--accepted`. */
  acceptedFindings?: AcceptedReport
  /** The distinct failures of all runs. Absent if there is none. */
  failures?: DistinctFailure[]
  /** Of `verify all --for`: what was reached in that time, and what was not. */
  reach?: ReachRow[]
  /** Of `verify all --for`: the runs of `explore`, which are not among `runs`. */
  explored?: {passed: number; failed: number; unknown: number; accepted: number; permittedLoss: number}
  /** Of `verify all --for`: after how long all required work had a verdict. Absent if some is open. */
  requiredDoneMs?: number
  /** Planned runs without a report. With any, the result is not a pass. */
  missing?: string[]
  /** Where several engines were asked for: one for each suite. */
  engines?: SideBySide[]
}

export function verdictsOf<V = NumberedVerdict>(report: {steps: ReadonlyArray<{checks: readonly V[]}>}): V[] {
  return report.steps.flatMap(s => s.checks)
}

export function countsOf(verdicts: readonly WithResult[]): Report['counts'] {
  const of = (result: Result): number => verdicts.filter(v => v.result === result).length
  const warnings = verdicts.filter(v => outcomeOf(v) === 'warning').length
  const accepted = verdicts.filter(v => outcomeOf(v) === 'accepted').length
  return {
    passed: of('pass'),
    failed: of('fail'),
    unknown: of('unknown'),
    notApplicable: of('not applicable') - warnings - accepted,
    ...(warnings > 0 && {warnings}),
    ...(accepted > 0 && {accepted}),
  }
}
