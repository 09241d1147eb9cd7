import {readGroupMetadataKey, writeGroupMetadataKey} from '../../../../protocol/kafka/generated/group-metadata-key.ts'
import {
  type MemberMetadata,
  readGroupMetadataValue,
  writeGroupMetadataValue,
} from '../../../../protocol/kafka/generated/group-metadata-value.ts'
import {readOffsetCommitKey, writeOffsetCommitKey} from '../../../../protocol/kafka/generated/offset-commit-key.ts'
import {
  readOffsetCommitValue,
  writeOffsetCommitValue,
} from '../../../../protocol/kafka/generated/offset-commit-value.ts'
import {WireReader, WireWriter} from '../../../../protocol/kafka/wire.ts'
import {type ConsumerRecord, readConsumerRecord} from './consumer/records.ts'
import type {KeyAndValue} from './key-and-value.ts'

/**
 * Records of `__consumer_offsets`, in Kafka's own formats. Key version 1: an offset; 2: a group's generation. The
 * others belong to groups with the consumer protocol.
 */
const OFFSET_KEY = 1
/** The first version that also has the topic's id. */
const OFFSET_VALUE = 4
const GROUP_KEY = 2
const GROUP_VALUE = 3

export interface CommittedOffset {
  offset: number
  leaderEpoch: number
  metadata: string
  commitTimestampMs: number
  /**
   * The id of the topic that it was committed for: 16 bytes in hex, all 0 in records older than version 4. It does not
   * apply to another topic of that name.
   */
  topicId: string
}

/** The members and assignments of a generation, from which the next coordinator continues. */
export interface Generation {
  protocol: string
  leader: string
  members: MemberMetadata[]
}

export const NO_MEMBERS: Generation = {protocol: '', leader: '', members: []}

export type OffsetsRecord =
  | {kind: 'offset'; group: string; topic: string; partition: number; value: CommittedOffset | undefined}
  /** Without a generation: the group was deleted. */
  | {kind: 'group'; group: string; generation: number | undefined; protocolType: string; stand: Generation}
  | {kind: 'consumer'; group: string; record: ConsumerRecord}

export function offsetRecord(group: string, topic: string, partition: number, value: CommittedOffset): KeyAndValue {
  const key = new WireWriter(64)
  key.int16(OFFSET_KEY)
  writeOffsetCommitKey(key, {group, topic, partition}, OFFSET_KEY)
  const w = new WireWriter(64)
  w.int16(OFFSET_VALUE)
  const {commitTimestampMs: commitTimestamp, ...fields} = value
  writeOffsetCommitValue(w, {...fields, commitTimestamp}, OFFSET_VALUE)
  return {key: key.written(), value: w.written()}
}

export function groupRecord(
  group: string,
  generation: number,
  protocolType: string,
  {protocol, leader, members}: Generation = NO_MEMBERS,
): KeyAndValue {
  const key = new WireWriter(64)
  key.int16(GROUP_KEY)
  writeGroupMetadataKey(key, {group}, GROUP_KEY)
  const w = new WireWriter(64)
  w.int16(GROUP_VALUE)
  const names = {protocol: protocol || null, leader: leader || null}
  writeGroupMetadataValue(w, {protocolType, generation, ...names, members}, GROUP_VALUE)
  return {key: key.written(), value: w.written()}
}

/** Undefined for other kinds of record. */
export function readOffsetsRecord(key: Uint8Array, value: Uint8Array | undefined): OffsetsRecord | undefined {
  const k = new WireReader(key)
  const version = k.int16()
  if (version === 0 || version === OFFSET_KEY) {
    const {group, topic, partition} = readOffsetCommitKey(k, version)
    if (!value) return {kind: 'offset', group, topic, partition, value: undefined}
    const r = new WireReader(value)
    const v = readOffsetCommitValue(r, r.int16())
    const {offset, leaderEpoch, metadata, commitTimestamp: commitTimestampMs, topicId} = v
    return {kind: 'offset', group, topic, partition, value: {offset, leaderEpoch, metadata, commitTimestampMs, topicId}}
  }
  if (version !== GROUP_KEY) {
    const found = readConsumerRecord(version, k, value)
    return found && {kind: 'consumer', ...found}
  }
  const {group} = readGroupMetadataKey(k, version)
  if (!value) return {kind: 'group', group, generation: undefined, protocolType: '', stand: NO_MEMBERS}
  const r = new WireReader(value)
  const {generation, protocolType, protocol, leader, members} = readGroupMetadataValue(r, r.int16())
  return {
    kind: 'group',
    group,
    generation,
    protocolType,
    stand: {protocol: protocol ?? '', leader: leader ?? '', members},
  }
}
