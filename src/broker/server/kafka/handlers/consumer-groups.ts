import {messageOf} from '../../../../base/errors.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as ConsumerGroupDescribe from '../../../../protocol/kafka/generated/apis/consumer-group-describe.ts'
import * as ConsumerGroupHeartbeat from '../../../../protocol/kafka/generated/apis/consumer-group-heartbeat.ts'
import type * as describeResponses from '../../../../protocol/kafka/generated/consumer-group-describe-response.ts'
import type {MetadataView} from '../../backend.ts'
import {type Api, api} from '../api.ts'
import {groupTimes} from '../configs/group-configs.ts'
import {ASSIGNORS, preferredAssignor} from '../coordinator/consumer/assignors.ts'
import {type Heartbeat, isRefused} from '../coordinator/consumer/decisions.ts'
import {byTopic, type PartitionSet, partitionSetOf, samePartitions} from '../coordinator/consumer/partition-set.ts'
import type {GroupState} from '../coordinator/consumer/state.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import type {AuthorizedHeartbeat} from '../guards/groups.ts'
import {hostOf} from '../guards/guard.ts'
import {operationsOf} from '../guards/operations.ts'

/** Names are stored with 16-bit lengths, and each character may take 3 bytes. */
const NAME_LENGTH_MAX = 10_000
/** From this version on, members choose their ids (KIP-1082). */
const OWN_ID = 1
/** The type of a member, by the protocol that it speaks. */
const MEMBER_TYPE = {classic: 0, consumer: 1}

/** The consumer group protocol (KIP-848). */
export function consumerGroupApis(coordinator: GroupCoordinator): Api[] {
  const heartbeat = api(ConsumerGroupHeartbeat.server, {
    async respond(request: AuthorizedHeartbeat, {backend, clientId, remote, version}) {
      await coordinator.patterns.ready(backend.io.re2)
      const wrong = invalid(request, version) ?? unsupported(coordinator, request)
      if (wrong) return {errorCode: wrong.error, errorMessage: wrong.message}
      const {memberEpoch: epoch} = request
      // With older metadata than the members have, this node would revoke their partitions.
      if (!backend.metadata.current()) await backend.metadata.caughtUp()
      const group = await coordinator.current(request.groupId, epoch === 0 ? 'make' : 'known')
      if (typeof group === 'number') return {errorCode: group}
      if (!group) return {errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage: `no group ${request.groupId}`}
      const beat: Heartbeat = {
        memberId: request.memberId || coordinator.newMemberId(clientId ?? ''),
        epoch,
        instanceId: request.instanceId,
        rackId: request.rackId,
        rebalanceTimeoutMs: request.rebalanceTimeoutMs < 0 ? null : request.rebalanceTimeoutMs,
        topics: request.subscribedTopicNames,
        expression: request.subscribedTopicRegex,
        assignor: request.serverAssignor,
        owned: request.topicPartitions && partitionSetOf(request.topicPartitions),
        clientId: clientId ?? '',
        clientHost: `/${hostOf(remote)}`,
        sees: request.sees ?? (() => true),
      }
      const {memberId} = beat
      if (epoch < 0) {
        const refused = await group.consumer.leave(beat)
        return refused ? {errorCode: refused.error, errorMessage: refused.message} : {memberId, memberEpoch: epoch}
      }
      const before = group.consumer.state.standing(memberId).assigned
      const result = await group.consumer.heartbeat(beat)
      if (isRefused(result)) return {errorCode: result.error, errorMessage: result.message}
      const isFull =
        beat.rebalanceTimeoutMs !== null && (beat.topics ?? beat.expression) !== null && beat.owned !== null
      const sendsAssignment = epoch === 0 || isFull || !samePartitions(result.assigned, before)
      return {
        memberId,
        memberEpoch: result.epoch,
        heartbeatIntervalMs: groupTimes(backend.configs.get('group', request.groupId)).heartbeatMs,
        assignment: sendsAssignment ? {topicPartitions: byTopic(result.assigned)} : null,
      }
    },
  })

  const describe = api(ConsumerGroupDescribe.server, {
    async respond({groupIds, includeAuthorizedOperations}, {backend}) {
      const one = async (groupId: string): Promise<describeResponses.DescribedGroupInit> => {
        const current = await coordinator.readable(groupId)
        const group = current ? coordinator.group(groupId, 'known') : KafkaError.NOT_COORDINATOR
        if (typeof group === 'number') return {groupId, errorCode: group}
        const authorizedOperations = operationsOf('group', includeAuthorizedOperations)
        if (group?.type === 'consumer')
          return {groupId, authorizedOperations, ...described(group.consumer.state, backend.metadata)}
        const errorMessage = group ? `${groupId} does not speak the consumer protocol` : `no group ${groupId}`
        return {groupId, errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage}
      }
      return {groups: await Promise.all(groupIds.map(one))}
    },
  })

  return [heartbeat, describe]
}

interface Wrong {
  error: number
  message: string
}

/** Validates a heartbeat request. */
function invalid(request: AuthorizedHeartbeat, version: number): Wrong | undefined {
  const {groupId, instanceId, memberEpoch, memberId, rackId, subscribedTopicNames, subscribedTopicRegex} = request
  const is = (message: string): Wrong => ({error: KafkaError.INVALID_REQUEST, message})
  if (groupId === '') return is('a group needs a name')
  if (memberId === '' && (version >= OWN_ID || memberEpoch !== 0)) return is('a member needs an id')
  if (instanceId === '' || rackId === '') return is('an instance id or a rack without a name')
  const names = [groupId, memberId, instanceId, rackId, subscribedTopicRegex, ...(subscribedTopicNames ?? [])]
  if (names.some(name => (name?.length ?? 0) > NAME_LENGTH_MAX)) return is('a name is too long')
  if (memberEpoch < -2 || (memberEpoch === -2 && instanceId === null)) return is(`no member has epoch ${memberEpoch}`)
  if (memberEpoch !== 0) return undefined
  if (request.rebalanceTimeoutMs < 0) return is('who joins has to say its rebalance timeout')
  if (request.topicPartitions?.length !== 0) return is('who joins has no partitions')
  return (subscribedTopicNames ?? subscribedTopicRegex) ? undefined : is('who joins has to say what it wants to read')
}

function unsupported(coordinator: GroupCoordinator, request: AuthorizedHeartbeat): Wrong | undefined {
  const {serverAssignor, subscribedTopicRegex} = request
  if (serverAssignor !== null && !ASSIGNORS.has(serverAssignor)) {
    const message = `no assignor ${serverAssignor}; there are ${[...ASSIGNORS.keys()].join(' and ')}`
    return {error: KafkaError.UNSUPPORTED_ASSIGNOR, message}
  }
  try {
    if (subscribedTopicRegex) coordinator.patterns.of(subscribedTopicRegex)
    return undefined
  } catch (error) {
    const message = `${subscribedTopicRegex} is not a regular expression of RE2: ${messageOf(error)}`
    return {error: KafkaError.INVALID_REGULAR_EXPRESSION, message}
  }
}

const byId = ([a]: [string, unknown], [b]: [string, unknown]): number => (a < b ? -1 : 1)

function described(state: GroupState, metadata: MetadataView): describeResponses.DescribedGroupInit {
  const assignmentOf = (topicPartitions: PartitionSet) => ({
    topicPartitions: byTopic(topicPartitions).flatMap(t => {
      const topicName = metadata.topicById(t.topicId)?.name
      return topicName === undefined ? [] : [{...t, topicName}]
    }),
  })
  return {
    groupState: state.stateName,
    groupEpoch: state.epoch,
    assignmentEpoch: state.targetEpoch,
    assignorName: preferredAssignor(state.members.values()),
    members: [...state.members].sort(byId).map(([memberId, m]) => {
      const {assigned, epoch} = state.standing(memberId)
      return {
        memberId,
        instanceId: m.instanceId,
        rackId: m.rackId,
        memberEpoch: epoch,
        clientId: m.clientId,
        clientHost: m.clientHost,
        subscribedTopicNames: m.topics,
        subscribedTopicRegex: m.expression,
        assignment: assignmentOf(assigned),
        targetAssignment: assignmentOf(state.target(memberId)),
        memberType: m.classic ? MEMBER_TYPE.classic : MEMBER_TYPE.consumer,
      }
    }),
  }
}
