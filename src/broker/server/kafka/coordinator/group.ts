import type {Clock} from '../../../../base/io/ports.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {Backend} from '../../backend.ts'
import {groupTimes} from '../configs/group-configs.ts'
import {CONSUMER_TYPE} from './classic/consumer-protocol.ts'
import {ClassicGroup} from './classic/group.ts'
import {type Joined, type JoinRequest, notJoined, type Synced, type SyncRequest} from './classic/member.ts'
import type {GroupContext} from './consumer/decisions.ts'
import {ConsumerGroup} from './consumer/group.ts'
import {partitionKey} from './consumer/partition-set.ts'
import {ownsSince} from './consumer/reconciliation.ts'
import {type ConsumerRecord, consumerRecord, memberTombstones} from './consumer/records.ts'
import {type KeyAndValue, tombstone} from './key-and-value.ts'
import {ClassicMembers} from './mixed/classic-members.ts'
import {downgraded, upgrade} from './mixed/conversion.ts'
import {type CommittedOffset, groupRecord} from './records.ts'

/** Writes all or nothing. Returns 0, or the error when this node no longer coordinates the group. */
export type Append = (records: readonly KeyAndValue[]) => Promise<number>

/** The sender of an OffsetCommit or TxnOffsetCommit request. */
export interface Committer {
  memberId: string
  groupInstanceId: string | null
  generationIdOrMemberEpoch: number
}

export interface CommittedPartition {
  /** Undefined: the request has an unknown topic id. */
  topic: string | undefined
  partition: number
}

/** The records of a group without members. */
const OF_EMPTY: readonly ConsumerRecord[] = [
  {kind: 'group', id: '', value: undefined},
  {kind: 'targetEpoch', id: '', value: undefined},
]

/**
 * A group: its committed offsets and its members. It uses the consumer protocol as soon as one member does, and returns
 * to the classic protocol when only classic members remain, or one joins it while it is empty.
 */
export class Group {
  readonly id: string
  readonly offsets = new Map<string, CommittedOffset>()
  readonly classic: ClassicGroup
  readonly consumer: ConsumerGroup
  readonly #classicMembers: ClassicMembers
  readonly #metadata: GroupContext['metadata']
  readonly #append: Append

  constructor(id: string, clock: Clock, context: GroupContext & Pick<Backend, 'configs'>, append: Append) {
    this.id = id
    this.#append = append
    this.#metadata = context.metadata
    this.classic = new ClassicGroup(clock, (generation, type, stand) =>
      append([groupRecord(id, generation, type, stand)]),
    )
    this.consumer = new ConsumerGroup({
      ...context,
      clock,
      sessionMs: () => groupTimes(context.configs.get('group', id)).sessionMs,
      isClassic: () => this.classic.members > 0,
      upgrade: draft => upgrade(draft, this.classic, context.metadata),
      persist: records => {
        const former = this.classic.generation > 0 ? [tombstone(groupRecord(id, 0, ''))] : []
        return append([...former, ...records.map(r => consumerRecord(id, r))])
      },
      persisted: () => this.classic.forget(),
    })
    this.#classicMembers = new ClassicMembers(this.consumer, context)
  }

  get type(): 'classic' | 'consumer' {
    return this.consumer.state.exists ? 'consumer' : 'classic'
  }

  get hasMembers(): boolean {
    return this.classic.members > 0 || this.consumer.isUsed
  }

  /** Nothing would be lost if it were removed. */
  get idle(): boolean {
    const isUsed = this.classic.isUsed || this.consumer.isUsed || this.offsets.size > 0
    return !isUsed && this.classic.generation === 0 && this.type === 'classic'
  }

  // The calls of the classic protocol

  join(request: JoinRequest): Promise<Joined> {
    return this.#classicCall(
      () => this.classic.join(request),
      async () => {
        if (this.consumer.state.members.size > 0) return this.#classicMembers.join(request)
        const error = await this.#append(this.#consumerTombstones())
        if (error) return notJoined(request.memberId, error)
        this.consumer.clear()
        return undefined
      },
    )
  }

  sync(request: SyncRequest): Promise<Synced> {
    return this.#classicCall(
      () => this.classic.sync(request),
      async () => this.#classicMembers.sync(request),
    )
  }

  heartbeat(memberId: string, instanceId: string | null, generation: number): Promise<number> {
    // Queueing may take a while, which must not count against the member's session.
    this.consumer.heardFrom(memberId)
    return this.#classicCall(
      () => this.classic.heartbeat(memberId, instanceId, generation),
      async () => {
        const error = this.#classicMembers.heartbeat(memberId, instanceId, generation)
        return error === 0 && (await this.#downgrade()) ? undefined : error
      },
    )
  }

  leave(memberId: string, instanceId: string | null): Promise<number> {
    return this.#classicCall(
      () => this.classic.leave(memberId, instanceId),
      () => this.#classicMembers.leave(memberId, instanceId),
    )
  }

  /**
   * Handles a call in the protocol that the group has once all earlier changes are written. `asConsumerGroup` returns
   * undefined if it has downgraded the group, which then handles the call as a classic one.
   */
  async #classicCall<T>(
    asClassicGroup: () => T | Promise<T>,
    asConsumerGroup: () => Promise<T | undefined>,
  ): Promise<T> {
    if (this.type === 'classic' && !this.consumer.isUsed) return asClassicGroup()
    // With older metadata than the members have, this node would revoke their partitions.
    if (!this.#metadata.current()) await this.#metadata.caughtUp()
    const {respond: answer} = await this.consumer.inTurn(async () => {
      const ofConsumerGroup = this.type === 'consumer' ? await asConsumerGroup() : undefined
      // Not awaited: a classic group waits for other members, and no change could be made meanwhile.
      return {respond: ofConsumerGroup ?? asClassicGroup()}
    })
    return answer
  }

  /** Downgrades to the classic protocol if possible, and returns whether it did. */
  async #downgrade(): Promise<boolean> {
    const {state} = this.consumer
    const stand = downgraded(state, this.#metadata)
    if (!stand) return false
    const generation = groupRecord(this.id, state.epoch, CONSUMER_TYPE, stand)
    if ((await this.#append([...this.#consumerTombstones(), generation])) || this.consumer.isDropped) return false
    this.consumer.clear()
    this.classic.takeBack(state.epoch, stand)
    return true
  }

  /** The tombstones for this group's consumer protocol state. */
  #consumerTombstones(): KeyAndValue[] {
    const ofMembers = [...this.consumer.state.members.keys()].flatMap(memberTombstones)
    return [...ofMembers, ...OF_EMPTY].map(record => consumerRecord(this.id, record))
  }

  /**
   * Deletes the group if it is empty, with these records in the same write. Returns 0 or the error. A member may join
   * meanwhile.
   */
  remove(records: readonly KeyAndValue[]): Promise<number> {
    return this.consumer.inTurn(async () => {
      if (this.hasMembers) return KafkaError.NON_EMPTY_GROUP
      const {type} = this
      const error = await this.#append([
        ...records,
        tombstone(groupRecord(this.id, 0, '')),
        ...(type === 'consumer' ? this.#consumerTombstones() : []),
      ])
      if (!error && type === 'consumer') this.consumer.clear()
      return error
    })
  }

  /** The subscribed topics; undefined if the members do not use the consumer protocol's subscription format. */
  subscribed(): ReadonlySet<string> | undefined {
    return this.type === 'consumer' ? this.consumer.state.subscribed() : this.classic.subscribed()
  }

  /** May this member commit offsets for these partitions? Returns the error, or 0. */
  mayCommit(committer: Committer, partitions: readonly CommittedPartition[], inTransaction = false): number {
    const {memberId, groupInstanceId: instanceId, generationIdOrMemberEpoch: generation} = committer
    if (this.type === 'classic') return this.classic.mayCommit(memberId, instanceId, generation, inTransaction)
    // No epoch: a consumer with a manual assignment, or a producer that was given only the group id.
    const isAnonymous = inTransaction && memberId === '' && instanceId === null
    if (generation < 0 && (isAnonymous || !this.consumer.isUsed)) return 0
    const error = this.#memberError(memberId, generation)
    if (error === KafkaError.STALE_MEMBER_EPOCH && this.#ownsAllSince(memberId, generation, partitions)) return 0
    // Producers and classic members know only the error codes of the classic protocol.
    const isClassic = inTransaction || this.consumer.state.members.get(memberId)?.classic !== undefined
    return isClassic && error === KafkaError.STALE_MEMBER_EPOCH ? KafkaError.ILLEGAL_GENERATION : error
  }

  /** An older epoch is valid for partitions that the member has kept since then (KIP-1251). */
  #ownsAllSince(memberId: string, epoch: number, partitions: readonly CommittedPartition[]): boolean {
    const standing = this.consumer.state.standing(memberId)
    return partitions.every(({topic = '', partition}) => {
      const id = this.#metadata.topic(topic)?.id
      return id !== undefined && ownsSince(standing, partitionKey(id, partition), epoch)
    })
  }

  /** May a member with this epoch fetch offsets? Without an id and an epoch, the caller is not a member. */
  mayFetch(memberId: string | null, epoch: number): number {
    return this.type === 'classic' || (memberId === null && epoch < 0) ? 0 : this.#memberError(memberId ?? '', epoch)
  }

  #memberError(memberId: string, epoch: number): number {
    const {state} = this.consumer
    if (!state.members.has(memberId)) return KafkaError.UNKNOWN_MEMBER_ID
    return state.standing(memberId).epoch === epoch ? 0 : KafkaError.STALE_MEMBER_EPOCH
  }

  /** Called when its records have been loaded. */
  resume(): void {
    this.classic.resume()
    this.consumer.resume()
  }

  /** This node does not coordinate the group any more. */
  drop(): void {
    this.classic.drop()
    this.consumer.drop()
  }
}
