import type {Readable} from 'node:stream'
import type {ExecVerb} from '../base/contracts/attached.ts'
import type {EngineContract, EngineName, EngineOptions, EnginePorts} from '../base/contracts/engine.ts'
import type {InsideRequest} from '../base/contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../base/contracts/node-config.ts'
import type {GroupChange, NodeLive} from '../base/contracts/node-state.ts'
import type {Rebuild} from '../base/contracts/rebuild.ts'
import type {Program, ReusableProcess} from '../base/contracts/reusable-process.ts'
import type {NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import type {Mechanism} from '../disk/power-loss/undo/mechanism.ts'
import type {TracerWatch} from '../disk/tracer/tracer-watch.ts'
import type {EngineNode, PowerLoss, Repair} from './api.ts'
import type {CommandResult} from './attached/command.ts'
import type {Definition, ListingRepair, Relisted} from './defined/definition.ts'

/**
 * The supervisor's interface to a broker; a new engine is written against api.ts instead. An engine keeps no state
 * about a cluster.
 */
export interface Engine {
  readonly name: EngineName
  readonly contract: EngineContract
  readonly ports: EnginePorts
  /** The ports other than the client port, by name and relative to it. */
  readonly portOffsets?: Readonly<Record<string, number>>
  /** Its nodes' connections to each other are intercepted, if the machine allows that. */
  readonly intercepts?: boolean
  readonly definition: Definition
  /** The folder of the broker's files within a node's directory: `data`, or `.` for that directory itself. */
  readonly dataFolder: string
  /** Whether the broker is installed. Uses no network, and leaves no process running. */
  availability(options: EngineOptions): Promise<Availability>
  /**
   * Called before each start: formats a data directory that holds nothing but `node.json`. Files that are lost later
   * are not recreated.
   */
  prepare(node: NodeConfig, cluster: EngineCluster): void | Promise<void>
  /** Called before each start: writes the node's configuration next to its data, and returns the command. */
  launch(node: NodeConfig, cluster: EngineCluster): Promise<NodeLaunch>
  /** Like `launch`, for the definition's `alone`. Undefined: the node cannot start alone on its disk. */
  loneLaunch?(node: EngineNode<string>): Promise<NodeLaunch | undefined>
  /** Monitors one incarnation of a node until it exits. */
  monitor(node: NodeConfig, incarnation: ProcessIncarnation, cluster: EngineCluster): IncarnationMonitor
  /** Has a running node inject a fault into itself. Rejects with the node's error, or on a timeout. */
  inject<Request extends InsideRequest>(
    node: NodeConfig,
    request: Request,
    cluster: EngineCluster,
  ): Promise<Measured[Request['call']]>
  /** The power loss of the definition's `simulatedDisk`. */
  losePower?(node: NodeConfig, options: {seed: string; all: boolean}, cluster: EngineCluster): PowerLoss
  /** An engine has at most one of these two. With neither, its nodes cannot be changed. */
  membership?(cluster: EngineCluster): EngineMembership
  reconfiguration?(cluster: EngineCluster): EngineReconfiguration
  repair?(cluster: EngineCluster): EngineRepair
  transfer?(cluster: EngineCluster): EngineTransfer
}

/** `transferLeadership` of api.ts, with node numbers and a time limit. */
export type EngineTransfer = (from: NodeConfig, transfer: {to: NodeId; group: GroupName}) => Promise<unknown>

/** `Repair` of api.ts, for a node's configuration. */
export interface EngineRepair {
  listing(node: NodeConfig, context: ListingRepair): Promise<Relisted | undefined>
  findDamage(node: NodeConfig): ReturnType<Repair['findDamage']>
  bytesOf(node: NodeConfig, group: GroupName): number
  reset(node: NodeConfig, replica: Rebuild, options: Parameters<Repair['reset']>[2]): void
}

/** What a node measures after it has injected a fault. */
export interface Measured {
  disk: {freeBytes: number; syncMs?: number; heldSyncs?: number}
  clock: {wallMs: number}
  point: unknown
}

/** `Reconfiguration` of api.ts, with node numbers and time limits. */
export interface EngineReconfiguration {
  updatePeers(node: NodeConfig): Promise<unknown>
  /** Of every group that the node leads. */
  transferLeadership(node: NodeConfig): Promise<unknown>
  admit(via: NodeConfig, node: NodeId): Promise<unknown>
  retire(via: NodeConfig, node: NodeId, options: {returns: boolean}): Promise<unknown>
  prepareRebuild(node: NodeConfig, replicas: readonly Rebuild[]): void
}

/** `Membership` of api.ts, with node numbers and time limits. Each request goes to the node `via`. */
export interface EngineMembership {
  readonly staticQuorum: boolean
  list(via: NodeConfig): Promise<NodeId[]>
  add?(via: NodeConfig, node: NodeId): Promise<unknown>
  remove(via: NodeConfig, node: NodeId): Promise<unknown>
  move?(via: NodeConfig, replica: ReplicaMove): Promise<unknown>
}

export interface ReplicaMove {
  group: GroupName
  from: NodeId
  to: NodeId
}

/** For nodes that chronik did not start. All actions on them run the user's own commands. */
export interface AttachedEngine {
  readonly name: 'attached'
  /** Monitors one incarnation of a node, from its broker's first response to its last. */
  monitor(node: NodeConfig, incarnation: Incarnation, cluster: EngineCluster): AttachedMonitor
  /** Runs the command for a verb; rejects if there is none. A failed command still resolves. */
  run(
    verb: ExecVerb,
    node: NodeConfig,
    cluster: EngineCluster,
    o: {dir?: string; signal?: AbortSignal},
  ): Promise<CommandResult & {command: string}>
}

/** What an engine needs to know of the cluster. */
export interface EngineCluster {
  dir: string
  plant?: string
  options: EngineOptions
  /** Present if `dir` is deleted when the cluster ends. `logDir` then keeps the nodes' logs of a failure. */
  temporary?: {logDir?: string; traced?: boolean}
  /** The routes for intercepted connections. Absent: the nodes are not started by a supervisor. */
  routesFile?: string
}

/** How to start a node's process. */
export interface NodeLaunch {
  command: string
  args: string[]
  /** The working directory. Default: that of the cluster. */
  cwd?: string
  /** Environment variables, in addition to those that every node gets. */
  env?: Record<string, string>
  /** True for programs that do not exit when their supervisor dies: a guard process kills them. */
  guarded: boolean
  /** True for a script that may start the program as its child: then both get every signal. */
  launcher?: boolean
  /** Says whether a tracer that the command starts has died. */
  tracer?: TracerWatch
  /** The command as an error shows it. */
  shown?: string
  /** Absent: the engine does not need it. */
  interception?: Interception
  /** Present if the node runs in a process that outlasts it. This starts such a process with the command. */
  startReusable?(program: Program): Promise<ReusableProcess>
}

/**
 * How a node's connections to the bound ports of its peers are intercepted, or why they are not. `peerPorts`: those
 * ports that its command or configuration names nevertheless.
 */
export type Interception = {mechanism: Mechanism} | {whyNot: string; peerPorts: number[]}

/** One process of a node, as its monitor sees it. */
export interface Incarnation {
  /** 0: not known, or not on this machine. */
  pid: number
  logFile: string
  /** Where its lines begin in the log. */
  logFrom: number
  /** A node that is known to be paused does not count as down when it stops responding. */
  isPaused?(): boolean
  /** True while no message of a peer can have reached the process. */
  hasHeardNoPeer?(): boolean
  /** Reports the node's state. */
  reportState(live: NodeLive): void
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

/** A process that chronik has started. */
export interface ProcessIncarnation extends Incarnation {
  /** Its file descriptor 3. Absent: the guard process uses that. */
  pipe?: Readable
}

export interface IncarnationMonitor {
  /** Set where chronik assigns the incarnation id, so that it is known even if the process never responds. */
  readonly incarnation?: string
  /** Where the state comes from. */
  readonly source: NodeReading['source']
  /** Undefined if the process exited first, or its line cannot be parsed. */
  readonly ready: Promise<ReadyLine | undefined>
  /** Starts monitoring. Resolves with the first state, or when there will be none. Called once, after `ready`. */
  watch(): Promise<void>
  /** The current state; undefined on a timeout. */
  ask(withinMs: number): Promise<NodeLive | undefined>
  /** The process may have printed something. */
  readOutput?(): void
  /** For nodes that report their recovery only in their log. */
  loggedState?(): NodeReading['told']
  /** The process has exited. */
  close(): void
}

export interface AttachedMonitor extends IncarnationMonitor {
  /** Resolves when the process is down, with the evidence for that. */
  readonly gone: Promise<string>
}

export interface Availability {
  name: EngineName
  available: boolean
  /** The version and location. */
  found: string
  /** What is missing, and how to get it; empty if nothing is. */
  missing: string
  next?: string
}
