import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {AddOffsetsToTxnRequest} from '../../../../protocol/kafka/generated/add-offsets-to-txn-request.ts'
import type {AddOffsetsToTxnResponseInit} from '../../../../protocol/kafka/generated/add-offsets-to-txn-response.ts'
import type {AddPartitionsToTxnRequest} from '../../../../protocol/kafka/generated/add-partitions-to-txn-request.ts'
import type {AddPartitionsToTxnResponseInit} from '../../../../protocol/kafka/generated/add-partitions-to-txn-response.ts'
import type {DescribeTransactionsRequest} from '../../../../protocol/kafka/generated/describe-transactions-request.ts'
import type {DescribeTransactionsResponseInit} from '../../../../protocol/kafka/generated/describe-transactions-response.ts'
import type {EndTxnRequest} from '../../../../protocol/kafka/generated/end-txn-request.ts'
import type {EndTxnResponseInit} from '../../../../protocol/kafka/generated/end-txn-response.ts'
import type {InitProducerIdRequest} from '../../../../protocol/kafka/generated/init-producer-id-request.ts'
import type {InitProducerIdResponseInit} from '../../../../protocol/kafka/generated/init-producer-id-response.ts'
import type {ListTransactionsRequest} from '../../../../protocol/kafka/generated/list-transactions-request.ts'
import type {ListTransactionsResponseInit} from '../../../../protocol/kafka/generated/list-transactions-response.ts'
import type {TxnOffsetCommitRequest} from '../../../../protocol/kafka/generated/txn-offset-commit-request.ts'
import type {TxnOffsetCommitResponseInit} from '../../../../protocol/kafka/generated/txn-offset-commit-response.ts'
import type {WriteTxnMarkersRequest} from '../../../../protocol/kafka/generated/write-txn-markers-request.ts'
import type {WriteTxnMarkersResponseInit} from '../../../../protocol/kafka/generated/write-txn-markers-response.ts'
import {refusedOffsets} from './groups.ts'
import {type Guard, isUnknownId, OPERATION, ofCluster, parted, topicNameOf, withRefused} from './guard.ts'

const errorCode = KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
/** From this version on, only brokers send the request. */
const OF_BROKERS = 4

/** Without a transactional id, WRITE on any topic is enough. */
export const initProducerId: Guard<InitProducerIdRequest, InitProducerIdResponseInit> = (request, may) => {
  const {transactionalId} = request
  const allowed =
    transactionalId === null
      ? may.cluster(OPERATION.IDEMPOTENT_WRITE) || may.someTopic(OPERATION.WRITE)
      : may.transaction(OPERATION.WRITE, transactionalId)
  if (allowed) return {request}
  const code = transactionalId === null ? KafkaError.CLUSTER_AUTHORIZATION_FAILED : errorCode
  return {respond: () => ({errorCode: code, producerId: -1, producerEpoch: -1})}
}

export const addPartitionsToTxn: Guard<AddPartitionsToTxnRequest, AddPartitionsToTxnResponseInit> = (
  request,
  may,
  {version},
) => {
  if (version >= OF_BROKERS)
    return may.cluster(OPERATION.CLUSTER_ACTION)
      ? {request}
      : {respond: () => ({errorCode: KafkaError.CLUSTER_AUTHORIZATION_FAILED})}
  const {v3AndBelowTopics: topics, v3AndBelowTransactionalId: id} = request
  const all = (codeOf: (topic: string) => number): AddPartitionsToTxnResponseInit => ({
    resultsByTopicV3AndBelow: topics.map(({name, partitions}) => ({
      name,
      resultsByPartition: partitions.map(partitionIndex => ({partitionIndex, partitionErrorCode: codeOf(name)})),
    })),
  })
  if (!may.transaction(OPERATION.WRITE, id)) return {respond: () => all(() => errorCode)}
  const mayWrite = (topic: string): boolean => may.topic(OPERATION.WRITE, topic)
  if (topics.every(t => mayWrite(t.name))) return {request}
  // All of them or none.
  return {
    respond: () =>
      all(topic => (mayWrite(topic) ? KafkaError.OPERATION_NOT_ATTEMPTED : KafkaError.TOPIC_AUTHORIZATION_FAILED)),
  }
}

export const addOffsetsToTxn: Guard<AddOffsetsToTxnRequest, AddOffsetsToTxnResponseInit> = (request, may) => {
  if (!may.transaction(OPERATION.WRITE, request.transactionalId)) return {respond: () => ({errorCode})}
  return may.group(OPERATION.READ, request.groupId)
    ? {request}
    : {respond: () => ({errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED})}
}

export const endTxn: Guard<EndTxnRequest, EndTxnResponseInit> = (request, may) =>
  may.transaction(OPERATION.WRITE, request.transactionalId) ? {request} : {respond: () => ({errorCode})}

export const txnOffsetCommit: Guard<TxnOffsetCommitRequest, TxnOffsetCommitResponseInit> = (
  request,
  may,
  {backend},
) => {
  const {groupId, topics: asked, transactionalId} = request
  if (!may.transaction(OPERATION.WRITE, transactionalId))
    return {respond: () => ({topics: refusedOffsets(asked, errorCode)})}
  if (!may.group(OPERATION.READ, groupId))
    return {respond: () => ({topics: refusedOffsets(asked, KafkaError.GROUP_AUTHORIZATION_FAILED)})}
  const [topics, denied] = parted(
    asked,
    t => isUnknownId(backend, t) || may.topic(OPERATION.READ, topicNameOf(backend, t)),
  )
  return {
    request: {...request, topics},
    respond: withRefused('topics', refusedOffsets(denied, KafkaError.TOPIC_AUTHORIZATION_FAILED)),
  }
}

export const writeTxnMarkers: Guard<WriteTxnMarkersRequest, WriteTxnMarkersResponseInit> = ofCluster(
  OPERATION.CLUSTER_ACTION,
  ({markers}, code) => ({
    markers: markers.map(({producerId, topics}) => ({
      producerId,
      topics: topics.map(({name, partitionIndexes}) => ({
        name,
        partitions: partitionIndexes.map(partitionIndex => ({partitionIndex, errorCode: code})),
      })),
    })),
  }),
)

export const describeTransactions: Guard<DescribeTransactionsRequest, DescribeTransactionsResponseInit> = (
  request,
  may,
) => {
  const [transactionalIds, denied] = parted(request.transactionalIds, id => may.transaction(OPERATION.DESCRIBE, id))
  return {
    request: {...request, transactionalIds},
    respond: response => ({
      ...response,
      transactionStates: [
        ...(response?.transactionStates ?? []).map(state => ({
          ...state,
          topics: state.topics?.filter(({topic = ''}) => may.topic(OPERATION.DESCRIBE, topic)),
        })),
        ...denied.map(transactionalId => ({transactionalId, errorCode})),
      ],
    }),
  }
}

export const listTransactions: Guard<ListTransactionsRequest, ListTransactionsResponseInit> = (request, may) => ({
  request,
  respond: response => ({
    ...response,
    transactionStates: response?.transactionStates?.filter(({transactionalId = ''}) =>
      may.transaction(OPERATION.DESCRIBE, transactionalId),
    ),
  }),
})
