import {NO_PARTITIONS, type PartitionSet} from './partition-set.ts'
import {type CurrentAssignment, MEMBER_STATE, NEW_MEMBER} from './reconciliation.ts'
import type {ConsumerRecord, Stored, StoredMember} from './records.ts'

/**
 * A group's state according to the log. Records are independent: the newest ones of all keys give the same state in any
 * order.
 */
export class GroupState {
  #group: Stored['group'] | undefined
  #targetEpoch = 0
  readonly members = new Map<string, StoredMember>()
  /** The topics that each expression matches. */
  readonly expressions = new Map<string, readonly string[]>()
  readonly #targets = new Map<string, PartitionSet>()
  readonly #standings = new Map<string, CurrentAssignment>()
  /** Derived lazily from the fields above. */
  #owners: ReadonlyMap<string, string> | undefined
  #subscribed: ReadonlySet<string> | undefined

  /** False if there is no such group, or it uses the classic protocol. */
  get exists(): boolean {
    return this.#group !== undefined
  }

  /** Increases whenever the target assignment must be recomputed. */
  get epoch(): number {
    return this.#group?.epoch ?? 0
  }

  /** The hash of its topics' metadata when its epoch last increased. */
  get metadataHash(): number {
    return this.#group?.metadataHash ?? 0
  }

  /** The group epoch for which the target assignment was computed. */
  get targetEpoch(): number {
    return this.#targetEpoch
  }

  target(memberId: string): PartitionSet {
    return this.#targets.get(memberId) ?? NO_PARTITIONS
  }

  standing(memberId: string): CurrentAssignment {
    return this.#standings.get(memberId) ?? NEW_MEMBER
  }

  ofInstance(instanceId: string): string | undefined {
    for (const [id, member] of this.members) if (member.instanceId === instanceId) return id
    return undefined
  }

  /** The member that owns a partition, or has yet to revoke it. */
  ownerOf(topicPartition: string): string | undefined {
    if (!this.#owners) {
      const owners = new Map<string, string>()
      for (const [id, {assigned, revoking}] of this.#standings)
        for (const topicPartitions of [assigned, revoking]) for (const one of topicPartitions) owners.set(one, id)
      this.#owners = owners
    }
    return this.#owners.get(topicPartition)
  }

  topicsOf({expression, topics}: StoredMember): readonly string[] {
    const matched = expression ? this.expressions.get(expression) : undefined
    return matched ? [...new Set([...topics, ...matched])] : topics
  }

  /** The topics that any member reads. */
  subscribed(): ReadonlySet<string> {
    this.#subscribed ??= new Set([...this.members.values()].flatMap(m => this.topicsOf(m)))
    return this.#subscribed
  }

  /** The state's name in Kafka's protocol. */
  get stateName(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.members.size === 0) return 'Empty'
    if (this.epoch > this.#targetEpoch) return 'Assigning'
    for (const id of this.members.keys()) {
      const {epoch, state} = this.standing(id)
      if (state !== MEMBER_STATE.STABLE || epoch !== this.#targetEpoch) return 'Reconciling'
    }
    return 'Stable'
  }

  apply(record: ConsumerRecord): void {
    this.#owners = undefined
    this.#subscribed = undefined
    if (record.kind === 'group') this.#group = record.value
    else if (record.kind === 'targetEpoch') this.#targetEpoch = record.value ?? 0
    else if (record.kind === 'member') put(this.members, record)
    else if (record.kind === 'expression') put(this.expressions, record)
    else if (record.kind === 'target') put(this.#targets, record)
    else put(this.#standings, record)
  }

  copy(): GroupState {
    const copy = new GroupState()
    copy.#group = this.#group
    copy.#targetEpoch = this.#targetEpoch
    const maps = [
      [this.members, copy.members],
      [this.expressions, copy.expressions],
      [this.#targets, copy.#targets],
      [this.#standings, copy.#standings],
    ] as Array<[Map<string, unknown>, Map<string, unknown>]>
    for (const [from, to] of maps) for (const [id, value] of from) to.set(id, value)
    return copy
  }
}

function put<V>(map: Map<string, V>, {id, value}: {id: string; value: V | undefined}): void {
  if (value === undefined) map.delete(id)
  else map.set(id, value)
}

/** A state with changes that are not in the log yet. */
export class Draft {
  readonly records: ConsumerRecord[] = []
  #state: GroupState

  constructor(state: GroupState) {
    this.#state = state
  }

  get state(): GroupState {
    return this.#state
  }

  put(record: ConsumerRecord): void {
    if (this.records.length === 0) this.#state = this.#state.copy()
    this.records.push(record)
    this.#state.apply(record)
  }
}
