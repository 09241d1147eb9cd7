import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {DeleteRecordsRequest} from '../../../../protocol/kafka/generated/delete-records-request.ts'
import type {DeleteRecordsResponseInit} from '../../../../protocol/kafka/generated/delete-records-response.ts'
import type {DescribeProducersRequest} from '../../../../protocol/kafka/generated/describe-producers-request.ts'
import type {DescribeProducersResponseInit} from '../../../../protocol/kafka/generated/describe-producers-response.ts'
import type {FetchRequest} from '../../../../protocol/kafka/generated/fetch-request.ts'
import type {FetchResponseInit} from '../../../../protocol/kafka/generated/fetch-response.ts'
import type {ListOffsetsRequest} from '../../../../protocol/kafka/generated/list-offsets-request.ts'
import type {ListOffsetsResponseInit} from '../../../../protocol/kafka/generated/list-offsets-response.ts'
import type {OffsetForLeaderEpochRequest} from '../../../../protocol/kafka/generated/offset-for-leader-epoch-request.ts'
import type {OffsetForLeaderEpochResponseInit} from '../../../../protocol/kafka/generated/offset-for-leader-epoch-response.ts'
import type {ProduceRequest} from '../../../../protocol/kafka/generated/produce-request.ts'
import type {ProduceResponseInit} from '../../../../protocol/kafka/generated/produce-response.ts'
import {type Guard, isUnknownId, OPERATION, parted, topicNameOf, withRefused} from './guard.ts'

const errorCode = KafkaError.TOPIC_AUTHORIZATION_FAILED

export const produce: Guard<ProduceRequest, ProduceResponseInit> = (request, may, {backend}) => {
  const {topicData, transactionalId} = request
  const refused = (topics: ProduceRequest['topicData'], code: number) =>
    topics.map(({name, topicId, partitionData}) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({index}) => ({index, errorCode: code, baseOffset: -1})),
    }))
  if (transactionalId !== null && !may.transaction(OPERATION.WRITE, transactionalId))
    return {respond: () => ({responses: refused(topicData, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)})}
  const [allowed, denied] = parted(
    topicData,
    t => isUnknownId(backend, t) || may.topic(OPERATION.WRITE, topicNameOf(backend, t)),
  )
  if (denied.length > 0 && request.acks === 0) return {closes: true}
  return {
    ...(allowed.length > 0 || denied.length === 0 ? {request: {...request, topicData: allowed}} : {}),
    respond: withRefused('responses', refused(denied, errorCode)),
  }
}

export const fetch: Guard<FetchRequest, FetchResponseInit> = (request, may, {backend}) => {
  const [allowed, denied] = parted(
    request.topics,
    t =>
      isUnknownId(backend, {name: t.topic, topicId: t.topicId}) ||
      may.topic(OPERATION.READ, topicNameOf(backend, {name: t.topic, topicId: t.topicId})),
  )
  if (denied.length === 0) return {request}
  const refused = denied.map(({topic, topicId, partitions}) => ({
    topic,
    topicId,
    partitions: partitions.map(({partition}) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1,
      records: [],
    })),
  }))
  return {
    // A fetch with denied topics returns at once, without waiting for records.
    ...(allowed.length > 0 ? {request: {...request, topics: allowed, maxWaitMs: 0}} : {}),
    respond: withRefused('responses', refused),
  }
}

export const listOffsets: Guard<ListOffsetsRequest, ListOffsetsResponseInit> = (request, may) => {
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.DESCRIBE, t.name))
  const refused = denied.map(({name, partitions}) => ({
    name,
    partitions: partitions.map(({partitionIndex}) => ({partitionIndex, errorCode, timestamp: -1, offset: -1})),
  }))
  return {
    request: {...request, topics},
    respond: withRefused('topics', refused),
  }
}

export const offsetForLeaderEpoch: Guard<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponseInit> = (
  request,
  may,
) => {
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.DESCRIBE, t.topic))
  const refused = denied.map(({topic, partitions}) => ({
    topic,
    partitions: partitions.map(({partition}) => ({partition, errorCode, leaderEpoch: -1, endOffset: -1})),
  }))
  return {
    request: {...request, topics},
    respond: withRefused('topics', refused),
  }
}

export const deleteRecords: Guard<DeleteRecordsRequest, DeleteRecordsResponseInit> = (request, may) => {
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.DELETE, t.name))
  const refused = denied.map(({name, partitions}) => ({
    name,
    partitions: partitions.map(({partitionIndex}) => ({partitionIndex, errorCode, lowWatermark: -1})),
  }))
  return {
    request: {...request, topics},
    respond: withRefused('topics', refused),
  }
}

export const describeProducers: Guard<DescribeProducersRequest, DescribeProducersResponseInit> = (request, may) => {
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.READ, t.name))
  const refused = denied.map(({name, partitionIndexes}) => ({
    name,
    partitions: partitionIndexes.map(partitionIndex => ({partitionIndex, errorCode})),
  }))
  return {
    request: {...request, topics},
    respond: withRefused('topics', refused),
  }
}
