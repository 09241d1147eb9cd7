import type {Offset} from '../../base/ids.ts'
import {GroupMember} from '../../client/group-member.ts'
import {GroupOffsets} from '../../client/group-offsets.ts'
import {ANSWER_MS, type User, type UserWorld} from './world.ts'

/** Apache Kafka takes no shorter session. */
const TIMES = {sessionMs: 6_000, rebalanceMs: 1_000, answerMs: ANSWER_MS}
/** A member leaves after one of so many commits. */
const LEAVES_EVERY = 6

/** Joins the consumer group of the crowd, commits offsets, asks for them, and leaves again. */
export class Member implements User {
  readonly #world: UserWorld
  readonly #name: string
  readonly #position: () => Offset
  readonly #member: GroupMember
  readonly #offsets: GroupOffsets

  /** `position` says up to where the topic was read. The group has the name of the topic. */
  constructor(world: UserWorld, name: string, position: () => Offset) {
    this.#world = world
    this.#name = name
    this.#position = position
    this.#member = new GroupMember(world.client, world.topic, TIMES)
    this.#offsets = new GroupOffsets(world.client, world.topic, ANSWER_MS)
  }

  async work(): Promise<void> {
    let isMember = false
    while (await this.#world.rest(1)) {
      // The next commit would hide one that was forgotten, so the question comes first.
      if (!(await this.look())) continue
      isMember &&= 'member' in (await this.#member.beat())
      isMember ||= 'joined' in (await this.#member.join())
      if (!isMember) continue
      await this.#commit()
      if (this.#world.random.below(LEAVES_EVERY) === 0) isMember = !('left' in (await this.#member.leave()))
    }
    // The other one may be waiting for it to join again.
    if (isMember) await this.#member.leave()
  }

  async look(): Promise<boolean> {
    const {history, topic} = this.#world
    const question = history.invoke({process: this.#name, do: 'committed', topic, partition: 0, group: topic})
    const answer = await this.#offsets.read(topic, 0)
    if ('error' in answer) history.ended(question, 'info', answer.error)
    else history.acknowledged(question, answer.offset < 0 ? undefined : answer.offset)
    return !('error' in answer)
  }

  /** Any offset that was read: two commits of the same one could not be told apart. */
  async #commit(): Promise<void> {
    const {history, random, topic} = this.#world
    const offset = random.below(this.#position() + 1)
    const commit = history.invoke({process: this.#name, do: 'commit', topic, partition: 0, group: topic, offset})
    const done = await this.#member.commit(topic, 0, offset)
    if ('error' in done) return history.ended(commit, 'info', done.error)
    history.done(commit)
    await this.#world.acknowledged('offset', this.#member.coordinator)
  }
}
