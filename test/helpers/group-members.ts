import {AssignerProtocol} from 'kafkajs'
import {KafkaError as E} from '../../src/protocol/kafka/errors.ts'
import {WireWriter} from '../../src/protocol/kafka/wire.ts'
import type {RequestOf, ResponseOf} from './kafka-apis.ts'
import type {KafkaClient} from './kafka-client.ts'

export const REBALANCE_MS = 30_000
export const CLASSIC_SESSION_MS = 10_000

/** A consumer that does what its coordinator tells it. */
export class Member {
  readonly #client: KafkaClient
  id: string
  epoch = 0
  /** What it reads, as `ID/0`. */
  owned = new Set<string>()
  /** It has to say what it reads. */
  #changed = true
  #missed = false
  readonly #wants: RequestOf<'ConsumerGroupHeartbeat'>

  constructor(client: KafkaClient, id: string, wants: RequestOf<'ConsumerGroupHeartbeat'> = {}) {
    this.#client = client
    this.id = id
    this.#wants = {groupId: 'g', rebalanceTimeoutMs: REBALANCE_MS, subscribedTopicNames: ['orders'], ...wants}
  }

  get partitions(): number[] {
    return [...this.owned].map(place => Number(place.split('/')[1])).sort()
  }

  request(): RequestOf<'ConsumerGroupHeartbeat'> {
    const topics = new Map<string, number[]>()
    for (const place of this.owned) {
      const [topicId, partition] = place.split('/')
      topics.set(topicId, [...(topics.get(topicId) ?? []), Number(partition)])
    }
    const topicPartitions = [...topics].map(([topicId, partitions]) => ({topicId, partitions}))
    const {groupId, instanceId} = this.#wants
    const same = {groupId, instanceId, memberId: this.id, memberEpoch: this.epoch}
    if (this.epoch === 0 || this.#missed) return {...this.#wants, ...same, topicPartitions}
    return {...same, topicPartitions: this.#changed ? topicPartitions : null}
  }

  /** An answer did not arrive: it says everything again. */
  miss(): void {
    this.#missed = true
  }

  take(response: ResponseOf<'ConsumerGroupHeartbeat'>): void {
    this.#missed = false
    if (response.errorCode) {
      this.epoch = 0
      this.owned.clear()
      return
    }
    this.epoch = response.memberEpoch
    this.#changed = response.assignment !== null
    if (!response.assignment) return
    this.owned = new Set(response.assignment.topicPartitions.flatMap(t => t.partitions.map(p => `${t.topicId}/${p}`)))
  }

  async beat(over: RequestOf<'ConsumerGroupHeartbeat'> = {}): Promise<number> {
    const response = await this.#client.ask('ConsumerGroupHeartbeat', {...this.request(), ...over})
    this.take(response)
    return response.errorCode
  }
}

interface ClassicOptions {
  groupId?: string
  instanceId?: string
  /** It goes on reading while it joins (KIP-429). */
  cooperative?: boolean
  /** As the leader, it adds this to each assignment. */
  userData?: Buffer
}

/**
 * A consumer of the topic `orders` with the classic protocol. Its calls may wait for other members, so each `step`
 * makes the next one, or takes the answer if that has come. kafkajs writes and reads its assignments.
 */
export class ClassicMember {
  readonly #client: KafkaClient
  readonly #options: ClassicOptions
  readonly #partitionCount: () => number
  id = ''
  generation = -1
  isLeader = false
  partitions: number[] = []
  next: 'join' | 'sync' | 'heartbeat' = 'join'
  /** The error of its last answer. */
  error = 0
  #assignments: Array<{memberId: string; assignment: Uint8Array}> = []
  /** What it does with the answer that it waits for; undefined from there until that has come. */
  #awaited: {take?: () => void} | undefined

  constructor(client: KafkaClient, partitionCount: () => number, options: ClassicOptions = {}) {
    this.#client = client
    this.#partitionCount = partitionCount
    this.#options = options
  }

  get who() {
    const {groupId = 'g', instanceId = null} = this.#options
    return {groupId, memberId: this.id, groupInstanceId: instanceId, generationId: this.generation}
  }

  /** `isLost`: an answer that has come does not reach it. */
  async step({isLost = false} = {}): Promise<number> {
    if (!this.#awaited) {
      const awaited: {take?: () => void} = {}
      this.#awaited = awaited
      void this[this.next]().then(take => {
        awaited.take = take
      })
    }
    await this.#client.settled()
    const {take} = this.#awaited
    if (!take) return 0
    this.#awaited = undefined
    if (!isLost) take()
    else if (this.next === 'sync') this.next = 'join'
    return this.error
  }

  async leave(): Promise<number> {
    this.partitions = []
    const {groupId, ...member} = this.who
    const response = await this.#client.ask('LeaveGroup', {groupId, members: [member]})
    return response.errorCode || response.members[0].errorCode
  }

  async join(): Promise<() => void> {
    if (!this.#options.cooperative) this.partitions = []
    const response = await this.#client.ask('JoinGroup', {
      ...this.who,
      sessionTimeoutMs: CLASSIC_SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      protocols: [{name: 'in-turns', metadata: subscription(this.partitions)}],
    })
    return () => {
      if (response.errorCode === E.MEMBER_ID_REQUIRED) this.id = response.memberId
      if (this.#failed(response.errorCode)) return
      this.id = response.memberId
      this.generation = response.generationId
      this.isLeader = response.leader === this.id
      this.#assignments = this.#assign(response.members)
      this.next = 'sync'
    }
  }

  /** One partition for each in turns; none that another member still reads. */
  #assign(members: ReadonlyArray<{memberId: string; metadata: Uint8Array}>) {
    const owners = new Map(members.flatMap(m => ownedIn(m.metadata).map(partition => [partition, m.memberId] as const)))
    const all = Array.from({length: this.#partitionCount()}, (_, partition) => partition)
    const ids = members.map(m => m.memberId).sort()
    return ids.map((memberId, n) => {
      const orders = all.filter(p => p % ids.length === n && (owners.get(p) ?? memberId) === memberId)
      const userData = this.#options.userData ?? Buffer.alloc(0)
      return {
        memberId,
        assignment: AssignerProtocol.MemberAssignment.encode({version: 0, assignment: {orders}, userData}),
      }
    })
  }

  async sync(): Promise<() => void> {
    const response = await this.#client.ask('SyncGroup', {...this.who, assignments: this.#assignments})
    return () => {
      if (this.#failed(response.errorCode)) return
      const given = AssignerProtocol.MemberAssignment.decode(Buffer.from(response.assignment))?.assignment.orders ?? []
      // Who has given something up says so at once, by joining again.
      this.next = this.partitions.every(partition => given.includes(partition)) ? 'heartbeat' : 'join'
      this.partitions = given
    }
  }

  async heartbeat(): Promise<() => void> {
    const {errorCode} = await this.#client.ask('Heartbeat', this.who)
    return () => void this.#failed(errorCode)
  }

  #failed(error: number): boolean {
    this.error = error
    if (error === E.UNKNOWN_MEMBER_ID) this.id = ''
    if (error === E.UNKNOWN_MEMBER_ID || error === E.ILLEGAL_GENERATION) this.partitions = []
    if (error) this.next = 'join'
    return error !== 0
  }
}

/** Version 1, with the partitions of `orders` that the member reads. */
export function subscription(owned: readonly number[]): Uint8Array {
  const w = new WireWriter()
  w.raw(AssignerProtocol.MemberMetadata.encode({version: 1, topics: ['orders'], userData: Buffer.alloc(0)}))
  w.int32(1)
  w.string('orders', false)
  w.array(owned, false, partition => w.int32(partition))
  return w.written()
}

function ownedIn(metadata: Uint8Array): number[] {
  const owned = Buffer.from(metadata.subarray(subscription([]).length))
  return Array.from({length: owned.length / 4}, (_, n) => owned.readInt32BE(4 * n))
}
