// What the search needs from the thing under test: a cluster, a single node or a command.

import type {CrashProgram} from '../../base/contracts/crash-search.ts'
import type {LoneRecovery} from '../../base/contracts/lone-node.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Image} from '../../disk/power-loss/states/image.ts'
import type {Caller} from '../../disk/source-lines/interpreters/frames.ts'
import type {FileOperation} from '../../disk/tracer/records.ts'
import type {Planner} from './plan/search-plan.ts'
import type {PromisedDurability} from './plan/task.ts'
import type {EventScript, TraceScript} from './trace/script.ts'
import type {CrashState, Injection, Timeline} from './trace/timeline.ts'
import type {Failed, Violation} from './violation.ts'

export {isOptional} from './trace/script.ts'
export type {EventScript, Failed, PromisedDurability, TraceScript, Violation}

/** One instance of the program, with disks of its own. Its methods are called one at a time. */
export interface Subject {
  readonly promise: PromisedDurability
  readonly planner: Planner
  readonly program: Program
  /** Present if some scripts start it in another way. */
  programFor?(script: string): Program
  /** Absent: every state needs `check`. */
  readonly alone?: LoneNodes
  /** What can be traced besides the main script. It is known after the first trace, and the same for all instances. */
  readonly scripts?: readonly TraceScript[]
  /** The scripts of Raft's events. Their timelines have an `event`. */
  readonly events?: readonly EventScript[]
  /**
   * Runs the program from its first start to a clean stop, by default with the main script. Throws `Untraceable`, or
   * `SearchTimeOver` if it gives up once `isLate`.
   */
  trace(script?: string, isLate?: () => boolean): Promise<Timeline>
  /** Starts the program from a state of one of its own timelines, and checks what it has recovered. */
  check(state: CrashState, options: CheckOptions): Promise<CheckOutcome>
  /** Repeats a run with a fault. */
  replay(injection: Injection, options?: Pick<CheckOptions, 'reusesProcess'>): Promise<Replay | MissedReplay>
  /**
   * Injects errors of one source in one run, in this order, and restarts only the nodes that have met each. The result
   * lacks those that it has not reached, or has no exact trace of. It injects no further one once `isLate`.
   */
  replaySeries?(errors: readonly Injection[], isLate: () => boolean): Promise<ReadonlyMap<Injection, Replay>>
  /**
   * Repeats one of its own timelines with the hooks of Python and Node.js. A run that fails or is late gives what it
   * has. The subject learns nothing from it.
   */
  repeatWithHooks?(original: Timeline, limits: HookedRunLimits): Promise<HookedRun>
  readonly canPreload?: true
  /** The user has written the check, so it may ignore what the program has acknowledged. */
  readonly hasUserCheck?: true
  /** Present if chronik supplies the workload, so that it can try a shorter one. */
  readonly workloads?: Workloads
  /** Checks a state only for the trace of its recovery, which it returns whatever the outcome is. */
  traceRecovery?(state: CrashState): Promise<Timeline>
  /** Present if a check or a replay can reuse a running process. It ends the processes that are kept for that. */
  stopReusedProcesses?(): Promise<void>
  /**
   * A reused process keeps only its runtime, such as a JVM's compiled code, and creates the program anew for each
   * check. It makes no replays.
   */
  readonly reusesOnlyRuntime?: boolean
}

/** Variations of the workload that has led to a crash. That crash must not be in a recovery. */
export interface Workloads {
  /**
   * Traces the requests that had begun before the crash, and a clean close. With `check`, the store is then reopened
   * for the writes of that check. Returns undefined if the run fails.
   */
  traceUntil(crash: CrashState, check?: Timeline): Promise<Timeline | undefined>
  /** Traces ever smaller parts of those requests. Each is derived from the last one for which `stillFails` was true. */
  shrink(crash: CrashState, test: ShrinkingTest): Promise<void>
}

export interface ShrinkingTest {
  /** The ids of the writes that the crash has lost, which a smaller workload probably needs. */
  lost: readonly string[]
  /** How often a workload may be run before it counts as harmless. */
  trials: number
  stillFails(run: Timeline): Promise<boolean>
  mayGoOn(): boolean
}

export interface HookedRunLimits {
  withinMs: number
  /** It may leave out what the original has done after this moment. */
  untilMs: number
  /** Only if the subject `canPreload`: it runs with the preloaded library, which gets the stacks of Java. */
  isPreloaded?: boolean
}

export interface HookedRun {
  timeline: Timeline
  callers: ReadonlyMap<FileOperation, Caller>
  /** The moment of the original at which it has stopped as planned. Infinity: its end. Undefined: it has failed. */
  reachedMs: number | undefined
}

export interface LoneNodes {
  /** Starts one node on a disk of this timeline, without its peers, and reads it. */
  recover(node: NodeId, disk: Image, timeline: Timeline): Promise<LoneRecovery>
  /** False: no start will show a record. */
  readonly mayShowRecords?: boolean
  /** Default: it can start the nodes of every timeline. */
  accepts?(timeline: Timeline): boolean
}

/** What a finding's folder says about the program. Only `command` has secrets. */
export interface Program {
  /** Its name, commands and settings. */
  summary: string[]
  /** `start.sh` and what that needs, by name. */
  files: Record<string, string>
  /** How to use those files and the evidence, in Markdown. */
  instructions: string
  /** The size of the cluster that a lab asks for. */
  nodes: number
  /** Present if a lab runs these commands instead. */
  command?: CrashProgram
}

/** A trace or a diagnosis was given up at the time limit of the search. */
export class SearchTimeOver extends Error {}

/** The run or its trace is not good enough to derive crash states from. */
export class Untraceable extends Error {}

/** The run has exited, lost data or returned wrong data by itself. No pass is possible, even if it was optional. */
export class FailedByItself extends Untraceable {
  readonly harm: Violation['harm']

  constructor(harm: Violation['harm'], message: string) {
    super(message)
    this.harm = harm
  }
}

/** As programs in Go, Java, Rust, Erlang and Node.js print it. */
export const PORT_TAKEN = /addr(ess already )?in ?use/i

/** A good second trace would hide a failure of the program, so that is repeated only if its port was taken. */
export function mayTraceAgain(error: unknown): boolean {
  if (error instanceof FailedByItself) return error.harm === 'exit' && PORT_TAKEN.test(error.message)
  return error instanceof Untraceable
}

/** What a check covers. A failure is diagnosed with the same scope that found it. */
export interface Scope {
  /** Workloads that are not checked, because they would only show the same failure again. */
  skipped: readonly string[]
  /** How many writes follow the recovery, if more than usual. */
  writes?: number
  /** These nodes start in this order, and elect a leader before the others start. */
  startsFirst?: readonly NodeId[]
  /** A cluster is not started a second time. */
  startsOnce?: boolean
  /** Where each key costs a request: a `sample` of them is read, or all of them `once` and a sample of each replica. */
  keys?: 'sample' | 'once'
}

export interface CheckOptions extends Scope {
  /**
   * Allows the program its whole time limit, and says whether a second start helps. Otherwise a wait may end once it is
   * far longer than usual.
   */
  isThorough?: boolean
  /**
   * The program is not started for this state, but is still running from an earlier one. That is much faster, but what
   * it remembers may change the result. Such a run returns no recovery.
   */
  reusesProcess?: boolean
  /** Says whether the trace of this recovery is needed. It is returned only if it rebuilds the disks exactly. */
  wantsTrace?(recovery: Timeline): boolean
}

export interface Passed {
  result: 'pass'
  recovery?: Timeline
  firstLeader?: NodeId
  /** What the program has responded, in a form that is equal for two checks of one state. */
  responses?: string
}

export type CheckOutcome = Passed | {result: 'unknown'; because: string} | Failed

export interface Replay {
  timeline: Timeline
  /** What went wrong in that run itself, before any recovery. */
  failed?: Failed
  /** With `failed`: why the trace does not describe its disk. */
  whyInexact?: string
  /** The run has not ended, so its disk can fail the fault, but cannot pass it. */
  whyUndecided?: string
}

export interface MissedReplay {
  missed: 'not reached' | 'inexact trace'
  detail?: string
}

/** A state that did harm. */
export interface Failure extends Pick<Failed, 'evidence'> {
  state: CrashState
  violation: Violation
}

/** Equal for failures that may have the same cause. Only a diagnosis shows whether they do. */
export function symptomOf({violation: {harm, workload = ''}}: Pick<Failure, 'violation'>): string {
  return `${harm} ${workload}`
}

/** What tells the harm of two bugs apart: also the kind of error that a check or a store has given. */
export function harmKindOf({violation: {harm, workload, anomalies = []}}: Pick<Failure, 'violation'>): string {
  return [harm, ...(workload === undefined ? anomalies : [])].join(' ')
}
