import type {Consumer, Kafka} from 'kafkajs'
import {within} from '../../base/io/node/within.ts'
import {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {after} from '../after.ts'

const LEAVE_WITHIN_MS = 2_000
const RETRY_MS = 200

export interface MemberRecord {
  offset: string
  key: Buffer | null
  value: Buffer | null
}

export interface GroupMemberOptions {
  topic: string
  groupId: string
  fromBeginning: boolean
  /** False: the record was not processed, so the group's next consumer starts with it. */
  record(partition: number, record: MemberRecord): boolean
}

/** Reads a topic as a member of a group, which resumes after the last processed record. */
export class GroupMember {
  readonly #kafka: () => Promise<Kafka>
  readonly #cluster: KafkaCluster
  readonly #o: GroupMemberOptions
  /** By partition, the offset after the last processed record. */
  readonly #next = new Map<number, string>()
  #consumer: Consumer | undefined
  #member: string | undefined
  #over = false
  #end: (error?: Error) => void = () => undefined
  /** The most recent error. */
  lastError: string | undefined

  /** `kafka` is called for each attempt to join, and must give a client of the brokers that are in the majority. */
  constructor(kafka: () => Promise<Kafka>, cluster: KafkaCluster, options: GroupMemberOptions) {
    this.#kafka = kafka
    this.#cluster = cluster
    this.#o = options
  }

  /** Resolves when stopped; rejects with a non-retriable error. */
  async run(): Promise<void> {
    const over = new Promise<void>((resolve, reject) => {
      this.#end = error => (error ? reject(error) : resolve())
    })
    try {
      await Promise.race([this.#join(), over])
      await over
    } finally {
      this.#over = true
      await within(this.#leave(), LEAVE_WITHIN_MS)
    }
  }

  stop(): void {
    this.#over = true
    this.#end()
  }

  /** Each attempt has a new client. kafkajs would reuse the old one, which may know only a partitioned broker. */
  async #join(): Promise<void> {
    while (!this.#over) {
      try {
        await this.#read(await this.#kafka())
      } catch (error) {
        this.lastError = (error as Error).message
      }
      this.#removeFormerMember().catch(this.#end)
      await after(RETRY_MS)
    }
  }

  /** Resolves when the consumer has crashed. A crash that is not retriable also ends the member. */
  async #read(kafka: Kafka): Promise<void> {
    const {topic, groupId, fromBeginning} = this.#o
    const retriable = new Set<Error>()
    const consumer = kafka.consumer({
      groupId,
      sessionTimeout: 10_000,
      maxWaitTimeInMs: 500,
      metadataMaxAge: 1_000,
      allowAutoTopicCreation: false,
      retry: {
        // kafkajs calls this only for retriable errors.
        restartOnFailure: async error => {
          retriable.add(error)
          return false
        },
      },
    })
    this.#consumer = consumer
    const crashed = new Promise<Error>(resolve => consumer.on('consumer.crash', ({payload}) => resolve(payload.error)))
    consumer.on('consumer.group_join', event => {
      this.#member = event.payload.memberId
    })
    await consumer.connect()
    await consumer.subscribe({topic, fromBeginning})
    await consumer.run({
      eachMessage: async ({partition, message}) => {
        if (this.#over || !this.#o.record(partition, message)) return
        this.#next.set(partition, (BigInt(message.offset) + 1n).toString())
      },
    })
    const error = await crashed
    this.lastError = error.message
    if (retriable.has(error)) return
    this.#over = true
    this.#end(error)
  }

  /**
   * A consumer that crashes sends its LeaveGroup only to the coordinator that it knows, which may have failed. The next
   * join would then wait until its session expires.
   */
  async #removeFormerMember(): Promise<void> {
    const member = this.#member
    this.#member = undefined
    if (member === undefined) return
    const group = new GroupOffsets(this.#cluster, this.#o.groupId, LEAVE_WITHIN_MS)
    // A successful join shows that the former member is gone.
    while (!this.#over && this.#member === undefined) {
      const result = await group.leave(member)
      if ('left' in result || result.error === 'UNKNOWN_MEMBER_ID') return
      await after(RETRY_MS)
    }
  }

  /**
   * Pauses the consumer instead of stopping it: kafkajs spins forever if it is stopped while re-creating its fetchers.
   * The paused consumer ends with this process.
   */
  async #leave(): Promise<void> {
    const {topic, groupId} = this.#o
    const consumer = this.#consumer
    if (!consumer || this.#member === undefined) return
    try {
      consumer.pause([{topic}])
      if (this.#next.size > 0)
        await consumer.commitOffsets([...this.#next].map(([partition, offset]) => ({topic, partition, offset})))
    } catch {
      // The coordinator is unavailable. Earlier commits remain valid.
    }
    // If this fails, the group merely waits for the session to expire.
    await new GroupOffsets(this.#cluster, groupId, LEAVE_WITHIN_MS).leave(this.#member).catch(() => undefined)
  }
}
