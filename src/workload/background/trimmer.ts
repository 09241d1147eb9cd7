import type {Offset} from '../../base/ids.ts'
import {deleteRecords} from '../../client/admin.ts'
import {endOf, fetchFrom} from '../../client/consumer.ts'
import {ANSWER_MS, type User, type UserWorld} from './world.ts'

/**
 * Reads what is new, has a part of what it has read deleted (DeleteRecords), and looks at the start of the log as a new
 * consumer would.
 */
export class Trimmer implements User {
  readonly #world: UserWorld
  readonly #at: {topic: string; partition: number; withinMs: number}
  #newcomers = 0
  /** All below it was read. */
  position: Offset = 0
  /** All below it was to be deleted, whatever the answer was. */
  deletedTo: Offset = 0

  constructor(world: UserWorld) {
    this.#world = world
    this.#at = {topic: world.topic, partition: 0, withinMs: ANSWER_MS}
  }

  async work(): Promise<void> {
    while (await this.#world.rest(2)) {
      // Nothing more is deleted until the start was seen: the next deletion would hide one that was forgotten.
      if (!(await this.look())) continue
      this.position = (await this.#read('crowd-reader', this.position)) ?? this.position
      if (this.position > this.deletedTo) await this.#trim()
    }
  }

  async look(): Promise<boolean> {
    const {client, history, topic} = this.#world
    const process = `crowd-newcomer.${++this.#newcomers}`
    const question = history.invoke({process, do: 'list', topic, partition: 0})
    const start = await endOf(client, 'earliest', this.#at)
    if ('error' in start) {
      history.ended(question, 'info', start.error)
      return false
    }
    history.toldLogStart(question, start.offset)
    return (await this.#read(process, start.offset)) !== undefined
  }

  /** Gives the offset behind what it has read; undefined: there was no answer. */
  async #read(process: string, from: Offset): Promise<Offset | undefined> {
    const {client, history, topic} = this.#world
    const read = history.invoke({process, do: 'read', topic, partition: 0, from})
    const fetched = await fetchFrom(client, topic, 0, from, {withinMs: ANSWER_MS, waitMs: 0})
    if ('error' in fetched) {
      history.ended(read, 'info', fetched.error)
      return undefined
    }
    history.read(read, fetched.records, fetched.highWatermark)
    return fetched.next
  }

  /** The new start may lie in the middle of a batch, or at the end of the log. */
  async #trim(): Promise<void> {
    const {client, history, random, topic} = this.#world
    const offset = this.deletedTo + 1 + random.below(this.position - this.deletedTo)
    this.deletedTo = offset
    const order = history.invoke({process: 'crowd-trimmer', do: 'delete', topic, partition: 0, offset})
    const done = await deleteRecords(client, this.#at, offset)
    if ('error' in done) return history.ended(order, 'info', done.error)
    history.toldLogStart(order, done.logStart)
    await this.#world.acknowledged('log-start', client.knownLeader(topic, 0))
  }
}
