import type {Consumer, Kafka} from 'kafkajs'
import {GroupOffsets} from '../../client/group-offsets.ts'
import type {KafkaCluster} from '../../client/metadata.ts'
import {within} from '../../engines/within.ts'
import {after} from '../after.ts'

const LEAVE_WITHIN_MS = 2_000
const AGAIN_MS = 200

export interface MemberRecord {
  offset: string
  key: Buffer | null
  value: Buffer | null
}

export interface GroupMemberOptions {
  topic: string
  groupId: string
  fromBeginning: boolean
  /** False: it was not taken, and whoever reads next in the group begins with it. */
  record(partition: number, record: MemberRecord): boolean
}

/** Reads a topic as one member of a group, which goes on behind the last record that was taken. */
export class GroupMember {
  readonly #kafka: () => Kafka
  readonly #cluster: KafkaCluster
  readonly #o: GroupMemberOptions
  /** By partition, what comes behind the last record that was taken. */
  readonly #next = new Map<number, string>()
  #consumer: Consumer | undefined
  #member: string | undefined
  #over = false
  #end: (error?: Error) => void = () => undefined
  /** What was in the way last. */
  trouble: string | undefined

  /** `kafka` is asked anew for each try to join. */
  constructor(kafka: () => Kafka, cluster: KafkaCluster, options: GroupMemberOptions) {
    this.#kafka = kafka
    this.#cluster = cluster
    this.#o = options
  }

  /** Settles when it is stopped; refused with what does not pass by itself. */
  async run(): Promise<void> {
    const over = new Promise<void>((settle, refuse) => {
      this.#end = error => (error ? refuse(error) : settle())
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

  async #join(): Promise<void> {
    while (!this.#over) {
      const consumer = this.#kafka().consumer({
        groupId: this.#o.groupId,
        sessionTimeout: 10_000,
        maxWaitTimeInMs: 500,
        metadataMaxAge: 1_000,
        allowAutoTopicCreation: false,
        retry: {restartOnFailure: async () => true},
      })
      this.#consumer = consumer
      try {
        await this.#read(consumer)
        return
      } catch (error) {
        this.trouble = (error as Error).message
      }
      await after(AGAIN_MS)
    }
  }

  async #read(consumer: Consumer): Promise<void> {
    const {topic, fromBeginning} = this.#o
    consumer.on('consumer.crash', ({payload: {error, restart}}) => {
      this.trouble = error.message
      if (!restart) this.#end(error)
    })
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
  }

  /**
   * Never by stopping: kafkajs that stops a member while its fetchers are made anew spins for ever. Paused it only
   * waits, and ends with this process.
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
      // Its coordinator is gone just now: what it committed before stands.
    }
    // When this fails, its group waits until its session is over; what was read was read.
    await new GroupOffsets(this.#cluster, groupId, LEAVE_WITHIN_MS).leave(this.#member).catch(() => undefined)
  }
}
