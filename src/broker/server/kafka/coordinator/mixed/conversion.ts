import {KafkaError} from '../../../../../protocol/kafka/errors.ts'
import type {MemberMetadata} from '../../../../../protocol/kafka/generated/group-metadata-value.ts'
import {
  CONSUMER_TYPE,
  encodeAssignment,
  type NamedPartitions,
  readAssignment,
  readSubscription,
} from '../classic/consumer-protocol.ts'
import type {ClassicGroup} from '../classic/group.ts'
import {protocolOf, sharedProtocols} from '../classic/member.ts'
import {type GroupContext, metadataHash, type Refused, refused} from '../consumer/decisions.ts'
import {byTopic, type PartitionSet, partitionSetOf} from '../consumer/partition-set.ts'
import {MEMBER_STATE} from '../consumer/reconciliation.ts'
import type {Draft, GroupState} from '../consumer/state.ts'
import type {Generation} from '../records.ts'

/**
 * Online migration between the protocols (KIP-848). In both directions the group must be stable: then all members have
 * one generation, which is also their epoch, and the coordinator knows each one's assignment.
 */

type Topics = GroupContext['metadata']

/** Converts the members of a classic group into the empty consumer protocol state, or returns why it cannot. */
export function upgrade(draft: Draft, classic: ClassicGroup, topics: Topics): Refused | undefined {
  if (classic.protocolType !== CONSUMER_TYPE) return cannotChange(`its members are of the type ${classic.protocolType}`)
  const {generation: epoch} = classic
  const stable = classic.stableMembers()
  // Clients retry after this error.
  if (!stable) return refused(KafkaError.COORDINATOR_LOAD_IN_PROGRESS, 'its classic members are rebalancing')
  for (const member of stable) {
    const {clientHost, clientId, instanceId, memberId: id, protocols, rebalanceTimeoutMs, sessionTimeoutMs} = member
    const subscription = readSubscription(protocols[0].metadata)
    const assignment = readAssignment(member.assignment)
    if (!subscription || !assignment) return cannotChange(`its member ${id} is not a consumer`)
    if (assignment.hasUserData) return cannotChange('its members have an assignor of their own, which sends user data')
    const identity = {instanceId, rackId: subscription.rackId, clientId, clientHost, rebalanceTimeoutMs}
    const wants = {topics: [...new Set(subscription.topics)].sort(), expression: null, assignor: null}
    const assigned = partitionSetByName(assignment.topics, topics)
    // A cooperative member may still read the partitions that this generation revoked, until it rejoins.
    const revoking = new Set(
      [...partitionSetByName(subscription.owned, topics)].filter(topicPartition => !assigned.has(topicPartition)),
    )
    const state = revoking.size > 0 ? MEMBER_STATE.UNREVOKED : MEMBER_STATE.STABLE
    const standing = {epoch, previousEpoch: epoch, state, assigned, revoking}
    draft.put({kind: 'member', id, value: {...identity, ...wants, classic: {sessionTimeoutMs, protocols}}})
    draft.put({kind: 'target', id, value: assigned})
    draft.put({kind: 'standing', id, value: standing})
  }
  draft.put({kind: 'group', id: '', value: {epoch, metadataHash: metadataHash(draft.state, {metadata: topics})}})
  draft.put({kind: 'targetEpoch', id: '', value: epoch})
  return undefined
}

/** The group as a classic generation; undefined unless it is stable, and all its members speak the classic protocol. */
export function downgraded(state: GroupState, topics: Topics): Generation | undefined {
  const offers = [...state.members.values()].flatMap(({classic}) => classic ?? [])
  if (offers.length < state.members.size || state.stateName !== 'Stable') return undefined
  const [protocol] = sharedProtocols(offers)
  const members = [...state.members].map(
    ([memberId, member], n): MemberMetadata => ({
      memberId,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: offers[n].sessionTimeoutMs,
      subscription: protocolOf(offers[n], protocol),
      assignment: assignmentOf(state.standing(memberId).assigned, topics),
    }),
  )
  return {protocol, leader: members[0].memberId, members}
}

/** Classic members know topics by name, the consumer protocol by id. Topics that are gone are left out. */
export function partitionSetByName(named: readonly NamedPartitions[], topics: Topics): PartitionSet {
  return partitionSetOf(
    named.flatMap(({partitions, topic}) => {
      const topicId = topics.topic(topic)?.id
      return topicId === undefined ? [] : {topicId, partitions}
    }),
  )
}

/** What SyncGroup gives to a classic member that has these partitions. */
export function assignmentOf(topicPartitions: PartitionSet, topics: Topics): Uint8Array {
  return encodeAssignment(
    byTopic(topicPartitions).flatMap(({partitions, topicId}) => {
      const topic = topics.topicById(topicId)?.name
      return topic === undefined ? [] : {topic, partitions}
    }),
  )
}

/** Kafka's error code for this case, which is fatal for a client. */
function cannotChange(why: string): Refused {
  return refused(KafkaError.GROUP_ID_NOT_FOUND, `the group cannot change to the consumer protocol: ${why}`)
}
