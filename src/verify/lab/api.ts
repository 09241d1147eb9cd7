/**
 * `chronik/lab`: all that a verification script can touch. A lab is a module whose default export is made by `lab`;
 * `chronik verify ./my-lab.ts` runs it on a scratch cluster.
 */
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import type {Action, ActionResult, LinkShape, Selector} from '../../contracts/action.ts'
import type {EngineContract} from '../../contracts/engine.ts'
import type {LinkView} from '../../contracts/faults.ts'
import type {NodeSettings} from '../../contracts/node-config.ts'
import type {GroupState, NodeLive} from '../../contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading} from '../../contracts/supervisor-protocol.ts'
import type {CheckName, CheckId as ShortId} from '../../judge/check-ids.ts'
import type {DiskReading, Operation, PushedChange} from '../../judge/evidence.ts'
import type {Verdict} from '../../judge/verdict.ts'
import type {NemesisFault} from '../../supervisor/nemesis.ts'
import type {Deed} from '../crowd/deeds.ts'

export type {
  Action,
  ActionResult,
  CheckName,
  ClusterSnapshot,
  Deed,
  DiskReading,
  GroupName,
  GroupState,
  Index,
  LinkShape,
  LinkView,
  NemesisFault,
  NodeId,
  NodeLive,
  NodeReading,
  Operation,
  PushedChange,
  Selector,
  Term,
  Verdict,
}

/**
 * A check by its name or its id. Labs may put it together themselves, so any string is one; what no check is called is
 * said when it is asked for.
 */
export type CheckId = CheckName | ShortId | (string & Record<never, never>)

/** What is written out in a lab has to be the name or the id of a check: the compiler knows them. */
type Known<T extends string> = string extends T ? string : CheckName | ShortId

export {APP_STEPS} from '../../app/steps.ts'
export {DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS} from '../../judge/check-ids.ts'
export {DEEDS} from '../crowd/deeds.ts'

export interface About {
  name: string
  /** Number of the suite's phase, where it has one. */
  phase?: number
  /** One sentence: what it proves. */
  proves: string
  /** Damages files of nodes: only on a cluster of its own, never on one that is named with `-c`. */
  damages?: boolean
  /**
   * Each step needs no more than a cluster that runs. So on a cluster of the lab's own, a wait that runs out or a node
   * that does not start ends one step, not the lab. Faults are healed and dead nodes started before the next one.
   * Once a check has failed and the cluster has then stalled, waits are shortened and steps that need a leader are left
   * out.
   */
  goesOn?: boolean
  /** How many steps it has, where it is known beforehand: for whoever shows how far it is. */
  steps?: number
  /** Ended after so many ms, when `--timeout` says nothing else; absent: 3 minutes. At most an hour. */
  withinMs?: number
  /** The cluster that it wants; the command line's flags win. */
  cluster?: {
    nodes?: number
    /** With fewer it has nothing to say: it says so at once, and touches no node. */
    nodesMin?: number
    settings?: Partial<NodeSettings>
    /** Disks of which power can be cut; every kill cuts it then, as with `--power-loss`. */
    disk?: 'lossy'
  }
}

export interface Lab {
  readonly chronikLab: 1
  readonly about: About
  run(trial: Trial): Promise<void>
}

/** Declares a lab. `run` gets a cluster that is up; what it checks makes the verdict. */
export function lab(nameOrAbout: string | About, run: (trial: Trial) => Promise<void>): Lab {
  const about =
    typeof nameOrAbout === 'string'
      ? {name: nameOrAbout, proves: nameOrAbout}
      : {...nameOrAbout, proves: nameOrAbout.proves ?? nameOrAbout.name}
  return {chronikLab: 1, about, run}
}

/** The cluster at one moment: an answer of every node that gives one, beside the supervisor's picture. */
export interface ClusterState {
  /** Milliseconds of the lab's monotonic clock: comparable to `Ordered.atMs`, changes and operations. */
  atMs: number
  snapshot: ClusterSnapshot
  readings: readonly NodeReading[]
  /** What a node answered of a group (`__raft_metadata/0`); undefined: it answers nothing, or has no such group. */
  of(node: NodeId, group?: GroupName): GroupState | undefined
  /** Everything that nodes told by themselves since the lab began, in order of arrival. */
  changes: readonly PushedChange[]
}

/** Something to wait for: anything but undefined and false when it holds. */
export type Fact<T> = (state: ClusterState) => T | undefined | false

/** What an order did, with the times of the lab's clock. */
export interface Ordered extends ActionResult {
  /** When it was given. */
  atMs: number
  /** When its effect was proven. */
  doneAtMs: number
}

export interface Undoable extends Ordered {
  undo(): Promise<Ordered>
}

export interface NodeHandle {
  readonly id: NodeId
  /** SIGKILL. */
  kill(): Promise<Ordered>
  /**
   * It dies by itself, as by SIGKILL, when it reaches that named point (`cluster.crashPoints`). A node that is dead is
   * started for it: so its recovery is reached. Undefined: it did not get there in time; it is up, and will not die
   * there.
   */
  dieAt(point: string, o: {withinMs: number}): Promise<Ordered | undefined>
  /** SIGTERM, grace, SIGKILL. */
  stop(): Promise<Ordered>
  pause(): Promise<Undoable>
  resume(): Promise<Ordered>
  /** Cuts it off from all other nodes; see `Cluster.partition`. */
  isolate(how?: CutHow): Promise<Undoable>
  start(): Promise<Ordered>
  /** A fresh answer of the node. */
  state(): Promise<NodeReading>
  /** A copy of its data directory, read by the independent reader. The node must be dead. */
  disk(): Promise<DiskReading>
  /** Its files, to be looked at and damaged. The node must be dead. */
  readonly files: NodeFiles
  /**
   * SHA-256 over the committed part of every log of the cluster, as this node's disk holds it; a log of which it has no
   * replica counts as most of the others hold it. So it is the same for all nodes when their logs are. Comparable
   * between nodes until the next order.
   */
  logHash(): Promise<string>
  /**
   * Holds when the node has synced, of every log that it has a replica of, all entries that were committed when the
   * waiting began. On Apache Kafka and attached brokers, it must also be in the ISR of all its partitions.
   */
  readonly caughtUp: Fact<ClusterState>
  /**
   * Holds when the node has opened or refused every group that its newest copy (`disk()`) holds: what recovery found is
   * then told of all of them.
   */
  readonly opened: Fact<NodeLive>
}

/** A named place in the broker at which a node can be made to die: `metadata-wal.sync.before`. */
export interface CrashPoint {
  name: string
  means: string
}

export interface CutHow {
  /** Only what comes to them, or only what they send. Absent: both. */
  oneWay?: 'in' | 'out'
  /** Clients do not reach them either. */
  clients?: boolean
}

/** One sound record in a file of a log. */
export interface FileRecord {
  group: GroupName
  /** Below the node's data directory. */
  file: string
  /** Number of the file among those of its group, from 0. */
  segment: number
  at: number
  bytes: number
  kind: 'BatchMark' | 'Entry' | 'HardState' | 'ConfState' | 'SnapshotMarker' | 'other'
  /** Of an Entry. */
  index?: Index
}

/** The data directory of a node that is dead. What is done to it counts as a fault. */
export interface NodeFiles {
  /** Keeps a copy of the whole directory, or of the logs of these groups; `restore` puts that back as it was. */
  save(groups?: readonly GroupName[]): Promise<{restore(): Promise<void>}>
  /** Every file below it that its recovery reads or lists. */
  all(): Array<{file: string; bytes: number}>
  /** Every sound record of its logs, by group, in the order of the files. */
  records(): FileRecord[]
  /** Ends the file before byte `at`: what was synced and acknowledged may go with it. */
  cut(file: string, at: number): Promise<void>
  /**
   * Adds `bytes` bytes of a batch to the last file of a log, as a write leaves them that a crash cut off before it was
   * synced. False: the log ends otherwise already.
   */
  tear(group: GroupName, bytes: number): Promise<boolean>
  /** Takes every file away: the node comes back with an empty disk, as one that the others do not know. */
  wipe(): Promise<void>
  /** Takes the file away. */
  drop(file: string): Promise<void>
  /** Turns one bit of byte `at` over. */
  flip(file: string, at: number): Promise<void>
}

/** Faults that are drawn with the lab's seed: the same seed, the same faults at the same moments. */
export interface NemesisSpec {
  faults: readonly NemesisFault[]
  /** From one to the next; each is over before the next begins. */
  everyMs: number
  /** In all. */
  forMs: number
}

export interface NemesisDone {
  /** In the order in which they were done. `landed`: it was seen in force. */
  faults: Array<{fault: string; command: string; landed: boolean; lines: string[]}>
  /** The end of it: every fault undone, every node started. */
  healed: Ordered
}

export interface Cluster {
  readonly nodes: readonly NodeHandle[]
  /** Made for this run, and gone with it. One that was named with `-c` has to be left as it was found. */
  readonly isScratch: boolean
  /** How long what takes an election may take with this engine, ms: 5 s with the embedded broker. */
  readonly patienceMs: number
  /**
   * A node that is cut off goes on naming the leaders that it knew last, as Kafka's brokers do: clients that ask it may
   * write nothing until it is healed.
   */
  readonly cutOffNodesMislead: boolean
  /** A leader that hears of no majority steps down by itself. Raft does not demand that. */
  readonly checksQuorum: boolean
  /**
   * Elections of the metadata leader can be observed. False for attached brokers without DescribeQuorum, or with
   * separate controllers: do not wait for one there.
   */
  readonly showsElections: boolean
  /** The faults that this engine cannot be given, each with the reason. A nemesis leaves them out. */
  readonly cannot: EngineContract['cannot']
  /**
   * The acks that this engine is loaded with when nothing else is meant: chronik-server 2.5.0 answers no acks=all in a
   * cluster.
   */
  readonly acks: '1' | 'all'
  /**
   * Every kill is a power loss (`--power-loss`, or a lab whose disks are lossy): what a node has not synced may be gone
   * after it.
   */
  readonly losesPower: boolean
  /**
   * Where power is lost: the setting without which this cluster acknowledges what it has not synced
   * (`flush.messages=1`). Undefined: it syncs first.
   */
  readonly syncsOnlyWith?: string | undefined
  /**
   * Every point at which a node can be made to die, in the order of `chronik fault points`; none where the engine is a
   * program of its own.
   */
  readonly crashPoints: readonly CrashPoint[]
  node(id: NodeId): NodeHandle
  /** The leader of a group (`__raft_metadata/0`), once there is one that serves, and is not one of those excepted. */
  leader(group?: GroupName, except?: readonly NodeHandle[]): Promise<NodeHandle>
  /** One of its followers, drawn by the seed. If clients are given the address of one node alone, it is another. */
  follower(group?: GroupName): Promise<NodeHandle>
  /**
   * The nodes that hold a replica of a group (`__raft_metadata/0`, which all hold): of a topic's, three unless it was
   * created with others.
   */
  replicas(group?: GroupName): Promise<NodeHandle[]>
  act(action: Action): Promise<Ordered>
  /** `losesAll`: a power loss takes all that was not synced, not a drawn part of it. */
  kill(who: Selector, how?: {losesAll?: boolean}): Promise<Ordered>
  start(who?: Selector): Promise<Ordered>
  restart(who: Selector): Promise<Ordered>
  /**
   * Cuts nodes off from the others, or groups from each other (`[[1, 2], [3]]`: clients reach only the first). Done
   * when it was seen that nothing passes.
   */
  partition(who: Selector | readonly NodeId[][], how?: CutHow): Promise<Undoable>
  /** Makes the link from one node to another slow, lossy or narrow: that direction alone. */
  link(from: NodeId, to: NodeId, shape: LinkShape): Promise<Undoable>
  /** Every link, and clients to each node, measured now. */
  links(): Promise<LinkView[]>
  /** From now on every sync on the disks of these nodes takes so much longer, until they die or it is undone. */
  slowDisks(who: Selector, byMs: number): Promise<Undoable>
  /** Draws faults, one after another, and heals all of them in the end, kills and stops too. */
  nemesis(spec: NemesisSpec): Promise<NemesisDone>
  /** Undoes every fault but kills and stops. */
  heal(): Promise<Ordered>
  /** Copies of the data directories of all nodes, which must be dead. */
  disks(): Promise<DiskReading[]>
  snapshot(): ClusterSnapshot
  ask(id: NodeId): Promise<NodeReading>
  /**
   * What every node says of topics, kept as evidence for L9. Nodes are given as long as an election may take to hear of
   * what was ordered before.
   */
  topics(): Promise<void>
  /** Waits for a fact. Not seen in time: the step fails with what was last seen. */
  until<T>(fact: Fact<T>, o: {withinMs: number}): Promise<T>
  /** As `until`, but undefined when not seen in time: for checks that judge that themselves. */
  seen<T>(fact: Fact<T>, o: {withinMs: number}): Promise<T | undefined>
}

export interface LoadSpec {
  /** Writes a second over all producers. */
  rate?: number
  /**
   * `mixed`: each partition has an idempotent and a plain producer with acks=all, one with acks=1 and one with acks=0;
   * only acks=all counts as acknowledged.
   */
  acks?: 'all' | '1' | '0' | 'mixed'
  topic?: string
  partitions?: number
  /** Producers of each kind a partition (1): so many writes may be under way at once. */
  producers?: number
  /**
   * Consumer groups (0) of one member each, that commits what it has read, while another client asks what is committed:
   * for H11.
   */
  groups?: number
  /**
   * Keys (0) of a compacted topic beside it: each gets new values all the time, and is sometimes removed. Its logs are
   * cleaned as soon as they can be.
   */
  keys?: number
  /**
   * Transactional producers (0): each reads a partition of the topic, writes to several partitions of another one, and
   * commits the offset of its group, all in one transaction. One of four is aborted. Readers with `read_committed` and
   * without it follow.
   */
  transactions?: number
  /**
   * Each transaction stays open so long (0) before it ends: there are fewer of them, and a fault finds one open. While
   * `load.committed` waits, they are committed at once.
   */
  transactionOpenMs?: number
  /** Only idempotent producers: each repeats its write until it is answered. */
  idempotent?: true
  /** Nodes that hold each partition; as many as there are, three at most, when not given. */
  replicas?: number
  /**
   * A few more users work beside it until it stops. They create, enlarge and delete topics, join a group and commit
   * offsets, write single records and large batches, and move the start of their log. See `Load.whyNoCrowd`.
   */
  crowd?: boolean
}

/** What the clients did, every operation of it, read back to the end. */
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
  /** Those that judge what a crowd did, beside `HISTORY_CHECKS`; none when there was no crowd. */
  crowdChecks: readonly CheckName[]
}

/** The calls of a transaction: the first record, a further one, the offsets of the group, and its end. */
export type TransactionCall = 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort'

/** Who has to do with a transaction that is held. */
export interface TransactionHeld {
  /** The node that coordinates it, and the one that coordinates the group whose offsets it commits. */
  coordinator: NodeId
  groupCoordinator: NodeId
  /** The Raft groups of the partitions that it writes to. */
  writesTo: GroupName[]
}

export interface NodeReader {
  /** Asks for what comes next; kept in the history as any read. Gives what was answered, in words. */
  read(o: {withinMs: number}): Promise<string>
}

export interface Load {
  /** Why the load has no crowd on this cluster, whatever `start` is told; undefined: it may have one. */
  readonly whyNoCrowd: string | undefined
  /** The Raft group of a partition of its topic (0), for `cluster.leader`. */
  group(partition?: number): GroupName
  /** The Raft group of its compacted topic. */
  table(): GroupName
  /** The node that coordinates its first consumer group now. */
  coordinator(): Promise<NodeId>
  /**
   * Idempotent and plain producers (half of the plain ones of a second client library), one of each a partition, one
   * write after another; and a reader a partition.
   */
  start(spec?: LoadSpec): Promise<void>
  /**
   * Waits until so many more writes were acknowledged, on every partition at least one. Gives the number seen in time:
   * when those are fewer, the lab does not pass (and fails where it has left no majority of the nodes), unless L8w
   * judges the wait in the same step or the lab compares the number itself.
   */
  acknowledged(n: number, o: {withinMs: number; what?: string}): Promise<number>
  /** A reader that asks this node, over a connection that is open from now on, and nobody else, whoever leads. */
  readerOf(node: NodeHandle, partition?: number): Promise<NodeReader>
  /** Waits until so many more writes with acks=all were sent, answered or not. Gives the number seen in time. */
  tried(n: number, o: {withinMs: number}): Promise<number>
  /**
   * Holds the next transaction that comes to this call until `run` is over: what is killed meanwhile dies between two
   * calls. False: none came to it in time.
   */
  before(call: TransactionCall, run: (at: TransactionHeld) => Promise<unknown>, o: {withinMs: number}): Promise<boolean>
  /**
   * Calls `run` with the next node that acknowledges this to somebody in the crowd. That user waits until `run` is
   * over. False: nothing of the kind was acknowledged in time.
   */
  after(deed: Deed, run: (by: NodeId) => Promise<unknown>, o: {withinMs: number}): Promise<boolean>
  /**
   * A newer producer begins with the transactional id of one that is about to commit. Gives what the older one is told
   * then: an error, or `committed`; undefined: none came to that in time.
   */
  fence(o: {withinMs: number}): Promise<string | undefined>
  /** One more producer writes to every partition in a transaction, and is heard of no more. True when it has. */
  leaveOpen(): Promise<boolean>
  /** Waits until so many more transactions are committed. Gives the number seen in time. */
  committed(n: number, o: {withinMs: number}): Promise<number>
  /**
   * Milliseconds from `sinceMs` until a write was acknowledged on every partition again; undefined when there is one
   * that has none.
   */
  stoodMs(sinceMs: number): number | undefined
  /** Stops the producers and readers of its topic, so that those logs grow no more. The crowd works on until `stop`. */
  stopSteady(): Promise<void>
  /**
   * Stops writing, reads every partition from its start to its high watermark, looks on the disks for what is missing.
   * What is not read within `withinMs` (`cluster.patienceMs`, at least 8 s) is unknown; a transaction that was left
   * open has its timeout before that.
   */
  stop(o?: {withinMs: number}): Promise<History>
}

export interface Check {
  /** Judges by these checks (docs/report.md lists them), on what this step has collected. */
  <T extends string>(...checks: Array<T & Known<T>>): Promise<Verdict[]>
  /** The lab's own comparison of what it got with what it expected. */
  equal(title: string, a: unknown, b: unknown): Verdict
  /** The lab's own statement: true, false, or undefined when it could not be seen. */
  that(title: string, holds: boolean | undefined, o?: {expected?: string; seen?: string}): Verdict
  /**
   * What cannot be brought about on this cluster, and why: neither passed nor unknown. A run in which nothing applies
   * has proven nothing.
   */
  notApplicable(title: string, because: string): Verdict
  /** Every check of a client history in one verdict. */
  history(title: string, h: Omit<History, 'crowdChecks' | 'lost' | 'summary'>): Verdict
}

/** Orders about topics, each through one node that is named; every one is kept as evidence for L9a. */
export interface Topics {
  /**
   * True when it was acknowledged. A topic of `partitions` (1), on as many nodes as the cluster's default says, with
   * configurations of Kafka: `{'flush.messages': '1'}`. The node `on` has a replica of each partition.
   */
  create(
    name: string,
    through: NodeHandle,
    o?: {partitions?: number; configs?: Record<string, string>; on?: NodeHandle},
  ): Promise<boolean>
  /** Adds partitions until the topic has so many. True when that was acknowledged. */
  enlarge(name: string, through: NodeHandle, partitions: number): Promise<boolean>
  remove(name: string, through: NodeHandle): Promise<boolean>
  /** True when the lab or its crowd has asked a node to delete a topic of this name, whatever the answer was. */
  wasAskedToRemove(name: string): boolean
  /**
   * Writes `records` (100) records of 1 KiB to its partition 0 and has all of them deleted (DeleteRecords). True when
   * that was acknowledged.
   */
  shorten(name: string, o?: {records?: number}): Promise<boolean>
  /**
   * Writes `records` records to its partition 0 with acks=all. Gives how many were there before, as the offset of the
   * first one says; undefined: not all were acknowledged in time. `tracked`: the records are unique and are kept in the
   * client history, for `readBack`. Do not mix tracked and other writes in one topic.
   */
  write(name: string, o: {records: number; withinMs: number; tracked?: boolean}): Promise<number | undefined>
  /** Reads back what `write` has tracked in this topic. Pass the result to `check.history`. */
  readBack(name: string, o: {withinMs: number}): Promise<History>
  /** Is it among the topics that this node tells a client of? Undefined: it did not answer. */
  toldBy(node: NodeHandle, name: string): Promise<boolean | undefined>
}

/**
 * A user who knows the right answers: it makes a topic, groups and transactions of its own, and asks the brokers
 * everything that can be asked of them, also what they have to refuse.
 */
export interface Visitor {
  /** Why it cannot visit this cluster; undefined: it can. */
  readonly whyNot: string | undefined
  /** The names of what it can do: `records are written, read and deleted`. Some of them kill a node, and start it. */
  readonly scenes: readonly string[]
  /** Starts the nodes that are dead, waits until all have caught up, does that, and judges the answers. */
  visit(scene: string): Promise<void>
}

/** A program of yours between two topics, on trial: `chronik verify app`. */
export interface App {
  /** The topics that it reads and writes, as far as it does. */
  readonly input: string | undefined
  readonly output: string | undefined
  /** Faults to be drawn at random (`--faults`, `--for`); undefined: none. */
  readonly nemesis: NemesisSpec | undefined
  /** The numbers of the instances that run, from 1. */
  readonly instances: readonly number[]
  /** Creates its topics, starts every instance, and waits until each partition of its input is read. */
  start(): Promise<void>
  /**
   * Lets inputs flow while `run` runs, and until some that came after it are done; then none come any more, and the
   * program does what is left. All that it was given since is judged by every check of programs.
   */
  judge(run: () => Promise<unknown>): Promise<void>
  /** Waits until so many more inputs have come out again. False: they did not in time. */
  done(inputs: number, o: {withinMs: number}): Promise<boolean>
  /** SIGKILL to one instance and all that it has started, at the worst moment that it offers. */
  kill(instance: number): Promise<void>
  /** SIGSTOP, and its group goes on without it, as when it sleeps longer than its session lasts. */
  pause(instance: number): Promise<{undo(): Promise<void>}>
  /** Starts one more instance, or one that has ended. */
  add(instance: number): Promise<void>
  /** Nothing passes between the program and the brokers for so long. */
  cut(o: {forMs: number}): Promise<void>
  /** For so long brokers refuse every write of the program, as when too few replicas are in sync. */
  refuseWrites(o: {forMs: number}): Promise<void>
  /** Each request and each answer takes so much longer. */
  slow(o: {byMs: number}): Promise<{undo(): Promise<void>}>
}

export interface Trial {
  cluster: Cluster
  /** For labs that `chronik verify app` runs. */
  app: App
  topics: Topics
  visitor: Visitor
  load: Load
  check: Check
  /**
   * A numbered step. Checks belong to the step in which they are made. In a lab that `goesOn`, it is left out when a
   * failure has left the cluster without a leader, unless it says `needsLeader: false`.
   */
  step(title: string | {title: string; needsLeader?: boolean}, run: () => Promise<unknown>): Promise<void>
  /** Drawn from the command line's `--seed`. */
  seed: number
  /** Aborted when the run is interrupted. */
  signal: AbortSignal
  /** A few words that stand behind the step's line. */
  note(text: string): void
  /** A figure for the report, in milliseconds. */
  time(name: string, ms: number | undefined): void
  /** The lab's monotonic clock, ms. */
  now(): number
}
