// The parts of a plan, and what a subject supplies to make one.

import type {CrashCoverage, CrashFault} from '../../../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Variant} from '../../../disk/power-loss/states/power-loss.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {Site} from '../../../disk/tracer/sites.ts'
import type {Culprit} from '../diagnosis/patterns.ts'
import {keeping, type LostStep, withPowerLoss} from '../trace/state-losses.ts'
import type {CrashState, Injection, Timeline} from '../trace/timeline.ts'

export interface PromisedDurability {
  /**
   * The power losses that the program promises to survive. A program that acknowledges before its fsync survives only
   * that of `one-node`. Absent if the program promises nothing after a power loss.
   */
  powerLoss?: 'one-node' | 'all-nodes'
  /** The program does not fsync its metadata either, so a pass needs no power loss. */
  hasUnsyncedMetadata?: boolean
  replicas: number
}

export interface PlanOptions extends PromisedDurability {
  /** The search has no time for the states that can give only a warning, so they need not be planned. */
  omitsWarnings?: boolean
  fileSystem: FileSystemModel
  /** With ext4: the states that only XFS allows count too. */
  addsXfs?: boolean
}

/**
 * A kill, and the variant that turns it into a power loss. The lost operations are chosen when the task runs, so that
 * the bugs which are known by then can be avoided.
 */
export interface Crash {
  /** Without a variant, this state is checked as it is. */
  kill: CrashState
  variant?: Variant
  /** All nodes lose power, and not only the one whose site is tested. */
  onAllNodes?: boolean
  /** How many writes follow the recovery, if more than usual. */
  writes?: number
  /** The crash follows all the work of a script, so it shows any lasting loss. */
  isAtEnd?: true
  /** These nodes start in this order, and elect a leader before the others start. */
  startsFirst?: readonly NodeId[]
  /** The group of its task. The check of the task adds this and the key. */
  group?: TaskGroup
  /** The key of its item in the ledger. Absent if the crash is optional. */
  key?: string
  /** The crash is checked although an equal state has been checked before. */
  isRepetition?: true
}

export type Action = Crash | Injection

export interface Task {
  /** A key that is the same for equal tasks of different traces. */
  key: string
  /** Builds the crash or the error only when the task runs, because that can take time in proportion to the trace. */
  action(): Action
  suspicion?: Culprit
  /** The operation at which the task is planned. */
  step?: Step
  /** The task is among those that fail most often, so it precedes the other required tasks. */
  isLikelyToFail?: boolean
  /** How often the task must pass, if its harm shows only sometimes. */
  passes?: number
}

/** One fault at one site. */
export interface Cell {
  site: Site
  fault: CrashFault
}

/** One kind of crash at one site of a timeline. */
export interface TaskGroup extends Cell {
  kind: string
  timeline: Timeline
  /** The tasks that a pass needs. */
  required: readonly Task[]
  /** The tasks that follow as time allows. */
  optional?(): Iterable<Task>
  /** The group precedes all other groups, and no flag lets the group's first task stay open. */
  isEssential?: boolean
  /** In a regression test: the group's first task is the crash that has failed. */
  isOwnCrash?: boolean
  /** In a regression test: the group helps to decide whether the finding's own crash still does harm. */
  isOfFirstStep?: boolean
  /** A lone node cannot show the harm of these states, because that needs other nodes or a running client. */
  needsCluster?: boolean
  /** The group's states need a weaker file system than that of the run, so they can give only a warning. */
  isWarning?: boolean
  /**
   * The group has one task for each call path of its site. Its optional tasks precede the optional tasks of other
   * groups.
   */
  isOfPairs?: true
  /**
   * In a run with an error: the kind of call that has failed. Many errors of one kind lead to the same handler, so a
   * task of this group is left out once it has passed in another such run.
   */
  handledCall?: string
}

export interface TimelinePlan {
  groups: TaskGroup[]
  /** Absent: this trace does not limit the extent of the search. */
  extent?: CrashCoverage['extent']
}

/**
 * Builds the state of a crash. An operation whose loss is known to do harm survives. If a power loss can remove
 * nothing, the result is the state of the kill.
 */
export function stateOf({kill, variant, onAllNodes}: Crash, isKnownToHarm: (lost: LostStep) => boolean): CrashState {
  if (!variant) return keeping(kill, isKnownToHarm)
  const whole = withPowerLoss(kill, variant, onAllNodes ? kill.cuts.keys() : [kill.node])
  const state = whole && keeping(whole, isKnownToHarm)
  return state && state.losses.size > 0 ? state : kill
}

/** A kill and the loss of everything together cover a site. */
export function coversSite({kind}: TaskGroup): boolean {
  return kind === 'kill' || kind === 'everything lost'
}
