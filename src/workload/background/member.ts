import type {Offset} from '../../base/ids.ts'
import {GroupMember} from '../../client/group-member.ts'
import {GroupOffsets} from '../../client/group-offsets.ts'
import {REQUEST_MS, type Worker, type WorkerWorld} from './world.ts'

/** Apache Kafka takes no shorter session. */
const TIMES = {sessionMs: 6_000, rebalanceMs: 1_000, responseTimeoutMs: REQUEST_MS}
/** A member leaves after one of so many commits. */
const LEAVES_EVERY = 6

/** Joins the consumer group of the background workload, commits offsets, asks for them, and leaves again. */
export class Member implements Worker {
  readonly #world: WorkerWorld
  readonly #at: {process: string; group: string; topic: string; partition: number}
  readonly #position: () => Offset
  readonly #member: GroupMember
  readonly #offsets: GroupOffsets

  /** `position` says up to where the topic was read. The group has the name of the topic. */
  constructor(world: WorkerWorld, name: string, position: () => Offset) {
    this.#world = world
    this.#at = {process: name, ...world.log, group: world.log.topic}
    this.#position = position
    this.#member = new GroupMember(world.client.kafka, world.log.topic, TIMES)
    this.#offsets = new GroupOffsets(world.client.kafka, world.log.topic, REQUEST_MS)
  }

  async run(): Promise<void> {
    let isMember = false
    while (await this.#world.rest(1)) {
      // The next commit would hide one that was forgotten, so the question comes first.
      if (!(await this.read())) continue
      isMember &&= 'member' in (await this.#member.beat())
      isMember ||= 'joined' in (await this.#member.join())
      if (!isMember) continue
      await this.#commit()
      if (this.#world.random.below(LEAVES_EVERY) === 0) isMember = !('left' in (await this.#member.leave()))
    }
    // The other one may be waiting for it to join again.
    if (isMember) await this.#member.leave()
  }

  read(): Promise<boolean> {
    return this.#world.client.committed(this.#at, this.#offsets)
  }

  /** Any offset that was read: two commits of the same one could not be told apart. */
  async #commit(): Promise<void> {
    const {client, random} = this.#world
    const offset = random.below(this.#position() + 1)
    if (await client.commit(this.#at, this.#member, offset))
      await this.#world.acknowledged('offset', this.#member.coordinator)
  }
}
