import {
  CREATE_PARTITIONS,
  CREATE_TOPICS,
  DELETE_RECORDS,
  DELETE_TOPICS,
  DESCRIBE_CONFIGS,
  INCREMENTAL_ALTER_CONFIGS,
  LIST_REASSIGNMENTS,
  OFFSET_DELETE,
  REASSIGN,
} from '../../protocol/client/admin.ts'
import type {Call} from '../../protocol/client/connection.ts'
import {FETCH, LIST_OFFSETS} from '../../protocol/client/consumer.ts'
import {HEARTBEAT, LEAVE_GROUP, OFFSET_COMMIT, OFFSET_FETCH, SYNC_GROUP} from '../../protocol/client/group-requests.ts'
import {METADATA} from '../../protocol/client/metadata.ts'
import {INIT_PRODUCER_ID, PRODUCE} from '../../protocol/client/producer.ts'
import {
  ADD_OFFSETS,
  ADD_PARTITIONS,
  COMMIT_OFFSETS,
  END_TRANSACTION,
} from '../../protocol/client/transaction-session.ts'
import * as alterClientQuotasRequest from '../../protocol/kafka/generated/alter-client-quotas-request.ts'
import * as alterClientQuotasResponse from '../../protocol/kafka/generated/alter-client-quotas-response.ts'
import * as alterConfigsRequest from '../../protocol/kafka/generated/alter-configs-request.ts'
import * as alterConfigsResponse from '../../protocol/kafka/generated/alter-configs-response.ts'
import * as alterUserScramCredentialsRequest from '../../protocol/kafka/generated/alter-user-scram-credentials-request.ts'
import * as alterUserScramCredentialsResponse from '../../protocol/kafka/generated/alter-user-scram-credentials-response.ts'
import * as consumerGroupDescribeRequest from '../../protocol/kafka/generated/consumer-group-describe-request.ts'
import * as consumerGroupDescribeResponse from '../../protocol/kafka/generated/consumer-group-describe-response.ts'
import * as consumerGroupHeartbeatRequest from '../../protocol/kafka/generated/consumer-group-heartbeat-request.ts'
import * as consumerGroupHeartbeatResponse from '../../protocol/kafka/generated/consumer-group-heartbeat-response.ts'
import * as createAclsRequest from '../../protocol/kafka/generated/create-acls-request.ts'
import * as createAclsResponse from '../../protocol/kafka/generated/create-acls-response.ts'
import * as deleteAclsRequest from '../../protocol/kafka/generated/delete-acls-request.ts'
import * as deleteAclsResponse from '../../protocol/kafka/generated/delete-acls-response.ts'
import * as deleteGroupsRequest from '../../protocol/kafka/generated/delete-groups-request.ts'
import * as deleteGroupsResponse from '../../protocol/kafka/generated/delete-groups-response.ts'
import * as describeAclsRequest from '../../protocol/kafka/generated/describe-acls-request.ts'
import * as describeAclsResponse from '../../protocol/kafka/generated/describe-acls-response.ts'
import * as describeClientQuotasRequest from '../../protocol/kafka/generated/describe-client-quotas-request.ts'
import * as describeClientQuotasResponse from '../../protocol/kafka/generated/describe-client-quotas-response.ts'
import * as describeClusterRequest from '../../protocol/kafka/generated/describe-cluster-request.ts'
import * as describeClusterResponse from '../../protocol/kafka/generated/describe-cluster-response.ts'
import * as describeGroupsRequest from '../../protocol/kafka/generated/describe-groups-request.ts'
import * as describeGroupsResponse from '../../protocol/kafka/generated/describe-groups-response.ts'
import * as describeLogDirsRequest from '../../protocol/kafka/generated/describe-log-dirs-request.ts'
import * as describeLogDirsResponse from '../../protocol/kafka/generated/describe-log-dirs-response.ts'
import * as describeProducersRequest from '../../protocol/kafka/generated/describe-producers-request.ts'
import * as describeProducersResponse from '../../protocol/kafka/generated/describe-producers-response.ts'
import * as describeTopicPartitionsRequest from '../../protocol/kafka/generated/describe-topic-partitions-request.ts'
import * as describeTopicPartitionsResponse from '../../protocol/kafka/generated/describe-topic-partitions-response.ts'
import * as describeTransactionsRequest from '../../protocol/kafka/generated/describe-transactions-request.ts'
import * as describeTransactionsResponse from '../../protocol/kafka/generated/describe-transactions-response.ts'
import * as describeUserScramCredentialsRequest from '../../protocol/kafka/generated/describe-user-scram-credentials-request.ts'
import * as describeUserScramCredentialsResponse from '../../protocol/kafka/generated/describe-user-scram-credentials-response.ts'
import * as electLeadersRequest from '../../protocol/kafka/generated/elect-leaders-request.ts'
import * as electLeadersResponse from '../../protocol/kafka/generated/elect-leaders-response.ts'
import * as joinGroupRequest from '../../protocol/kafka/generated/join-group-request.ts'
import * as joinGroupResponse from '../../protocol/kafka/generated/join-group-response.ts'
import * as listConfigResourcesRequest from '../../protocol/kafka/generated/list-config-resources-request.ts'
import * as listConfigResourcesResponse from '../../protocol/kafka/generated/list-config-resources-response.ts'
import * as listGroupsRequest from '../../protocol/kafka/generated/list-groups-request.ts'
import * as listGroupsResponse from '../../protocol/kafka/generated/list-groups-response.ts'
import * as listTransactionsRequest from '../../protocol/kafka/generated/list-transactions-request.ts'
import * as listTransactionsResponse from '../../protocol/kafka/generated/list-transactions-response.ts'
import * as offsetForLeaderEpochRequest from '../../protocol/kafka/generated/offset-for-leader-epoch-request.ts'
import * as offsetForLeaderEpochResponse from '../../protocol/kafka/generated/offset-for-leader-epoch-response.ts'

/** A request of the conformance client. */
export interface Named<Q, P> extends Call<Q, P> {
  name: string
}

function named<Q, P>(name: string, call: Call<Q, P>): Named<Q, P> {
  return {name, ...call}
}

/** Calls that chronik's own client also makes are reused, in the same version. */
export const CALLS = {
  CreateTopics: named('CreateTopics', CREATE_TOPICS),
  DeleteTopics: named('DeleteTopics', DELETE_TOPICS),
  CreatePartitions: named('CreatePartitions', CREATE_PARTITIONS),
  DescribeConfigs: named('DescribeConfigs', DESCRIBE_CONFIGS),
  AlterConfigs: named('AlterConfigs', {
    key: 33,
    version: 2,
    flexible: alterConfigsRequest.alterConfigsRequestFlexible,
    write: alterConfigsRequest.writeAlterConfigsRequest,
    read: alterConfigsResponse.readAlterConfigsResponse,
  }),
  IncrementalAlterConfigs: named('IncrementalAlterConfigs', INCREMENTAL_ALTER_CONFIGS),
  ListConfigResources: named('ListConfigResources', {
    key: 74,
    version: 1,
    flexible: listConfigResourcesRequest.listConfigResourcesRequestFlexible,
    write: listConfigResourcesRequest.writeListConfigResourcesRequest,
    read: listConfigResourcesResponse.readListConfigResourcesResponse,
  }),
  AlterPartitionReassignments: named('AlterPartitionReassignments', REASSIGN),
  ListPartitionReassignments: named('ListPartitionReassignments', LIST_REASSIGNMENTS),
  ElectLeaders: named('ElectLeaders', {
    key: 43,
    version: 2,
    flexible: electLeadersRequest.electLeadersRequestFlexible,
    write: electLeadersRequest.writeElectLeadersRequest,
    read: electLeadersResponse.readElectLeadersResponse,
  }),
  Metadata: named('Metadata', METADATA),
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
  Produce: named('Produce', PRODUCE),
  Fetch: named('Fetch', FETCH),
  ListOffsets: named('ListOffsets', LIST_OFFSETS),
  OffsetForLeaderEpoch: named('OffsetForLeaderEpoch', {
    key: 23,
    version: 4,
    flexible: offsetForLeaderEpochRequest.offsetForLeaderEpochRequestFlexible,
    write: offsetForLeaderEpochRequest.writeOffsetForLeaderEpochRequest,
    read: offsetForLeaderEpochResponse.readOffsetForLeaderEpochResponse,
  }),
  DeleteRecords: named('DeleteRecords', DELETE_RECORDS),
  JoinGroup: named('JoinGroup', {
    key: 11,
    version: 5,
    flexible: joinGroupRequest.joinGroupRequestFlexible,
    write: joinGroupRequest.writeJoinGroupRequest,
    read: joinGroupResponse.readJoinGroupResponse,
  }),
  SyncGroup: named('SyncGroup', SYNC_GROUP),
  Heartbeat: named('Heartbeat', HEARTBEAT),
  LeaveGroup: named('LeaveGroup', LEAVE_GROUP),
  OffsetCommit: named('OffsetCommit', OFFSET_COMMIT),
  OffsetFetch: named('OffsetFetch', OFFSET_FETCH),
  OffsetDelete: named('OffsetDelete', OFFSET_DELETE),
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
  InitProducerId: named('InitProducerId', INIT_PRODUCER_ID),
  AddPartitionsToTxn: named('AddPartitionsToTxn', ADD_PARTITIONS),
  EndTxn: named('EndTxn', END_TRANSACTION),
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
  AddOffsetsToTxn: named('AddOffsetsToTxn', ADD_OFFSETS),
  TxnOffsetCommit: named('TxnOffsetCommit', COMMIT_OFFSETS),
}

/** The same API as `call`, with its name and in the version that the conformance client uses. */
export function listed<Q, P>(call: Call<Q, P>): Named<Q, P> {
  const {name = `API ${call.key}`, version = call.version} = Object.values(CALLS).find(c => c.key === call.key) ?? {}
  return {...call, name, version}
}
