import {WORKLOAD_NAMES, type WorkloadName} from '../base/contracts/workload-names.ts'
import type {Versions} from '../protocol/client/versions.ts'
import {API_KEYS, type ApiName} from '../protocol/kafka/generated/api-keys.ts'
import {BUILT_IN_WORKLOADS} from './built-in.ts'
import type {KafkaApis} from './calls/built-in-workload.ts'

/** A part of the workloads that a broker may not support. */
export type WorkloadFeature =
  /** Any request in Kafka's protocol. */
  | 'kafka-protocol'
  | 'offsets'
  /** A choice of acknowledgement levels. */
  | 'acks'
  | 'idempotence'
  | 'groups'
  | 'transactions'
  | 'compaction'
  | 'create-topics'
  | 'delete-topics'
  | 'create-partitions'
  | 'delete-records'
  | 'leader-transfer'
  | 'background'
  | WorkloadName

/** The features that cannot be used, each with the reason. */
export type Unsupported = Readonly<Partial<Record<WorkloadFeature, string>>>

export interface Support {
  unsupported: Unsupported
  /** Whether these client libraries can talk to the broker. */
  kafkajs: boolean
  platformatic: boolean
}

const KAFKAJS: KafkaApis = {
  Produce: [0, 7],
  Fetch: [0, 11],
  ListOffsets: [0, 3],
  Metadata: [0, 6],
  CreateTopics: [0, 3],
}
const PLATFORMATIC: KafkaApis = {Produce: [7, 11], Metadata: [9, 12], ApiVersions: [3, 3]}
const RECORD_BATCHES: KafkaApis = {Produce: [3, 7], Fetch: [4, 11]}
const IDEMPOTENCE: KafkaApis = {...RECORD_BATCHES, InitProducerId: [0, 1]}
const OFFSETS: KafkaApis = {FindCoordinator: [0, 2], OffsetFetch: [1, 4]}

/** These use kafkajs, too. */
const WORKLOADS = {
  acks: {},
  background: RECORD_BATCHES,
  idempotence: IDEMPOTENCE,
  compaction: IDEMPOTENCE,
  groups: {
    ...OFFSETS,
    OffsetCommit: [2, 5],
    JoinGroup: [0, 3],
    Heartbeat: [0, 3],
    LeaveGroup: [0, 3],
    SyncGroup: [0, 3],
  },
  transactions: {
    ...IDEMPOTENCE,
    AddPartitionsToTxn: [0, 1],
    AddOffsetsToTxn: [0, 1],
    EndTxn: [0, 1],
    TxnOffsetCommit: [0, 1],
    ...OFFSETS,
  },
} as const

const NEEDS: Record<WorkloadFeature, KafkaApis> = {
  ...WORKLOADS,
  ...(Object.fromEntries(WORKLOAD_NAMES.map(name => [name, BUILT_IN_WORKLOADS[name].kafka?.apis ?? {}])) as Record<
    WorkloadName,
    KafkaApis
  >),
  'kafka-protocol': {},
  offsets: {},
  'create-topics': {CreateTopics: [0, 7]},
  'delete-topics': {DeleteTopics: [0, 5]},
  'delete-records': {DeleteRecords: [0, 2]},
  'create-partitions': {CreatePartitions: [0, 3]},
  'leader-transfer': {ElectLeaders: [0, 2], AlterPartitionReassignments: [0, 1]},
}

export const FULL_SUPPORT: Support = {unsupported: {}, kafkajs: true, platformatic: true}

/** An engine's own client runs the basic workload only. */
export const OWN_CLIENT_SUPPORT: Support = {
  unsupported: reasons(feature =>
    feature === 'create-topics' || feature === 'offsets' ? undefined : "the engine's client only writes and reads",
  ),
  kafkajs: false,
  platformatic: false,
}

/** What can run on a broker, by its ApiVersions response. kafkajs cannot make a flexible handshake. */
export function supportOf(versions: Versions, needsFlexibleHandshake = false): Support {
  const noKafkajs = needsFlexibleHandshake ? 'the broker does not support ApiVersions v0' : firstGap(versions, KAFKAJS)
  return {
    unsupported: reasons(
      feature => firstGap(versions, NEEDS[feature]) ?? (feature in WORKLOADS ? noKafkajs : undefined),
    ),
    kafkajs: noKafkajs === undefined,
    platformatic: firstGap(versions, PLATFORMATIC) === undefined,
  }
}

function reasons(whyNot: (feature: WorkloadFeature) => string | undefined): Unsupported {
  const all = (Object.keys(NEEDS) as WorkloadFeature[]).map(feature => [feature, whyNot(feature)])
  return Object.fromEntries(all.filter(([, reason]) => reason !== undefined))
}

function firstGap(versions: Versions, needs: KafkaApis): string | undefined {
  for (const [api, [first, last]] of Object.entries(needs)) {
    const offered = versions.get(API_KEYS[api as ApiName])
    if (!offered) return `the broker does not support ${api}`
    if (offered[0] > last || offered[1] < first) return `the broker does not support ${api} v${first} to v${last}`
  }
  return undefined
}
