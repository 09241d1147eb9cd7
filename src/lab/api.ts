/**
 * `chronik/lab`: the API for verification scripts. A lab is a module that default-exports the result of `lab()`.
 * `chronik verify ./my-lab.ts` runs it on a temporary cluster.
 */

import type {App} from '../app/api.ts'
import type {ActionResult, LinkShape, Selector} from '../base/contracts/action.ts'
import type {AnomalyHarm} from '../base/contracts/anomaly.ts'
import type {Need} from '../base/contracts/capabilities.ts'
import type {EngineContract, KafkaDifference} from '../base/contracts/engine.ts'
import type {LinkView} from '../base/contracts/faults.ts'
import type {GroupState, NodeLive} from '../base/contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {WorkloadName} from '../base/contracts/workload-names.ts'
import type {GroupName, Index, NodeId, Term} from '../base/ids.ts'
import type {ReportedAnomaly} from '../checks/anomalies/index.ts'
import type {CheckName} from '../checks/definitions/index.ts'
import type {Call, DiskReading, Operation, PushedChange} from '../checks/evidence.ts'
import type {ShortId} from '../checks/short-ids.ts'
import type {Verdict} from '../checks/verdict.ts'
import type {Action, FaultName as NemesisFault} from '../cluster/faults/catalogue.ts'
import type {RequestFault} from '../cluster/faults/kinds/request.ts'
import type {NemesisSpec} from '../cluster/faults/nemesis.ts'
import {OPERATION_TYPES, type OperationType} from '../workloads/background/operation-types.ts'
import type {TransactionCall, TransactionHeld} from '../workloads/transactions/calls.ts'
import type {ConformanceClient} from './conformance-api.ts'
import type {CrashAdapter, CrashCommand, CrashProgram, CrashSelector, CrashStates} from './crash-states-api.ts'
import type {DamageableFile, FileRecord, NodeFiles} from './evidence/node-files-api.ts'
import type {LoadSpec} from './load-api.ts'
import type {LogExtent, Logs} from './logs-api.ts'
import type {LabOptions} from './options-api.ts'
import type {RapidResult, RapidSpec} from './rapid/api.ts'
import type {LateRequests} from './requests-api.ts'
import type {Restarts} from './restart/api.ts'
import type {Impact} from './results.ts'
import type {Incident, IncidentListener, IncidentResult} from './schedule/model.ts'
import type {Writer} from './writer-api.ts'

export type {
  Action,
  ActionResult,
  Call,
  CheckName,
  ClusterSnapshot,
  ConformanceClient,
  CrashAdapter,
  CrashCommand,
  CrashProgram,
  CrashSelector,
  CrashStates,
  DamageableFile,
  DiskReading,
  FileRecord,
  GroupName,
  GroupState,
  Impact,
  Index,
  LabOptions,
  LateRequests,
  LinkShape,
  LinkView,
  LoadSpec,
  LogExtent,
  Logs,
  Need,
  NemesisFault,
  NodeFiles,
  NodeId,
  NodeLive,
  NodeReading,
  Operation,
  OperationType,
  PushedChange,
  RapidResult,
  RapidSpec,
  RequestFault,
  Selector,
  Term,
  TransactionCall,
  TransactionHeld,
  Verdict,
  WorkloadName,
  Writer,
}

/** The name of a check. Any string is accepted, so names can be computed; an unknown one fails at run time. */
export type CheckId = CheckName | (string & Record<never, never>)

/** Restricts string literals to the names of checks. */
type Known<T extends string> = string extends T ? string : CheckName | ShortId

export type {AppConfig} from '../app/config.ts'
export {APP_STEPS} from '../app/steps.ts'
export {DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS} from '../checks/check-groups.ts'
export type {LostWrite} from '../checks/promise/lost-write.ts'
export {
  type Anomaly,
  type CallOf,
  defineWorkload,
  type FaultEffects,
  type Findings,
  type Method,
  type Process,
  type WorkloadClient,
  type WorkloadContext,
  type WorkloadDefinition,
} from '../workloads/calls/definition.ts'
export {INCIDENTS, type IncidentName} from './incidents.ts'
export type {App, NemesisSpec}
export {OPERATION_TYPES}

export interface Lab {
  readonly chronikLab: 1
  readonly about: LabOptions
  run(context: LabContext): Promise<void>
}

/** Defines a lab. `run` receives a running cluster, and its checks determine the result. */
export function lab(nameOrOptions: string | LabOptions, run: (context: LabContext) => Promise<void>): Lab {
  const options: LabOptions =
    typeof nameOrOptions === 'string' ? {name: nameOrOptions, proves: nameOrOptions} : nameOrOptions
  return {chronikLab: 1, about: {...options, proves: options.proves ?? options.name}, run}
}

/** The cluster at one point in time: the supervisor's snapshot and the state of each node that responded. */
export interface ClusterState {
  /** Time on the lab's monotonic clock, which also timestamps actions, changes and operations. */
  atMs: number
  snapshot: ClusterSnapshot
  readings: readonly NodeReading[]
  /**
   * A node's state for a group (default: `__raft_metadata/0`). Undefined if the node did not respond or has no replica
   * of the group.
   */
  of(node: NodeId, group?: GroupName): GroupState | undefined
  /** All state changes that nodes have reported since the lab started, in arrival order. */
  changes: readonly PushedChange[]
}

/** A condition to wait for. It is met when it returns anything other than `undefined` or `false`. */
export type Condition<T> = (state: ClusterState) => T | undefined | false

/** The result of an action, with times on the run's time axis. */
export interface CompletedAction extends ActionResult {
  /** When the action was requested. */
  atMs: number
  /** When its effect was confirmed. */
  doneAtMs: number
}

export interface Undoable extends CompletedAction {
  undo(): Promise<CompletedAction>
}

/** `undo` disarms the fault, or releases the held message and waits up to 5 s for the response to a request. */
export interface ArmedFault extends Undoable {
  /** Waits until a message has matched. Returns false on timeout, or if the fault was healed first. */
  triggered(o: {withinMs: number}): Promise<boolean>
}

export interface NodeHandle {
  readonly id: NodeId
  /** Sends SIGKILL. */
  kill(): Promise<CompletedAction>
  /**
   * Crashes the node when it reaches a crash point: one of `cluster.crashPoints`, or a file operation of an external
   * broker on a lossy disk, such as `before:fsync:*.log:3`. A stopped node is started first, so points in recovery can
   * be reached. Returns undefined on timeout; the node then keeps running and the crash point is disarmed.
   */
  crashAt(point: string, o: {withinMs: number; powerLoss?: boolean}): Promise<CompletedAction | undefined>
  /** Sends SIGTERM, then SIGKILL after a grace period. */
  stop(): Promise<CompletedAction>
  pause(): Promise<Undoable>
  resume(): Promise<CompletedAction>
  /** Isolates the node from all other nodes. See `Cluster.partition`. */
  isolate(how?: PartitionOptions): Promise<Undoable>
  start(): Promise<CompletedAction>
  /** Queries the node's current state. */
  state(): Promise<NodeReading>
  /** Copies the data directory and parses it with the independent WAL reader. The node must be down. */
  disk(): Promise<DiskReading>
  /** Inspects and corrupts the node's files. The node must be down. */
  readonly files: NodeFiles
  /**
   * SHA-256 of the committed part of every log on this node's disk. For a log that the node does not replicate, the
   * most common copy is used, so all nodes return the same hash when their logs match. Hashes are comparable until the
   * next action.
   */
  logHash(): Promise<string>
  /**
   * Met when each of the node's replicas has stored, committed and applied every entry that was committed when the wait
   * began. On Apache Kafka and attached brokers, the node must also be in the ISR of all its partitions.
   */
  readonly caughtUp: Condition<ClusterState>
  /**
   * Met when the node has opened or rejected every group in its latest `disk()` copy, so that recovery results are
   * available for all of them.
   */
  readonly opened: Condition<NodeLive>
}

/** A named location in the broker where a crash can be injected, such as `metadata-wal.sync.before`. */
export interface CrashPoint {
  name: string
  means: string
}

export interface PartitionOptions {
  /** Block only inbound or only outbound traffic. Default: both. */
  oneWay?: 'in' | 'out'
  /** Also block client traffic. */
  clients?: boolean
}

export interface NemesisResult {
  /** The faults in injection order. */
  faults: Array<{
    fault: string
    command: string
    /** True if the fault was observed to take effect. */
    applied: boolean
    lines: string[]
  }>
  /** The final action, which heals all faults and starts all nodes. */
  healed: CompletedAction
}

export interface Cluster {
  readonly nodes: readonly NodeHandle[]
  /** The nodes that hold partitions and serve clients. In combined mode: all. */
  readonly brokers: readonly NodeHandle[]
  /** The voters of the metadata quorum. In combined mode: all. */
  readonly controllers: readonly NodeHandle[]
  /** True if the cluster was created for this run. A lab must leave an existing cluster (`-c`) as it found it. */
  readonly isTemporary: boolean
  /** How long to allow for an operation that needs an election. Depends on the engine: 5 s for the embedded broker. */
  readonly failoverTimeoutMs: number
  /** After this long, the others have given up on a node that is absent. */
  readonly sessionTimeoutMs: number
  /** The responses in which the broker differs from Apache Kafka, by its engine's `rules`. */
  readonly differsFromKafka: readonly KafkaDifference[]
  /**
   * True if an isolated node keeps advertising the last leaders it knew, as Kafka brokers do. Clients that use its
   * metadata may be unable to write until the partition heals.
   */
  readonly servesStaleMetadata: boolean
  /** True if a leader steps down when it loses contact with a majority (CheckQuorum). Raft does not require this. */
  readonly checksQuorum: boolean
  /** The same as `has('raft-state')`. */
  readonly showsElections: boolean
  /** Faults that the engine does not support, with reasons. `nemesis` skips them. */
  readonly cannot: EngineContract['cannot']
  /** The default `acks` for this engine. A chronik-server 2.5.0 cluster does not respond to acks=all. */
  readonly acks: '1' | 'all'
  /** True if every kill simulates a power loss (`--power-loss` or `disk: 'lossy'`), which can discard unsynced data. */
  readonly losesPower: boolean
  /**
   * With power loss: the setting that the cluster needs to fsync before it acknowledges, such as `flush.messages=1`.
   * Undefined if it already does.
   */
  readonly syncsOnlyWith: string | undefined
  /** An acknowledged write must survive a power loss, because of the engine's settings or `--promise synced`. */
  readonly promisesFsync: boolean
  /** The `min.insync.replicas` in force. Undefined if the engine acknowledges with a majority instead of an ISR. */
  readonly minInSyncReplicas: number | undefined
  /** The named points of the engine's `crashPoints`. Empty if it has none. */
  readonly crashPoints: readonly CrashPoint[]
  /** Whether this cluster offers a capability or supports a fault. Do not wait for something that it does not offer. */
  has(need: Need): boolean
  /** The reason why `has(need)` is false; undefined if it is true. */
  whyNot(need: Need): string | undefined
  node(id: NodeId): NodeHandle
  /**
   * Waits for a serving leader of a group (default: `__raft_metadata/0`) that is not in `except`. If the engine does
   * not report it and the traffic does not show it, returns the node that leads most partitions; among equals, the one
   * longest without a fault.
   */
  leader(group?: GroupName, except?: readonly NodeHandle[]): Promise<NodeHandle>
  /** False: `leader()` would guess now. */
  showsLeader(): Promise<boolean>
  /**
   * Picks a broker that follows, using the seed; never a separate controller. If clients have only one bootstrap node,
   * that node is not picked.
   */
  follower(group?: GroupName): Promise<NodeHandle>
  /**
   * The nodes that replicate a group. The default group, `__raft_metadata/0`, is on every node. A topic partition has
   * three replicas by default.
   */
  replicas(group?: GroupName): Promise<NodeHandle[]>
  act(action: Action): Promise<CompletedAction>
  /** Sends SIGKILL. With `losesAll`, a power loss discards all unsynced data instead of a random part. */
  kill(who: Selector, how?: {losesAll?: boolean}): Promise<CompletedAction>
  start(who?: Selector): Promise<CompletedAction>
  restart(who: Selector): Promise<CompletedAction>
  /**
   * Isolates nodes, or splits the cluster into sides such as `[[1, 2], [3]]`, where clients reach only the first side.
   * Resolves once traffic is confirmed to be blocked.
   */
  partition(who: Selector | readonly NodeId[][], how?: PartitionOptions): Promise<Undoable>
  /** Adds latency, loss or a bandwidth limit to one direction of a link. */
  link(from: NodeId, to: NodeId, shape: LinkShape): Promise<Undoable>
  /** Arms a fault that holds, delays, duplicates, drops or fails matching Kafka requests or responses. */
  request(fault: RequestFault): Promise<ArmedFault>
  /** Measures every node-to-node and client-to-node link. */
  links(): Promise<LinkView[]>
  /** Delays every fsync on these nodes by `byMs`, until they exit or the fault is undone. Needs `disk`. */
  slowDisks(who: Selector, byMs: number): Promise<Undoable>
  /** Injects random faults one at a time, then heals them and starts all nodes. Under load, it checks Raft's rules. */
  nemesis(spec: NemesisSpec): Promise<NemesisResult>
  /** Heals all faults. Does not start killed or stopped nodes. */
  heal(): Promise<CompletedAction>
  /** Copies the data directories of all nodes, which must be down. */
  disks(): Promise<DiskReading[]>
  snapshot(): ClusterSnapshot
  ask(id: NodeId): Promise<NodeReading>
  /**
   * Records each node's topic list as evidence for `same-topics`. Waits up to `failoverTimeoutMs` for earlier changes
   * to propagate.
   */
  topics(): Promise<void>
  /** Waits for a condition. On timeout, the step fails and reports the last observed state. */
  until<T>(condition: Condition<T>, o: {withinMs: number}): Promise<T>
  /** Like `until`, but returns undefined on timeout, so that a check can decide the result. */
  seen<T>(condition: Condition<T>, o: {withinMs: number}): Promise<T | undefined>
}

/** Every client operation, including the final read. */
export interface History {
  topic: string
  operations: readonly Operation[]
  acknowledged: number
  readBack: number
  /** Acknowledged records that the final read lacks, whether or not the engine's promise permits that. */
  lost: number
  /** For a step's note: `948 acknowledged: 0 lost, 0 duplicated, 0 reordered`. */
  summary: string
  /** It has only the operations on `topic`, and `check.history` checks only those. */
  singleTopic?: true
  /** The checks that the background workload needs in addition to `HISTORY_CHECKS`. Empty if it did not run. */
  backgroundChecks: readonly CheckName[]
}

export interface NodeReader {
  /** Fetches the next records and adds the read to the history. Returns `high watermark N`, or the error. */
  read(o: {withinMs: number}): Promise<string>
}

export interface Load {
  /** Why the background workload cannot run on this cluster; undefined if it can. */
  readonly whyNoBackground: string | undefined
  /** The operations of the background workload that this cluster supports. */
  readonly operationTypes: readonly OperationType[]
  /** The Raft group of a partition of the load's topic (default: 0), for `cluster.leader`. */
  group(partition?: number): GroupName
  /** The Raft group of the compacted topic. */
  compactedGroup(): GroupName
  /** The current coordinator of the first consumer group. */
  coordinator(): Promise<NodeId>
  /** Starts the workloads. By default, each partition gets an idempotent producer, a plain producer and a reader. */
  start(spec?: LoadSpec): Promise<void>
  /**
   * Waits for `n` more acknowledged writes, at least one on each partition, and returns how many arrived in time. If
   * there are too few, the result is unknown, or a failure if the lab has left no majority running. That does not apply
   * if the step runs check `writes-resume`, or with `mayTimeOut`.
   */
  acknowledged(n: number, o: {withinMs: number; what?: string; mayTimeOut?: boolean}): Promise<number>
  /** The number of acknowledged writes so far, by partition. */
  progress(): number[]
  /** Makes every producer send its next `writes` records without pausing. Returns at once. */
  burst(writes: number): void
  /** Opens a reader that is connected only to this node, whether or not it is the leader. */
  readerOf(node: NodeHandle, partition?: number): Promise<NodeReader>
  /** Waits until `n` more writes with acks=all have been sent, whatever their outcome. Returns how many were. */
  attempted(n: number, o: {withinMs: number}): Promise<number>
  /**
   * Suspends the next transaction that reaches this call until `run` has finished, so that a fault comes between two
   * calls. Returns false on timeout.
   */
  before(call: TransactionCall, run: (at: TransactionHeld) => Promise<unknown>, o: {withinMs: number}): Promise<boolean>
  /**
   * Calls `run` with the next node that acknowledges a background operation of this type. That client waits until `run`
   * has finished. Returns false on timeout, or if the type is not in `operationTypes`.
   */
  after(type: OperationType, run: (by: NodeId) => Promise<unknown>, o: {withinMs: number}): Promise<boolean>
  /** Starts further workloads after `start`. Those that already run continue. */
  addWorkloads(workloads: NonNullable<LoadSpec['workloads']>): Promise<void>
  /** The names of the workloads of `LoadSpec.workloads` that run. */
  workloads(): string[]
  /** The nodes that these workloads last saw as leaders of their queues, to aim faults at. */
  leaders(): NodeId[]
  /**
   * Calls `run` when the next call of a workload (`removal`) or of one of its methods (`removal.purge`) has succeeded.
   * That client waits until `run` has finished. Returns false on timeout, or if the workload does not run. `when`
   * selects among those calls.
   */
  afterCall(
    name: string,
    run: (call: Call) => Promise<unknown>,
    o: {withinMs: number; when?(call: Call): boolean},
  ): Promise<boolean>
  /**
   * Interrupts the resumable workloads, such as `administration` and `membership`, for a final read that
   * `check.workloads` then checks. Call it on a healed cluster, before a later fault can hide what an earlier one did.
   */
  readWorkloads(): Promise<void>
  /**
   * Starts a new producer with the transactional id of one that is about to commit. Returns the old producer's result,
   * an error or `committed`; undefined on timeout.
   */
  fence(o: {withinMs: number}): Promise<string | undefined>
  /** Writes to every partition in a new transaction and abandons it. Returns true if the writes succeeded. */
  leaveOpen(): Promise<boolean>
  /** Waits for `n` more committed transactions, and returns how many were committed in time. */
  committed(n: number, o: {withinMs: number}): Promise<number>
  /** The time from `sinceMs` until every partition had acknowledged a later write; undefined if one has not. */
  unavailableMs(sinceMs: number): number | undefined
  /** Stops the producers and readers of the load's topic. The other workloads continue until `stop`. */
  stopTopicClients(): Promise<void>
  /**
   * Stops all workloads, reads every partition to its high watermark, and searches the disks for missing records. A
   * read that makes no progress for `withinMs` (default: `cluster.failoverTimeoutMs`, at least 8 s) leaves its records
   * unknown. The timeout of an abandoned transaction is added to that.
   */
  stop(o?: {withinMs: number}): Promise<History>
}

export interface AssertionOptions {
  expected?: string
  seen?: string
  /** What a failure means. Default: `wrong result`. A `timeout` is unknown if chronik's own load has caused it. */
  harm?: AnomalyHarm
  /** What a failure has found, in place of one anomaly with that harm. */
  anomalies?: readonly ReportedAnomaly[]
}

export interface Check {
  /** Runs built-in checks on the evidence collected in this step. docs/checks.md lists them. */
  <T extends string>(...checks: Array<T & Known<T>>): Promise<Verdict[]>
  /** Asserts that the actual value `a` equals the expected value `b`. */
  equal(title: string, a: unknown, b: unknown): Verdict
  /** Asserts a condition. Pass undefined if it could not be observed; the result is then unknown. */
  that(title: string, holds: boolean | undefined, o?: AssertionOptions): Verdict
  /** Records that a check does not apply to this cluster, and why. A run with no applicable check does not pass. */
  notApplicable(title: string, because: string): Verdict
  /**
   * Heals the cluster, and compares the replicas of every partition that has been read back since the last call
   * (`replicas-agree`). It may fail over leaders to read their copies. Every lab ends with this; call it earlier for a
   * topic that later faults may destroy. Undefined if there is nothing to compare.
   */
  replicas(): Promise<Verdict | undefined>
  /** Checks `LoadSpec.workloads` after `load.stop` or `load.readWorkloads`. Otherwise the end of the lab does. */
  workloads(): Verdict[]
  /** Runs all client history checks and combines them into one verdict. */
  history(title: string, h: Omit<History, 'backgroundChecks' | 'lost' | 'summary'>): Verdict
}

/** Topic administration. Each request goes to the given node and is recorded as evidence for `topics-as-requested`. */
export interface Topics {
  /** The replication factor of new topics. */
  readonly replicas: number
  /**
   * Creates a topic with `partitions` partitions (default: 1) and `replicas` replicas of each. `configs`
   * takes Kafka topic settings, such as `{'flush.messages': '1'}`. `on` places a replica of each partition on that
   * node. Returns true if the request was acknowledged.
   */
  create(
    name: string,
    through: NodeHandle,
    o?: {partitions?: number; replicas?: number; configs?: Record<string, string>; on?: NodeHandle},
  ): Promise<boolean>
  /** Increases the partition count to `partitions`. Returns true if the request was acknowledged. */
  addPartitions(name: string, through: NodeHandle, partitions: number): Promise<boolean>
  remove(name: string, through: NodeHandle): Promise<boolean>
  /** True if the lab or its background workload has requested deletion of this topic, whatever the response. */
  wasAskedToRemove(name: string): boolean
  /** The values of this topic's tracked records that were acknowledged, oldest first. */
  acknowledged(name: string): string[]
  /**
   * Writes `records` 1 KiB records (default: 100) to partition 0, then removes them with DeleteRecords. Returns true if
   * that was acknowledged.
   */
  writeAndTrim(name: string, o?: {records?: number}): Promise<boolean>
  /**
   * Writes `records` records to partition 0 with acks=all. Returns the offset of the first, or undefined if not all
   * were acknowledged in time. With `tracked`, the records are unique and are added to the client history for
   * `readBack`. Do not mix tracked and untracked writes in one topic.
   */
  write(name: string, o: {records: number; withinMs: number; tracked?: boolean}): Promise<number | undefined>
  /** Starts a producer with 100 writes per second (`--rate`) and acks=all. */
  writer(name: string): Writer
  /** Reads back what `write` or `writer` tracked in this topic. Pass the result to `check.history`. */
  readBack(name: string, o: {withinMs: number}): Promise<History>
  /** Whether this node's Metadata response lists the topic. Undefined if the node did not respond. */
  listedBy(node: NodeHandle, name: string): Promise<boolean | undefined>
}

/** The argument passed to a lab. */
export interface LabContext {
  cluster: Cluster
  /** Available in labs run by `chronik verify app`. */
  app: App
  topics: Topics
  conformance: ConformanceClient
  crashStates: CrashStates
  restarts: Restarts
  lateRequests: LateRequests
  logs: Logs
  load: Load
  check: Check
  /** Runs a numbered step, which groups the checks made inside it. */
  step(
    title:
      | string
      | {
          /** A name for programs that stays the same when the title is reworded. It is stored in report.json. */
          id?: string
          title: string
          /** If the cluster lacks one of these, the step is reported as n/a and does not run. */
          needs?: readonly Need[]
          /** Unless it is false, `continueOnFailure` skips the step if an earlier failure left no leader. */
          needsLeader?: boolean
          /** It reads back what earlier steps wrote, so it runs even when the time of `verify all --for` is over. */
          isFinalRead?: boolean
          /** Its title if neither the nodes nor their traffic show who leads, so that `cluster.leader()` guesses. */
          titleIfGuessed?: string
        },
    run: () => Promise<unknown>,
  ): Promise<void>
  /**
   * Injects the steps of one incident, heals all faults and starts all nodes. Then every node must catch up without
   * further writes, and every partition must accept writes. The writes to the disks must also have followed Raft's
   * rules. Without steps, it is only that wait for a recovery. Call it in a step, after `load.start`.
   */
  incident(steps: Incident, listener?: IncidentListener): Promise<IncidentResult>
  /**
   * Injects quick, overlapping faults, while writes and reads go to every node that may lead. After each round it heals
   * the cluster, and checks safety, progress and Raft's rules. Call it in a step, after `load.start`. It needs `links`
   * and `failover`. Only the final read of `load.stop` shows every lost record of a log.
   */
  rapidFaults(spec: RapidSpec): Promise<RapidResult>
  /**
   * Holds the fsyncs of all nodes while the load runs, and then cuts their power, so that a write that is acknowledged
   * before its fsync is lost for certain. Returns the nodes to start last, because they could replace such a write.
   * Call it after `load.start`, in a step that needs `power-loss`.
   */
  cutPower(): Promise<NodeId[]>
  /** The value of `--leader-changes`. */
  leaderChanges: number | undefined
  /** True with `--brief`. */
  isBrief: boolean
  /** How many of `wanted` repetitions fit the time of `verify all --for`: one or more. Fewer make it partial. */
  fitting(wanted: number, eachMs: number): number
  /** Derived from `--seed`. */
  seed: number
  /** Aborted when the run is interrupted. */
  signal: AbortSignal
  /** Adds a short note to the step's output line. */
  note(text: string): void
  /** Says that the step's fault came at another moment than it intended. That changes no verdict. */
  missed(why: string): void
  /** Gives the current step a row in the report's table of incidents. */
  impact(measured: Impact): void
  /** Records a duration in the report. */
  time(name: string, ms: number | undefined): void
  /** The time on the run's time axis, in milliseconds. It includes waits for a CPU. */
  now(): number
}
