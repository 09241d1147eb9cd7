import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {CreatePartitionsRequest} from '../../../../protocol/kafka/generated/create-partitions-request.ts'
import type {CreatePartitionsResponseInit} from '../../../../protocol/kafka/generated/create-partitions-response.ts'
import type {CreateTopicsRequest} from '../../../../protocol/kafka/generated/create-topics-request.ts'
import type {CreateTopicsResponseInit} from '../../../../protocol/kafka/generated/create-topics-response.ts'
import type {DeleteTopicsRequest} from '../../../../protocol/kafka/generated/delete-topics-request.ts'
import type {DeleteTopicsResponseInit} from '../../../../protocol/kafka/generated/delete-topics-response.ts'
import type {DescribeTopicPartitionsRequest} from '../../../../protocol/kafka/generated/describe-topic-partitions-request.ts'
import type {DescribeTopicPartitionsResponseInit} from '../../../../protocol/kafka/generated/describe-topic-partitions-response.ts'
import type {MetadataRequest} from '../../../../protocol/kafka/generated/metadata-request.ts'
import type {MetadataResponseInit} from '../../../../protocol/kafka/generated/metadata-response.ts'
import {type Guard, isUnknownId, OPERATION, parted, topicNameOf, withRefused} from './guard.ts'
import {clusterOperationsOf, operationsOf} from './operations.ts'

const errorCode = KafkaError.TOPIC_AUTHORIZATION_FAILED
const errorMessage = 'Authorization failed.'
const NO_ID = '0'.repeat(32)

/**
 * A request for all topics gets those that may be described. A named topic is denied whether or not it exists, and the
 * existence of an id is not revealed.
 */
export const metadata: Guard<MetadataRequest, MetadataResponseInit> = (request, may, {backend, version}) => {
  const visible = (name: string | null | undefined): boolean => !name || may.topic(OPERATION.DESCRIBE, name)
  const {includeClusterAuthorizedOperations, includeTopicAuthorizedOperations} = request
  const seen = (response: MetadataResponseInit | undefined) =>
    (response?.topics ?? [])
      .filter(t => visible(t.name))
      .map(t => ({
        ...t,
        topicAuthorizedOperations: operationsOf('topic', includeTopicAuthorizedOperations, operation =>
          may.topic(operation, t.name ?? ''),
        ),
      }))
  const clusterAuthorizedOperations = clusterOperationsOf(may, includeClusterAuthorizedOperations)
  if (!request.topics || (version === 0 && request.topics.length === 0))
    return {request, respond: response => ({...response, clusterAuthorizedOperations, topics: seen(response)})}
  const creates = request.allowAutoTopicCreation && backend.settings['auto.create.topics.enable']
  const mayCreate = (name: string): boolean =>
    backend.metadata.topic(name) !== undefined || may.cluster(OPERATION.CREATE) || may.topic(OPERATION.CREATE, name)
  const [topics, denied] = parted(request.topics, topic => {
    if (isUnknownId(backend, topic)) return true
    const name = topicNameOf(backend, topic)
    return visible(name) && (!creates || mayCreate(name))
  })
  const refused = denied.map(({name, topicId}) =>
    name ? {name, errorCode} : {name: null, topicId, errorCode: KafkaError.UNKNOWN_TOPIC_ID},
  )
  return {
    request: {...request, topics},
    // In version 0, an empty list means all topics.
    respond: response => ({
      ...response,
      clusterAuthorizedOperations,
      topics: [...(topics.length > 0 ? seen(response) : []), ...refused],
    }),
  }
}

export const createTopics: Guard<CreateTopicsRequest, CreateTopicsResponseInit> = (request, may) => {
  const [topics, denied] = parted(
    request.topics,
    t => may.cluster(OPERATION.CREATE) || may.topic(OPERATION.CREATE, t.name),
  )
  return {
    request: {...request, topics},
    respond: withRefused(
      'topics',
      denied.map(({name}) => ({name, errorCode, errorMessage})),
    ),
  }
}

/** Without DESCRIBE, a request by id reveals neither the topic's existence nor its name. */
export const deleteTopics: Guard<DeleteTopicsRequest, DeleteTopicsResponseInit> = (request, may, {backend}) => {
  const allowed = (topic: {name?: string | null; topicId?: string}): boolean =>
    isUnknownId(backend, topic) || may.topic(OPERATION.DELETE, topicNameOf(backend, topic))
  const [topics, denied] = parted(request.topics, allowed)
  const [topicNames, deniedNames] = parted(request.topicNames, name => allowed({name}))
  const refused = [...denied, ...deniedNames.map(name => ({name, topicId: NO_ID}))].map(({name, topicId}) => {
    if (name) return {name, topicId, errorCode, errorMessage}
    const known = topicNameOf(backend, {topicId})
    return may.topic(OPERATION.DESCRIBE, known)
      ? {name: known, topicId, errorCode, errorMessage}
      : {name: null, topicId, errorCode: KafkaError.UNKNOWN_TOPIC_ID}
  })
  return {
    request: {...request, topics, topicNames},
    respond: withRefused('responses', refused),
  }
}

export const createPartitions: Guard<CreatePartitionsRequest, CreatePartitionsResponseInit> = (request, may) => {
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.ALTER, t.name))
  return {
    request: {...request, topics},
    respond: withRefused(
      'results',
      denied.map(({name}) => ({name, errorCode, errorMessage})),
    ),
  }
}

/** The handler must know which topics the client may see, so that a page's cursor does not reveal another name. */
export type AuthorizedDescribe = DescribeTopicPartitionsRequest & {sees?(topic: string): boolean}

export const describeTopicPartitions: Guard<AuthorizedDescribe, DescribeTopicPartitionsResponseInit> = (
  request,
  may,
) => ({
  request: {...request, sees: name => may.topic(OPERATION.DESCRIBE, name)},
  respond: response => ({
    ...response,
    topics: response?.topics?.map(t => ({
      ...t,
      topicAuthorizedOperations: operationsOf('topic', !t.errorCode, operation => may.topic(operation, t.name ?? '')),
    })),
  }),
})
