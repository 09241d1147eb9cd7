import type {GroupName} from '../ids.ts'
import type {CrashPoint} from '../io/crash-points.ts'
import type {AttachedOptions} from './attached.ts'
import type {SharedProxies} from './node-config.ts'
import type {WorkloadName} from './workload-names.ts'

/** The name of a built-in engine or of an engine file. */
export type EngineName = string

/**
 * Faults that not every engine supports. Killing, stopping, pausing, and damaging files of a stopped node work for all.
 */
export type EngineFault =
  | 'links'
  | 'client-links'
  | 'disk'
  | 'clock'
  | 'power-loss'
  | 'crash-points'
  | 'plants'
  | 'members'
  | 'repair'
  | 'transfer'

/** What an engine or a cluster may offer besides faults. */
export type Capability =
  /** Role and term of each node in the metadata group, while it runs. */
  | 'raft-state'
  /** Which node leads that group, from its state, its own claim or the traffic. Otherwise the leader is guessed. */
  | 'leader'
  /** Each node reports that state itself, rather than the leader for all of them. */
  | 'per-node-state'
  /** That state includes the commit index. */
  | 'commit-index'
  /** Every partition is a Raft group whose state the nodes report. */
  | 'partition-raft'
  /** Leader, replicas and ISR of each partition. */
  | 'partition-leaders'
  /** Whether a node has caught up, from its Raft state or from the ISR. */
  | 'replica-state'
  /** Term and vote that a node has after a restart. */
  | 'recovered-state'
  /** Term and vote, read from a data directory. */
  | 'disk-reader'
  /** The entries of the Raft logs, read from a data directory. */
  | 'disk-entries'
  /** The records of clients, read from a data directory. */
  | 'disk-records'
  /** The segments and payloads of the logs, in a format that chronik can also encode. */
  | 'disk-details'
  /** A list of the files that may be damaged. */
  | 'damage'
  /** The broker keeps records in order, at offsets. A queue or a key-value store does not. */
  | 'offsets'
  /** A read leaves the records in the broker. That of a queue consumes them. */
  | 'repeatable-reads'
  /** Clients speak Kafka's protocol. */
  | 'kafka-protocol'
  /** Writes with acks=all. */
  | 'acks-all'
  /** Idempotent producers. */
  | 'idempotence'
  /** Consumer groups and their committed offsets. */
  | 'groups'
  | 'transactions'
  | 'compaction'
  | 'create-topics'
  | 'delete-topics'
  | 'create-partitions'
  | 'delete-records'
  /** The nodes report the voters and learners of each group from their own logs, also after a replica has left it. */
  | 'raft-members'
  /** The nodes report a hash of their applied state, and their snapshots hold it too. */
  | 'state-hash'
  /** The nodes report each change of role, term, vote, commit index and fsynced index, instead of being polled. */
  | 'pushed-changes'
  /** An idle group suspends its heartbeats, and its replicas report that. */
  | 'quiescence'
  /** The broker simulates its own disk faults and power losses, so its file operations are not traced. */
  | 'simulated-disk'
  /** The broker moves replicas by itself when a node joins or leaves. A wiped node is refused until it is replaced. */
  | 'reconfiguration'
  /** The logs are in chronik's WAL format and can be repaired, so a lab can damage each record and kind of file. */
  | 'wal-format'
  /** The exact response to every request is known: that of Apache Kafka. */
  | 'conformance'
  /** The engine describes its calls and its state, for `verify restart`. */
  | 'generated-calls'
  /** At least two brokers. */
  | 'peers'
  /** At least three brokers, so that partitions stay writable when one fails. */
  | 'broker-failover'
  /** At least three brokers and three controllers, combined or not, so that any one node may fail. */
  | 'failover'

/** What the `monitor` of an engine may report beyond the state of the metadata group. */
export const REPORTS = ['partition-raft', 'raft-members', 'state-hash', 'pushed-changes', 'quiescence'] as const

/** The capabilities that an engine has only if it declares them. */
export type DeclaredCapability = (typeof REPORTS)[number] | 'simulated-disk' | 'reconfiguration' | 'wal-format'

/** The metadata group of an engine file that does not name it. */
export const DEFAULT_METADATA_GROUP: GroupName = '__metadata/0'

/** What an engine promises, and how its state may change. Checks and displays use it. */
export interface EngineContract {
  /** The group that stores topics and brokers. */
  metadataGroup: GroupName
  /** What an acknowledged write with acks=all promises to a client. */
  acknowledged: string
  rules: EngineRules
  /** The faults that this engine does not support, each with the reason. */
  cannot: Partial<Record<EngineFault, string>>
  /** The capabilities that this engine does not offer, each with a reason that names the missing member. */
  lacks?: Partial<Record<Capability | WorkloadName, string>>
  /** Those of its capabilities that an engine has to declare. */
  offers?: readonly DeclaredCapability[]
  /** The named points at which a node can crash itself. */
  crashPoints?: readonly CrashPoint[]
  /** Glob patterns, relative to a node's data directory, of the files that may be damaged. */
  damage?: readonly string[]
  /** Broker settings that make rolls, snapshots and other maintenance frequent. */
  maintenanceSettings?: Readonly<Record<string, string>>
  /** They also make it fsync more often, so the crash search traces one script without them. */
  maintenanceAddsFsyncs?: boolean
  hasGeneratedCalls?: boolean
  /** The most nodes of a new cluster. Absent: 9. */
  maxNodes?: number
  minNodes?: number
  /** Brokers and controllers can run as separate nodes (`--controllers`). */
  separateControllers?: boolean
  /** Its nodes may run on a clock of chronik's, which gives them clock faults and lets tests skip idle time. */
  sharedClock?: true | {whyNot: string}
  /** Of an engine file: whether it permits tests to skip idle time. */
  skipsIdleTime?: boolean
  /** Its nodes use little CPU and memory, so `explore` runs more clusters in parallel. */
  lightweight?: boolean
  /** Its timeouts are so short that a run keeps one CPU busy, instead of waiting for them. */
  isCpuBound?: boolean
}

/** The flat form that clusters and reports store. */
export interface EngineRules extends BrokerRules, DurabilityRules {}

/** A response in which a broker with Kafka's protocol differs from Apache Kafka. The suites then require it. */
export type KafkaDifference =
  /** A follower refuses a consumer's Fetch. */
  | 'leader-only-reads'
  /** Every broker knows a change of the metadata as soon as that is acknowledged. */
  | 'linearizable-metadata'
  /** The start of a log and its high watermark are correct immediately after a restart. */
  | 'durable-log-bounds'
  /** It rejects invalid requests that Kafka accepts, or fails on with an internal error. */
  | 'strict-validation'
  /** A topic has at most 5,000 partitions. */
  | 'partition-limit'
  /** `segment.bytes` may be as low as 4,096. */
  | 'small-segments'
  /** DeleteRecords removes files without waiting for a retention check. */
  | 'prompt-deletion'
  /** The log of a partition without records has a size. */
  | 'nonempty-logs'
  /** All brokers name the same controller. */
  | 'one-controller'
  /** The leaders of added partitions continue the rotation of the existing ones. */
  | 'rotating-leaders'
  /** ACLs are stored only with chronik's setting `acls`. */
  | 'optional-acls'

/** Limits and permitted behaviour that any broker may declare. */
export interface BrokerRules {
  /** The time limit (ms) for an election after a kill, or after the start of all nodes, even on a busy machine. */
  leaderWithinMs: number
  /** After this long (ms), the others have given up on a node that is absent. Default: `leaderWithinMs`. */
  sessionTimeoutMs?: number
  /** A node exits as soon as a write or an fsync fails with EIO. Otherwise chronik restarts it after such a fault. */
  exitsOnDiskError?: boolean
  /** A leader that is cut off from the majority does not step down until it sees a higher term (no CheckQuorum). */
  leadsWithoutQuorum?: boolean
  /** An isolated node keeps naming the leaders that it last knew, so its clients may not be served. Default: true. */
  servesStaleMetadata?: boolean
  /**
   * A follower copies the leader's commit index even if its own is higher. A leader's commit index only grows, so a
   * follower's may then fall once in each term.
   */
  followerCommitMayFall?: boolean
  /** Before this release, the only member of a cluster reports an entry as committed before it has written it. */
  loneLeaderCommitsEarlyBefore?: string
  /** A node that begins a pre-vote stores a vote for itself in its current term, in which it then does not campaign. */
  preVoteStoresOwnVote?: boolean
  /** After an election, a node stores the leader in place of its vote, and grants no further vote in that term. */
  winnerForgetsItsVote?: boolean
  /**
   * After an election, clients may get a lower high watermark than before, and an older committed offset of a consumer
   * group. `checks/promise/permissions.ts` has the limits and sources of this exception.
   */
  highWatermarkMayLag: boolean
  /**
   * The start of a log is stored only once a minute. Deleted records may therefore return if all their copies crash
   * within that time, or if the leader fails before it has acknowledged the deletion.
   */
  logStartMayFall?: boolean
  /** A size limit counts up to this many bytes for each record, beside its value. Default: 256; at most 4,096. */
  recordOverheadBytes?: number
  /** A read returns every record that was acknowledged before it began, so a stale read fails `real-time-order`. */
  linearizableReads?: boolean
  /**
   * False: a follower always catches up from the log, so the crash search can pass without seeing a snapshot. Default:
   * true.
   */
  sendsSnapshots?: boolean
  /**
   * A node serves reads from its own copy. Otherwise it may forward them, so chronik also makes each node the leader
   * when it compares the replicas.
   */
  localReads?: boolean
  /**
   * The leader brings a follower up to date that starts on an empty directory under its old id. Raft does not promise
   * that.
   */
  rejoinsAfterWipe?: boolean
  /** Recovery may truncate the log at a damaged entry, and fetch the rest from the leader. */
  cutsAndFetchesAgain: boolean
  /**
   * A node has caught up only when it is in the ISR of all its partitions. Default: true if the broker speaks Kafka's
   * protocol, or the engine has `partitions`.
   */
  catchesUpByIsr?: boolean
  /** The acks with which suites write. Default: `all`. With `1`, the checks that need acks=all do not apply. */
  loadAcks: '1' | 'all'
  /**
   * Each broker lists only itself in Metadata, and knows only the topics that were created through it. The leader of
   * the metadata group rejects writes. Clients therefore get the address of one follower, unless the brokers do list
   * each other.
   */
  brokersStandAlone?: boolean
  /** DescribeConfigs returns every setting of a broker, so chronik reads them back. */
  describesConfigs?: boolean
  /**
   * The broker promises Apache Kafka's exact responses, so `verify conformance` applies. That suite starts it with
   * these properties, which must allow short sessions and store ACLs.
   */
  conformsWith?: Record<string, string>
  /** The exceptions from that promise. */
  differsFromKafka?: readonly KafkaDifference[]
}

/** Derived from the `durability` of an engine definition. */
export interface DurabilityRules {
  /** Records are acknowledged before they are fsynced, unless `syncsOnlyWith` is set and in force. */
  acksBeforeFsync?: boolean
  /** The same holds for the creation of a topic, so a power loss may remove whole topics. */
  createsBeforeFsync?: boolean
  /** From this release on, terms and votes are fsynced in spite of `createsBeforeFsync`. */
  fsyncsVotesSince?: string
  /** acks=all waits for every in-sync replica, of which there are min.insync.replicas or more, not for a majority. */
  acksFromIsr?: boolean
  syncsOnlyWith?: FsyncSetting
  safeSettings?: readonly SafeSetting[]
}

/** A broker setting that makes it fsync before it acknowledges. */
export interface FsyncSetting {
  /** As given with `--set`, or in the configuration of a topic. */
  name: string
  /** Its name in the broker's configuration, if that differs. */
  brokerName?: string
  value: string
  /** The first release in which it has that effect. */
  since?: string
}

export interface SafeSetting {
  name: string
  /** The safe value. A number is a minimum count of replicas. */
  safe: string | number
  /** What another value endangers. `last-replica`: records, but only once the ISR has shrunk. */
  protects: 'records' | 'last-replica' | 'offsets' | 'transactions'
  /** What can happen with another value. */
  risk: string
}

/** The options of the `kafka` engine. */
export interface KafkaOptions {
  /** From `--kafka-home`: a distribution, or a directory of jars. */
  kafkaHome?: string
  /** From CHRONIK_KAFKA_JVM_OPTS: these replace chronik's JVM options. */
  jvmOptions?: string[]
}

/** What the user configured for an engine; stored with the cluster. */
export interface EngineOptions extends KafkaOptions {
  /** The version in `--engine NAME@VERSION`. */
  release?: string
  /** The path given with `--binary`. */
  binary?: string
  /** The broker's own settings, from `--set` and `--config`. */
  properties?: Record<string, string>
  /**
   * The names given with `--set`, the path given with `--config`, and the engine's notes on them. `isLiteral`: only
   * what that file states applies, and no release, size or replication factor is inferred from it.
   */
  origin?: {set: string[]; file?: string; notes: string[]; isLiteral?: true} & Partial<FileOrigin>
  /** From `verify upgrade --to`: what an upgraded node runs instead. */
  upgrade?: Pick<EngineOptions, 'release' | 'binary' | 'kafkaHome'>
  /** attached: where its nodes are, and what may be done to them. */
  attached?: AttachedOptions
  file?: EngineFile
}

/** What chronik understood of the file of `--config`. */
export interface FileOrigin {
  /** Printed before the cluster starts. */
  summary: string[]
  /** Why the result may not hold in production. */
  warnings: string[]
  /** Where the user changes settings, such as `under spec.kafka.config in kafka.yaml`. */
  place: string
  /** For each NAME=VALUE that chronik may advise, the same in the syntax of the file. */
  spelled: Record<string, string>
}

/** What is stored of an engine file, so that only the commands that call its functions have to load it. */
export interface EngineFile {
  path: string
  contract: EngineContract
  ports: EnginePorts
}

export interface EnginePorts {
  /** The first client port to try; the Raft ports are `raftOffset` above. */
  kafka: number
  raftOffset: number
  /** Distance between the ports of two nodes. */
  step: number
  /** Further ports of a node, relative to its client port. */
  more: number[]
  /** Absent: each node can be configured with a separate proxy address for each peer. */
  doors?: SharedProxies
}
