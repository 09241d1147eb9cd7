import type {NodeSettings} from '../../base/contracts/node-config.ts'
import type {SecurityProtocol} from '../../base/contracts/security.ts'
import type {NodeId, Offset, Term} from '../../base/ids.ts'
import type {Io} from '../../base/io/ports.ts'
import type {Acl} from '../../protocol/kafka/acl.ts'
import type {Login} from '../../protocol/kafka/login.ts'
import type {Quota, QuotaChange} from '../../protocol/kafka/quota.ts'
import type {BatchRefusal} from '../../protocol/kafka/record-batch.ts'
import type {ScramCredential, ScramMechanism} from '../../protocol/kafka/scram.ts'
import type {Configurable} from '../../protocol/wal/metadata-command.ts'
import type {PartitionState} from '../../protocol/wal/partition-state.ts'
import type {Permit, PermitRequest} from './partition/producers.ts'

/**
 * The interface between a node's Kafka layer (`broker/kafka`) and the rest. The Kafka layer knows nothing of Raft, WALs
 * or peers, and the rest knows nothing of Kafka's protocol.
 */
export interface Backend {
  io: Pick<Io, 'clock' | 'random' | 'log' | 'network' | 'decompress' | 'compress' | 're2'>
  node: NodeId
  clusterId: string
  settings: NodeSettings
  metadata: MetadataView
  /** The local replica of a partition; undefined when this node has none (yet). */
  partition(topic: string, partition: number): Partition | undefined
  /**
   * Creates a topic through the metadata group. Works on any node; resolves when the topic is committed and applied
   * here.
   */
  createTopic(request: CreateTopic): Promise<Refusal & {topic?: TopicView}>
  deleteTopic(name: string): Promise<Refusal>
  /** Grows the topic to `count` partitions. `assignment`: the replicas of each new one. */
  addPartitions(name: string, count: number, assignment?: NodeId[][], validateOnly?: boolean): Promise<Refusal>
  /** `change` computes the new configs from the current ones, and may be called more than once. */
  configureTopic(name: string, change: (configs: Configs) => Configs): Promise<Refusal>
  readonly configs: DynamicConfigsView
  /** Like `configureTopic`. */
  configure(of: Configurable, name: string, change: (configs: Configs) => Configs): Promise<Refusal>
  /** Resolves when the reassignment is committed; the replicas move afterwards. Undefined cancels the current one. */
  reassign(topic: string, partition: number, replicas: NodeId[] | undefined): Promise<Refusal>
  /** The folder of this node's logs. */
  logDir(): Promise<LogDir>
  /** A unique producer id, from a block committed in the metadata group. */
  allocateProducerId(): Promise<{error: KafkaErrorCode; producerId: number}>
  /** Calls `run` whenever a local replica starts or stops serving as leader. Used by the coordinators. */
  onLeadership(run: (topic: string, partition: number, serving: boolean, epoch: Term) => void): void
  /** The node's disk is full: new records are refused with KAFKA_STORAGE_ERROR. */
  readonly diskFull: boolean
  readonly protocol: SecurityProtocol
  /** Absent: authentication is off. */
  readonly logins?: Logins
  /** The users that this node knows of. */
  credentials(): ReadonlyMap<string, UserCredentials>
  changeCredentials(changes: readonly CredentialChange[]): Promise<Refusal>
  /** Are access control lists in force? */
  readonly authorizes: boolean
  /** Is a resource without ACLs open to all users? Kafka's `allow.everyone.if.no.acl.found`. */
  readonly allowsUnlisted: boolean
  acls(): readonly Acl[]
  changeAcls(change: AclChange): Promise<Refusal>
  /** Quotas are stored and described, but not enforced. */
  quotas(): readonly Quota[]
  changeQuotas(changes: QuotaChange[]): Promise<Refusal>
}

/** Dynamic configs. A broker's name is its id; the empty name stands for all brokers. */
export interface DynamicConfigsView {
  get(of: Configurable, name: string): Configs
  /** The names of the resources that have dynamic configs. */
  names(of: Configurable): string[]
  /** The topic's own configurations, over the defaults that were set for this broker. Internal topics take none. */
  ofTopic(topic: {name: string; configs: Configs}, node: NodeId): Configs
}

export interface AclChange {
  add?: Acl[]
  remove?: Acl[]
}

export interface Logins {
  /** The internal login of the nodes and the lab. */
  own: Login
  /** A user's credentials; up to date as of the call if a quorum is reachable. */
  credentials(user: string): Promise<UserCredentials | undefined>
}

/** Salted keys for each mechanism. The password is not stored. */
export type UserCredentials = Partial<Record<ScramMechanism, ScramCredential>>

export interface CredentialChange {
  user: string
  mechanism: ScramMechanism
  /** Absent: it is removed. */
  credential?: ScramCredential
}

/** A Kafka error code; 0 means none. */
export type KafkaErrorCode = number

/** `error` 0: success. */
export interface Refusal {
  error: KafkaErrorCode
  message?: string
}

export type Configs = Readonly<Record<string, string>>

export interface LogDir {
  path: string
  freeBytes: number
  /** `lag`: how many entries this replica knows to be committed and has not applied. */
  partitions: Array<{topic: string; partition: number; bytes: number; lag: number}>
}

export interface BrokerView {
  node: NodeId
  host: string
  port: number
}

export interface TopicView {
  name: string
  /** 16 bytes, hex. */
  id: string
  partitions: PartitionView[]
  configs: Record<string, string>
}

export interface PartitionView {
  partition: number
  replicas: NodeId[]
  /** From the nodes' heartbeats; 0 when unknown. */
  leader: NodeId
  epoch: Term
  isr: NodeId[]
  /** During a reassignment: the original replicas. `replicas` are then the target. */
  before?: NodeId[]
}

/** The committed metadata that this node has applied, with the leaders that it knows of. */
export interface MetadataView {
  /** Every broker that is registered or configured; `alive` are those heard from recently, and this node. */
  brokers(): BrokerView[]
  alive(): ReadonlySet<NodeId>
  /** The leader of `__raft_metadata/0` as known here; 0 when none. */
  controller(): NodeId
  topic(name: string): TopicView | undefined
  topicById(id: string): TopicView | undefined
  topics(): Iterable<TopicView>
  /**
   * Resolves when every partition of this topic that can have a leader has a serving one, or on timeout. Without
   * `withinMs`, it waits only while the topic is new.
   */
  led(topic: string, withinMs?: number): Promise<void>
  /** The voters of `__raft_metadata/0` as its leader sees them; undefined on other nodes. */
  quorum(): QuorumView | undefined
  /**
   * Resolves to true when this node has applied everything committed before the call; at once to false if no leader is
   * reachable.
   */
  caughtUp(): Promise<boolean>
  /** Has this node applied everything that was committed when it last heard from a metadata leader? */
  current(): boolean
}

/** A Raft group in Kafka's terms: an offset is an index, and an end is the index after the last one. */
export interface QuorumView {
  leader: NodeId
  epoch: Term
  /** The index after the last committed one. */
  highWatermark: number
  voters: QuorumMember[]
  observers: QuorumMember[]
}

export interface QuorumMember {
  node: NodeId
  /** 16 bytes, hex; all 0 until the node has registered. */
  directoryId: string
  end: number
  /**
   * Milliseconds since it was last heard from and known to have the leader's whole log; undefined: not since this
   * leader began.
   */
  heardAgoMs?: number
  caughtUpAgoMs?: number
}

export interface CreateTopic {
  name: string
  /** -1: the default. */
  partitions: number
  /** -1: the default. */
  replicationFactor: number
  /** partition → replicas, when the client chooses the nodes. */
  assignment?: Map<number, NodeId[]>
  configs: Record<string, string>
  validateOnly?: boolean
}

/** Why an append or a read was refused. */
export type PartitionRefusal = {error: KafkaErrorCode; message?: string}

export interface PartitionRead {
  batches: Uint8Array[]
  highWatermark: Offset
  logStartOffset: Offset
  /** Every transaction with records below this offset has ended. */
  lastStableOffset: Offset
  /**
   * The aborted transactions with records in these batches, by first offset; empty unless `committed` was requested.
   */
  aborted: ReadonlyArray<{producerId: number; firstOffset: Offset}>
}

/** A producer's state in one partition. */
export interface ProducerView {
  producerId: number
  epoch: number
  /** -1: it has sent nothing with a sequence. */
  lastSequence: number
  lastTimestampMs: number
  /** Of the coordinator that ended its last transaction here; -1: there was none. */
  coordinatorEpoch: number
  /** The first offset of its open transaction; -1: there is none. */
  openFrom: Offset
}

export interface AppendOptions {
  /** A write of a coordinator. */
  internal?: boolean
  /** For a batch that begins a transaction. */
  permit?: Permit
  /** Appends only in this leader epoch, because the batch depends on state that was read in it. */
  epoch?: Term
}

export interface AppendResult {
  baseOffset: Offset
  logStartOffset: Offset
}

/** One replica on this node. Synchronous methods use only memory. */
export interface Partition {
  readonly topic: string
  readonly partition: number
  /** The leader known here; 0 when none. */
  readonly leader: NodeId
  readonly epoch: Term
  readonly highWatermark: Offset
  /** Every transaction with records below this offset has ended. */
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** It is the leader and holds a valid lease. */
  readonly serving: boolean
  /**
   * Resolves to true if this replica was the only leader at the time of the call. Its lease usually proves that;
   * otherwise it takes one round trip to the quorum.
   */
  leadsStill(): Promise<boolean>
  /**
   * Like `leadsStill`, and everything that was committed before the call is applied here: a read index (Raft thesis
   * 6.4).
   */
  readable(): Promise<boolean>
  /** Transfers leadership to this replica, if this node leads. Returns false if the replica is unavailable. */
  handOverTo(node: NodeId): boolean
  /** What is wrong with a producer's batch (magic, sizes, CRC-32C, records), if anything. */
  refusalOf(batch: Uint8Array): BatchRefusal | undefined
  /**
   * Appends one record batch (v2) whose magic, CRC-32C and sizes the caller has checked. acks=-1 resolves when it is
   * committed on min.insync.replicas synced replicas, acks=1 after the leader's own sync, acks=0 at once. The
   * producer's sequence is checked, and a retry of a batch in the log returns the offset of that batch. The partition
   * owns the bytes from now on, and writes base offset and leader epoch into them. Control batches come
   * from coordinators alone.
   */
  append(batch: Uint8Array, acks: -1 | 0 | 1, options?: AppendOptions): Promise<AppendResult | PartitionRefusal>
  /**
   * Must be taken before the transaction coordinator is queried. Undefined if the producer's transaction is already
   * open here.
   */
  permit(request: PermitRequest): Permit | undefined
  /** All known idempotent producers. */
  producers(): ProducerView[]
  /**
   * Whole record batches from the one that holds `offset` up to the high watermark; at least one if there is any, even
   * if it exceeds `maxBytes`. Empty at the high watermark; OFFSET_OUT_OF_RANGE (1) beyond it and below the log start.
   * It reads the applied state whether or not this replica leads, so check `leadsStill` before serving a client.
   * `committed` stops at the last stable offset.
   */
  read(offset: Offset, maxBytes: number, committed?: boolean): Promise<PartitionRead | PartitionRefusal>
  /**
   * Advances the log start to `offset` (-1: the high watermark). Earlier records are hidden from clients, and whole
   * segments of them are removed. Resolves to the log start once that is committed. OFFSET_OUT_OF_RANGE (1) above the
   * high watermark.
   */
  deleteBefore(offset: Offset): Promise<{logStartOffset: Offset} | PartitionRefusal>
  /**
   * For the coordinators' topics: the newest record of each key, including those that are no longer in the log, and the
   * records of open transactions. Empty for other topics.
   */
  compacted(): Pick<PartitionState, 'values' | 'undecided'>
  /**
   * Calls `run` once, when the high watermark is above `offset` or this replica does not lead (any more); at once if
   * that is true now. `committed`: the last stable offset instead. Returns a function that cancels it.
   */
  whenAbove(offset: Offset, run: () => void, committed?: boolean): () => void
  /** The first offset with a timestamp ≥ the given one; offset -1 when there is none. */
  offsetForTimestamp(timestampMs: number): Promise<{offset: Offset; timestampMs: number}>
  /**
   * The record with the newest timestamp, for a compressed batch its last record; offset -1 when there is none
   * (KIP-734).
   */
  newestTimestamp(): Promise<{offset: Offset; timestampMs: number}>
  /** The newest epoch ≤ the given one, and its end offset (KIP-101, KIP-279). */
  endOffsetForEpoch(epoch: Term): {epoch: Term; endOffset: Offset}
}
