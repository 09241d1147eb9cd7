import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {ConsumerGroupDescribeRequest} from '../../../../protocol/kafka/generated/consumer-group-describe-request.ts'
import type {ConsumerGroupDescribeResponseInit} from '../../../../protocol/kafka/generated/consumer-group-describe-response.ts'
import type {ConsumerGroupHeartbeatRequest} from '../../../../protocol/kafka/generated/consumer-group-heartbeat-request.ts'
import type {ConsumerGroupHeartbeatResponseInit} from '../../../../protocol/kafka/generated/consumer-group-heartbeat-response.ts'
import type {DeleteGroupsRequest} from '../../../../protocol/kafka/generated/delete-groups-request.ts'
import type {DeleteGroupsResponseInit} from '../../../../protocol/kafka/generated/delete-groups-response.ts'
import type {DescribeGroupsRequest} from '../../../../protocol/kafka/generated/describe-groups-request.ts'
import type {DescribeGroupsResponseInit} from '../../../../protocol/kafka/generated/describe-groups-response.ts'
import type {FindCoordinatorRequest} from '../../../../protocol/kafka/generated/find-coordinator-request.ts'
import type {FindCoordinatorResponseInit} from '../../../../protocol/kafka/generated/find-coordinator-response.ts'
import type {ListGroupsRequest} from '../../../../protocol/kafka/generated/list-groups-request.ts'
import type {ListGroupsResponseInit} from '../../../../protocol/kafka/generated/list-groups-response.ts'
import type {OffsetCommitRequest} from '../../../../protocol/kafka/generated/offset-commit-request.ts'
import type {OffsetCommitResponseInit} from '../../../../protocol/kafka/generated/offset-commit-response.ts'
import type {OffsetDeleteRequest} from '../../../../protocol/kafka/generated/offset-delete-request.ts'
import type {OffsetDeleteResponseInit} from '../../../../protocol/kafka/generated/offset-delete-response.ts'
import type {OffsetFetchRequest} from '../../../../protocol/kafka/generated/offset-fetch-request.ts'
import type {OffsetFetchResponseInit} from '../../../../protocol/kafka/generated/offset-fetch-response.ts'
import {type Guard, isUnknownId, OPERATION, type Permissions, parted, topicNameOf, withRefused} from './guard.ts'
import {operationsOf} from './operations.ts'

const errorCode = KafkaError.GROUP_AUTHORIZATION_FAILED
const topicErrorCode = KafkaError.TOPIC_AUTHORIZATION_FAILED
const TRANSACTION_KEY = 1

function groupOperationsOf(may: Permissions, isAsked: boolean, groupId = ''): number {
  return operationsOf('group', isAsked, operation => may.group(operation, groupId))
}

/** JoinGroup, SyncGroup, Heartbeat and LeaveGroup need READ on the group. */
export const membership: Guard<{groupId: string}, {errorCode?: number}> = (request, may) =>
  may.group(OPERATION.READ, request.groupId) ? {request} : {respond: () => ({errorCode})}

/** `sees`: which topics a regular expression may find. Absent: all. */
export interface AuthorizedHeartbeat extends ConsumerGroupHeartbeatRequest {
  sees?(topic: string): boolean
}

export const consumerGroupHeartbeat: Guard<AuthorizedHeartbeat, ConsumerGroupHeartbeatResponseInit> = (
  request,
  may,
) => {
  if (!may.group(OPERATION.READ, request.groupId)) return {respond: () => ({errorCode})}
  const sees = (topic: string): boolean => may.topic(OPERATION.DESCRIBE, topic)
  if (!(request.subscribedTopicNames ?? []).every(sees)) return {respond: () => ({errorCode: topicErrorCode})}
  return {request: {...request, sees}}
}

/** A group is hidden if it reads a topic that the client may not describe. */
export const consumerGroupDescribe: Guard<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponseInit> = (
  request,
  may,
) => {
  const [groupIds, denied] = parted(request.groupIds, id => may.group(OPERATION.DESCRIBE, id))
  const sees = (topic: string | undefined): boolean => may.topic(OPERATION.DESCRIBE, topic ?? '')
  return {
    request: {...request, groupIds},
    respond: response => ({
      ...response,
      groups: [
        ...(response?.groups ?? []).map(group => {
          const topics = (group.members ?? []).flatMap(m => [
            ...(m.subscribedTopicNames ?? []),
            ...[m.assignment, m.targetAssignment].flatMap(a => a?.topicPartitions?.map(t => t.topicName) ?? []),
          ])
          const {groupId} = group
          if (!topics.every(sees)) return {groupId, errorCode: topicErrorCode}
          return {
            ...group,
            authorizedOperations: groupOperationsOf(may, request.includeAuthorizedOperations, groupId),
          }
        }),
        ...denied.map(groupId => ({groupId, errorCode})),
      ],
    }),
  }
}

export const findCoordinator: Guard<FindCoordinatorRequest, FindCoordinatorResponseInit> = (
  request,
  may,
  {version},
) => {
  const isOfTransactions = request.keyType === TRANSACTION_KEY
  const code = isOfTransactions ? KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : errorCode
  const allowed = (key: string): boolean =>
    isOfTransactions ? may.transaction(OPERATION.DESCRIBE, key) : may.group(OPERATION.DESCRIBE, key)
  const nowhere = {errorCode: code, nodeId: -1, host: '', port: -1}
  if (version < 4) return allowed(request.key) ? {request} : {respond: () => nowhere}
  const [coordinatorKeys, denied] = parted(request.coordinatorKeys, allowed)
  return {
    request: {...request, coordinatorKeys},
    respond: withRefused(
      'coordinators',
      denied.map(key => ({key, ...nowhere})),
    ),
  }
}

export const describeGroups: Guard<DescribeGroupsRequest, DescribeGroupsResponseInit> = (request, may) => {
  const [groups, denied] = parted(request.groups, id => may.group(OPERATION.DESCRIBE, id))
  return {
    request: {...request, groups},
    respond: response => ({
      ...response,
      groups: [
        ...(response?.groups ?? []).map(group => ({
          ...group,
          authorizedOperations: groupOperationsOf(may, request.includeAuthorizedOperations, group.groupId),
        })),
        ...denied.map(groupId => ({groupId, errorCode})),
      ],
    }),
  }
}

export const listGroups: Guard<ListGroupsRequest, ListGroupsResponseInit> = (request, may) => ({
  request,
  respond: response => ({
    ...response,
    groups: response?.groups?.filter(
      ({groupId = ''}) => may.cluster(OPERATION.DESCRIBE) || may.group(OPERATION.DESCRIBE, groupId),
    ),
  }),
})

export const deleteGroups: Guard<DeleteGroupsRequest, DeleteGroupsResponseInit> = (request, may) => {
  const [groupsNames, denied] = parted(request.groupsNames, id => may.group(OPERATION.DELETE, id))
  return {
    request: {...request, groupsNames},
    respond: withRefused(
      'results',
      denied.map(groupId => ({groupId, errorCode})),
    ),
  }
}

/** The per-topic denials in the responses to all requests that commit or delete offsets. */
export function refusedOffsets<T extends {name: string; topicId?: string; partitions: Array<{partitionIndex: number}>}>(
  topics: readonly T[],
  code: number,
) {
  return topics.map(({name, topicId, partitions}) => ({
    name,
    ...(topicId === undefined ? {} : {topicId}),
    partitions: partitions.map(({partitionIndex}) => ({partitionIndex, errorCode: code})),
  }))
}

export const offsetCommit: Guard<OffsetCommitRequest, OffsetCommitResponseInit> = (request, may, {backend}) => {
  if (!may.group(OPERATION.READ, request.groupId))
    return {respond: () => ({topics: refusedOffsets(request.topics, errorCode)})}
  const [topics, denied] = parted(
    request.topics,
    t => isUnknownId(backend, t) || may.topic(OPERATION.READ, topicNameOf(backend, t)),
  )
  return {
    request: {...request, topics},
    respond: withRefused('topics', refusedOffsets(denied, topicErrorCode)),
  }
}

export const offsetDelete: Guard<OffsetDeleteRequest, OffsetDeleteResponseInit> = (request, may) => {
  if (!may.group(OPERATION.DELETE, request.groupId)) return {respond: () => ({errorCode})}
  const [topics, denied] = parted(request.topics, t => may.topic(OPERATION.READ, t.name))
  return {
    request: {...request, topics},
    respond: withRefused('topics', refusedOffsets(denied, topicErrorCode)),
  }
}

/** Offsets of topics that the client may not describe are denied if requested by name, and otherwise omitted. */
export const offsetFetch: Guard<OffsetFetchRequest, OffsetFetchResponseInit> = (request, may, {backend, version}) => {
  const mayTopic = (topic: {name?: string; topicId?: string}): boolean =>
    isUnknownId(backend, topic) || may.topic(OPERATION.DESCRIBE, topicNameOf(backend, topic))
  const none = (topics: ReadonlyArray<{name: string; topicId?: string; partitionIndexes: number[]}>) =>
    topics.map(({partitionIndexes, ...topic}) => ({
      ...topic,
      partitions: partitionIndexes.map(partitionIndex => ({
        partitionIndex,
        committedOffset: -1,
        committedLeaderEpoch: -1,
        metadata: '',
        errorCode: topicErrorCode,
      })),
    }))
  if (version < 8) {
    if (!mayGroup(may, request.groupId)) return {respond: () => ({errorCode, topics: []})}
    const [topics, denied] = parted(request.topics ?? [], mayTopic)
    return {
      request: {...request, topics: request.topics && topics},
      respond: response => ({
        ...response,
        topics: [...(response?.topics ?? []).filter(mayTopic), ...none(denied)],
      }),
    }
  }
  const [groups, denied] = parted(request.groups, g => mayGroup(may, g.groupId))
  const deniedTopics = new Map(groups.map(g => [g.groupId, (g.topics ?? []).filter(t => !mayTopic(t))]))
  return {
    request: {...request, groups: groups.map(g => ({...g, topics: g.topics?.filter(mayTopic) ?? null}))},
    respond: response => ({
      ...response,
      groups: [
        ...(response?.groups ?? []).map(g => ({
          ...g,
          topics: [...(g.topics ?? []).filter(mayTopic), ...none(deniedTopics.get(g.groupId ?? '') ?? [])],
        })),
        ...denied.map(({groupId}) => ({groupId, errorCode, topics: []})),
      ],
    }),
  }
}

const mayGroup = (may: Permissions, id: string): boolean => may.group(OPERATION.DESCRIBE, id)
