import {WireReader} from '../protocol/kafka/wire.ts'
import {partitionName} from './checks/evidence.ts'
import type {RequestOf, ResponseOf} from './protocol.ts'

export interface TopicPartition {
  topic: string
  partition: number
}

export interface Member {
  group: string
  memberId: string
  /** `consumer` is the protocol of KIP-848. */
  protocol: 'classic' | 'consumer'
  /** Undefined while it joins. */
  assigned?: TopicPartition[]
  /** Since that assignment, its group has given one of those partitions to another instance. */
  isReplaced?: true
}

/** The consumer group members of one instance, which may have several threads and several groups. */
export class Members {
  readonly #members = new Map<string, Member>()
  readonly #topicName: (topicId: string) => string
  readonly #onAssigned: (group: string, assigned: TopicPartition[]) => void

  constructor(topicName: (topicId: string) => string, onAssigned: (group: string, assigned: TopicPartition[]) => void) {
    this.#topicName = topicName
    this.#onAssigned = onAssigned
  }

  /** May include members that their group has dropped. */
  get all(): Member[] {
    return [...this.#members.values()]
  }

  get assigned(): TopicPartition[] {
    return this.all.flatMap(member => member.assigned ?? [])
  }

  /** Forgets all members, and returns them. */
  takeAll(): Member[] {
    const {all} = this
    this.#members.clear()
    return all
  }

  /** The group has assigned these partitions to another instance. */
  assignedElsewhere(group: string, partitions: readonly TopicPartition[]): void {
    const taken = new Set(partitions.map(partitionName))
    for (const member of this.#members.values())
      if (member.group === group && member.assigned?.some(own => taken.has(partitionName(own))))
        member.isReplaced = true
  }

  joinGroup({groupId: group, memberId}: RequestOf<11>): (response: ResponseOf<11>) => void {
    this.#set({group, memberId, protocol: 'classic'})
    return response => this.#set({group, memberId: response.memberId, protocol: 'classic'})
  }

  syncGroup({groupId: group, memberId}: RequestOf<14>): (response: ResponseOf<14>) => void {
    return ({errorCode, assignment}) => {
      if (errorCode === 0) this.#set({group, memberId, protocol: 'classic', assigned: partitionsIn(assignment)})
    }
  }

  heartbeat({groupId: group, memberId, memberEpoch}: RequestOf<68>): (response: ResponseOf<68>) => void {
    if (memberEpoch <= 0) this.#set({group, memberId, protocol: 'consumer'})
    return response => {
      if (response.errorCode !== 0 || (!response.assignment && memberEpoch !== 0)) return
      const assigned = (response.assignment?.topicPartitions ?? []).flatMap(({topicId, partitions}) =>
        partitions.map(partition => ({topic: this.#topicName(topicId), partition})),
      )
      this.#set({group, memberId: response.memberId ?? memberId, protocol: 'consumer', assigned})
    }
  }

  #set(member: Member): void {
    if (member.memberId === '') return
    this.#members.set(`${member.group} ${member.memberId}`, member)
    if (member.assigned) this.#onAssigned(member.group, member.assigned)
  }
}

/** Reads Kafka's ConsumerProtocolAssignment. An empty assignment, or one of another protocol, has no partitions. */
function partitionsIn(assignment: Uint8Array): TopicPartition[] {
  try {
    const r = new WireReader(assignment)
    r.int16()
    const topics = r.array(false, () => {
      const topic = r.string(false)
      return r.array(false, () => ({topic, partition: r.int32()}))
    })
    return topics.flat()
  } catch {
    return []
  }
}
