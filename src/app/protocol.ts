import * as versionRequests from '../protocol/kafka/generated/api-versions-request.ts'
import * as versionResponses from '../protocol/kafka/generated/api-versions-response.ts'
import * as beatRequests from '../protocol/kafka/generated/consumer-group-heartbeat-request.ts'
import * as beatResponses from '../protocol/kafka/generated/consumer-group-heartbeat-response.ts'
import * as clusterRequests from '../protocol/kafka/generated/describe-cluster-request.ts'
import * as clusterResponses from '../protocol/kafka/generated/describe-cluster-response.ts'
import * as endRequests from '../protocol/kafka/generated/end-txn-request.ts'
import * as endResponses from '../protocol/kafka/generated/end-txn-response.ts'
import * as fetchRequests from '../protocol/kafka/generated/fetch-request.ts'
import * as fetchResponses from '../protocol/kafka/generated/fetch-response.ts'
import * as findRequests from '../protocol/kafka/generated/find-coordinator-request.ts'
import * as findResponses from '../protocol/kafka/generated/find-coordinator-response.ts'
import * as joinRequests from '../protocol/kafka/generated/join-group-request.ts'
import * as joinResponses from '../protocol/kafka/generated/join-group-response.ts'
import * as offsetRequests from '../protocol/kafka/generated/list-offsets-request.ts'
import * as offsetResponses from '../protocol/kafka/generated/list-offsets-response.ts'
import * as metadataRequests from '../protocol/kafka/generated/metadata-request.ts'
import * as metadataResponses from '../protocol/kafka/generated/metadata-response.ts'
import * as commitRequests from '../protocol/kafka/generated/offset-commit-request.ts'
import * as commitResponses from '../protocol/kafka/generated/offset-commit-response.ts'
import * as produceRequests from '../protocol/kafka/generated/produce-request.ts'
import * as produceResponses from '../protocol/kafka/generated/produce-response.ts'
import * as syncRequests from '../protocol/kafka/generated/sync-group-request.ts'
import * as syncResponses from '../protocol/kafka/generated/sync-group-response.ts'
import * as txnCommitRequests from '../protocol/kafka/generated/txn-offset-commit-request.ts'
import * as txnCommitResponses from '../protocol/kafka/generated/txn-offset-commit-response.ts'
import type {WireReader, WireWriter} from '../protocol/kafka/wire.ts'

/** The decoders of one API, and the encoder of its response. */
interface ApiCodec<Q, P> {
  flexible: number
  /** The highest version that is decoded. The proxy advertises no later one. */
  last: number
  request(r: WireReader, version: number): Q
  response(r: WireReader, version: number): P
  write(w: WireWriter, response: NoInfer<P>, version: number): void
}

const understood = <Q, P>(api: ApiCodec<Q, P>): ApiCodec<Q, P> => api

/** The APIs that show what a service does, or that contain broker addresses. */
export const APIS = {
  0: understood({
    flexible: produceRequests.produceRequestFlexible,
    last: produceRequests.produceRequestVersions.last,
    request: produceRequests.readProduceRequest,
    response: produceResponses.readProduceResponse,
    write: produceResponses.writeProduceResponse,
  }),
  1: understood({
    flexible: fetchRequests.fetchRequestFlexible,
    last: fetchRequests.fetchRequestVersions.last,
    request: fetchRequests.readFetchRequest,
    response: fetchResponses.readFetchResponse,
    write: fetchResponses.writeFetchResponse,
  }),
  2: understood({
    flexible: offsetRequests.listOffsetsRequestFlexible,
    last: offsetRequests.listOffsetsRequestVersions.last,
    request: offsetRequests.readListOffsetsRequest,
    response: offsetResponses.readListOffsetsResponse,
    write: offsetResponses.writeListOffsetsResponse,
  }),
  3: understood({
    flexible: metadataRequests.metadataRequestFlexible,
    last: metadataRequests.metadataRequestVersions.last,
    request: metadataRequests.readMetadataRequest,
    response: metadataResponses.readMetadataResponse,
    write: metadataResponses.writeMetadataResponse,
  }),
  8: understood({
    flexible: commitRequests.offsetCommitRequestFlexible,
    last: commitRequests.offsetCommitRequestVersions.last,
    request: commitRequests.readOffsetCommitRequest,
    response: commitResponses.readOffsetCommitResponse,
    write: commitResponses.writeOffsetCommitResponse,
  }),
  10: understood({
    flexible: findRequests.findCoordinatorRequestFlexible,
    last: findRequests.findCoordinatorRequestVersions.last,
    request: findRequests.readFindCoordinatorRequest,
    response: findResponses.readFindCoordinatorResponse,
    write: findResponses.writeFindCoordinatorResponse,
  }),
  11: understood({
    flexible: joinRequests.joinGroupRequestFlexible,
    last: joinRequests.joinGroupRequestVersions.last,
    request: joinRequests.readJoinGroupRequest,
    response: joinResponses.readJoinGroupResponse,
    write: joinResponses.writeJoinGroupResponse,
  }),
  14: understood({
    flexible: syncRequests.syncGroupRequestFlexible,
    last: syncRequests.syncGroupRequestVersions.last,
    request: syncRequests.readSyncGroupRequest,
    response: syncResponses.readSyncGroupResponse,
    write: syncResponses.writeSyncGroupResponse,
  }),
  18: understood({
    flexible: versionRequests.apiVersionsRequestFlexible,
    last: versionRequests.apiVersionsRequestVersions.last,
    request: versionRequests.readApiVersionsRequest,
    response: versionResponses.readApiVersionsResponse,
    write: versionResponses.writeApiVersionsResponse,
  }),
  26: understood({
    flexible: endRequests.endTxnRequestFlexible,
    last: endRequests.endTxnRequestVersions.last,
    request: endRequests.readEndTxnRequest,
    response: endResponses.readEndTxnResponse,
    write: endResponses.writeEndTxnResponse,
  }),
  28: understood({
    flexible: txnCommitRequests.txnOffsetCommitRequestFlexible,
    last: txnCommitRequests.txnOffsetCommitRequestVersions.last,
    request: txnCommitRequests.readTxnOffsetCommitRequest,
    response: txnCommitResponses.readTxnOffsetCommitResponse,
    write: txnCommitResponses.writeTxnOffsetCommitResponse,
  }),
  60: understood({
    flexible: clusterRequests.describeClusterRequestFlexible,
    last: clusterRequests.describeClusterRequestVersions.last,
    request: clusterRequests.readDescribeClusterRequest,
    response: clusterResponses.readDescribeClusterResponse,
    write: clusterResponses.writeDescribeClusterResponse,
  }),
  68: understood({
    flexible: beatRequests.consumerGroupHeartbeatRequestFlexible,
    last: beatRequests.consumerGroupHeartbeatRequestVersions.last,
    request: beatRequests.readConsumerGroupHeartbeatRequest,
    response: beatResponses.readConsumerGroupHeartbeatResponse,
    write: beatResponses.writeConsumerGroupHeartbeatResponse,
  }),
} as const

export type ApiKey = keyof typeof APIS
export type RequestOf<K extends ApiKey> = ReturnType<(typeof APIS)[K]['request']>
export type ResponseOf<K extends ApiKey> = ReturnType<(typeof APIS)[K]['response']>

export const PRODUCE = 0
export const API_VERSIONS = 18

export function isDecoded(key: number): key is ApiKey {
  return key in APIS
}
