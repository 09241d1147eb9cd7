import {API_KEYS} from '../../../../protocol/kafka/generated/api-keys.ts'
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
  [API_KEYS.Produce, records.produce],
  [API_KEYS.Fetch, records.fetch],
  [API_KEYS.ListOffsets, records.listOffsets],
  [API_KEYS.Metadata, topics.metadata],
  [API_KEYS.OffsetCommit, groups.offsetCommit],
  [API_KEYS.OffsetFetch, groups.offsetFetch],
  [API_KEYS.FindCoordinator, groups.findCoordinator],
  [API_KEYS.JoinGroup, groups.membership],
  [API_KEYS.Heartbeat, groups.membership],
  [API_KEYS.LeaveGroup, groups.membership],
  [API_KEYS.SyncGroup, groups.membership],
  [API_KEYS.DescribeGroups, groups.describeGroups],
  [API_KEYS.ListGroups, groups.listGroups],
  [API_KEYS.CreateTopics, topics.createTopics],
  [API_KEYS.DeleteTopics, topics.deleteTopics],
  [API_KEYS.DeleteRecords, records.deleteRecords],
  [API_KEYS.InitProducerId, transactions.initProducerId],
  [API_KEYS.OffsetForLeaderEpoch, records.offsetForLeaderEpoch],
  [API_KEYS.AddPartitionsToTxn, transactions.addPartitionsToTxn],
  [API_KEYS.AddOffsetsToTxn, transactions.addOffsetsToTxn],
  [API_KEYS.EndTxn, transactions.endTxn],
  [API_KEYS.WriteTxnMarkers, transactions.writeTxnMarkers],
  [API_KEYS.TxnOffsetCommit, transactions.txnOffsetCommit],
  [API_KEYS.DescribeAcls, cluster.toDescribe],
  [API_KEYS.CreateAcls, cluster.createAcls],
  [API_KEYS.DeleteAcls, cluster.deleteAcls],
  [API_KEYS.DescribeConfigs, cluster.describeConfigs],
  [API_KEYS.AlterConfigs, cluster.alterConfigs],
  [API_KEYS.AlterReplicaLogDirs, cluster.alterLogDirs],
  [API_KEYS.DescribeLogDirs, cluster.toDescribe],
  [API_KEYS.CreatePartitions, topics.createPartitions],
  [API_KEYS.DeleteGroups, groups.deleteGroups],
  [API_KEYS.ElectLeaders, cluster.electLeaders],
  [API_KEYS.IncrementalAlterConfigs, cluster.alterConfigs],
  [API_KEYS.AlterPartitionReassignments, cluster.toAlter],
  [API_KEYS.ListPartitionReassignments, cluster.toDescribe],
  [API_KEYS.OffsetDelete, groups.offsetDelete],
  [API_KEYS.DescribeClientQuotas, cluster.toDescribeConfigs],
  [API_KEYS.AlterClientQuotas, cluster.alterQuotas],
  [API_KEYS.DescribeUserScramCredentials, cluster.toDescribe],
  [API_KEYS.AlterUserScramCredentials, cluster.alterCredentials],
  [API_KEYS.DescribeQuorum, cluster.toDescribe],
  [API_KEYS.UpdateFeatures, cluster.toAlter],
  [API_KEYS.DescribeCluster, cluster.describeCluster],
  [API_KEYS.DescribeProducers, records.describeProducers],
  [API_KEYS.DescribeTransactions, transactions.describeTransactions],
  [API_KEYS.ListTransactions, transactions.listTransactions],
  [API_KEYS.ConsumerGroupHeartbeat, groups.consumerGroupHeartbeat],
  [API_KEYS.ConsumerGroupDescribe, groups.consumerGroupDescribe],
  [API_KEYS.ListConfigResources, cluster.toDescribeConfigs],
  [API_KEYS.DescribeTopicPartitions, topics.describeTopicPartitions],
])

/** Versions, and the login itself. */
export const OPEN: readonly number[] = [API_KEYS.SaslHandshake, API_KEYS.ApiVersions, API_KEYS.SaslAuthenticate]
