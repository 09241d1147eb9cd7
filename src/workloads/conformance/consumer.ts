import type {Call, KafkaConnection} from '../../protocol/client/connection.ts'
import {GroupRequests, type Membership} from '../../protocol/client/group-requests.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {WireReader, WireWriter} from '../../protocol/kafka/wire.ts'
import {CALLS, listed} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'

/** Long enough for a metadata leader election while members wait for responses. */
export const SESSION_MS = 2_000
/** How long a member may take to revoke partitions or to rejoin. */
export const REBALANCE_MS = 1_000
/** A group change must be committed, and the coordinator may first have to wait for a metadata leader. */
const RESPONDED_MS = 1_000

/** What a member knows of its group. */
export interface KnownGroup {
  readonly client: CheckingClient
  readonly groupId: string
  readonly coordinator: KafkaConnection
  /** The id and partition count of each topic that members may subscribe to, by name. */
  readonly topics: ReadonlyMap<string, {id: string; partitions: number}>
}

/** The client-side state of a group member. Partitions are named `topic/0`. */
export type Consumer = NewConsumer | ClassicConsumer

/** Common to both group protocols. */
interface Member {
  readonly id: string
  readonly instanceId: string | null
  /** Its generation, in the classic protocol. */
  readonly epoch: number
  readonly topics: readonly string[]
  readonly reads: ReadonlySet<string>
  /** Takes the next step of its protocol. Returns false if nothing changed. */
  poll(): Promise<boolean>
  subscribe(topics: readonly string[]): void
  leave(): Promise<void>
}

export function askCoordinator<Q, P>(at: KnownGroup, call: Call<Q, P>, request: Q): Promise<P> {
  return at.client.ask(call, request, at.coordinator, RESPONDED_MS)
}

export function partitionsOf({topics}: KnownGroup, names: readonly string[]): string[] {
  return names.flatMap(name => Array.from({length: topics.get(name)?.partitions ?? 0}, (_, p) => `${name}/${p}`))
}

function byTopic(reads: Iterable<string>): Array<{topic: string; partitions: number[]}> {
  const all = [...reads].map(partition => partition.split('/'))
  return [...new Set(all.map(([topic]) => topic))].map(topic => ({
    topic,
    partitions: all.flatMap(([of, partition]) => (of === topic ? Number(partition) : [])),
  }))
}

const format = (reads: Iterable<string>): string => [...reads].sort().join()

export interface NewConsumerOptions {
  id: string
  instanceId: string | null
  topics: readonly string[]
  assignor: string | null
  /** It subscribes by regular expression. */
  byPattern: boolean
}

/** A KIP-848 member. Its heartbeats carry only changed fields, unless it has missed a response. */
export class NewConsumer implements Member {
  readonly #at: KnownGroup
  readonly options: NewConsumerOptions
  readonly id: string
  readonly instanceId: string | null
  topics: readonly string[]
  epoch = 0
  reads: ReadonlySet<string> = new Set()
  #changedFields: 'all' | 'what it reads' | 'nothing' = 'all'
  #losesResponse = false
  /** A missed response had a later epoch and revoked partitions. */
  #isOutdated = false

  constructor(at: KnownGroup, options: NewConsumerOptions) {
    this.#at = at
    this.options = options
    this.id = options.id
    this.instanceId = options.instanceId
    this.topics = options.topics
  }

  subscribe(topics: readonly string[]): void {
    this.topics = topics
    this.#changedFields = 'all'
  }

  loseNextResponse(): void {
    this.#losesResponse = true
  }

  async poll(): Promise<boolean> {
    const response = this.#changedFields
    const {assignment, errorCode, memberEpoch} = await this.beat()
    const reads = assignment ? this.#named(assignment.topicPartitions) : this.reads
    this.#changedFields = 'all'
    if (this.#isOutdated) {
      this.#at.client.expectEqual(`a heartbeat of the outdated ${this.id}`, errorCode, KafkaError.FENCED_MEMBER_EPOCH)
      this.#isOutdated = false
      this.epoch = 0
      this.reads = new Set()
      return true
    }
    this.#at.client.expectEqual(`a heartbeat of ${this.id} with epoch ${this.epoch}`, errorCode, 0)
    if (memberEpoch < Math.max(1, this.epoch))
      throw new ConformanceFailure(`${this.id} had epoch ${this.epoch}, then ${memberEpoch}`)
    if (response === 'all' && !assignment)
      throw new ConformanceFailure(`${this.id} sends a full heartbeat, and gets no assignment`)
    if (this.#losesResponse) {
      this.#losesResponse = false
      this.#isOutdated = memberEpoch > this.epoch && [...this.reads].some(partition => !reads.has(partition))
      return true
    }
    const isOther = format(reads) !== format(this.reads)
    if (assignment && !isOther && response === 'nothing')
      throw new ConformanceFailure(`${this.id} is sent an unchanged assignment`)
    const hasChanged = isOther || response !== 'nothing' || memberEpoch !== this.epoch
    this.#changedFields = isOther ? 'what it reads' : 'nothing'
    this.epoch = memberEpoch
    this.reads = reads
    return hasChanged
  }

  /** Sends its next heartbeat, with optional overrides, and does not apply the response. */
  beat(overrides: object = {}) {
    const {client: asker, groupId, topics} = this.#at
    const {assignor, byPattern} = this.options
    const identity = {groupId, memberId: this.id, memberEpoch: this.epoch, instanceId: this.instanceId}
    const topicPartitions = byTopic(this.reads).map(t => ({topicId: topics.get(t.topic)?.id, partitions: t.partitions}))
    const wants = byPattern ? {subscribedTopicRegex: this.topics.join('|')} : {subscribedTopicNames: [...this.topics]}
    const fields = {
      all: {...wants, topicPartitions, rebalanceTimeoutMs: asker.timeout(REBALANCE_MS), serverAssignor: assignor},
      'what it reads': {topicPartitions},
      nothing: {},
    }
    return askCoordinator(this.#at, CALLS.ConsumerGroupHeartbeat, {
      ...identity,
      ...fields[this.#changedFields],
      ...overrides,
    })
  }

  /** `temporarily`: its partitions are kept for the next process with its instance id. */
  async leave(temporarily = false): Promise<void> {
    const memberEpoch = temporarily ? -2 : -1
    this.reads = new Set()
    const response = await this.beat({memberEpoch})
    this.#at.client.expectEqual(`${this.id} leaves`, [response.errorCode, response.memberEpoch], [0, memberEpoch])
  }

  #named(assigned: ReadonlyArray<{topicId: string; partitions: number[]}>): Set<string> {
    const nameOf = (topicId: string): string => [...this.#at.topics].find(([, t]) => t.id === topicId)?.[0] ?? topicId
    return new Set(assigned.flatMap(t => t.partitions.map(partition => `${nameOf(t.topicId)}/${partition}`)))
  }
}

export interface ClassicConsumerOptions {
  instanceId: string | null
  topics: readonly string[]
  /** It revokes all its partitions before it rejoins. */
  isEager: boolean
}

/** A classic-protocol member. It becomes the leader only when it is alone, and then assigns everything to itself. */
export class ClassicConsumer implements Member {
  readonly #at: KnownGroup
  readonly #group: GroupRequests
  readonly options: ClassicConsumerOptions
  readonly instanceId: string | null
  id = ''
  topics: readonly string[]
  epoch = 0
  reads: ReadonlySet<string> = new Set()
  #mustJoin = true

  constructor(at: KnownGroup, options: ClassicConsumerOptions) {
    this.#group = new GroupRequests(at.groupId, (call, request) => askCoordinator(at, listed(call), request))
    this.#at = at
    this.options = options
    this.instanceId = options.instanceId
    this.topics = options.topics
  }

  subscribe(topics: readonly string[]): void {
    this.topics = topics
    this.#mustJoin = true
  }

  async poll(): Promise<boolean> {
    if (!this.#mustJoin) {
      const errorCode = await this.beat()
      if (errorCode === 0) return false
      this.#at.client.expectEqual(`a heartbeat of ${this.id}`, errorCode, KafkaError.REBALANCE_IN_PROGRESS)
    }
    if (this.options.isEager) this.reads = new Set()
    const assigned = await this.#sync(await this.#join())
    // Revoked partitions are reassigned only after it rejoins without them.
    this.#mustJoin = [...this.reads].some(partition => !assigned.has(partition))
    this.reads = assigned
    return true
  }

  /** Returns the error. */
  beat(overrides: Partial<Membership> = {}): Promise<number> {
    return this.#group.beat({...this.#identity, ...overrides})
  }

  async leave(): Promise<void> {
    this.reads = new Set()
    const {members} = await this.#group.leave(this.#identity)
    this.#at.client.expectEqual(`${this.id} leaves`, members[0]?.errorCode, 0)
  }

  get #identity(): Membership {
    return {memberId: this.id, groupInstanceId: this.instanceId, generationId: this.epoch}
  }

  /** Returns true if it is the leader. */
  async #join(): Promise<boolean> {
    const {client: asker} = this.#at
    const times = {sessionTimeoutMs: asker.timeout(SESSION_MS), rebalanceTimeoutMs: asker.timeout(REBALANCE_MS)}
    const protocols = [{name: 'range', metadata: subscriptionOf(this.topics, this.reads)}]
    const fields = {...times, groupInstanceId: this.instanceId, protocols}
    const {errorCode, generationId, leader, memberId} = await this.#group.join(this.id, fields)
    const expected = this.id === '' && this.instanceId === null ? KafkaError.MEMBER_ID_REQUIRED : 0
    asker.expectEqual(`a classic member joins as "${this.id}"`, errorCode, expected)
    this.id = memberId
    if (errorCode) return this.#join()
    if (generationId < this.epoch)
      throw new ConformanceFailure(`${this.id} had generation ${this.epoch}, then ${generationId}`)
    this.epoch = generationId
    return leader === memberId
  }

  async #sync(isLeader: boolean): Promise<Set<string>> {
    const all = {memberId: this.id, assignment: assignmentOf(partitionsOf(this.#at, this.topics))}
    const {assignment, errorCode} = await this.#group.assign(this.#identity, isLeader ? [all] : [])
    this.#at.client.expectEqual(`${this.id} asks for its partitions`, errorCode, 0)
    return partitionsIn(assignment)
  }
}

// Kafka's ConsumerProtocolSubscription of version 1, and ConsumerProtocolAssignment of version 0.

function subscriptionOf(topics: readonly string[], reads: Iterable<string>): Uint8Array {
  const w = new WireWriter(64)
  w.int16(1)
  w.array(topics, false, topic => w.string(topic, false))
  w.bytes(null, false)
  writePartitions(w, reads)
  return w.written()
}

function assignmentOf(reads: Iterable<string>): Uint8Array {
  const w = new WireWriter(64)
  w.int16(0)
  writePartitions(w, reads)
  w.bytes(null, false)
  return w.written()
}

function writePartitions(w: WireWriter, reads: Iterable<string>): void {
  w.array(byTopic(reads), false, ({partitions, topic}) => {
    w.string(topic, false)
    w.array(partitions, false, partition => w.int32(partition))
  })
}

export function partitionsIn(assignment: Uint8Array): Set<string> {
  if (assignment.length === 0) return new Set()
  const r = new WireReader(assignment)
  r.int16()
  const ofTopic = (topic: string): string[] => r.array(false, () => `${topic}/${r.int32()}`)
  return new Set(r.array(false, () => ofTopic(r.string(false))).flat())
}
