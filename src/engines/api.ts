/**
 * `chronik/engine`: describes a broker to chronik. An engine file is a module whose default export is made by
 * `defineEngine`; `chronik verify recovery --engine ./mine.ts` tests that broker.
 */

import type {Readable} from 'node:stream'
import type {KAFKA_FEATURES} from '../base/contracts/capabilities.ts'
import type {
  BrokerRules,
  EngineContract,
  EngineOptions,
  EngineRules,
  FsyncSetting,
  REPORTS,
  SafeSetting,
} from '../base/contracts/engine.ts'
import type {FirstMembers} from '../base/contracts/first-members.ts'
import type {GeneratedCalls} from '../base/contracts/generated-calls.ts'
import type {DiskFaults} from '../base/contracts/inside.ts'
import type {ProcessRole} from '../base/contracts/layout.ts'
import type {Broker, LogAddress, LogClient} from '../base/contracts/log-client.ts'
import type {RecoveredLog} from '../base/contracts/lone-node.ts'
import type {NodeSettings} from '../base/contracts/node-config.ts'
import type {
  GroupChange,
  GroupState,
  LoggedState,
  LogLine,
  NodeLive,
  PartitionState,
  RoleWord,
} from '../base/contracts/node-state.ts'
import type {Rebuild} from '../base/contracts/rebuild.ts'
import type {ClusterSecurity, FirstUser} from '../base/contracts/security.ts'
import type {CrashPoint} from '../base/io/crash-points.ts'
import type {PowerLoss} from '../disk/power-loss/lossy/power-loss.ts'
import type {TopicSeen} from '../protocol/client/agreed-topics.ts'
import type {WorkloadClients} from '../workloads/client-interfaces.ts'
import type {BrokerId, DiskState} from './disk/api.ts'

export {NODE_NUMBER_MAX} from '../base/contracts/first-members.ts'
export * from '../base/contracts/generated-calls.ts'
export type * from '../base/contracts/log-client.ts'
export {DEFAULT_SETTINGS} from '../base/contracts/node-config.ts'
export type * from '../workloads/client-interfaces.ts'
export type * from './disk/api.ts'
export {cacheDir, isOlder} from './releases.ts'
export type {
  BrokerRules,
  CrashPoint,
  DiskFaults,
  EngineContract,
  EngineOptions,
  EngineRules,
  FsyncSetting,
  GroupChange,
  GroupState,
  LogLine,
  NodeSettings,
  PowerLoss,
  ProcessRole,
  Rebuild,
  RecoveredLog,
  SafeSetting,
}
export type Role = RoleWord
export type TopicMetadata = TopicSeen
/** What a node's output says about its recovery, with the position of each line. */
export type LoggedRecovery = LoggedState

/** Converts to `host:port` in a template string or a command. */
export interface Address {
  readonly host: string
  readonly port: number
  toString(): string
}

/** `client` is for clients and `peer` for the other nodes. `EngineDefinition.ports` adds further names. */
export type Addresses<Port extends string = never> = Readonly<Record<'client' | 'peer' | Port, Address>>

export interface Member<Port extends string = never> {
  /** 1 for the node that chronik calls n1. */
  readonly number: number
  /** The same as `number`, unless the engine defines `nodeId`. */
  readonly id: BrokerId
  /** Both, unless the cluster has separate controllers, or the node was added to a static quorum. */
  readonly roles: readonly ProcessRole[]
  /**
   * The addresses that the node binds to. On Linux, other nodes can connect there too: chronik sends their connections
   * through its proxies.
   */
  readonly listen: Addresses<Port>
  /** The addresses of the proxies: for clients, and for nodes whose connections cannot be intercepted. */
  readonly advertise: Addresses<Port>
  /** 32 hex digits. An emptied disk gets a new one, which the other nodes learn only from `cluster replace`. */
  readonly directoryId: string
}

export interface EngineNode<Port extends string = never> extends Member<Port> {
  /** The data directory. A power loss affects only the files in it. */
  readonly dir: string
  /** The file that holds the text of `EngineDefinition.config`. */
  readonly configFile: string
  /** The directory that holds `EngineDefinition.files`. */
  readonly configDir: string
  /** The other nodes. */
  readonly peers: ReadonlyArray<Member<Port>>
  /** All nodes, including this one, by number. */
  readonly members: ReadonlyArray<Member<Port>>
  /** Its disk comes from `cluster add` or `replace`, so it joins a cluster that exists. */
  readonly isAdded: boolean
  /** Its cluster is removed at the end of a run. */
  readonly isTemporary?: boolean
  /** 32 hex digits. */
  readonly clusterId: string
  /** 64 hex digits that all nodes share, for example to authenticate each other. */
  readonly secret: string
  /** The voters and observers with which the cluster was created. */
  readonly firstMembers: FirstMembers
  /**
   * Paths for Unix sockets. `control` is for the engine's own requests to the node. With the `peerProtocol` `chronik`,
   * the node listens for clients at `client`, and reaches each peer at `peers[number]`, unless the links are direct.
   */
  readonly sockets: {control: string; client?: string; peers: Readonly<Record<number, string>>}
  /** chronik's own settings, such as `default.replication.factor`. */
  readonly settings: NodeSettings
  /** The options that the cluster was created with; see `EngineDefinition.accepts`. */
  readonly options: EngineOptions
  /** From `--security`: what the client port must require. chronik's clients log in as `ownUser`, with SASL/PLAIN. */
  readonly security?: ClusterSecurity & {ownUser: FirstUser}
  /** One of `crashPoints`, which must be armed from the start of this process. */
  readonly crashAt?: string
  /** From `--plant`: the name of one of `plants`. */
  readonly plant?: string
  /** With `simulatedDisk` and `--disk lossy`: a directory in which the node records what it has not fsynced. */
  readonly unsyncedDir?: string
}

/** A node's state in a Raft group. */
export interface RaftState {
  /** `leader`, `follower`, `candidate` or `pre-candidate`. */
  role: Role
  /** Raft's `currentTerm`, not the term of the last entry. Once the node has acted on it, it must survive a restart. */
  term: number
  /** Without it, catching up is not checked, and a wait for a node ends once that follows the leader. */
  commit?: number
  /** Default: `commit`. It is ignored without `commit`. */
  applied?: number
  /** The index of the last entry in its log. Without it, `cluster status` shows no lag. */
  lastIndex?: number
  /** `null`: it has not voted in this term. Leave it out if the broker does not report votes. */
  vote?: BrokerId | null
  /** `null`: it knows no leader. Default: the node that reported being leader in this term. */
  leader?: BrokerId | null
}

/** What a line of a node's output says that it has recovered. */
export type RecoveredValues = Pick<RaftState, 'term' | 'vote' | 'commit' | 'lastIndex'>

/** A partition that a node holds, as that node sees it. */
export interface PartitionReplica extends LogAddress {
  leader: BrokerId | null
  replicas: readonly BrokerId[]
  /** The replicas that keep up with the leader. A follower need only list itself: the leader's report adds the rest. */
  inSync: readonly BrokerId[]
  /** The offset after the last committed record on this node. */
  end?: number
  /** If the partition is a Raft group. The checks of terms, votes and commit indexes then cover it. */
  raft?: RaftState
  /** Names that group, if a partition can get a new one whose terms start again, as after a deletion of its topic. */
  raftId?: string
}

export type KafkaFeature = (typeof KAFKA_FEATURES)[number]

/** What the broker promises for an acknowledged record. Only a loss that breaks this promise fails a run. */
export interface Durability {
  /** `in-page-cache`: the replicas have written it without fsync, so it may be lost if they lose power together. */
  acknowledged: 'fsynced' | 'in-page-cache'
  /** The replicas that have it. `isr`: all in-sync replicas, and at least min.insync.replicas. Default: `majority`. */
  replicas?: 'majority' | 'isr'
  /** The same as `acknowledged`, for the creation of a topic, and for terms and votes. Default: `fsynced`. */
  metadata?: 'fsynced' | 'in-page-cache'
  /** From this release on, terms and votes are fsynced although `metadata` is `in-page-cache`. */
  fsyncsVotesSince?: string
  /** The setting that changes `in-page-cache` to `fsynced`. */
  fsyncSetting?: FsyncSetting
  /** Suites warn when one of these has another value, and `verify durability` tries the safe one after a loss. */
  safeSettings?: readonly SafeSetting[]
}

type Awaitable<T> = T | Promise<T>

/** A `ClientFactory` that also gets each broker's further ports, and the options of the cluster. */
export type EngineClientFactory<Client, Port extends string = never> = (
  brokers: ReadonlyArray<Broker & {ports: Readonly<Record<Port, number>>}>,
  cluster: {options: EngineOptions},
) => Awaitable<Client>

type ClientOf<Name extends keyof WorkloadClients> = Awaited<ReturnType<Required<WorkloadClients>[Name]>>

/** `via` is a running broker to send the request to: the metadata leader, if that is one. */
export interface MembershipCall<Port extends string = never> {
  via: EngineNode<Port>
  signal: AbortSignal
}

/**
 * Requests that change the nodes of a cluster. chronik decides what is safe, starts and stops the nodes, and watches
 * the replicas. It repeats a request that throws or has no visible effect, so each must be safe to repeat.
 */
export interface Membership<Port extends string = never> {
  /** The voters never change: an added node is only a broker, and a voter cannot be removed. */
  staticQuorum?: boolean
  /** The nodes that have joined. Those that are down may be left out, unless there is an `add`. */
  list(call: MembershipCall<Port>): Awaitable<readonly BrokerId[]>
  /**
   * Announces a node before it starts with an empty disk. With it, a node that is replaced is removed and added again.
   * Leave it out if nodes join by themselves.
   */
  add?(node: Member<Port>, call: MembershipCall<Port>): Awaitable<unknown>
  /** Removes a node that is down and has no replicas. It succeeds if the node has been removed already. */
  remove(node: Member<Port>, call: MembershipCall<Port>): Awaitable<unknown>
  /**
   * Begins to move one replica, and keeps the old copy until the new one is complete. It must change nothing while the
   * partition is moving, or if `from` has no replica. Leave it out if every node holds all data.
   */
  move?(replica: LogAddress & {from: Member<Port>; to: Member<Port>}, call: MembershipCall<Port>): Awaitable<unknown>
}

/**
 * For a broker that changes its Raft configurations and moves replicas by itself. chronik follows each change in the
 * reports `partition-raft` and `raft-members`.
 */
export interface Reconfiguration<Port extends string = never> {
  /** Tells a running node that `node.peers` has changed. */
  updatePeers(node: EngineNode<Port>, options: {signal: AbortSignal}): Awaitable<unknown>
  /** Adds a node with its `directoryId`. The broker must refuse that node on any other disk. */
  admit(node: Member<Port>, call: MembershipCall<Port>): Awaitable<unknown>
  /** Takes a node out of all groups. With `returns`, it gets its replicas back when it is admitted again. */
  retire(node: Member<Port>, call: MembershipCall<Port> & {returns: boolean}): Awaitable<unknown>
  /** Prepares the empty disk of a replaced node, so that each replica votes only once it has been rebuilt. */
  prepareRebuild(node: EngineNode<Port>, replicas: readonly Rebuild[]): void
}

/**
 * A request to a leader. `to` and `group` are absent only with `reconfiguration`, for a node that is about to leave.
 * That node must transfer all its leaderships before the call returns.
 */
export interface Transfer<Port extends string = never> {
  /** The successor. A program that chooses one itself may ignore it. */
  to?: Member<Port>
  /** The metadata group or a partition, as `topic/partition`. */
  group?: string
  signal: AbortSignal
}

/** Places in the program's code at which it kills itself with SIGKILL, if that place is armed. */
export interface CrashPoints<Port extends string = never> {
  /** A name consists of letters, digits, `.`, `_` and `-`. */
  points: readonly CrashPoint[]
  /** Arms one point of a running node, or none. A node that is down gets the point as `node.crashAt` instead. */
  arm(node: EngineNode<Port>, name: string | undefined, options: {signal: AbortSignal}): Awaitable<unknown>
}

/** For a program that wraps its own file operations. chronik then needs no tracer for them, which macOS lacks. */
export interface SimulatedDisk<Port extends string = never> {
  /**
   * Replaces the faults of a running node's disk: `roomBytes`, `eio`, `syncDelayMs` and `holdsSyncs`. It returns what
   * the node measures afterwards, which confirms them. `heldSyncs` is the number of fsyncs that are waiting; chronik
   * repeats the call until there is one.
   */
  setFaults(
    node: EngineNode<Port>,
    faults: DiskFaults,
    options: {signal: AbortSignal},
  ): Awaitable<{freeBytes: number; syncMs?: number; heldSyncs?: number}>
  /** After a kill, reverts what `node.unsyncedDir` lists: `all` of it, or a part that depends only on `seed`. */
  losePower(node: EngineNode<Port>, options: {seed: string; all: boolean}): PowerLoss
}

/** The file operations of `chronik repair`. chronik stops the node, asks the other replicas, and starts it again. */
export interface Repair<Port extends string = never> {
  /** The damage in the files of a stopped node, by Raft group. Paths are relative to `node.dir`. */
  findDamage(node: EngineNode<Port>): ReadonlyArray<{group: string; file: string; at: number; why: string}>
  /** The size of a group's files. They are kept, so the rebuilt replica needs as much room again. */
  bytesOf(node: EngineNode<Port>, group: string): number
  /** Moves a group's files to `backupDir`, and leaves a replica that votes only once it has been rebuilt. */
  reset(node: EngineNode<Port>, replica: Rebuild, options: {backupDir: string; damagedFiles: readonly string[]}): void
}

/** A deliberate change of the program, which shows whether the checks can fail. */
export interface Plant {
  name: string
  /** What it changes, in a sentence. */
  change: string
  /** A short alias, such as `R01`. */
  id?: string
  /** The check that is expected to fail. */
  caughtBy?: string
  /** It is no bug, so no check may fail. Only the self-test uses it, with these values for `--set`. */
  harmless?: boolean
  settings?: Record<string, number | string>
}

/** How to start and read a node while its peers are down. */
export interface LoneNode<Port extends string = never> {
  /** Default: the usual command. Undefined: the node cannot start alone on what `node.dir` holds. */
  command?(node: EngineNode<Port>): Awaitable<ReadonlyArray<string | number | Address> | undefined>
  /**
   * Returns what the node has recovered. It is called again while it throws, which it must do until the recovery is
   * complete. `output` returns what the node has printed so far.
   */
  read(node: EngineNode<Port>, options: {signal: AbortSignal; output(): string}): Awaitable<readonly RecoveredLog[]>
}

export interface EngineDefinition<Port extends string = never> {
  /**
   * The program and its arguments. It must stay in the foreground. No shell is involved; a word that starts with `./`
   * or `../` is relative to the engine file.
   */
  command(node: EngineNode<Port>): Awaitable<ReadonlyArray<string | number | Address>>
  /** Where a write is when the program acknowledges it. */
  durability: Durability

  /** Limits and permitted behaviour. By default, `leaderWithinMs` is 30,000, and `leadsWithoutQuorum` is true. */
  rules?: Partial<BrokerRules>
  /** Three clusters fit on two CPUs, so `explore` runs more of them in parallel. */
  lightweight?: boolean
  /** The name of the Raft group that `state` reports, as `topic/partition`. Default: `__metadata/0`. */
  metadataGroup?: string
  /**
   * The most nodes that a cluster can have (9). Use 1 for a broker that does not replicate. With `reconfiguration`, up
   * to 51: a cluster of more than 9 has observers, see `node.firstMembers`.
   */
  maxNodes?: number
  /** The fewest (1). */
  minNodes?: number
  /**
   * Enables `--controllers`, which gives each node one of its `roles`. A broker then listens on `client`, and reports
   * its state as a follower without a vote. A controller listens on `peer`.
   */
  separateControllers?: boolean
  /** Enables `cluster add`, `remove` and `replace`. */
  membership?: Membership<NoInfer<Port>>
  /** In place of `membership`, for a broker that moves replicas by itself. */
  reconfiguration?: Reconfiguration<NoInfer<Port>>
  /**
   * Enables the fault `transfer`. It asks a running node to give up its leadership, and returns once the node has
   * accepted that, without waiting for the election. It throws the node's reason for a refusal.
   */
  transferLeadership?(node: EngineNode<Port>, transfer: Transfer<NoInfer<Port>>): Awaitable<unknown>
  /** The broker's own id for node 1, 2, …, as it appears in votes and in Kafka's Metadata. */
  nodeId?(number: number): BrokerId
  /** The names of further ports, such as `['http']`. */
  ports?: readonly Port[]
  /**
   * False: connections between nodes are not intercepted, so nodes on plain disks run without chronik's tracer or
   * library, for example under a debugger. Network faults then need `advertise`, clock faults need `setClock`, and
   * tests run in real time.
   */
  intercept?: boolean
  /**
   * True: tests may skip the time in which all nodes and clients are idle, such as an election timeout. That is safe
   * unless the program or its clients read the times of files, or wait for a process that chronik has not started.
   */
  skipsIdleTime?: boolean
  /**
   * The program is a single process, and exits when its standard input closes. It then runs without the guard process
   * that kills a node whose supervisor has died.
   */
  exitsWithStdin?: boolean
  /**
   * The working directory, which must exist. Return `node.dir` for a program that stores its data there. A relative
   * path is relative to the engine file. Default: the cluster's directory, which all nodes share.
   */
  cwd?(node: EngineNode<Port>): string
  /** Environment variables, in addition to PATH, HOME, TMPDIR, TZ and the locale. */
  env?(node: EngineNode<Port>): Record<string, string | number | Address>
  /** The text of `node.configFile`, written before every start. */
  config?(node: EngineNode<Port>): string
  /** Further files by name, written to `node.configDir` before every start. */
  files?(node: EngineNode<Port>): Record<string, string>
  /** Initialises the empty `node.dir`, before the first start and after a wipe. */
  format?(node: EngineNode<Port>): Awaitable<unknown>
  /**
   * Polled until it returns true, for at most a minute; an exception counts as false. It must not wait for a quorum.
   * Default: the client port accepts connections.
   */
  ready?(node: EngineNode<Port>, options: {signal: AbortSignal}): Awaitable<boolean>
  /**
   * The node's state in the Raft group of the cluster's metadata. Polled while the node runs; an exception counts as no
   * response, and does not delay the start. Adds the checks of elections and terms.
   */
  state?(node: EngineNode<Port>, options: {signal: AbortSignal}): Awaitable<RaftState>
  /**
   * For a program whose `state` needs a quorum, and which prints what it has recovered. It gets each line of the
   * output. A process's first result counts as its recovered state; a later one of the same term can add the vote.
   */
  recovered?(line: string): RecoveredValues | undefined
  /**
   * Polled in place of `state`, for a program that shows no term: whether the node considers itself the leader.
   * Default: the leader is inferred from the traffic between the nodes.
   */
  isLeader?(node: EngineNode<Port>, options: {signal: AbortSignal}): Awaitable<boolean>
  /**
   * Polled in place of Kafka's Metadata, for an engine with its own `client`. Adds partition leaders and ISRs. Without
   * it, commands use only partition 0 of a topic that they did not create.
   */
  partitions?(node: EngineNode<Port>, options: {signal: AbortSignal}): Awaitable<readonly PartitionReplica[]>
  /**
   * Reads a data directory or a copy of one, synchronously, and throws if it cannot be decoded. Adds `hardstate`,
   * the `wal` commands and the checks of disks. In place of a function, it can name one of chronik's own readers:
   * `'hashicorp-raft'` or `'etcd-wal'` for the files of those libraries, `'kafka'`, `'nats'` or `'rabbitmq'` for the
   * data directories of those brokers, or `'chronik-wal'` for the WAL of the embedded broker.
   */
  disk?: string | ((dir: string) => DiskState)
  /** Lets `verify crash-points` check most crash states on one node, without an election. */
  alone?: LoneNode<NoInfer<Port>>
  /** Glob patterns, relative to `node.dir`, of the files that suites may truncate, corrupt or delete. */
  damage?: readonly string[]
  /**
   * Values for `options.properties` that make segment rolls, snapshots, compaction and retention frequent.
   * `verify crash-points` uses them, unless `--set` gives others.
   */
  maintenanceSettings?: Readonly<Record<string, string>>
  /**
   * For each name in `options.properties`, the values that make rare work frequent. With any combination of them, the
   * cluster must keep serving and keep its promise. `explore` draws from them. Default: `maintenanceSettings`.
   */
  variedSettings?(options: EngineOptions): Awaitable<Readonly<Record<string, readonly string[]>>>
  /** A client for a log with a protocol other than Kafka's. */
  client?: EngineClientFactory<LogClient, NoInfer<Port>>
  /**
   * Clients for further workloads. A broker with Kafka's protocol needs none. One without a log has `kv` or `queue` in
   * place of `client`.
   */
  workloads?: {[Name in keyof WorkloadClients]: EngineClientFactory<ClientOf<Name>, NoInfer<Port>>}
  /** Enables `verify restart`. It is loaded when that suite begins. */
  // biome-ignore lint/suspicious/noExplicitAny: only the engine uses its client
  generatedCalls?(options: EngineOptions): Awaitable<GeneratedCalls<any, EngineNode<NoInfer<Port>>>>
  /** Features that suites must not use although ApiVersions lists them, each with the reason for the report. */
  unsupported?: Partial<Record<KafkaFeature, string>>

  /** Enables `kill --at NAME`. Without it, the crash points are the file operations on `--disk lossy`. */
  crashPoints?: CrashPoints<NoInfer<Port>>
  /** Injects disk faults and power losses in place of chronik's tracer. */
  simulatedDisk?: SimulatedDisk<NoInfer<Port>>
  /** Shifts a running node's wall clock in place of chronik's tracer, and returns what that clock then reads. */
  setClock?(node: EngineNode<Port>, offsetMs: number, options: {signal: AbortSignal}): Awaitable<{wallMs: number}>
  /** Enables `chronik repair`, which rebuilds damaged replicas. It needs the report `raft-members`. */
  repair?: Repair<NoInfer<Port>>
  /** Enables `--plant`, which sets `node.plant`. */
  plants?(): Awaitable<readonly Plant[]>

  /**
   * What fills `node.options`: `--binary`, `--kafka-home`, `--set` for `properties`, `NAME@VERSION` for `release`.
   * `security` enables `--security`. `settings`: the broker applies all of `node.settings`, so reports list those.
   */
  accepts?: ReadonlyArray<'binary' | 'kafkaHome' | 'properties' | 'release' | 'security' | 'settings'>
  /** The release that `install` fetches by default. `verify durability` tries it if an older one loses data. */
  latestRelease?: string
  /** The release that these options select, for reports. Default: `options.release`. */
  release?(options: EngineOptions): Awaitable<string>
  /**
   * Turns `--set` and `--config` into `options.properties`, and throws for a setting that it cannot apply. Without it,
   * `--config` is refused, and every name that is not one of chronik's settings becomes a property.
   */
  configure?(given: UserSettings): Configuration
  /** Options that apply where no flag is given. They are stored with a new cluster. */
  defaults?(env: Readonly<Record<string, string | undefined>>): EngineOptions
  /** Returns the version and location of the broker, or throws an error that says what is missing. */
  locate?(options: EngineOptions): Awaitable<string>
  /** Run by `chronik engine install`. `home` is where the broker is now; further fields appear in `--json`. */
  install?(context: InstallContext): Awaitable<{home: string}>

  /** For a broker that computes some of its ports from others. */
  portLayout?: PortLayout<NoInfer<Port>>
  /** Replaces `ready` and `state`, for a broker whose state has to be followed in its output. */
  monitor?(node: EngineNode<Port>, process: NodeProcess): NodeMonitor
  /** The capabilities that `monitor` adds by what it reports. Each enables further checks. */
  reports?: ReadonlyArray<(typeof REPORTS)[number]>
}

export interface UserSettings {
  set: Readonly<Record<string, string>>
  file?: {path: string; bytes: Uint8Array}
}

export interface Configuration {
  properties: Record<string, string>
  /** chronik's own settings, such as `timing`. */
  settings?: Record<string, string>
  /** Shown to the user, for example the keys of the file that are not used. */
  notes?: string[]
}

export interface InstallContext {
  options: EngineOptions
  /** Prints a line of progress. */
  log(line: string): void
  /** A one-node cluster with free ports in a temporary directory, for an installer that has to run the broker. */
  scratchNode(): Promise<EngineNode>
}

export interface PortLayout<Port extends string = never> {
  /** The preferred client port of n1, and the distance from one node's to the next. */
  first: number
  step: number
  /** The advertised ports, relative to the client port. */
  offsets: Readonly<Record<'peer' | Port, number>>
  /** How far above an advertised port the node listens. */
  listenOffset: number
  /** Ports that get no proxy. */
  direct?: readonly Port[]
  /**
   * Lets chronik send a request over a link to confirm a network fault. With `chronik`, the protocol of its own broker,
   * the proxies are at `node.sockets`, and `listenOffset` is not used.
   */
  peerProtocol?: 'kafka' | 'http2' | 'chronik'
}

/** One process of a node, as its monitor sees it. */
export interface NodeProcess {
  /** The name of its output file in reports, and the byte at which this process begins there. */
  readonly output: {file: string; from: number}
  /** With `exitsWithStdin`: what the process writes to its file descriptor 3. */
  readonly pipe?: Readable
  /** Reports that the node has started. */
  ready(): void
  /** Reports that it cannot start. chronik ends the process. `isDamaged`: it has refused its files. */
  failed(message: string, options?: {portInUse?: boolean; isDamaged?: boolean}): void
  /** Records a change of role, term or vote as evidence. `votes`: the numbers of the nodes that elected it. */
  changed(state: GroupState, votes?: number[]): void
  /** In place of `changed`, for a change that the node itself has numbered and timed. */
  pushed(change: GroupChange): void
  /** Publishes the result of `NodeMonitor.status`. */
  publish(): void
  /** Sends Kafka's Metadata request to this node. Undefined: no response. */
  metadata(): Promise<{topics: TopicMetadata[]; brokers: number} | undefined>
}

export interface OutputLine extends LogLine {
  /** Without colours or a leading timestamp. */
  text: string
}

export interface NodeStatus {
  /** Nodes are named by their numbers. */
  group?: GroupState
  /** Absent: unknown. */
  topics?: readonly TopicMetadata[]
  /** In place of `topics`: the partitions that the node holds, and its state in those that are Raft groups. */
  replicas?: {partitions: PartitionState[]; groups: GroupState[]}
  /** How many brokers it names to clients. */
  brokers?: number
  /** In place of `group`. */
  isLeader?: boolean
  /** In place of all other fields: the whole state, for a node that also has `pushed` changes. */
  complete?: Omit<NodeLive, 'incarnation'>
}

/** Follows one process of a node. */
export interface NodeMonitor {
  /** Where the state comes from, for reports. */
  readonly source: 'kafka' | 'log' | 'control'
  /** Called for each line of stdout and stderr. */
  output?(line: OutputLine): void
  /** Called once after `ready`. The node counts as up when this resolves. */
  start?(): Promise<void>
  /** Queries the node, before `status` is used as evidence. */
  refresh?(): Promise<void>
  /** In place of `refresh`: only this response counts as evidence. Undefined: there was none in time. */
  query?(withinMs: number): Promise<NodeStatus | undefined>
  /** Undefined: the state is unknown. */
  status(): NodeStatus | undefined
  recovery?(): LoggedRecovery | undefined
  /** The process has exited. */
  close(): void
}

/** Declares an engine. chronik validates the definition when it loads the file. Only `install` may block. */
export function defineEngine<const Port extends string = never>(
  definition: EngineDefinition<Port>,
): EngineDefinition<Port> {
  return definition
}
