import type {Readable} from 'node:stream'
import type {ExecVerb} from '../contracts/attached.ts'
import type {EngineContract, EngineName, EngineOptions, EnginePorts} from '../contracts/engine.ts'
import type {InsideOrder, InsideResponses} from '../contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../contracts/node-config.ts'
import type {MembersOrder} from '../contracts/node-control.ts'
import type {GroupChange, NodeLive} from '../contracts/node-state.ts'
import type {NodeReading} from '../contracts/supervisor-protocol.ts'
import type {Ended} from './attached/command.ts'
import type {Definition} from './defined/definition.ts'

/**
 * What a node runs. Supervisor, checks, dashboard and reports use engines only through this interface; a new one
 * is written against api.ts. An engine stores nothing about a cluster: what it needs is passed to it.
 */
export interface Engine {
  readonly name: EngineName
  readonly contract: EngineContract
  readonly ports: EnginePorts
  /** Absent for the embedded broker, which is controlled from within. */
  readonly definition?: Definition
  /** What is installed and what is missing. Uses no network, and starts nothing that lasts. */
  availability(options: EngineOptions): Promise<Availability>
  /**
   * Called before each start of a node: puts into its data directory what the node needs, if there is nothing but
   * `node.json`. Files that are lost later are not made again.
   */
  prepare(node: NodeConfig, cluster: EngineCluster): void | Promise<void>
  /** Called before each start: writes the node's configuration next to its data, and says how to start the process. */
  launch(node: NodeConfig, cluster: EngineCluster): Promise<NodeLaunch>
  /** Watches one process of a node, from its start to its end. */
  attend(node: NodeConfig, incarnation: ProcessIncarnation, cluster: EngineCluster): IncarnationMonitor
}

/**
 * For nodes that the lab did not start: they are not prepared or launched, and the user's own commands do everything
 * that is done to them.
 */
export interface AttachedEngine {
  readonly name: 'attached'
  /** Watches one process of a node, from the first answer of its broker to the last. */
  attend(node: NodeConfig, incarnation: Incarnation, cluster: EngineCluster): AttachedMonitor
  /** Runs the command for a verb; rejects when there is none. The result says how it ended, even if it failed. */
  order(
    verb: ExecVerb,
    node: NodeConfig,
    cluster: EngineCluster,
    o: {dir?: string; signal?: AbortSignal},
  ): Promise<Ended & {command: string}>
}

/** What an engine needs to know of the cluster. */
export interface EngineCluster {
  dir: string
  plant?: string
  options: EngineOptions
  /** Present if `dir` is deleted when the cluster ends. `logDir` then keeps the nodes' logs of a failure. */
  temporary?: {logDir?: string}
}

/** How to start a node's process. */
export interface NodeLaunch {
  command: string
  args: string[]
  /** Environment variables, in addition to those that every node gets. */
  env?: Record<string, string>
  /** True for programs that do not end by themselves when their supervisor dies: a guard process ends them. */
  guarded: boolean
  /** True for a script that may start the program as its child: then both get every signal. */
  launcher?: boolean
  /** The command as an error shows it. */
  shown?: string
}

/** One process of a node, as its watcher sees it. */
export interface Incarnation {
  /** 0: not known, or not on this machine. */
  pid: number
  logFile: string
  /** Where its lines begin in the log. */
  logFrom: number
  /** Is it known to be paused? Then silence does not mean its end. */
  held?(): boolean
  /** Reports the node's state. */
  took(live: NodeLive): void
  /** Reports a change of one group. */
  changed(change: GroupChange): void
  /** Reports why the state cannot be read; undefined when it can be again. */
  stateFailed?(error: StateError | undefined): void
}

export interface StateError {
  message: string
  /** The engine file is wrong, so waiting does not help. */
  isMistake: boolean
}

/** A process that the lab has started. */
export interface ProcessIncarnation extends Incarnation {
  /** What it writes to descriptor 3. */
  says: Readable
}

export interface IncarnationMonitor {
  /** The id of this life, where the lab gives it: known before the first word, and of one that dies without any. */
  readonly incarnation?: string
  /** Where the state comes from. */
  readonly source: NodeReading['source']
  /** Its first line; undefined when the process ended, or the line cannot be understood. */
  readonly ready: Promise<ReadyLine | undefined>
  /** Begins to watch. Settles with the first state, or when there will be none. Called once, after `ready`. */
  watch(): Promise<void>
  /** The current state; undefined when it did not come in time. */
  ask(withinMs: number): Promise<NodeLive | undefined>
  /** What its log says, for nodes that report their recovery nowhere else. */
  told?(): NodeReading['told']
  /**
   * Injects a fault into the node; settles to what the node measured. Absent: this engine cannot do that. Rejects with
   * the node's own error, or when it does not answer in time.
   */
  inject?<O extends InsideOrder>(order: O, withinMs: number): Promise<InsideResponses[O['call']]>
  /** Sends an order about the members. Absent: this engine cannot do that. Rejects like `inject`. */
  members?(order: MembersOrder, withinMs: number): Promise<void>
  /** The process has ended. */
  close(): void
}

export interface AttachedMonitor extends IncarnationMonitor {
  /** Settles when the process has ended, to how that was seen. */
  readonly gone: Promise<string>
}

export interface Availability {
  name: EngineName
  available: boolean
  /** What was found: version and place. */
  found: string
  /** What is missing, and how to get it; empty when everything is there. */
  missing: string
  next?: string
}
