import {OFFSETS_TOPIC, splitGroupName} from '../../../../base/ids.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import {encodeBatch} from '../../../../protocol/kafka/record-batch.ts'
import type {AppendOptions, Backend} from '../../backend.ts'
import type {Permit} from '../../partition/producers.ts'
import {TopicPatterns} from './consumer/topic-pattern.ts'
import {type Append, type CommittedPartition, type Committer, Group} from './group.ts'
import {GroupShard} from './group-shard.ts'
import {type KeyAndValue, tombstone} from './key-and-value.ts'
import {type CommittedOffset, offsetRecord} from './records.ts'
import {type CoordinatorRules, defaultCoordinatorRules} from './rules.ts'
import {partitionOf, Shards} from './shards.ts'

const METADATA_BYTES_MAX = 4_096
const GROUPS_MAX = 10_000
const NO_TOPIC_ID = '0'.repeat(32)

/**
 * Consumer groups. A group is coordinated by the leader of its partition of `__consumer_offsets`, which acknowledges
 * offsets and generations once they are committed.
 */
export class GroupCoordinator {
  readonly #backend: Backend
  readonly #shards: Shards<GroupShard>
  readonly patterns = new TopicPatterns()

  constructor(backend: Backend, rules: CoordinatorRules = defaultCoordinatorRules) {
    this.#backend = backend
    this.#shards = new Shards(
      backend,
      OFFSETS_TOPIC,
      (partition, epoch) => {
        // Only in this term, because the records depend on state that was read in it.
        const append: Append = records => this.#append(partition, records, {epoch})
        const context = {configs: backend.configs, metadata: backend.metadata, patterns: this.patterns}
        return new GroupShard(id => new Group(id, backend.io.clock, context, append), rules.offsetsWait)
      },
      rules,
    )
  }

  #append(partition: number, records: readonly KeyAndValue[], options?: AppendOptions): Promise<number> {
    const timestamp = this.#backend.io.clock.wallMs()
    return this.#shards.append(partition, encodeBatch({records: records.map(r => ({...r, timestamp}))}), options)
  }

  /** The coordinator of a group. The first call creates the topic for offsets. */
  async find(groupId: string): ReturnType<Shards<GroupShard>['find']> {
    if (groupId === '') return {error: KafkaError.INVALID_GROUP_ID, message: 'a group needs a name'}
    return this.#shards.find(groupId)
  }

  /** Like `group`, but first confirms leadership, because a partitioned node may have stale state. */
  async current(groupId: string, make: 'make' | 'known'): Promise<Group | undefined | number> {
    if (groupId === '') return KafkaError.INVALID_GROUP_ID
    const shard = await this.#shards.current(partitionOf(groupId))
    return typeof shard === 'number' ? shard : this.group(groupId, make)
  }

  /**
   * The group, if this node coordinates it; undefined if it does not exist and is not to be created; otherwise the
   * error that redirects the client.
   */
  group(groupId: string, make: 'make' | 'known'): Group | undefined | number {
    if (groupId === '') return KafkaError.INVALID_GROUP_ID
    const shard = this.#shards.at(partitionOf(groupId))
    if (typeof shard === 'number') return shard
    const known = shard.groups.get(groupId)
    if (known || make === 'known') return known
    if (shard.groups.size >= GROUPS_MAX) {
      for (const [id, group] of shard.groups) if (group.idle) shard.groups.delete(id)
      if (shard.groups.size >= GROUPS_MAX) return KafkaError.COORDINATOR_NOT_AVAILABLE
    }
    return shard.group(groupId)
  }

  /**
   * Resolves when everything committed for this group before the call is applied here, or when this node cannot
   * know that: then `group` refuses it.
   */
  readable(groupId: string): Promise<boolean> {
    return this.#shards.readable(partitionOf(groupId))
  }

  /** Every group that this node coordinates; or an error, as that of `Shards.all`. */
  async list(): Promise<Group[] | number> {
    const shards = await this.#shards.all()
    if (typeof shards === 'number') return shards
    return shards.flatMap(({groups}) => [...groups.values()]).sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** The offset that a group committed for this partition; not one for a deleted topic of the same name. */
  offsetOf(group: Group | undefined, topic: string, partition: number): CommittedOffset | undefined {
    const found = group?.offsets.get(`${topic}/${partition}`)
    return found && this.#ofTopic(found, topic) ? found : undefined
  }

  /**
   * Does the group have offsets for topics that this node does not know, or knows under other ids? Then its metadata
   * may be stale.
   */
  hasForeignOffsets(group: Group): boolean {
    for (const [key, offset] of group.offsets)
      if (!this.#ofTopic(offset, key.slice(0, key.lastIndexOf('/')))) return true
    return false
  }

  #ofTopic({topicId}: CommittedOffset, topic: string): boolean {
    return topicId === NO_TOPIC_ID || topicId === this.#backend.metadata.topic(topic)?.id
  }

  newMemberId(name: string): string {
    const {random} = this.#backend.io
    const hex = Array.from({length: 4}, () => random.u32().toString(16).padStart(8, '0')).join('')
    return `${name.slice(0, 100) || 'member'}-${hex}`
  }

  /** Appends transactional offsets, or the marker that ends their transaction. */
  async appendInTransaction(partition: number, batch: Uint8Array, permit?: Permit): Promise<number> {
    const shard = this.#shards.at(partition)
    if (typeof shard === 'number') return shard
    const error = await this.#shards.append(partition, batch, {permit})
    if (!error) shard.take(batch)
    return error
  }

  /**
   * The partitions, as `orders/0`, for which this group has offsets in open transactions, so that their committed
   * offsets are unstable.
   */
  undecided(groupId: string): ReadonlySet<string> {
    const shard = this.#shards.at(partitionOf(groupId))
    return typeof shard === 'number' ? new Set() : shard.undecided(groupId)
  }

  /** May the sender of this request commit? Returns the error, or 0. */
  async mayCommit(
    request: Committer & {groupId: string},
    partitions: readonly CommittedPartition[],
    inTransaction = false,
  ): Promise<number> {
    const group = await this.current(request.groupId, 'known')
    if (typeof group === 'number') return group
    if (group) return group.mayCommit(request, partitions, inTransaction)
    // The group never had members: it only stores offsets.
    return request.generationIdOrMemberEpoch < 0 ? 0 : KafkaError.ILLEGAL_GENERATION
  }

  /**
   * Resolves to one error code per offset once they are committed in the log. Transactional offsets take effect when
   * their transaction commits.
   */
  async commit(
    groupId: string,
    offsets: ReadonlyArray<{
      topic: string | undefined
      partition: number
      offset: number
      leaderEpoch: number
      metadata: string
    }>,
    transaction?: {producerId: number; producerEpoch: number; permit: Permit | undefined},
  ): Promise<number[]> {
    const known = await this.current(groupId, 'known')
    if (typeof known === 'number') return offsets.map(() => known)
    const commitTimestampMs = this.#backend.io.clock.wallMs()
    const errors = offsets.map(o =>
      o.topic === undefined
        ? KafkaError.UNKNOWN_TOPIC_ID
        : o.metadata.length > METADATA_BYTES_MAX
          ? KafkaError.OFFSET_METADATA_TOO_LARGE
          : this.#backend.metadata.topic(o.topic)?.partitions[o.partition]
            ? 0
            : KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
    )
    const valid = offsets.flatMap(({topic, ...o}, i) => (errors[i] === 0 && topic !== undefined ? [{topic, ...o}] : []))
    if (valid.length === 0) return errors
    const group = this.group(groupId, 'make')
    if (!group || typeof group === 'number') return errors.map(e => e || group || KafkaError.COORDINATOR_NOT_AVAILABLE)
    const values = valid.map(({topic, offset, leaderEpoch, metadata}) => {
      const topicId = this.#backend.metadata.topic(topic)?.id ?? NO_TOPIC_ID
      return {offset, leaderEpoch, metadata, commitTimestampMs, topicId}
    })
    const records = valid.map((o, i) => offsetRecord(groupId, o.topic, o.partition, values[i]))
    if (transaction) {
      const {permit, ...producer} = transaction
      const timestamp = commitTimestampMs
      const batch = encodeBatch({records: records.map(r => ({...r, timestamp})), ...producer, transactional: true})
      const failed = await this.appendInTransaction(partitionOf(groupId), batch, permit)
      return errors.map(e => e || failed)
    }
    const failed = await this.#append(partitionOf(groupId), records)
    if (failed) return errors.map(e => e || failed)
    for (const [i, o] of valid.entries()) group.offsets.set(`${o.topic}/${o.partition}`, values[i])
    return errors
  }

  /** Deletes an empty group and its offsets. Resolves to the error or 0 once that is committed. */
  async delete(groupId: string): Promise<number> {
    const group = await this.current(groupId, 'known')
    if (typeof group === 'number') return group
    if (!group) return KafkaError.GROUP_ID_NOT_FOUND
    const offsets = [...group.offsets.keys()]
    const failed = await group.remove(offsets.map(key => offsetTombstone(groupId, key)))
    if (failed) return failed
    for (const key of offsets) group.offsets.delete(key)
    const shard = this.#shards.at(partitionOf(groupId))
    const groups = typeof shard === 'number' ? undefined : shard.groups
    // A member may have joined or committed an offset meanwhile.
    if (!group.hasMembers && group.offsets.size === 0 && groups?.get(groupId) === group) groups.delete(groupId)
    return 0
  }

  /**
   * Deletes offsets of topics that no member subscribes to. Resolves, once that is committed, to the group's error or
   * to one per partition.
   */
  async deleteOffsets(
    groupId: string,
    topicPartitions: ReadonlyArray<{topic: string; partition: number}>,
  ): Promise<number | number[]> {
    const group = await this.current(groupId, 'known')
    if (typeof group === 'number') return group
    if (!group) return KafkaError.GROUP_ID_NOT_FOUND
    const read = group.subscribed()
    if (!read) return KafkaError.NON_EMPTY_GROUP
    const errors = topicPartitions.map(({partition, topic}) =>
      read.has(topic)
        ? KafkaError.GROUP_SUBSCRIBED_TO_TOPIC
        : this.#backend.metadata.topic(topic)?.partitions[partition] || group.offsets.has(`${topic}/${partition}`)
          ? 0
          : KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
    )
    const keys = topicPartitions
      .filter((_, n) => errors[n] === 0)
      .map(({partition, topic}) => `${topic}/${partition}`)
      .filter(key => group.offsets.has(key))
    if (keys.length === 0) return errors
    const failed = await this.#append(
      partitionOf(groupId),
      keys.map(key => offsetTombstone(groupId, key)),
    )
    if (failed) return failed
    for (const key of keys) group.offsets.delete(key)
    return errors
  }
}

const NO_OFFSET: CommittedOffset = {
  offset: -1,
  leaderEpoch: -1,
  metadata: '',
  commitTimestampMs: 0,
  topicId: NO_TOPIC_ID,
}

/** `topicPartition` has the form `orders/0`. */
function offsetTombstone(groupId: string, topicPartition: string): KeyAndValue {
  const {partition, topic} = splitGroupName(topicPartition)
  return tombstone(offsetRecord(groupId, topic, partition, NO_OFFSET))
}
