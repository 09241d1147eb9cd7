// A schedule is plain data: the actions of the command line and of `nemesis`, with roles as targets and observed
// events as triggers.

import type {NodeId} from '../../base/ids.ts'
import type {Action} from '../../cluster/faults/catalogue.ts'
import {definitionOf} from '../../cluster/faults/catalogue.ts'
import type {LinkAction} from '../../cluster/faults/kinds/link.ts'
import type {PartitionAction} from '../../cluster/faults/kinds/partition.ts'
import type {FaultOutcome} from '../../cluster/faults/runner.ts'
import type {OperationType} from '../../workloads/background/operation-types.ts'
import type {LoadSpec} from '../load-api.ts'
import type {RapidSpec} from '../rapid/api.ts'

/** The titles of the assertions of incidents. */
export const RECOVERS = 'the cluster recovers after healing'
export const CATCHES_UP = 'every node catches up without further writes'
export const HANDS_OVER = 'a leader hands over its leadership'

export const ROLES = ['leader', 'follower', 'followers', 'stalest', 'majority', 'replicas', 'all', 'observed'] as const

/**
 * A role in the step's partition, or in the metadata group. Except for `all` and `observed` (the node on which the
 * trigger fired), it selects only replicas that are not down, paused or isolated.
 */
export type Role = (typeof ROLES)[number]

/** A role, node ids, or the nodes of an earlier step. `nth` picks one of those, from 0; a leader comes first. */
export type Target = Role | {nodes: NodeId[]} | {of: string; nth?: number}

export const TRIGGERS = [
  'writes',
  'acknowledged',
  'election',
  'leader-changed',
  'isr-changed',
  'snapshot',
  'recovering',
  'caught-up',
] as const

/**
 * An event since the previous step. If it does not occur in time, the step runs anyway. `writes` waits for ten
 * acknowledged writes, and `acknowledged` for one. `recovering` fires when a restarted process is ready, before it has
 * caught up; a `kill` with `afterStartMs` hits it earlier.
 */
export type Trigger = (typeof TRIGGERS)[number]

type Targeted<A> = A extends unknown ? ('who' extends keyof A ? Omit<A, 'who'> & {who?: Target} : A) : never

export type NetworkAction = PartitionAction | LinkAction

export type StepAction =
  | Targeted<Action>
  /** Ends the fault of the step with this name, and starts those of its nodes that are down. */
  | {do: 'undo'; step: string}
  /** Every producer sends `writes` records without pausing, while `topics` topics are created concurrently. */
  | {do: 'burst'; writes: number; topics?: number}
  /** Kills the node, then deletes its files or flips a bit in one of them. With `rejoins`, it must then catch up. */
  | {do: 'wipe' | 'corrupt'; who: Target; rejoins?: boolean}
  /** Kills the node, and starts it again while the next steps run. It is skipped until the previous one is up again. */
  | {do: 'bounce'; who: Target}
  /** Puts these faults in force without probing them. Then it heals those of earlier such steps, unless it `adds`. */
  | {do: 'network'; faults: readonly NetworkAction[]; adds?: boolean}
  /** Rapid faults, until the leader has changed so many times. See `LabContext.rapidFaults`. */
  | ({do: 'rapid'} & Pick<RapidSpec, 'leaderChanges' | 'rounds' | 'patterns'>)
  | {do: 'wait'}

export interface StepOptions {
  /** Later steps of the incident refer to it by this name. */
  name?: string
  /** The partition of the workload's topic that roles and triggers refer to. Default: the metadata group. */
  partition?: number
  on?: Trigger
  /** With `on: 'acknowledged'`: an operation of the background workload, instead of a write. */
  operation?: OperationType
  /** With `on: 'acknowledged'`: a call of one of `load.workloads`, such as `removal.purge`. */
  call?: string
  /** A delay after the trigger, or after the previous step. */
  afterMs?: number
  /** The next step does not wait for this one, as for a slow change of the members. The end of the incident does. */
  isConcurrent?: boolean
}

export type ScheduleStep = StepAction & StepOptions

/** Steps whose faults overlap. After the last one, all faults are healed and the cluster must recover. */
export type Incident = readonly ScheduleStep[]

export interface Schedule {
  load?: LoadSpec
  incidents: readonly Incident[]
}

/** What became of a step. Incidents and steps are counted from 0. */
export interface StepResult {
  incident: number
  step: number
  nodes: NodeId[]
  outcome?: FaultOutcome
  /** Why it had no effect. */
  skipped?: string
  /** Its trigger did not fire within this time. */
  timedOutMs?: number
}

export interface ScheduleListener {
  step?(result: StepResult): void
  /** Called once for each abstract state that the run reaches. */
  state?(state: string): void
  /** Asked between incidents, and during rapid faults. If it is true, the final checks follow at once. */
  isOver?(): boolean
}

export interface IncidentListener extends Omit<ScheduleListener, 'step'> {
  step?(result: Omit<StepResult, 'incident'>): void
}

export interface IncidentResult {
  /** The cluster has recovered, and no check has failed. */
  isHealthy: boolean
  /** The healed cluster acknowledges writes, so a final read can follow. A check may still have failed. */
  acceptsWrites: boolean
  /** The nodes whose files this or an earlier incident has damaged. */
  damaged: NodeId[]
  /** The nodes whose disks were copied before they were started, for the checks of a recovery. */
  restarted: NodeId[]
}

export function isFault(step: Pick<ScheduleStep, 'do'>): boolean {
  return !['undo', 'burst', 'wait'].includes(step.do) && !definitionOf(step)?.isRecovery
}

/** Does the step change or discard a node's files? */
export function isDamage(step: ScheduleStep): boolean {
  return step.do === 'wipe' || step.do === 'corrupt' || definitionOf(step)?.changesFiles === true
}

export function targetOf(step: ScheduleStep): Target | undefined {
  return 'who' in step ? step.who : undefined
}

/** The name of the earlier step that this one refers to. */
export function referenceOf(step: ScheduleStep): string | undefined {
  if (step.do === 'undo') return step.step
  const who = targetOf(step)
  return typeof who === 'object' && 'of' in who ? who.of : undefined
}

export function actionOf(step: ScheduleStep): StepAction {
  const {
    name: _name,
    partition: _partition,
    on: _on,
    operation: _operation,
    call: _call,
    afterMs: _afterMs,
    isConcurrent: _isConcurrent,
    ...action
  } = step
  return action
}

/** The id of the lab step that runs an incident, which is counted from 0. */
export function incidentStepId(incident: number): string {
  return `incident-${incident + 1}`
}
