import * as addOffsetsToTxnRequest from '../../src/protocol/kafka/generated/add-offsets-to-txn-request.ts'
import * as addOffsetsToTxnResponse from '../../src/protocol/kafka/generated/add-offsets-to-txn-response.ts'
import * as addPartitionsToTxnRequest from '../../src/protocol/kafka/generated/add-partitions-to-txn-request.ts'
import * as addPartitionsToTxnResponse from '../../src/protocol/kafka/generated/add-partitions-to-txn-response.ts'
import * as alterClientQuotasRequest from '../../src/protocol/kafka/generated/alter-client-quotas-request.ts'
import * as alterClientQuotasResponse from '../../src/protocol/kafka/generated/alter-client-quotas-response.ts'
import * as alterConfigsRequest from '../../src/protocol/kafka/generated/alter-configs-request.ts'
import * as alterConfigsResponse from '../../src/protocol/kafka/generated/alter-configs-response.ts'
import * as alterPartitionReassignmentsRequest from '../../src/protocol/kafka/generated/alter-partition-reassignments-request.ts'
import * as alterPartitionReassignmentsResponse from '../../src/protocol/kafka/generated/alter-partition-reassignments-response.ts'
import * as alterReplicaLogDirsRequest from '../../src/protocol/kafka/generated/alter-replica-log-dirs-request.ts'
import * as alterReplicaLogDirsResponse from '../../src/protocol/kafka/generated/alter-replica-log-dirs-response.ts'
import * as alterUserScramCredentialsRequest from '../../src/protocol/kafka/generated/alter-user-scram-credentials-request.ts'
import * as alterUserScramCredentialsResponse from '../../src/protocol/kafka/generated/alter-user-scram-credentials-response.ts'
import * as apiVersionsRequest from '../../src/protocol/kafka/generated/api-versions-request.ts'
import * as apiVersionsResponse from '../../src/protocol/kafka/generated/api-versions-response.ts'
import * as consumerGroupDescribeRequest from '../../src/protocol/kafka/generated/consumer-group-describe-request.ts'
import * as consumerGroupDescribeResponse from '../../src/protocol/kafka/generated/consumer-group-describe-response.ts'
import * as consumerGroupHeartbeatRequest from '../../src/protocol/kafka/generated/consumer-group-heartbeat-request.ts'
import * as consumerGroupHeartbeatResponse from '../../src/protocol/kafka/generated/consumer-group-heartbeat-response.ts'
import * as createAclsRequest from '../../src/protocol/kafka/generated/create-acls-request.ts'
import * as createAclsResponse from '../../src/protocol/kafka/generated/create-acls-response.ts'
import * as createPartitionsRequest from '../../src/protocol/kafka/generated/create-partitions-request.ts'
import * as createPartitionsResponse from '../../src/protocol/kafka/generated/create-partitions-response.ts'
import * as createTopicsRequest from '../../src/protocol/kafka/generated/create-topics-request.ts'
import * as createTopicsResponse from '../../src/protocol/kafka/generated/create-topics-response.ts'
import * as deleteAclsRequest from '../../src/protocol/kafka/generated/delete-acls-request.ts'
import * as deleteAclsResponse from '../../src/protocol/kafka/generated/delete-acls-response.ts'
import * as deleteGroupsRequest from '../../src/protocol/kafka/generated/delete-groups-request.ts'
import * as deleteGroupsResponse from '../../src/protocol/kafka/generated/delete-groups-response.ts'
import * as deleteRecordsRequest from '../../src/protocol/kafka/generated/delete-records-request.ts'
import * as deleteRecordsResponse from '../../src/protocol/kafka/generated/delete-records-response.ts'
import * as deleteTopicsRequest from '../../src/protocol/kafka/generated/delete-topics-request.ts'
import * as deleteTopicsResponse from '../../src/protocol/kafka/generated/delete-topics-response.ts'
import * as describeAclsRequest from '../../src/protocol/kafka/generated/describe-acls-request.ts'
import * as describeAclsResponse from '../../src/protocol/kafka/generated/describe-acls-response.ts'
import * as describeClientQuotasRequest from '../../src/protocol/kafka/generated/describe-client-quotas-request.ts'
import * as describeClientQuotasResponse from '../../src/protocol/kafka/generated/describe-client-quotas-response.ts'
import * as describeClusterRequest from '../../src/protocol/kafka/generated/describe-cluster-request.ts'
import * as describeClusterResponse from '../../src/protocol/kafka/generated/describe-cluster-response.ts'
import * as describeConfigsRequest from '../../src/protocol/kafka/generated/describe-configs-request.ts'
import * as describeConfigsResponse from '../../src/protocol/kafka/generated/describe-configs-response.ts'
import * as describeGroupsRequest from '../../src/protocol/kafka/generated/describe-groups-request.ts'
import * as describeGroupsResponse from '../../src/protocol/kafka/generated/describe-groups-response.ts'
import * as describeLogDirsRequest from '../../src/protocol/kafka/generated/describe-log-dirs-request.ts'
import * as describeLogDirsResponse from '../../src/protocol/kafka/generated/describe-log-dirs-response.ts'
import * as describeProducersRequest from '../../src/protocol/kafka/generated/describe-producers-request.ts'
import * as describeProducersResponse from '../../src/protocol/kafka/generated/describe-producers-response.ts'
import * as describeQuorumRequest from '../../src/protocol/kafka/generated/describe-quorum-request.ts'
import * as describeQuorumResponse from '../../src/protocol/kafka/generated/describe-quorum-response.ts'
import * as describeTopicPartitionsRequest from '../../src/protocol/kafka/generated/describe-topic-partitions-request.ts'
import * as describeTopicPartitionsResponse from '../../src/protocol/kafka/generated/describe-topic-partitions-response.ts'
import * as describeTransactionsRequest from '../../src/protocol/kafka/generated/describe-transactions-request.ts'
import * as describeTransactionsResponse from '../../src/protocol/kafka/generated/describe-transactions-response.ts'
import * as describeUserScramCredentialsRequest from '../../src/protocol/kafka/generated/describe-user-scram-credentials-request.ts'
import * as describeUserScramCredentialsResponse from '../../src/protocol/kafka/generated/describe-user-scram-credentials-response.ts'
import * as electLeadersRequest from '../../src/protocol/kafka/generated/elect-leaders-request.ts'
import * as electLeadersResponse from '../../src/protocol/kafka/generated/elect-leaders-response.ts'
import * as endTxnRequest from '../../src/protocol/kafka/generated/end-txn-request.ts'
import * as endTxnResponse from '../../src/protocol/kafka/generated/end-txn-response.ts'
import * as fetchRequest from '../../src/protocol/kafka/generated/fetch-request.ts'
import * as fetchResponse from '../../src/protocol/kafka/generated/fetch-response.ts'
import * as findCoordinatorRequest from '../../src/protocol/kafka/generated/find-coordinator-request.ts'
import * as findCoordinatorResponse from '../../src/protocol/kafka/generated/find-coordinator-response.ts'
import * as heartbeatRequest from '../../src/protocol/kafka/generated/heartbeat-request.ts'
import * as heartbeatResponse from '../../src/protocol/kafka/generated/heartbeat-response.ts'
import * as incrementalAlterConfigsRequest from '../../src/protocol/kafka/generated/incremental-alter-configs-request.ts'
import * as incrementalAlterConfigsResponse from '../../src/protocol/kafka/generated/incremental-alter-configs-response.ts'
import * as initProducerIdRequest from '../../src/protocol/kafka/generated/init-producer-id-request.ts'
import * as initProducerIdResponse from '../../src/protocol/kafka/generated/init-producer-id-response.ts'
import * as joinGroupRequest from '../../src/protocol/kafka/generated/join-group-request.ts'
import * as joinGroupResponse from '../../src/protocol/kafka/generated/join-group-response.ts'
import * as leaveGroupRequest from '../../src/protocol/kafka/generated/leave-group-request.ts'
import * as leaveGroupResponse from '../../src/protocol/kafka/generated/leave-group-response.ts'
import * as listConfigResourcesRequest from '../../src/protocol/kafka/generated/list-config-resources-request.ts'
import * as listConfigResourcesResponse from '../../src/protocol/kafka/generated/list-config-resources-response.ts'
import * as listGroupsRequest from '../../src/protocol/kafka/generated/list-groups-request.ts'
import * as listGroupsResponse from '../../src/protocol/kafka/generated/list-groups-response.ts'
import * as listOffsetsRequest from '../../src/protocol/kafka/generated/list-offsets-request.ts'
import * as listOffsetsResponse from '../../src/protocol/kafka/generated/list-offsets-response.ts'
import * as listPartitionReassignmentsRequest from '../../src/protocol/kafka/generated/list-partition-reassignments-request.ts'
import * as listPartitionReassignmentsResponse from '../../src/protocol/kafka/generated/list-partition-reassignments-response.ts'
import * as listTransactionsRequest from '../../src/protocol/kafka/generated/list-transactions-request.ts'
import * as listTransactionsResponse from '../../src/protocol/kafka/generated/list-transactions-response.ts'
import * as metadataRequest from '../../src/protocol/kafka/generated/metadata-request.ts'
import * as metadataResponse from '../../src/protocol/kafka/generated/metadata-response.ts'
import * as offsetCommitRequest from '../../src/protocol/kafka/generated/offset-commit-request.ts'
import * as offsetCommitResponse from '../../src/protocol/kafka/generated/offset-commit-response.ts'
import * as offsetDeleteRequest from '../../src/protocol/kafka/generated/offset-delete-request.ts'
import * as offsetDeleteResponse from '../../src/protocol/kafka/generated/offset-delete-response.ts'
import * as offsetFetchRequest from '../../src/protocol/kafka/generated/offset-fetch-request.ts'
import * as offsetFetchResponse from '../../src/protocol/kafka/generated/offset-fetch-response.ts'
import * as offsetForLeaderEpochRequest from '../../src/protocol/kafka/generated/offset-for-leader-epoch-request.ts'
import * as offsetForLeaderEpochResponse from '../../src/protocol/kafka/generated/offset-for-leader-epoch-response.ts'
import * as produceRequest from '../../src/protocol/kafka/generated/produce-request.ts'
import * as produceResponse from '../../src/protocol/kafka/generated/produce-response.ts'
import * as saslAuthenticateRequest from '../../src/protocol/kafka/generated/sasl-authenticate-request.ts'
import * as saslAuthenticateResponse from '../../src/protocol/kafka/generated/sasl-authenticate-response.ts'
import * as saslHandshakeRequest from '../../src/protocol/kafka/generated/sasl-handshake-request.ts'
import * as saslHandshakeResponse from '../../src/protocol/kafka/generated/sasl-handshake-response.ts'
import * as syncGroupRequest from '../../src/protocol/kafka/generated/sync-group-request.ts'
import * as syncGroupResponse from '../../src/protocol/kafka/generated/sync-group-response.ts'
import * as txnOffsetCommitRequest from '../../src/protocol/kafka/generated/txn-offset-commit-request.ts'
import * as txnOffsetCommitResponse from '../../src/protocol/kafka/generated/txn-offset-commit-response.ts'
import * as updateFeaturesRequest from '../../src/protocol/kafka/generated/update-features-request.ts'
import * as updateFeaturesResponse from '../../src/protocol/kafka/generated/update-features-response.ts'
import * as writeTxnMarkersRequest from '../../src/protocol/kafka/generated/write-txn-markers-request.ts'
import * as writeTxnMarkersResponse from '../../src/protocol/kafka/generated/write-txn-markers-response.ts'
import {WireReader, WireWriter} from '../../src/protocol/kafka/wire.ts'

interface Codec<Q, I, P, R> {
  key: number
  flexible: number
  versions: {first: number; last: number}
  write(w: WireWriter, init: I, v: number): void
  readRequest(r: WireReader, v: number): Q
  read(r: WireReader, v: number): P
  writeResponse(w: WireWriter, init: R, v: number): void
}

function of<Q, I, P, R>(codec: Codec<Q, I, P, R>): Codec<Q, I, P, R> {
  return codec
}

/** Both directions of every API that the broker has, for tests that are its clients. */
export const APIS = {
  Produce: of({
    key: 0,
    flexible: produceRequest.produceRequestFlexible,
    versions: produceRequest.produceRequestVersions,
    write: produceRequest.writeProduceRequest,
    readRequest: produceRequest.readProduceRequest,
    read: produceResponse.readProduceResponse,
    writeResponse: produceResponse.writeProduceResponse,
  }),
  Fetch: of({
    key: 1,
    flexible: fetchRequest.fetchRequestFlexible,
    versions: fetchRequest.fetchRequestVersions,
    write: fetchRequest.writeFetchRequest,
    readRequest: fetchRequest.readFetchRequest,
    read: fetchResponse.readFetchResponse,
    writeResponse: fetchResponse.writeFetchResponse,
  }),
  ListOffsets: of({
    key: 2,
    flexible: listOffsetsRequest.listOffsetsRequestFlexible,
    versions: listOffsetsRequest.listOffsetsRequestVersions,
    write: listOffsetsRequest.writeListOffsetsRequest,
    readRequest: listOffsetsRequest.readListOffsetsRequest,
    read: listOffsetsResponse.readListOffsetsResponse,
    writeResponse: listOffsetsResponse.writeListOffsetsResponse,
  }),
  Metadata: of({
    key: 3,
    flexible: metadataRequest.metadataRequestFlexible,
    versions: metadataRequest.metadataRequestVersions,
    write: metadataRequest.writeMetadataRequest,
    readRequest: metadataRequest.readMetadataRequest,
    read: metadataResponse.readMetadataResponse,
    writeResponse: metadataResponse.writeMetadataResponse,
  }),
  OffsetCommit: of({
    key: 8,
    flexible: offsetCommitRequest.offsetCommitRequestFlexible,
    versions: offsetCommitRequest.offsetCommitRequestVersions,
    write: offsetCommitRequest.writeOffsetCommitRequest,
    readRequest: offsetCommitRequest.readOffsetCommitRequest,
    read: offsetCommitResponse.readOffsetCommitResponse,
    writeResponse: offsetCommitResponse.writeOffsetCommitResponse,
  }),
  OffsetFetch: of({
    key: 9,
    flexible: offsetFetchRequest.offsetFetchRequestFlexible,
    versions: offsetFetchRequest.offsetFetchRequestVersions,
    write: offsetFetchRequest.writeOffsetFetchRequest,
    readRequest: offsetFetchRequest.readOffsetFetchRequest,
    read: offsetFetchResponse.readOffsetFetchResponse,
    writeResponse: offsetFetchResponse.writeOffsetFetchResponse,
  }),
  FindCoordinator: of({
    key: 10,
    flexible: findCoordinatorRequest.findCoordinatorRequestFlexible,
    versions: findCoordinatorRequest.findCoordinatorRequestVersions,
    write: findCoordinatorRequest.writeFindCoordinatorRequest,
    readRequest: findCoordinatorRequest.readFindCoordinatorRequest,
    read: findCoordinatorResponse.readFindCoordinatorResponse,
    writeResponse: findCoordinatorResponse.writeFindCoordinatorResponse,
  }),
  JoinGroup: of({
    key: 11,
    flexible: joinGroupRequest.joinGroupRequestFlexible,
    versions: joinGroupRequest.joinGroupRequestVersions,
    write: joinGroupRequest.writeJoinGroupRequest,
    readRequest: joinGroupRequest.readJoinGroupRequest,
    read: joinGroupResponse.readJoinGroupResponse,
    writeResponse: joinGroupResponse.writeJoinGroupResponse,
  }),
  Heartbeat: of({
    key: 12,
    flexible: heartbeatRequest.heartbeatRequestFlexible,
    versions: heartbeatRequest.heartbeatRequestVersions,
    write: heartbeatRequest.writeHeartbeatRequest,
    readRequest: heartbeatRequest.readHeartbeatRequest,
    read: heartbeatResponse.readHeartbeatResponse,
    writeResponse: heartbeatResponse.writeHeartbeatResponse,
  }),
  LeaveGroup: of({
    key: 13,
    flexible: leaveGroupRequest.leaveGroupRequestFlexible,
    versions: leaveGroupRequest.leaveGroupRequestVersions,
    write: leaveGroupRequest.writeLeaveGroupRequest,
    readRequest: leaveGroupRequest.readLeaveGroupRequest,
    read: leaveGroupResponse.readLeaveGroupResponse,
    writeResponse: leaveGroupResponse.writeLeaveGroupResponse,
  }),
  SyncGroup: of({
    key: 14,
    flexible: syncGroupRequest.syncGroupRequestFlexible,
    versions: syncGroupRequest.syncGroupRequestVersions,
    write: syncGroupRequest.writeSyncGroupRequest,
    readRequest: syncGroupRequest.readSyncGroupRequest,
    read: syncGroupResponse.readSyncGroupResponse,
    writeResponse: syncGroupResponse.writeSyncGroupResponse,
  }),
  DescribeGroups: of({
    key: 15,
    flexible: describeGroupsRequest.describeGroupsRequestFlexible,
    versions: describeGroupsRequest.describeGroupsRequestVersions,
    write: describeGroupsRequest.writeDescribeGroupsRequest,
    readRequest: describeGroupsRequest.readDescribeGroupsRequest,
    read: describeGroupsResponse.readDescribeGroupsResponse,
    writeResponse: describeGroupsResponse.writeDescribeGroupsResponse,
  }),
  ListGroups: of({
    key: 16,
    flexible: listGroupsRequest.listGroupsRequestFlexible,
    versions: listGroupsRequest.listGroupsRequestVersions,
    write: listGroupsRequest.writeListGroupsRequest,
    readRequest: listGroupsRequest.readListGroupsRequest,
    read: listGroupsResponse.readListGroupsResponse,
    writeResponse: listGroupsResponse.writeListGroupsResponse,
  }),
  SaslHandshake: of({
    key: 17,
    flexible: saslHandshakeRequest.saslHandshakeRequestFlexible,
    versions: saslHandshakeRequest.saslHandshakeRequestVersions,
    write: saslHandshakeRequest.writeSaslHandshakeRequest,
    readRequest: saslHandshakeRequest.readSaslHandshakeRequest,
    read: saslHandshakeResponse.readSaslHandshakeResponse,
    writeResponse: saslHandshakeResponse.writeSaslHandshakeResponse,
  }),
  ApiVersions: of({
    key: 18,
    flexible: apiVersionsRequest.apiVersionsRequestFlexible,
    versions: apiVersionsRequest.apiVersionsRequestVersions,
    write: apiVersionsRequest.writeApiVersionsRequest,
    readRequest: apiVersionsRequest.readApiVersionsRequest,
    read: apiVersionsResponse.readApiVersionsResponse,
    writeResponse: apiVersionsResponse.writeApiVersionsResponse,
  }),
  CreateTopics: of({
    key: 19,
    flexible: createTopicsRequest.createTopicsRequestFlexible,
    versions: createTopicsRequest.createTopicsRequestVersions,
    write: createTopicsRequest.writeCreateTopicsRequest,
    readRequest: createTopicsRequest.readCreateTopicsRequest,
    read: createTopicsResponse.readCreateTopicsResponse,
    writeResponse: createTopicsResponse.writeCreateTopicsResponse,
  }),
  DeleteTopics: of({
    key: 20,
    flexible: deleteTopicsRequest.deleteTopicsRequestFlexible,
    versions: deleteTopicsRequest.deleteTopicsRequestVersions,
    write: deleteTopicsRequest.writeDeleteTopicsRequest,
    readRequest: deleteTopicsRequest.readDeleteTopicsRequest,
    read: deleteTopicsResponse.readDeleteTopicsResponse,
    writeResponse: deleteTopicsResponse.writeDeleteTopicsResponse,
  }),
  DeleteRecords: of({
    key: 21,
    flexible: deleteRecordsRequest.deleteRecordsRequestFlexible,
    versions: deleteRecordsRequest.deleteRecordsRequestVersions,
    write: deleteRecordsRequest.writeDeleteRecordsRequest,
    readRequest: deleteRecordsRequest.readDeleteRecordsRequest,
    read: deleteRecordsResponse.readDeleteRecordsResponse,
    writeResponse: deleteRecordsResponse.writeDeleteRecordsResponse,
  }),
  InitProducerId: of({
    key: 22,
    flexible: initProducerIdRequest.initProducerIdRequestFlexible,
    versions: initProducerIdRequest.initProducerIdRequestVersions,
    write: initProducerIdRequest.writeInitProducerIdRequest,
    readRequest: initProducerIdRequest.readInitProducerIdRequest,
    read: initProducerIdResponse.readInitProducerIdResponse,
    writeResponse: initProducerIdResponse.writeInitProducerIdResponse,
  }),
  OffsetForLeaderEpoch: of({
    key: 23,
    flexible: offsetForLeaderEpochRequest.offsetForLeaderEpochRequestFlexible,
    versions: offsetForLeaderEpochRequest.offsetForLeaderEpochRequestVersions,
    write: offsetForLeaderEpochRequest.writeOffsetForLeaderEpochRequest,
    readRequest: offsetForLeaderEpochRequest.readOffsetForLeaderEpochRequest,
    read: offsetForLeaderEpochResponse.readOffsetForLeaderEpochResponse,
    writeResponse: offsetForLeaderEpochResponse.writeOffsetForLeaderEpochResponse,
  }),
  AddPartitionsToTxn: of({
    key: 24,
    flexible: addPartitionsToTxnRequest.addPartitionsToTxnRequestFlexible,
    versions: addPartitionsToTxnRequest.addPartitionsToTxnRequestVersions,
    write: addPartitionsToTxnRequest.writeAddPartitionsToTxnRequest,
    readRequest: addPartitionsToTxnRequest.readAddPartitionsToTxnRequest,
    read: addPartitionsToTxnResponse.readAddPartitionsToTxnResponse,
    writeResponse: addPartitionsToTxnResponse.writeAddPartitionsToTxnResponse,
  }),
  AddOffsetsToTxn: of({
    key: 25,
    flexible: addOffsetsToTxnRequest.addOffsetsToTxnRequestFlexible,
    versions: addOffsetsToTxnRequest.addOffsetsToTxnRequestVersions,
    write: addOffsetsToTxnRequest.writeAddOffsetsToTxnRequest,
    readRequest: addOffsetsToTxnRequest.readAddOffsetsToTxnRequest,
    read: addOffsetsToTxnResponse.readAddOffsetsToTxnResponse,
    writeResponse: addOffsetsToTxnResponse.writeAddOffsetsToTxnResponse,
  }),
  EndTxn: of({
    key: 26,
    flexible: endTxnRequest.endTxnRequestFlexible,
    versions: endTxnRequest.endTxnRequestVersions,
    write: endTxnRequest.writeEndTxnRequest,
    readRequest: endTxnRequest.readEndTxnRequest,
    read: endTxnResponse.readEndTxnResponse,
    writeResponse: endTxnResponse.writeEndTxnResponse,
  }),
  WriteTxnMarkers: of({
    key: 27,
    flexible: writeTxnMarkersRequest.writeTxnMarkersRequestFlexible,
    versions: writeTxnMarkersRequest.writeTxnMarkersRequestVersions,
    write: writeTxnMarkersRequest.writeWriteTxnMarkersRequest,
    readRequest: writeTxnMarkersRequest.readWriteTxnMarkersRequest,
    read: writeTxnMarkersResponse.readWriteTxnMarkersResponse,
    writeResponse: writeTxnMarkersResponse.writeWriteTxnMarkersResponse,
  }),
  TxnOffsetCommit: of({
    key: 28,
    flexible: txnOffsetCommitRequest.txnOffsetCommitRequestFlexible,
    versions: {first: 0, last: 5},
    write: txnOffsetCommitRequest.writeTxnOffsetCommitRequest,
    readRequest: txnOffsetCommitRequest.readTxnOffsetCommitRequest,
    read: txnOffsetCommitResponse.readTxnOffsetCommitResponse,
    writeResponse: txnOffsetCommitResponse.writeTxnOffsetCommitResponse,
  }),
  DescribeAcls: of({
    key: 29,
    flexible: describeAclsRequest.describeAclsRequestFlexible,
    versions: describeAclsRequest.describeAclsRequestVersions,
    write: describeAclsRequest.writeDescribeAclsRequest,
    readRequest: describeAclsRequest.readDescribeAclsRequest,
    read: describeAclsResponse.readDescribeAclsResponse,
    writeResponse: describeAclsResponse.writeDescribeAclsResponse,
  }),
  CreateAcls: of({
    key: 30,
    flexible: createAclsRequest.createAclsRequestFlexible,
    versions: createAclsRequest.createAclsRequestVersions,
    write: createAclsRequest.writeCreateAclsRequest,
    readRequest: createAclsRequest.readCreateAclsRequest,
    read: createAclsResponse.readCreateAclsResponse,
    writeResponse: createAclsResponse.writeCreateAclsResponse,
  }),
  DeleteAcls: of({
    key: 31,
    flexible: deleteAclsRequest.deleteAclsRequestFlexible,
    versions: deleteAclsRequest.deleteAclsRequestVersions,
    write: deleteAclsRequest.writeDeleteAclsRequest,
    readRequest: deleteAclsRequest.readDeleteAclsRequest,
    read: deleteAclsResponse.readDeleteAclsResponse,
    writeResponse: deleteAclsResponse.writeDeleteAclsResponse,
  }),
  DescribeConfigs: of({
    key: 32,
    flexible: describeConfigsRequest.describeConfigsRequestFlexible,
    versions: describeConfigsRequest.describeConfigsRequestVersions,
    write: describeConfigsRequest.writeDescribeConfigsRequest,
    readRequest: describeConfigsRequest.readDescribeConfigsRequest,
    read: describeConfigsResponse.readDescribeConfigsResponse,
    writeResponse: describeConfigsResponse.writeDescribeConfigsResponse,
  }),
  AlterConfigs: of({
    key: 33,
    flexible: alterConfigsRequest.alterConfigsRequestFlexible,
    versions: alterConfigsRequest.alterConfigsRequestVersions,
    write: alterConfigsRequest.writeAlterConfigsRequest,
    readRequest: alterConfigsRequest.readAlterConfigsRequest,
    read: alterConfigsResponse.readAlterConfigsResponse,
    writeResponse: alterConfigsResponse.writeAlterConfigsResponse,
  }),
  AlterReplicaLogDirs: of({
    key: 34,
    flexible: alterReplicaLogDirsRequest.alterReplicaLogDirsRequestFlexible,
    versions: alterReplicaLogDirsRequest.alterReplicaLogDirsRequestVersions,
    write: alterReplicaLogDirsRequest.writeAlterReplicaLogDirsRequest,
    readRequest: alterReplicaLogDirsRequest.readAlterReplicaLogDirsRequest,
    read: alterReplicaLogDirsResponse.readAlterReplicaLogDirsResponse,
    writeResponse: alterReplicaLogDirsResponse.writeAlterReplicaLogDirsResponse,
  }),
  DescribeLogDirs: of({
    key: 35,
    flexible: describeLogDirsRequest.describeLogDirsRequestFlexible,
    versions: describeLogDirsRequest.describeLogDirsRequestVersions,
    write: describeLogDirsRequest.writeDescribeLogDirsRequest,
    readRequest: describeLogDirsRequest.readDescribeLogDirsRequest,
    read: describeLogDirsResponse.readDescribeLogDirsResponse,
    writeResponse: describeLogDirsResponse.writeDescribeLogDirsResponse,
  }),
  SaslAuthenticate: of({
    key: 36,
    flexible: saslAuthenticateRequest.saslAuthenticateRequestFlexible,
    versions: saslAuthenticateRequest.saslAuthenticateRequestVersions,
    write: saslAuthenticateRequest.writeSaslAuthenticateRequest,
    readRequest: saslAuthenticateRequest.readSaslAuthenticateRequest,
    read: saslAuthenticateResponse.readSaslAuthenticateResponse,
    writeResponse: saslAuthenticateResponse.writeSaslAuthenticateResponse,
  }),
  CreatePartitions: of({
    key: 37,
    flexible: createPartitionsRequest.createPartitionsRequestFlexible,
    versions: createPartitionsRequest.createPartitionsRequestVersions,
    write: createPartitionsRequest.writeCreatePartitionsRequest,
    readRequest: createPartitionsRequest.readCreatePartitionsRequest,
    read: createPartitionsResponse.readCreatePartitionsResponse,
    writeResponse: createPartitionsResponse.writeCreatePartitionsResponse,
  }),
  DeleteGroups: of({
    key: 42,
    flexible: deleteGroupsRequest.deleteGroupsRequestFlexible,
    versions: deleteGroupsRequest.deleteGroupsRequestVersions,
    write: deleteGroupsRequest.writeDeleteGroupsRequest,
    readRequest: deleteGroupsRequest.readDeleteGroupsRequest,
    read: deleteGroupsResponse.readDeleteGroupsResponse,
    writeResponse: deleteGroupsResponse.writeDeleteGroupsResponse,
  }),
  ElectLeaders: of({
    key: 43,
    flexible: electLeadersRequest.electLeadersRequestFlexible,
    versions: electLeadersRequest.electLeadersRequestVersions,
    write: electLeadersRequest.writeElectLeadersRequest,
    readRequest: electLeadersRequest.readElectLeadersRequest,
    read: electLeadersResponse.readElectLeadersResponse,
    writeResponse: electLeadersResponse.writeElectLeadersResponse,
  }),
  IncrementalAlterConfigs: of({
    key: 44,
    flexible: incrementalAlterConfigsRequest.incrementalAlterConfigsRequestFlexible,
    versions: incrementalAlterConfigsRequest.incrementalAlterConfigsRequestVersions,
    write: incrementalAlterConfigsRequest.writeIncrementalAlterConfigsRequest,
    readRequest: incrementalAlterConfigsRequest.readIncrementalAlterConfigsRequest,
    read: incrementalAlterConfigsResponse.readIncrementalAlterConfigsResponse,
    writeResponse: incrementalAlterConfigsResponse.writeIncrementalAlterConfigsResponse,
  }),
  AlterPartitionReassignments: of({
    key: 45,
    flexible: alterPartitionReassignmentsRequest.alterPartitionReassignmentsRequestFlexible,
    versions: alterPartitionReassignmentsRequest.alterPartitionReassignmentsRequestVersions,
    write: alterPartitionReassignmentsRequest.writeAlterPartitionReassignmentsRequest,
    readRequest: alterPartitionReassignmentsRequest.readAlterPartitionReassignmentsRequest,
    read: alterPartitionReassignmentsResponse.readAlterPartitionReassignmentsResponse,
    writeResponse: alterPartitionReassignmentsResponse.writeAlterPartitionReassignmentsResponse,
  }),
  ListPartitionReassignments: of({
    key: 46,
    flexible: listPartitionReassignmentsRequest.listPartitionReassignmentsRequestFlexible,
    versions: listPartitionReassignmentsRequest.listPartitionReassignmentsRequestVersions,
    write: listPartitionReassignmentsRequest.writeListPartitionReassignmentsRequest,
    readRequest: listPartitionReassignmentsRequest.readListPartitionReassignmentsRequest,
    read: listPartitionReassignmentsResponse.readListPartitionReassignmentsResponse,
    writeResponse: listPartitionReassignmentsResponse.writeListPartitionReassignmentsResponse,
  }),
  OffsetDelete: of({
    key: 47,
    flexible: offsetDeleteRequest.offsetDeleteRequestFlexible,
    versions: offsetDeleteRequest.offsetDeleteRequestVersions,
    write: offsetDeleteRequest.writeOffsetDeleteRequest,
    readRequest: offsetDeleteRequest.readOffsetDeleteRequest,
    read: offsetDeleteResponse.readOffsetDeleteResponse,
    writeResponse: offsetDeleteResponse.writeOffsetDeleteResponse,
  }),
  DescribeClientQuotas: of({
    key: 48,
    flexible: describeClientQuotasRequest.describeClientQuotasRequestFlexible,
    versions: describeClientQuotasRequest.describeClientQuotasRequestVersions,
    write: describeClientQuotasRequest.writeDescribeClientQuotasRequest,
    readRequest: describeClientQuotasRequest.readDescribeClientQuotasRequest,
    read: describeClientQuotasResponse.readDescribeClientQuotasResponse,
    writeResponse: describeClientQuotasResponse.writeDescribeClientQuotasResponse,
  }),
  AlterClientQuotas: of({
    key: 49,
    flexible: alterClientQuotasRequest.alterClientQuotasRequestFlexible,
    versions: alterClientQuotasRequest.alterClientQuotasRequestVersions,
    write: alterClientQuotasRequest.writeAlterClientQuotasRequest,
    readRequest: alterClientQuotasRequest.readAlterClientQuotasRequest,
    read: alterClientQuotasResponse.readAlterClientQuotasResponse,
    writeResponse: alterClientQuotasResponse.writeAlterClientQuotasResponse,
  }),
  DescribeUserScramCredentials: of({
    key: 50,
    flexible: describeUserScramCredentialsRequest.describeUserScramCredentialsRequestFlexible,
    versions: describeUserScramCredentialsRequest.describeUserScramCredentialsRequestVersions,
    write: describeUserScramCredentialsRequest.writeDescribeUserScramCredentialsRequest,
    readRequest: describeUserScramCredentialsRequest.readDescribeUserScramCredentialsRequest,
    read: describeUserScramCredentialsResponse.readDescribeUserScramCredentialsResponse,
    writeResponse: describeUserScramCredentialsResponse.writeDescribeUserScramCredentialsResponse,
  }),
  AlterUserScramCredentials: of({
    key: 51,
    flexible: alterUserScramCredentialsRequest.alterUserScramCredentialsRequestFlexible,
    versions: alterUserScramCredentialsRequest.alterUserScramCredentialsRequestVersions,
    write: alterUserScramCredentialsRequest.writeAlterUserScramCredentialsRequest,
    readRequest: alterUserScramCredentialsRequest.readAlterUserScramCredentialsRequest,
    read: alterUserScramCredentialsResponse.readAlterUserScramCredentialsResponse,
    writeResponse: alterUserScramCredentialsResponse.writeAlterUserScramCredentialsResponse,
  }),
  DescribeQuorum: of({
    key: 55,
    flexible: describeQuorumRequest.describeQuorumRequestFlexible,
    versions: describeQuorumRequest.describeQuorumRequestVersions,
    write: describeQuorumRequest.writeDescribeQuorumRequest,
    readRequest: describeQuorumRequest.readDescribeQuorumRequest,
    read: describeQuorumResponse.readDescribeQuorumResponse,
    writeResponse: describeQuorumResponse.writeDescribeQuorumResponse,
  }),
  UpdateFeatures: of({
    key: 57,
    flexible: updateFeaturesRequest.updateFeaturesRequestFlexible,
    versions: updateFeaturesRequest.updateFeaturesRequestVersions,
    write: updateFeaturesRequest.writeUpdateFeaturesRequest,
    readRequest: updateFeaturesRequest.readUpdateFeaturesRequest,
    read: updateFeaturesResponse.readUpdateFeaturesResponse,
    writeResponse: updateFeaturesResponse.writeUpdateFeaturesResponse,
  }),
  DescribeCluster: of({
    key: 60,
    flexible: describeClusterRequest.describeClusterRequestFlexible,
    versions: describeClusterRequest.describeClusterRequestVersions,
    write: describeClusterRequest.writeDescribeClusterRequest,
    readRequest: describeClusterRequest.readDescribeClusterRequest,
    read: describeClusterResponse.readDescribeClusterResponse,
    writeResponse: describeClusterResponse.writeDescribeClusterResponse,
  }),
  DescribeProducers: of({
    key: 61,
    flexible: describeProducersRequest.describeProducersRequestFlexible,
    versions: describeProducersRequest.describeProducersRequestVersions,
    write: describeProducersRequest.writeDescribeProducersRequest,
    readRequest: describeProducersRequest.readDescribeProducersRequest,
    read: describeProducersResponse.readDescribeProducersResponse,
    writeResponse: describeProducersResponse.writeDescribeProducersResponse,
  }),
  DescribeTransactions: of({
    key: 65,
    flexible: describeTransactionsRequest.describeTransactionsRequestFlexible,
    versions: describeTransactionsRequest.describeTransactionsRequestVersions,
    write: describeTransactionsRequest.writeDescribeTransactionsRequest,
    readRequest: describeTransactionsRequest.readDescribeTransactionsRequest,
    read: describeTransactionsResponse.readDescribeTransactionsResponse,
    writeResponse: describeTransactionsResponse.writeDescribeTransactionsResponse,
  }),
  ListTransactions: of({
    key: 66,
    flexible: listTransactionsRequest.listTransactionsRequestFlexible,
    versions: {first: 0, last: 1},
    write: listTransactionsRequest.writeListTransactionsRequest,
    readRequest: listTransactionsRequest.readListTransactionsRequest,
    read: listTransactionsResponse.readListTransactionsResponse,
    writeResponse: listTransactionsResponse.writeListTransactionsResponse,
  }),
  ConsumerGroupHeartbeat: of({
    key: 68,
    flexible: consumerGroupHeartbeatRequest.consumerGroupHeartbeatRequestFlexible,
    versions: consumerGroupHeartbeatRequest.consumerGroupHeartbeatRequestVersions,
    write: consumerGroupHeartbeatRequest.writeConsumerGroupHeartbeatRequest,
    readRequest: consumerGroupHeartbeatRequest.readConsumerGroupHeartbeatRequest,
    read: consumerGroupHeartbeatResponse.readConsumerGroupHeartbeatResponse,
    writeResponse: consumerGroupHeartbeatResponse.writeConsumerGroupHeartbeatResponse,
  }),
  ConsumerGroupDescribe: of({
    key: 69,
    flexible: consumerGroupDescribeRequest.consumerGroupDescribeRequestFlexible,
    versions: consumerGroupDescribeRequest.consumerGroupDescribeRequestVersions,
    write: consumerGroupDescribeRequest.writeConsumerGroupDescribeRequest,
    readRequest: consumerGroupDescribeRequest.readConsumerGroupDescribeRequest,
    read: consumerGroupDescribeResponse.readConsumerGroupDescribeResponse,
    writeResponse: consumerGroupDescribeResponse.writeConsumerGroupDescribeResponse,
  }),
  ListConfigResources: of({
    key: 74,
    flexible: listConfigResourcesRequest.listConfigResourcesRequestFlexible,
    versions: listConfigResourcesRequest.listConfigResourcesRequestVersions,
    write: listConfigResourcesRequest.writeListConfigResourcesRequest,
    readRequest: listConfigResourcesRequest.readListConfigResourcesRequest,
    read: listConfigResourcesResponse.readListConfigResourcesResponse,
    writeResponse: listConfigResourcesResponse.writeListConfigResourcesResponse,
  }),
  DescribeTopicPartitions: of({
    key: 75,
    flexible: describeTopicPartitionsRequest.describeTopicPartitionsRequestFlexible,
    versions: describeTopicPartitionsRequest.describeTopicPartitionsRequestVersions,
    write: describeTopicPartitionsRequest.writeDescribeTopicPartitionsRequest,
    readRequest: describeTopicPartitionsRequest.readDescribeTopicPartitionsRequest,
    read: describeTopicPartitionsResponse.readDescribeTopicPartitionsResponse,
    writeResponse: describeTopicPartitionsResponse.writeDescribeTopicPartitionsResponse,
  }),
}

export type ApiName = keyof typeof APIS
export type RequestOf<N extends ApiName> =
  (typeof APIS)[N] extends Codec<infer _Q, infer I, infer _P, infer _R> ? I : never
export type ResponseOf<N extends ApiName> =
  (typeof APIS)[N] extends Codec<infer _Q, infer _I, infer P, infer _R> ? P : never

/** A request without its length in front. */
export function requestFrame<N extends ApiName>(
  name: N,
  version: number,
  body: RequestOf<N>,
  correlationId = 7,
  clientId: string | null = 'test',
): Uint8Array {
  const codec = APIS[name]
  const w = new WireWriter(256)
  w.int16(codec.key)
  w.int16(version)
  w.int32(correlationId)
  w.string(clientId, false)
  if (version >= codec.flexible) w.tagged()
  ;(codec.write as (w: WireWriter, init: unknown, v: number) => void)(w, body, version)
  return new Uint8Array(w.written())
}

/** With its length in front: what goes over a socket. */
export function framed(bytes: Uint8Array): Uint8Array {
  const w = new WireWriter(bytes.length + 4)
  w.int32(bytes.length)
  w.raw(bytes)
  return new Uint8Array(w.written())
}

export interface Decoded<P> {
  correlationId: number
  body: P
  /** Bytes behind the body; 0 when the answer is what its version says. */
  left: number
}

/** An answer without its length in front. */
export function decodeAnswer<N extends ApiName>(name: N, version: number, bytes: Uint8Array): Decoded<ResponseOf<N>> {
  const codec = APIS[name]
  const r = new WireReader(bytes)
  const correlationId = r.int32()
  if (version >= codec.flexible && name !== 'ApiVersions') r.tagged()
  const body = codec.read(r, version) as ResponseOf<N>
  return {correlationId, body, left: r.left}
}
