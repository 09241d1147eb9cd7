import type {Offset} from '../../base/ids.ts'
import {GroupMember} from '../../protocol/client/group-member.ts'
import {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import {REQUEST_MS, type Worker, type WorkerContext} from './worker.ts'

/** Apache Kafka's minimum session timeout. */
const TIMES = {sessionMs: 6_000, rebalanceMs: 1_000, responseTimeoutMs: REQUEST_MS}
/** A member leaves after one in this many commits. */
const LEAVES_EVERY = 6

/** Joins the background workload's consumer group, commits offsets, fetches them, and leaves. */
export class Member implements Worker {
  readonly #context: WorkerContext
  readonly #at: {process: string; group: string; topic: string; partition: number}
  readonly #position: () => Offset
  readonly #member: GroupMember
  readonly #offsets: GroupOffsets

  /** `position` returns how far the topic has been read. The group is named after the topic. */
  constructor(context: WorkerContext, name: string, position: () => Offset) {
    this.#context = context
    this.#at = {process: name, ...context.log, group: context.log.topic}
    this.#position = position
    this.#member = new GroupMember(context.client.kafka, context.log.topic, TIMES)
    this.#offsets = new GroupOffsets(context.client.kafka, context.log.topic, REQUEST_MS)
  }

  async run(): Promise<void> {
    let isMember = false
    while (await this.#context.rest(1)) {
      // Fetch first, because the next commit would mask a lost one.
      if (!(await this.read())) continue
      isMember &&= 'member' in (await this.#member.beat())
      isMember ||= 'joined' in (await this.#member.join())
      if (!isMember) continue
      await this.#commit()
      if (this.#context.random.below(LEAVES_EVERY) === 0) isMember = !('left' in (await this.#member.leave()))
    }
    // The other member may be waiting for this one to rejoin.
    if (isMember) await this.#member.leave()
  }

  read(): Promise<boolean> {
    return this.#context.client.committed(this.#at, this.#offsets)
  }

  /** Commits a random offset that was read, because two commits of the same offset would be indistinguishable. */
  async #commit(): Promise<void> {
    const {client, random} = this.#context
    const offset = random.below(this.#position() + 1)
    if (await client.commit(this.#at, this.#member, offset))
      await this.#context.acknowledged('offset', this.#member.coordinator)
  }
}
