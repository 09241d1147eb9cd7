import * as cluster from './cluster.ts'
import * as groups from './groups.ts'
import type {Guard} from './guard.ts'
import * as records from './records.ts'
import * as topics from './topics.ts'
import * as transactions from './transactions.ts'

// biome-ignore lint/suspicious/noExplicitAny: each belongs to the API of its key, whose request and answer it knows
type AnyGuard = Guard<any, any>

/** The permissions that each API needs, by key, as in Apache Kafka. An API without an entry is open to every user. */
export const GUARDS: ReadonlyMap<number, AnyGuard> = new Map<number, AnyGuard>([
  [0, records.produce],
  [1, records.fetch],
  [2, records.listOffsets],
  [3, topics.metadata],
  [8, groups.offsetCommit],
  [9, groups.offsetFetch],
  [10, groups.findCoordinator],
  [11, groups.membership],
  [12, groups.membership],
  [13, groups.membership],
  [14, groups.membership],
  [15, groups.describeGroups],
  [16, groups.listGroups],
  [19, topics.createTopics],
  [20, topics.deleteTopics],
  [21, records.deleteRecords],
  [22, transactions.initProducerId],
  [23, records.offsetForLeaderEpoch],
  [24, transactions.addPartitionsToTxn],
  [25, transactions.addOffsetsToTxn],
  [26, transactions.endTxn],
  [27, transactions.writeTxnMarkers],
  [28, transactions.txnOffsetCommit],
  [29, cluster.toDescribe],
  [30, cluster.createAcls],
  [31, cluster.deleteAcls],
  [32, cluster.describeConfigs],
  [33, cluster.alterConfigs],
  [34, cluster.alterLogDirs],
  [35, cluster.toDescribe],
  [37, topics.createPartitions],
  [42, groups.deleteGroups],
  [43, cluster.electLeaders],
  [44, cluster.alterConfigs],
  [45, cluster.toAlter],
  [46, cluster.toDescribe],
  [47, groups.offsetDelete],
  [48, cluster.toDescribeConfigs],
  [49, cluster.alterQuotas],
  [50, cluster.toDescribe],
  [51, cluster.alterCredentials],
  [55, cluster.toDescribe],
  [57, cluster.toAlter],
  [60, cluster.describeCluster],
  [61, records.describeProducers],
  [65, transactions.describeTransactions],
  [66, transactions.listTransactions],
  [68, groups.consumerGroupHeartbeat],
  [69, groups.consumerGroupDescribe],
  [74, cluster.toDescribeConfigs],
  [75, topics.describeTopicPartitions],
])

/** Versions, and the login itself. */
export const OPEN: readonly number[] = [17, 18, 36]
