import * as currentKeys from '../../../../../protocol/kafka/generated/consumer-group-current-member-assignment-key.ts'
import * as currentValues from '../../../../../protocol/kafka/generated/consumer-group-current-member-assignment-value.ts'
import * as memberKeys from '../../../../../protocol/kafka/generated/consumer-group-member-metadata-key.ts'
import * as memberValues from '../../../../../protocol/kafka/generated/consumer-group-member-metadata-value.ts'
import * as groupKeys from '../../../../../protocol/kafka/generated/consumer-group-metadata-key.ts'
import * as groupValues from '../../../../../protocol/kafka/generated/consumer-group-metadata-value.ts'
import * as expressionKeys from '../../../../../protocol/kafka/generated/consumer-group-regular-expression-key.ts'
import * as expressionValues from '../../../../../protocol/kafka/generated/consumer-group-regular-expression-value.ts'
import * as targetKeys from '../../../../../protocol/kafka/generated/consumer-group-target-assignment-member-key.ts'
import * as targetValues from '../../../../../protocol/kafka/generated/consumer-group-target-assignment-member-value.ts'
import * as epochKeys from '../../../../../protocol/kafka/generated/consumer-group-target-assignment-metadata-key.ts'
import * as epochValues from '../../../../../protocol/kafka/generated/consumer-group-target-assignment-metadata-value.ts'
import {WireReader, WireWriter} from '../../../../../protocol/kafka/wire.ts'
import type {Offer} from '../classic/member.ts'
import type {KeyAndValue} from '../key-and-value.ts'
import {byTopic, type PartitionSet, partitionKey, partitionSetOf} from './partition-set.ts'
import {assignmentEpoch, type CurrentAssignment} from './reconciliation.ts'

/** A member's identity and subscription. */
export interface StoredMember {
  instanceId: string | null
  rackId: string | null
  clientId: string
  /** The client's address, as `/address`. */
  clientHost: string
  /** Sorted. */
  topics: readonly string[]
  /** A regular expression for topic names; null or empty: none. */
  expression: string | null
  rebalanceTimeoutMs: number
  /** Null: no preference. */
  assignor: string | null
  /** Only of a member that speaks the classic protocol. */
  classic?: ClassicMember
}

export interface ClassicMember extends Offer {
  sessionTimeoutMs: number
}

/** The stored state of a group, by record kind. All but the epochs are keyed by a member id or an expression. */
export interface Stored {
  group: {epoch: number; metadataHash: number}
  targetEpoch: number
  member: StoredMember
  target: PartitionSet
  standing: CurrentAssignment
  /** The topics that an expression matches. */
  expression: readonly string[]
}

/** Without a value, it is a tombstone. */
export type ConsumerRecord = {
  [K in keyof Stored]: {kind: K; id: string; value: Stored[K] | undefined}
}[keyof Stored]

export function memberTombstones(id: string): ConsumerRecord[] {
  return (['member', 'target', 'standing'] as const).map(kind => ({kind, id, value: undefined}))
}

/** Key versions, which identify the record kind, as in Kafka. */
const KEY = {group: 3, member: 5, targetEpoch: 6, target: 7, standing: 8, expression: 16} as const
const KIND = new Map<number, keyof Stored>(Object.entries(KEY).map(([kind, key]) => [key, kind as keyof Stored]))
const VALUE = 0

export function consumerRecord(groupId: string, record: ConsumerRecord): KeyAndValue {
  const key = new WireWriter(64)
  key.int16(KEY[record.kind])
  writeKey(key, groupId, record)
  if (record.value === undefined) return {key: key.written()}
  const w = new WireWriter(128)
  w.int16(VALUE)
  writeValue(w, record)
  return {key: key.written(), value: w.written()}
}

function writeKey(w: WireWriter, groupId: string, {id, kind}: ConsumerRecord): void {
  if (kind === 'group') groupKeys.writeConsumerGroupMetadataKey(w, {groupId}, VALUE)
  else if (kind === 'targetEpoch') epochKeys.writeConsumerGroupTargetAssignmentMetadataKey(w, {groupId}, VALUE)
  else if (kind === 'member') memberKeys.writeConsumerGroupMemberMetadataKey(w, {groupId, memberId: id}, VALUE)
  else if (kind === 'target') targetKeys.writeConsumerGroupTargetAssignmentMemberKey(w, {groupId, memberId: id}, VALUE)
  else if (kind === 'standing')
    currentKeys.writeConsumerGroupCurrentMemberAssignmentKey(w, {groupId, memberId: id}, VALUE)
  else expressionKeys.writeConsumerGroupRegularExpressionKey(w, {groupId, regularExpression: id}, VALUE)
}

function writeValue(w: WireWriter, record: ConsumerRecord): void {
  const {kind, value} = record
  if (value === undefined) return
  if (kind === 'group') groupValues.writeConsumerGroupMetadataValue(w, value, VALUE)
  else if (kind === 'targetEpoch')
    epochValues.writeConsumerGroupTargetAssignmentMetadataValue(w, {assignmentEpoch: value}, VALUE)
  else if (kind === 'member') {
    const {assignor, classic, expression, topics, ...same} = value
    const named = {subscribedTopicNames: topics, subscribedTopicRegex: expression, serverAssignor: assignor}
    const classicMemberMetadata = classic && {...classic, supportedProtocols: classic.protocols}
    memberValues.writeConsumerGroupMemberMetadataValue(w, {...same, ...named, classicMemberMetadata}, VALUE)
  } else if (kind === 'target')
    targetValues.writeConsumerGroupTargetAssignmentMemberValue(w, {topicPartitions: byTopic(value)}, VALUE)
  else if (kind === 'standing')
    currentValues.writeConsumerGroupCurrentMemberAssignmentValue(
      w,
      {
        memberEpoch: value.epoch,
        previousMemberEpoch: value.previousEpoch,
        state: value.state,
        assignedPartitions: withEpochs(value, value.assigned),
        partitionsPendingRevocation: withEpochs(value, value.revoking),
      },
      VALUE,
    )
  else expressionValues.writeConsumerGroupRegularExpressionValue(w, {topics: value}, VALUE)
}

function withEpochs(standing: CurrentAssignment, topicPartitions: PartitionSet): currentValues.TopicPartitions[] {
  return byTopic(topicPartitions).map(topic => ({
    ...topic,
    assignmentEpochs: topic.partitions.map(partition =>
      assignmentEpoch(standing, partitionKey(topic.topicId, partition)),
    ),
  }))
}

/** Undefined for other kinds of record. `k` is positioned after the key's version. */
export function readConsumerRecord(
  version: number,
  k: WireReader,
  value: Uint8Array | undefined,
): {group: string; record: ConsumerRecord} | undefined {
  const kind = KIND.get(version)
  if (!kind) return undefined
  const r = value && new WireReader(value)
  r?.int16()
  if (kind === 'group') {
    const {groupId: group} = groupKeys.readConsumerGroupMetadataKey(k, VALUE)
    return {group, record: {kind, id: '', value: r && groupValues.readConsumerGroupMetadataValue(r, VALUE)}}
  }
  if (kind === 'targetEpoch') {
    const {groupId: group} = epochKeys.readConsumerGroupTargetAssignmentMetadataKey(k, VALUE)
    const epoch = r && epochValues.readConsumerGroupTargetAssignmentMetadataValue(r, VALUE).assignmentEpoch
    return {group, record: {kind, id: '', value: epoch}}
  }
  if (kind === 'expression') {
    const {groupId: group, regularExpression: id} = expressionKeys.readConsumerGroupRegularExpressionKey(k, VALUE)
    const topics = r && expressionValues.readConsumerGroupRegularExpressionValue(r, VALUE).topics
    return {group, record: {kind, id, value: topics}}
  }
  if (kind === 'member') {
    const {groupId: group, memberId: id} = memberKeys.readConsumerGroupMemberMetadataKey(k, VALUE)
    return {group, record: {kind, id, value: r && readMember(r)}}
  }
  if (kind === 'standing') {
    const {groupId: group, memberId: id} = currentKeys.readConsumerGroupCurrentMemberAssignmentKey(k, VALUE)
    return {group, record: {kind, id, value: r && readCurrentAssignment(r)}}
  }
  const {groupId: group, memberId: id} = targetKeys.readConsumerGroupTargetAssignmentMemberKey(k, VALUE)
  const target = r && targetValues.readConsumerGroupTargetAssignmentMemberValue(r, VALUE).topicPartitions
  return {group, record: {kind, id, value: target && partitionSetOf(target)}}
}

function readMember(r: WireReader): StoredMember {
  const {subscribedTopicNames, subscribedTopicRegex, serverAssignor, classicMemberMetadata, ...same} =
    memberValues.readConsumerGroupMemberMetadataValue(r, VALUE)
  const member = {...same, topics: subscribedTopicNames, expression: subscribedTopicRegex, assignor: serverAssignor}
  if (!classicMemberMetadata) return member
  const {sessionTimeoutMs, supportedProtocols} = classicMemberMetadata
  // Copied, because a view would keep all that was read with it in memory.
  const protocols = supportedProtocols.map(({metadata, name}) => ({name, metadata: metadata.slice()}))
  return {...member, classic: {sessionTimeoutMs, protocols}}
}

function readCurrentAssignment(r: WireReader): CurrentAssignment {
  const v = currentValues.readConsumerGroupCurrentMemberAssignmentValue(r, VALUE)
  const epochs = [...v.assignedPartitions, ...v.partitionsPendingRevocation].flatMap(
    t => t.assignmentEpochs?.map((epoch, at) => [partitionKey(t.topicId, t.partitions[at]), epoch] as const) ?? [],
  )
  return {
    assignmentEpochs: new Map(epochs),
    epoch: v.memberEpoch,
    previousEpoch: v.previousMemberEpoch,
    state: v.state,
    assigned: partitionSetOf(v.assignedPartitions),
    revoking: partitionSetOf(v.partitionsPendingRevocation),
  }
}
