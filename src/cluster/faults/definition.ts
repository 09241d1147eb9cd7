// The shape of a catalogue entry. docs/internals/contributing.md says how to add one.

import type {Selector} from '../../base/contracts/action.ts'
import type {Need} from '../../base/contracts/capabilities.ts'
import type {Fact} from '../../base/contracts/fact.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'

/** A zod schema. Only its type is named here, so that the published declarations do not depend on zod. */
export interface Schema<T> {
  parse(value: unknown): T
}

/** A schema for every field of `A`; the compiler checks that none is missing. */
export type Fields<A> = {[K in Exclude<keyof A, 'do'>]: Schema<A[K]>}

/** An action without its target, which the caller chooses. */
export type Untargeted<A> = A extends unknown ? Omit<A, 'who'> & {who?: undefined} : never

export interface AnyAction {
  do: string
  who?: Selector
}

/** Something that the supervisor can do to a cluster: a fault, or a recovery from one. */
export interface ActionDefinition<A extends AnyAction> {
  name: A['do']
  fields: Fields<A>
  /** The supervisor refuses the action on an engine that cannot inject one of these faults. */
  needs?: readonly Need[]
  /** It ends a fault, or changes nothing. */
  isRecovery?: boolean
  /** It changes or discards a node's files. */
  changesFiles?: boolean
  /** The arguments of `chronik` that perform it. Falsy ones are left out. */
  command(action: A): Array<string | false | undefined>
  /** A phrase for schedules and bug reports, where `nodes` describes the target. Default: the command. */
  describe?(action: Untargeted<A>, nodes: string): string
  /** Its entries in the dashboard's fault menu. Default: the action without parameters, unless it is a recovery. */
  presets?(context: Pick<DrawContext, 'has' | 'crashPoints'>): Array<Preset<Untargeted<A>>>
  /** Commands to suggest afterwards. */
  next?(action: A, facts: readonly Fact[]): string[]
}

/** A typical use of an action. The user chooses the target, and may change every flag of its command. */
export interface Preset<A> {
  name: string
  action: A
  /** In addition to those of the action. */
  needs?: readonly Need[]
  /** The first target to offer: a directed link, all nodes, a node that is down, or any. Default: a running node. */
  target?: 'link' | 'all' | 'down' | 'any'
}

/** A name in `--faults`: a fault that `nemesis`, `verify chaos`, `verify app` and `explore` can draw. */
export interface FaultType<A extends AnyAction = AnyAction, Name extends string = string> {
  name: Name
  summary: string
  needs?: readonly Need[]
  /**
   * `exit`: the process ends. `unavailable`: it runs, but cannot be reached. `degraded`: it keeps serving, at least
   * after the action has returned. `data-loss`: it ends and loses fsynced data.
   */
  effect: 'exit' | 'unavailable' | 'degraded' | 'data-loss'
  /** It is meant for several nodes at once. */
  hitsSeveral?: boolean
  /** It changes the membership, one node at a time. Such a fault is drawn only on request. */
  changesNodes?: boolean
  /** The simulator's faults that the name selects in `sim --faults`, unless the simulator has that name itself. */
  simulated?: readonly string[]
  /** Whether `explore` draws it by default, because the engine promises to survive it. Absent: only on request. */
  isPromised?(engine: DurabilityTraits): boolean
  draw(context: DrawContext): Untargeted<A>
}

export interface DurabilityTraits {
  fsyncsRecords: boolean
  fsyncsVotes: boolean
  isReplicated: boolean
}

export interface DrawContext {
  random: Random
  has(need: Need): boolean
  /** The crash points that the workload reaches soon. */
  crashPoints: readonly string[]
  /** The schedule expects that a node may exit by itself, as it must after an I/O error. */
  allowsExit: boolean
  /** The engine promises to survive the reboot that follows a failed fsync. */
  allowsReboot?: boolean
  /** Draws one directed link, for schedules that name nodes by id. */
  link?(): {from: NodeId; to: NodeId}
}
