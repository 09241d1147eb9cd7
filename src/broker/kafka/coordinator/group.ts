import {KafkaError} from '../../../formats/kafka/errors.ts'
import type {Clock} from '../../../io/ports.ts'
import type {Backend} from '../../backend.ts'
import {groupTimes} from '../configs/group-configs.ts'
import {ClassicGroup} from './classic/group.ts'
import {type Joined, type JoinRequest, notJoined} from './classic/member.ts'
import type {Surroundings} from './consumer/decisions.ts'
import {ConsumerGroup} from './consumer/group.ts'
import {type ConsumerRecord, consumerRecord} from './consumer/records.ts'
import {type KeyAndValue, tombstone} from './key-and-value.ts'
import {type CommittedOffset, groupRecord} from './records.ts'

/** Writes all or nothing. Returns 0, or the error when this node no longer coordinates the group. */
export type Append = (records: readonly KeyAndValue[]) => Promise<number>

/** The records of a group without members. */
const OF_EMPTY: readonly ConsumerRecord[] = [
  {kind: 'group', id: '', value: undefined},
  {kind: 'targetEpoch', id: '', value: undefined},
]

/**
 * A group: the offsets that it committed, and its members, who all speak one protocol. Who joins it when it has none
 * decides which.
 */
export class Group {
  readonly id: string
  readonly offsets = new Map<string, CommittedOffset>()
  readonly classic: ClassicGroup
  readonly consumer: ConsumerGroup
  readonly #append: Append

  constructor(id: string, clock: Clock, around: Surroundings & Pick<Backend, 'configs'>, append: Append) {
    this.id = id
    this.#append = append
    this.classic = new ClassicGroup(clock, (generation, type, stand) =>
      append([groupRecord(id, generation, type, stand)]),
    )
    this.consumer = new ConsumerGroup({
      ...around,
      clock,
      sessionMs: () => groupTimes(around.configs.get('group', id)).sessionMs,
      isClassic: () => this.classic.members > 0,
      persist: async records => {
        const former = this.classic.generation > 0 ? [tombstone(groupRecord(id, 0, ''))] : []
        const error = await append([...former, ...records.map(r => consumerRecord(id, r))])
        if (!error && former.length > 0) this.classic.forget()
        return error
      },
    })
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

  /** Joins with the classic protocol. */
  async join(request: JoinRequest): Promise<Joined> {
    const refuse = (error: number): Joined => notJoined(request.memberId, error)
    if (this.consumer.isUsed) return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
    if (this.type === 'classic') return this.classic.join(request)
    const begun = await this.consumer.inTurn(async () => {
      if (this.consumer.isUsed) return KafkaError.INCONSISTENT_GROUP_PROTOCOL
      if (this.type === 'consumer') {
        const error = await this.#append(this.#emptied())
        if (error) return error
        for (const record of OF_EMPTY) this.consumer.replay(record)
      }
      // Not awaited: it may wait for others, and no change of this group could be made meanwhile.
      return {joined: this.classic.join(request)}
    })
    return typeof begun === 'number' ? refuse(begun) : begun.joined
  }

  #emptied(): KeyAndValue[] {
    return OF_EMPTY.map(record => consumerRecord(this.id, record))
  }

  /**
   * Forgets it when it has no members, with these records in the same write. Returns 0 or the error. Somebody may join
   * it meanwhile.
   */
  remove(records: readonly KeyAndValue[]): Promise<number> {
    return this.consumer.inTurn(async () => {
      if (this.hasMembers) return KafkaError.NON_EMPTY_GROUP
      const {type} = this
      const error = await this.#append([
        ...records,
        tombstone(groupRecord(this.id, 0, '')),
        ...(type === 'consumer' ? this.#emptied() : []),
      ])
      if (!error && type === 'consumer') for (const record of OF_EMPTY) this.consumer.replay(record)
      return error
    })
  }

  /**
   * The topics that its members read; undefined when they do not say that in the way of consumers, so that it cannot be
   * known.
   */
  subscribed(): ReadonlySet<string> | undefined {
    return this.type === 'consumer' ? this.consumer.state.subscribed() : this.classic.subscribed()
  }

  /** May this member commit offsets? Returns the error, or 0. */
  mayCommit(memberId: string, instanceId: string | null, generation: number, inTransaction = false): number {
    if (this.type === 'classic') return this.classic.mayCommit(memberId, instanceId, generation, inTransaction)
    // Who has no epoch chooses its partitions itself.
    const error = generation < 0 && !this.consumer.isUsed ? 0 : this.#memberError(memberId, generation)
    // Producers know the codes of the classic protocol alone.
    return inTransaction && error === KafkaError.STALE_MEMBER_EPOCH ? KafkaError.ILLEGAL_GENERATION : error
  }

  /** May a member with this epoch read offsets? Without both, it is no member. */
  mayFetch(memberId: string | null, epoch: number): number {
    return this.type === 'classic' || (memberId === null && epoch < 0) ? 0 : this.#memberError(memberId ?? '', epoch)
  }

  #memberError(memberId: string, epoch: number): number {
    const {state} = this.consumer
    if (!state.members.has(memberId)) return KafkaError.UNKNOWN_MEMBER_ID
    return state.standing(memberId).epoch === epoch ? 0 : KafkaError.STALE_MEMBER_EPOCH
  }

  /** Everything that the log says of it was read. */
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
