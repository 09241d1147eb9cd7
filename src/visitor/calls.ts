import type {Call} from '../client/connection.ts'
import * as addOffsetsToTxnRequest from '../formats/kafka/generated/add-offsets-to-txn-request.ts'
import * as addOffsetsToTxnResponse from '../formats/kafka/generated/add-offsets-to-txn-response.ts'
import * as addPartitionsToTxnRequest from '../formats/kafka/generated/add-partitions-to-txn-request.ts'
import * as addPartitionsToTxnResponse from '../formats/kafka/generated/add-partitions-to-txn-response.ts'
import * as alterClientQuotasRequest from '../formats/kafka/generated/alter-client-quotas-request.ts'
import * as alterClientQuotasResponse from '../formats/kafka/generated/alter-client-quotas-response.ts'
import * as alterConfigsRequest from '../formats/kafka/generated/alter-configs-request.ts'
import * as alterConfigsResponse from '../formats/kafka/generated/alter-configs-response.ts'
import * as alterPartitionReassignmentsRequest from '../formats/kafka/generated/alter-partition-reassignments-request.ts'
import * as alterPartitionReassignmentsResponse from '../formats/kafka/generated/alter-partition-reassignments-response.ts'
import * as alterUserScramCredentialsRequest from '../formats/kafka/generated/alter-user-scram-credentials-request.ts'
import * as alterUserScramCredentialsResponse from '../formats/kafka/generated/alter-user-scram-credentials-response.ts'
import * as consumerGroupDescribeRequest from '../formats/kafka/generated/consumer-group-describe-request.ts'
import * as consumerGroupDescribeResponse from '../formats/kafka/generated/consumer-group-describe-response.ts'
import * as consumerGroupHeartbeatRequest from '../formats/kafka/generated/consumer-group-heartbeat-request.ts'
import * as consumerGroupHeartbeatResponse from '../formats/kafka/generated/consumer-group-heartbeat-response.ts'
import * as createAclsRequest from '../formats/kafka/generated/create-acls-request.ts'
import * as createAclsResponse from '../formats/kafka/generated/create-acls-response.ts'
import * as createPartitionsRequest from '../formats/kafka/generated/create-partitions-request.ts'
import * as createPartitionsResponse from '../formats/kafka/generated/create-partitions-response.ts'
import * as createTopicsRequest from '../formats/kafka/generated/create-topics-request.ts'
import * as createTopicsResponse from '../formats/kafka/generated/create-topics-response.ts'
import * as deleteAclsRequest from '../formats/kafka/generated/delete-acls-request.ts'
import * as deleteAclsResponse from '../formats/kafka/generated/delete-acls-response.ts'
import * as deleteGroupsRequest from '../formats/kafka/generated/delete-groups-request.ts'
import * as deleteGroupsResponse from '../formats/kafka/generated/delete-groups-response.ts'
import * as deleteRecordsRequest from '../formats/kafka/generated/delete-records-request.ts'
import * as deleteRecordsResponse from '../formats/kafka/generated/delete-records-response.ts'
import * as deleteTopicsRequest from '../formats/kafka/generated/delete-topics-request.ts'
import * as deleteTopicsResponse from '../formats/kafka/generated/delete-topics-response.ts'
import * as describeAclsRequest from '../formats/kafka/generated/describe-acls-request.ts'
import * as describeAclsResponse from '../formats/kafka/generated/describe-acls-response.ts'
import * as describeClientQuotasRequest from '../formats/kafka/generated/describe-client-quotas-request.ts'
import * as describeClientQuotasResponse from '../formats/kafka/generated/describe-client-quotas-response.ts'
import * as describeClusterRequest from '../formats/kafka/generated/describe-cluster-request.ts'
import * as describeClusterResponse from '../formats/kafka/generated/describe-cluster-response.ts'
import * as describeConfigsRequest from '../formats/kafka/generated/describe-configs-request.ts'
import * as describeConfigsResponse from '../formats/kafka/generated/describe-configs-response.ts'
import * as describeGroupsRequest from '../formats/kafka/generated/describe-groups-request.ts'
import * as describeGroupsResponse from '../formats/kafka/generated/describe-groups-response.ts'
import * as describeLogDirsRequest from '../formats/kafka/generated/describe-log-dirs-request.ts'
import * as describeLogDirsResponse from '../formats/kafka/generated/describe-log-dirs-response.ts'
import * as describeProducersRequest from '../formats/kafka/generated/describe-producers-request.ts'
import * as describeProducersResponse from '../formats/kafka/generated/describe-producers-response.ts'
import * as describeTopicPartitionsRequest from '../formats/kafka/generated/describe-topic-partitions-request.ts'
import * as describeTopicPartitionsResponse from '../formats/kafka/generated/describe-topic-partitions-response.ts'
import * as describeTransactionsRequest from '../formats/kafka/generated/describe-transactions-request.ts'
import * as describeTransactionsResponse from '../formats/kafka/generated/describe-transactions-response.ts'
import * as describeUserScramCredentialsRequest from '../formats/kafka/generated/describe-user-scram-credentials-request.ts'
import * as describeUserScramCredentialsResponse from '../formats/kafka/generated/describe-user-scram-credentials-response.ts'
import * as electLeadersRequest from '../formats/kafka/generated/elect-leaders-request.ts'
import * as electLeadersResponse from '../formats/kafka/generated/elect-leaders-response.ts'
import * as endTxnRequest from '../formats/kafka/generated/end-txn-request.ts'
import * as endTxnResponse from '../formats/kafka/generated/end-txn-response.ts'
import * as fetchRequest from '../formats/kafka/generated/fetch-request.ts'
import * as fetchResponse from '../formats/kafka/generated/fetch-response.ts'
import * as heartbeatRequest from '../formats/kafka/generated/heartbeat-request.ts'
import * as heartbeatResponse from '../formats/kafka/generated/heartbeat-response.ts'
import * as incrementalAlterConfigsRequest from '../formats/kafka/generated/incremental-alter-configs-request.ts'
import * as incrementalAlterConfigsResponse from '../formats/kafka/generated/incremental-alter-configs-response.ts'
import * as initProducerIdRequest from '../formats/kafka/generated/init-producer-id-request.ts'
import * as initProducerIdResponse from '../formats/kafka/generated/init-producer-id-response.ts'
import * as joinGroupRequest from '../formats/kafka/generated/join-group-request.ts'
import * as joinGroupResponse from '../formats/kafka/generated/join-group-response.ts'
import * as leaveGroupRequest from '../formats/kafka/generated/leave-group-request.ts'
import * as leaveGroupResponse from '../formats/kafka/generated/leave-group-response.ts'
import * as listConfigResourcesRequest from '../formats/kafka/generated/list-config-resources-request.ts'
import * as listConfigResourcesResponse from '../formats/kafka/generated/list-config-resources-response.ts'
import * as listGroupsRequest from '../formats/kafka/generated/list-groups-request.ts'
import * as listGroupsResponse from '../formats/kafka/generated/list-groups-response.ts'
import * as listOffsetsRequest from '../formats/kafka/generated/list-offsets-request.ts'
import * as listOffsetsResponse from '../formats/kafka/generated/list-offsets-response.ts'
import * as listPartitionReassignmentsRequest from '../formats/kafka/generated/list-partition-reassignments-request.ts'
import * as listPartitionReassignmentsResponse from '../formats/kafka/generated/list-partition-reassignments-response.ts'
import * as listTransactionsRequest from '../formats/kafka/generated/list-transactions-request.ts'
import * as listTransactionsResponse from '../formats/kafka/generated/list-transactions-response.ts'
import * as metadataRequest from '../formats/kafka/generated/metadata-request.ts'
import * as metadataResponse from '../formats/kafka/generated/metadata-response.ts'
import * as offsetCommitRequest from '../formats/kafka/generated/offset-commit-request.ts'
import * as offsetCommitResponse from '../formats/kafka/generated/offset-commit-response.ts'
import * as offsetDeleteRequest from '../formats/kafka/generated/offset-delete-request.ts'
import * as offsetDeleteResponse from '../formats/kafka/generated/offset-delete-response.ts'
import * as offsetFetchRequest from '../formats/kafka/generated/offset-fetch-request.ts'
import * as offsetFetchResponse from '../formats/kafka/generated/offset-fetch-response.ts'
import * as offsetForLeaderEpochRequest from '../formats/kafka/generated/offset-for-leader-epoch-request.ts'
import * as offsetForLeaderEpochResponse from '../formats/kafka/generated/offset-for-leader-epoch-response.ts'
import * as produceRequest from '../formats/kafka/generated/produce-request.ts'
import * as produceResponse from '../formats/kafka/generated/produce-response.ts'
import * as syncGroupRequest from '../formats/kafka/generated/sync-group-request.ts'
import * as syncGroupResponse from '../formats/kafka/generated/sync-group-response.ts'
import * as txnOffsetCommitRequest from '../formats/kafka/generated/txn-offset-commit-request.ts'
import * as txnOffsetCommitResponse from '../formats/kafka/generated/txn-offset-commit-response.ts'

/** A request that the visitor sends. */
export interface Named<Q, P> extends Call<Q, P> {
  name: string
}

function named<Q, P>(name: string, call: Call<Q, P>): Named<Q, P> {
  return {name, ...call}
}

export const CALLS = {
  CreateTopics: named('CreateTopics', {
    key: 19,
    version: 7,
    flexible: createTopicsRequest.createTopicsRequestFlexible,
    write: createTopicsRequest.writeCreateTopicsRequest,
    read: createTopicsResponse.readCreateTopicsResponse,
  }),
  DeleteTopics: named('DeleteTopics', {
    key: 20,
    version: 5,
    flexible: deleteTopicsRequest.deleteTopicsRequestFlexible,
    write: deleteTopicsRequest.writeDeleteTopicsRequest,
    read: deleteTopicsResponse.readDeleteTopicsResponse,
  }),
  CreatePartitions: named('CreatePartitions', {
    key: 37,
    version: 3,
    flexible: createPartitionsRequest.createPartitionsRequestFlexible,
    write: createPartitionsRequest.writeCreatePartitionsRequest,
    read: createPartitionsResponse.readCreatePartitionsResponse,
  }),
  DescribeConfigs: named('DescribeConfigs', {
    key: 32,
    version: 4,
    flexible: describeConfigsRequest.describeConfigsRequestFlexible,
    write: describeConfigsRequest.writeDescribeConfigsRequest,
    read: describeConfigsResponse.readDescribeConfigsResponse,
  }),
  AlterConfigs: named('AlterConfigs', {
    key: 33,
    version: 2,
    flexible: alterConfigsRequest.alterConfigsRequestFlexible,
    write: alterConfigsRequest.writeAlterConfigsRequest,
    read: alterConfigsResponse.readAlterConfigsResponse,
  }),
  IncrementalAlterConfigs: named('IncrementalAlterConfigs', {
    key: 44,
    version: 1,
    flexible: incrementalAlterConfigsRequest.incrementalAlterConfigsRequestFlexible,
    write: incrementalAlterConfigsRequest.writeIncrementalAlterConfigsRequest,
    read: incrementalAlterConfigsResponse.readIncrementalAlterConfigsResponse,
  }),
  ListConfigResources: named('ListConfigResources', {
    key: 74,
    version: 1,
    flexible: listConfigResourcesRequest.listConfigResourcesRequestFlexible,
    write: listConfigResourcesRequest.writeListConfigResourcesRequest,
    read: listConfigResourcesResponse.readListConfigResourcesResponse,
  }),
  AlterPartitionReassignments: named('AlterPartitionReassignments', {
    key: 45,
    version: 1,
    flexible: alterPartitionReassignmentsRequest.alterPartitionReassignmentsRequestFlexible,
    write: alterPartitionReassignmentsRequest.writeAlterPartitionReassignmentsRequest,
    read: alterPartitionReassignmentsResponse.readAlterPartitionReassignmentsResponse,
  }),
  ListPartitionReassignments: named('ListPartitionReassignments', {
    key: 46,
    version: 0,
    flexible: listPartitionReassignmentsRequest.listPartitionReassignmentsRequestFlexible,
    write: listPartitionReassignmentsRequest.writeListPartitionReassignmentsRequest,
    read: listPartitionReassignmentsResponse.readListPartitionReassignmentsResponse,
  }),
  ElectLeaders: named('ElectLeaders', {
    key: 43,
    version: 2,
    flexible: electLeadersRequest.electLeadersRequestFlexible,
    write: electLeadersRequest.writeElectLeadersRequest,
    read: electLeadersResponse.readElectLeadersResponse,
  }),
  Metadata: named('Metadata', {
    key: 3,
    version: 12,
    flexible: metadataRequest.metadataRequestFlexible,
    write: metadataRequest.writeMetadataRequest,
    read: metadataResponse.readMetadataResponse,
  }),
  DescribeCluster: named('DescribeCluster', {
    key: 60,
    version: 1,
    flexible: describeClusterRequest.describeClusterRequestFlexible,
    write: describeClusterRequest.writeDescribeClusterRequest,
    read: describeClusterResponse.readDescribeClusterResponse,
  }),
  DescribeLogDirs: named('DescribeLogDirs', {
    key: 35,
    version: 4,
    flexible: describeLogDirsRequest.describeLogDirsRequestFlexible,
    write: describeLogDirsRequest.writeDescribeLogDirsRequest,
    read: describeLogDirsResponse.readDescribeLogDirsResponse,
  }),
  Produce: named('Produce', {
    key: 0,
    version: 9,
    flexible: produceRequest.produceRequestFlexible,
    write: produceRequest.writeProduceRequest,
    read: produceResponse.readProduceResponse,
  }),
  Fetch: named('Fetch', {
    key: 1,
    version: 12,
    flexible: fetchRequest.fetchRequestFlexible,
    write: fetchRequest.writeFetchRequest,
    read: fetchResponse.readFetchResponse,
  }),
  ListOffsets: named('ListOffsets', {
    key: 2,
    version: 7,
    flexible: listOffsetsRequest.listOffsetsRequestFlexible,
    write: listOffsetsRequest.writeListOffsetsRequest,
    read: listOffsetsResponse.readListOffsetsResponse,
  }),
  OffsetForLeaderEpoch: named('OffsetForLeaderEpoch', {
    key: 23,
    version: 4,
    flexible: offsetForLeaderEpochRequest.offsetForLeaderEpochRequestFlexible,
    write: offsetForLeaderEpochRequest.writeOffsetForLeaderEpochRequest,
    read: offsetForLeaderEpochResponse.readOffsetForLeaderEpochResponse,
  }),
  DeleteRecords: named('DeleteRecords', {
    key: 21,
    version: 2,
    flexible: deleteRecordsRequest.deleteRecordsRequestFlexible,
    write: deleteRecordsRequest.writeDeleteRecordsRequest,
    read: deleteRecordsResponse.readDeleteRecordsResponse,
  }),
  JoinGroup: named('JoinGroup', {
    key: 11,
    version: 5,
    flexible: joinGroupRequest.joinGroupRequestFlexible,
    write: joinGroupRequest.writeJoinGroupRequest,
    read: joinGroupResponse.readJoinGroupResponse,
  }),
  SyncGroup: named('SyncGroup', {
    key: 14,
    version: 3,
    flexible: syncGroupRequest.syncGroupRequestFlexible,
    write: syncGroupRequest.writeSyncGroupRequest,
    read: syncGroupResponse.readSyncGroupResponse,
  }),
  Heartbeat: named('Heartbeat', {
    key: 12,
    version: 3,
    flexible: heartbeatRequest.heartbeatRequestFlexible,
    write: heartbeatRequest.writeHeartbeatRequest,
    read: heartbeatResponse.readHeartbeatResponse,
  }),
  LeaveGroup: named('LeaveGroup', {
    key: 13,
    version: 4,
    flexible: leaveGroupRequest.leaveGroupRequestFlexible,
    write: leaveGroupRequest.writeLeaveGroupRequest,
    read: leaveGroupResponse.readLeaveGroupResponse,
  }),
  OffsetCommit: named('OffsetCommit', {
    key: 8,
    version: 8,
    flexible: offsetCommitRequest.offsetCommitRequestFlexible,
    write: offsetCommitRequest.writeOffsetCommitRequest,
    read: offsetCommitResponse.readOffsetCommitResponse,
  }),
  OffsetFetch: named('OffsetFetch', {
    key: 9,
    version: 7,
    flexible: offsetFetchRequest.offsetFetchRequestFlexible,
    write: offsetFetchRequest.writeOffsetFetchRequest,
    read: offsetFetchResponse.readOffsetFetchResponse,
  }),
  OffsetDelete: named('OffsetDelete', {
    key: 47,
    version: 0,
    flexible: offsetDeleteRequest.offsetDeleteRequestFlexible,
    write: offsetDeleteRequest.writeOffsetDeleteRequest,
    read: offsetDeleteResponse.readOffsetDeleteResponse,
  }),
  ListGroups: named('ListGroups', {
    key: 16,
    version: 5,
    flexible: listGroupsRequest.listGroupsRequestFlexible,
    write: listGroupsRequest.writeListGroupsRequest,
    read: listGroupsResponse.readListGroupsResponse,
  }),
  DescribeGroups: named('DescribeGroups', {
    key: 15,
    version: 6,
    flexible: describeGroupsRequest.describeGroupsRequestFlexible,
    write: describeGroupsRequest.writeDescribeGroupsRequest,
    read: describeGroupsResponse.readDescribeGroupsResponse,
  }),
  DeleteGroups: named('DeleteGroups', {
    key: 42,
    version: 2,
    flexible: deleteGroupsRequest.deleteGroupsRequestFlexible,
    write: deleteGroupsRequest.writeDeleteGroupsRequest,
    read: deleteGroupsResponse.readDeleteGroupsResponse,
  }),
  ConsumerGroupHeartbeat: named('ConsumerGroupHeartbeat', {
    key: 68,
    version: 1,
    flexible: consumerGroupHeartbeatRequest.consumerGroupHeartbeatRequestFlexible,
    write: consumerGroupHeartbeatRequest.writeConsumerGroupHeartbeatRequest,
    read: consumerGroupHeartbeatResponse.readConsumerGroupHeartbeatResponse,
  }),
  ConsumerGroupDescribe: named('ConsumerGroupDescribe', {
    key: 69,
    version: 1,
    flexible: consumerGroupDescribeRequest.consumerGroupDescribeRequestFlexible,
    write: consumerGroupDescribeRequest.writeConsumerGroupDescribeRequest,
    read: consumerGroupDescribeResponse.readConsumerGroupDescribeResponse,
  }),
  InitProducerId: named('InitProducerId', {
    key: 22,
    version: 4,
    flexible: initProducerIdRequest.initProducerIdRequestFlexible,
    write: initProducerIdRequest.writeInitProducerIdRequest,
    read: initProducerIdResponse.readInitProducerIdResponse,
  }),
  AddPartitionsToTxn: named('AddPartitionsToTxn', {
    key: 24,
    version: 3,
    flexible: addPartitionsToTxnRequest.addPartitionsToTxnRequestFlexible,
    write: addPartitionsToTxnRequest.writeAddPartitionsToTxnRequest,
    read: addPartitionsToTxnResponse.readAddPartitionsToTxnResponse,
  }),
  EndTxn: named('EndTxn', {
    key: 26,
    version: 3,
    flexible: endTxnRequest.endTxnRequestFlexible,
    write: endTxnRequest.writeEndTxnRequest,
    read: endTxnResponse.readEndTxnResponse,
  }),
  DescribeProducers: named('DescribeProducers', {
    key: 61,
    version: 0,
    flexible: describeProducersRequest.describeProducersRequestFlexible,
    write: describeProducersRequest.writeDescribeProducersRequest,
    read: describeProducersResponse.readDescribeProducersResponse,
  }),
  DescribeTransactions: named('DescribeTransactions', {
    key: 65,
    version: 0,
    flexible: describeTransactionsRequest.describeTransactionsRequestFlexible,
    write: describeTransactionsRequest.writeDescribeTransactionsRequest,
    read: describeTransactionsResponse.readDescribeTransactionsResponse,
  }),
  ListTransactions: named('ListTransactions', {
    key: 66,
    version: 1,
    flexible: listTransactionsRequest.listTransactionsRequestFlexible,
    write: listTransactionsRequest.writeListTransactionsRequest,
    read: listTransactionsResponse.readListTransactionsResponse,
  }),
  AlterClientQuotas: named('AlterClientQuotas', {
    key: 49,
    version: 1,
    flexible: alterClientQuotasRequest.alterClientQuotasRequestFlexible,
    write: alterClientQuotasRequest.writeAlterClientQuotasRequest,
    read: alterClientQuotasResponse.readAlterClientQuotasResponse,
  }),
  DescribeClientQuotas: named('DescribeClientQuotas', {
    key: 48,
    version: 1,
    flexible: describeClientQuotasRequest.describeClientQuotasRequestFlexible,
    write: describeClientQuotasRequest.writeDescribeClientQuotasRequest,
    read: describeClientQuotasResponse.readDescribeClientQuotasResponse,
  }),
  AlterUserScramCredentials: named('AlterUserScramCredentials', {
    key: 51,
    version: 0,
    flexible: alterUserScramCredentialsRequest.alterUserScramCredentialsRequestFlexible,
    write: alterUserScramCredentialsRequest.writeAlterUserScramCredentialsRequest,
    read: alterUserScramCredentialsResponse.readAlterUserScramCredentialsResponse,
  }),
  DescribeUserScramCredentials: named('DescribeUserScramCredentials', {
    key: 50,
    version: 0,
    flexible: describeUserScramCredentialsRequest.describeUserScramCredentialsRequestFlexible,
    write: describeUserScramCredentialsRequest.writeDescribeUserScramCredentialsRequest,
    read: describeUserScramCredentialsResponse.readDescribeUserScramCredentialsResponse,
  }),
  CreateAcls: named('CreateAcls', {
    key: 30,
    version: 3,
    flexible: createAclsRequest.createAclsRequestFlexible,
    write: createAclsRequest.writeCreateAclsRequest,
    read: createAclsResponse.readCreateAclsResponse,
  }),
  DescribeAcls: named('DescribeAcls', {
    key: 29,
    version: 3,
    flexible: describeAclsRequest.describeAclsRequestFlexible,
    write: describeAclsRequest.writeDescribeAclsRequest,
    read: describeAclsResponse.readDescribeAclsResponse,
  }),
  DeleteAcls: named('DeleteAcls', {
    key: 31,
    version: 3,
    flexible: deleteAclsRequest.deleteAclsRequestFlexible,
    write: deleteAclsRequest.writeDeleteAclsRequest,
    read: deleteAclsResponse.readDeleteAclsResponse,
  }),
  DescribeTopicPartitions: named('DescribeTopicPartitions', {
    key: 75,
    version: 0,
    flexible: describeTopicPartitionsRequest.describeTopicPartitionsRequestFlexible,
    write: describeTopicPartitionsRequest.writeDescribeTopicPartitionsRequest,
    read: describeTopicPartitionsResponse.readDescribeTopicPartitionsResponse,
  }),
  AddOffsetsToTxn: named('AddOffsetsToTxn', {
    key: 25,
    version: 3,
    flexible: addOffsetsToTxnRequest.addOffsetsToTxnRequestFlexible,
    write: addOffsetsToTxnRequest.writeAddOffsetsToTxnRequest,
    read: addOffsetsToTxnResponse.readAddOffsetsToTxnResponse,
  }),
  TxnOffsetCommit: named('TxnOffsetCommit', {
    key: 28,
    version: 3,
    flexible: txnOffsetCommitRequest.txnOffsetCommitRequestFlexible,
    write: txnOffsetCommitRequest.writeTxnOffsetCommitRequest,
    read: txnOffsetCommitResponse.readTxnOffsetCommitResponse,
  }),
}
