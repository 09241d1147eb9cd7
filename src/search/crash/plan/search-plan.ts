// The policy of one search: what is required, in which order, how it is checked, and what a failure does to the rest.
// The stages only carry it out. There are three plans: whole-search.ts, selected-sites.ts and regression-test.ts.
import type {TestedBug} from '../../../base/contracts/crash-search.ts'
import type {Priority} from '../scheduling/schedule.ts'
import type {EventScript, TraceScript} from '../trace/script.ts'
import type {Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import type {PlanOptions, TaskGroup, TimelinePlan} from './task.ts'

export interface SearchPlan {
  work: WorkPolicy
  checks: CheckPolicy
  workers: WorkerPolicy
  failures: FailurePolicy
}

export interface WorkPolicy {
  /** The script of the first trace. */
  firstScript: string
  /** The scripts that are traced after the first one. */
  scripts: readonly TraceScript[]
  events: readonly EventScript[]
  /** Returns the tasks of one trace. */
  tasksOf(timeline: Timeline, contexts: readonly SiteContext[][]): TimelinePlan
  /** Returns the tasks of a run with an injected error. All of them belong to the item of that error. */
  tasksAfterError(timeline: Timeline): TimelinePlan
  /** Returns those contexts of one site at which tasks are planned. */
  contextsToTry(timeline: Timeline, ofSite: SiteContext[]): SiteContext[]
  /** Returns the place of a group's required tasks in the order of the work. */
  priorityOf(group: TaskGroup, isOnLoneNode: boolean): Priority
  /** The optional work that is done. `untried` means the call paths and the faults that a site has not had yet. */
  optional: 'all' | 'untried' | 'none'
  /** How often the restart after the clean stop of the first trace is checked. */
  cleanRestarts: number
  /**
   * Present if the first trace may be the trace of one of Raft's events. Returns how many runs the event needs. Every
   * crash in those runs is required.
   */
  runsOfFirstEvent?(timeline: Timeline): number
  /**
   * The plan is about the whole program. So it also checks the end of each script and the sensitivity of the test, and
   * its report says how much of the program was covered.
   */
  coversProgram: boolean
  evidence: EvidencePolicy
  /** Present in a regression test, which reports on its own crash before it searches further. */
  firstStep?: {isAtOperation: boolean}
  /** Present in a regression test that searches wherever its bug could still show. */
  testedBug?: TestedBug
}

/** A search cannot pass unless one of its states has shown something about its subject. */
export interface EvidencePolicy {
  /** Says whether a pass in this group is such a state. */
  counts(group: TaskGroup): boolean
  /** Says whether the search needs such a state, given what its traces contain. */
  isNeeded(traced: {hasEvents: boolean; hasSites: boolean}): boolean
  /** The explanation for the user if the search has no such state. */
  whyAbsent?: string
}

export interface CheckPolicy {
  /** A state goes to the crashed node alone first, if the subject can start one. */
  usesLoneNodes: boolean
  /**
   * A check reads only a sample of the keys, only some checks start the program a second time, and a crash in an error
   * handler follows only one of the required errors that lead there.
   */
  samples: boolean
  /** At most this many states of one sensitivity check go to the whole program. */
  sensitivityStatesMax: number
  /**
   * Many recoveries have the same second crash, which is tried in only one of them: in the recovery that is traced
   * first, or in the recovery from the earliest crash. The latter is the same in every run.
   */
  secondCrashGoesTo: 'first traced' | 'earliest crash'
}

/** Each worker needs traces of its own, so a further worker pays off only if traces are short enough. */
export interface WorkerPolicy {
  /** The number of workers for each CPU at the beginning. */
  perCpu: number
  /** No more workers are started, whatever `--jobs` says. */
  most?: number
  /** There is only one worker, unless the time limit allows this many traces, or there are events to trace. */
  tracesInLimitMin: number
  /** The other workers wait for the first check, which must not fail because the program cannot run twice at once. */
  waitsForFirstCheck: boolean
  /**
   * The scripts that a worker traces again, although it has other work, so that it can share their states. A worker
   * without work traces any script that has enough required work left.
   */
  sharedScripts: 'first' | 'all'
}

export interface FailurePolicy {
  endsAtFirstFailure: boolean
  /**
   * Says when a known bug is a reason to skip a state, a loss, a workload or a diagnosis. A run that can pass although
   * states fail must skip nothing, because an accepted bug would hide others.
   */
  skipsKnownBugs: 'always' | 'after a failure' | 'never'
  /** A group is given up once it has shown known bugs several times. */
  limitsDuplicates: boolean
  /** A loss that does harm in one file is also avoided in the same file of other partitions. */
  treatsSiblingsAlike: boolean
  /** A loss at this site is what the plan tests, so it is never avoided. */
  testedLoss?: string
  /** A directory without an fsync is reported as a warning, and not as a note, even if only POSIX can lose it. */
  warnsOfDirectories: boolean
}

/** The part of a plan that depends on the kind of subject. Its tasks depend only on the trace and the flags. */
export interface Planner {
  /** `contexts`: those of each site. */
  plan(timeline: Timeline, contexts: readonly SiteContext[][], options: PlanOptions): TimelinePlan
  priorityOf: WorkPolicy['priorityOf']
  /** The optional work that is done if the user has set no time limit. */
  optional: WorkPolicy['optional']
  checks: Pick<CheckPolicy, 'samples' | 'sensitivityStatesMax'> & {
    /** A disk and an output determine a state, so that recoveries can be ordered by their digests. */
    hasDigests: boolean
  }
  workers: WorkerPolicy
  /** What a search with a selector does differently. */
  withSelector: {
    workersMax?: number
    /** The required tasks that a regression test keeps, besides the crash of its finding. */
    regressionKeeps: 'all' | 'those near the bug'
  }
  /** What the user should strengthen in a test that accepts a loss. */
  advice: string
}
