import type {NodeEffect, Requester, Selector} from '../../../base/contracts/action.ts'
import type {Need} from '../../../base/contracts/capabilities.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import type {ReadyLine} from '../../../base/contracts/node-config.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import type {Random} from '../../../base/random.ts'
import type {EngineMembership, EngineReconfiguration, EngineRepair, EngineTransfer} from '../../../engines/engine.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {InsideFaults} from '../faults/inside.ts'
import type {FaultList} from '../faults/list.ts'
import type {NetworkFaults} from '../faults/network.ts'
import type {ClusterSpec} from '../files/spec.ts'
import type {FirstStates} from '../first-state.ts'
import type {Journal} from '../journal.ts'
import type {Losses} from '../losses.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

type Of<D extends Action['do']> = Extract<Action, {do: D}>

/**
 * The injection of one action of the catalogue. `run` selects the nodes, journals what is about to happen, does it, and
 * reports what confirms it.
 */
export interface Verb<D extends Action['do']> {
  /**
   * True: it runs outside the queue. An action that waits for a condition, or repeats, queues only its single steps. A
   * network fault without probes needs no turn at all.
   */
  waits?(action: Of<D>, cluster: Cluster): boolean
  run(action: Of<D>, cluster: Cluster, context: ActionContext): Promise<ActionOutcome>
}

/** The requester of an action, and the channel for its progress. */
export interface ActionContext {
  by: Requester
  report(fact: Fact): void
  /** Aborted when the requester disconnects. */
  signal: AbortSignal
}

/** The controller's interface for verbs. */
export interface Cluster {
  readonly spec: ClusterSpec
  readonly dir: string
  readonly journal: Journal
  readonly losses: Losses
  readonly firstStates: FirstStates
  readonly nodes: readonly NodeHandle[]
  readonly random: Random
  readonly faults: FaultList
  readonly network: NetworkFaults
  readonly inside: InsideFaults
  /** An engine that can change its nodes has one of these two. */
  readonly membership: EngineMembership | undefined
  readonly reconfiguration: EngineReconfiguration | undefined
  readonly repair: EngineRepair | undefined
  readonly transfer: EngineTransfer | undefined
  /** The group that holds topics and brokers: its leader is the cluster's. */
  readonly metadataGroup: GroupName
  /** The voters of the metadata group, and the size of their quorum. */
  readonly voters: readonly NodeHandle[]
  readonly quorum: number
  /** The cluster is shutting down. */
  readonly isOver: boolean
  /** Throws unless the cluster supports these faults. */
  require(needs: readonly Need[]): void
  snapshot(): ClusterSnapshot
  node(id: NodeId): NodeHandle
  /** The voters of the metadata group, or the replicas of a partition. */
  votersOf(group: GroupName): NodeId[]
  /** Resolves a selector. One that refers to the leader waits for a running election. */
  chosen(who: Selector): Promise<NodeHandle[]>
  /** The selected nodes or, without a selector, those that match the predicate. */
  namedOr(who: Selector | undefined, holds: (n: NodeHandle) => boolean): NodeHandle[]
  leader(group: GroupName): {node: NodeHandle; term: number} | undefined
  /** `No leader of __raft_metadata/0 for 30 s: …` */
  leaderless(): string
  /** Too few voters run to elect a leader. */
  readonly hasLostQuorum: boolean
  /** Names a wait, so that an action that takes long can report what it is waiting for. */
  waitingFor<T>(what: string, work: Promise<T>): Promise<T>
  /** Waits for a condition on the cluster; undefined on a timeout. */
  until<T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined>
  /** Starts a node's process; resolves when it is ready, or has failed. */
  boot(n: NodeHandle, how?: {dieAt: string; by: string}): Promise<ReadyLine>
  /** Updates handles and links after a change of the specification's nodes. */
  membersChanged(): Promise<void>
  inTurn<T>(run: () => Promise<T>): Promise<T>
  /** Queues a separate action. */
  act(action: Action, by: Requester, report: ActionContext['report'], signal?: AbortSignal): Promise<ActionOutcome>
  /** Runs an action as part of the current one, without queueing. */
  alsoDo(action: Action, context: ActionContext): Promise<ActionOutcome>
}

/** What was done to one node. */
export interface Effect {
  effect: NodeEffect
  facts: Fact[]
}

/** Applies an operation to several nodes in parallel. */
export async function onEach(
  who: readonly NodeHandle[],
  run: (n: NodeHandle) => Promise<Effect>,
): Promise<ActionOutcome> {
  const all = await allDone(who.map(run))
  return {did: all.map(a => a.effect), facts: all.flatMap(a => a.facts)}
}

/** Waits for all of them, even if one fails, so that the next action finds nothing in progress. */
export async function allDone<T>(works: ReadonlyArray<Promise<T>>): Promise<T[]> {
  await Promise.allSettled(works)
  return Promise.all(works)
}

/** The effect on a node that is already in the requested state. */
export function unchanged({config: {node}, state}: NodeHandle): Effect {
  return {effect: {node, outcome: 'unchanged', effect: `already ${state}`}, facts: [{fact: 'already', node, state}]}
}

/** Identifies a node in facts: by its pid, or by its address if it is attached. */
export function processOf({id, label}: NodeHandle): {pid: number} | {address: string} {
  return id ? {pid: id.pid} : {address: label}
}
