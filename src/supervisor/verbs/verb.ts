import type {GroupName, NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import type {NodeEffect, Requester, Selector} from '../../contracts/action.ts'
import type {Fact, Outcome} from '../../contracts/fact.ts'
import type {ReadyLine} from '../../contracts/node-config.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {InsideFaults} from '../faults/inside.ts'
import type {FaultList} from '../faults/list.ts'
import type {NetworkFaults} from '../faults/network.ts'
import type {ClusterSpec} from '../files/spec.ts'
import type {Journal} from '../journal.ts'
import type {Losses} from '../losses.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

type Of<D extends Action['do']> = Extract<Action, {do: D}>

/**
 * The injection of one action of the catalogue. `run` selects the nodes, journals what is about to happen, does it, and
 * reports what confirms it.
 */
export interface Verb<D extends Action['do']> {
  /** True: it waits for a moment, or repeats. It keeps nobody else waiting, and takes turns for what it does then. */
  waits?(action: Of<D>): boolean
  run(action: Of<D>, cluster: Cluster, order: Order): Promise<Outcome>
}

/** Who asked, and how they are told. */
export interface Order {
  by: Requester
  /** What has happened so far. */
  report(fact: Fact): void
  /** Aborted: whoever asked is gone. */
  signal: AbortSignal
}

/** The cluster as verbs know it; the controller is one. */
export interface Cluster {
  readonly spec: ClusterSpec
  readonly dir: string
  readonly journal: Journal
  readonly losses: Losses
  readonly nodes: readonly NodeHandle[]
  readonly random: Random
  readonly faults: FaultList
  readonly network: NetworkFaults
  readonly inside: InsideFaults
  /** The group that holds topics and brokers: its leader is the cluster's. */
  readonly metadataGroup: GroupName
  /** The nodes that vote in the metadata group, and how many of them have to run. */
  readonly voters: readonly NodeHandle[]
  readonly quorum: number
  /** It is being taken down. */
  readonly isOver: boolean
  /** Why its nodes have no named points at which they could die, when they have none. */
  readonly whyNoPoints: string | undefined
  node(id: NodeId): NodeHandle
  /** Who is meant. One that names a leader waits for the election that is going on. */
  chosen(who: Selector): Promise<NodeHandle[]>
  /** Those that are named; when nobody is, those of which this holds. */
  namedOr(who: Selector | undefined, holds: (n: NodeHandle) => boolean): NodeHandle[]
  leader(group: GroupName): {node: NodeHandle; term: number} | undefined
  /** `No leader of __raft_metadata/0 for 30 s: …` */
  leaderless(): string
  /** Too few voters run to elect a leader. */
  readonly hasLostQuorum: boolean
  /** Names a wait, so that an action that takes long can report what it is waiting for. */
  waitingFor<T>(what: string, work: Promise<T>): Promise<T>
  /** Waits for a fact about this cluster; undefined when it did not come in time. */
  until<T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined>
  /** Starts a node's process; settles with its first word. */
  boot(n: NodeHandle, how?: {dieAt: string; by: string}): Promise<ReadyLine>
  /** The specification has other nodes: handles and links follow it. */
  membersChanged(): Promise<void>
  inTurn<T>(run: () => Promise<T>): Promise<T>
  /** An order of its own: it waits for its turn. */
  act(action: Action, by: Requester, report: Order['report'], signal?: AbortSignal): Promise<Outcome>
  /** As a part of the order that has its turn now. */
  alsoDo(action: Action, order: Order): Promise<Outcome>
}

/** What was done to one node. */
export interface Effect {
  effect: NodeEffect
  facts: Fact[]
}

/** Does the same to several nodes at once. */
export async function onEach(who: readonly NodeHandle[], run: (n: NodeHandle) => Promise<Effect>): Promise<Outcome> {
  const all = await allDone(who.map(run))
  return {did: all.map(a => a.effect), facts: all.flatMap(a => a.facts)}
}

/** Ends when all of them have, also when one fails: the order that follows finds nothing under way. */
export async function allDone<T>(works: ReadonlyArray<Promise<T>>): Promise<T[]> {
  await Promise.allSettled(works)
  return Promise.all(works)
}

/** Nothing was done: it is in that state. */
export function alreadyThere({config: {node}, state}: NodeHandle): Effect {
  return {effect: {node, outcome: 'unchanged', effect: `already ${state}`}, facts: [{fact: 'already', node, state}]}
}

/** How its process is named in facts: by its pid, or by its address when the lab did not start it. */
export function processOf({id, label}: NodeHandle): {pid: number} | {address: string} {
  return id ? {pid: id.pid} : {address: label}
}
