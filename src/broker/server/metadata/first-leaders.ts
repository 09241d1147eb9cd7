import type {NodeId} from '../../../base/ids.ts'
import type {Clock} from '../../../base/io/ports.ts'
import {Waits} from '../waits.ts'
import type {Topic} from './image.ts'

/** How long a topic counts as new after it is first requested. */
const NEW_MS = 2_000

/**
 * Waits for the first leaders of a new topic. They are elected within milliseconds, but some clients give up when they
 * see a partition without a leader. Creating a topic, or requesting one that this node has just learned of, therefore
 * waits for them.
 */
export class FirstLeaders {
  readonly #clock: Clock
  readonly #waits: Waits
  readonly #isLed: (topic: Topic, partition: number) => boolean
  readonly #alive: () => ReadonlySet<NodeId>
  /** Until when a topic counts as new (monotonic ms). */
  readonly #newUntilMs = new WeakMap<Topic, number>()

  constructor(clock: Clock, isLed: (topic: Topic, partition: number) => boolean, alive: () => ReadonlySet<NodeId>) {
    this.#clock = clock
    this.#waits = new Waits(clock)
    this.#isLed = isLed
    this.#alive = alive
  }

  /** Call when a node has announced its leaderships. */
  leadersChanged(): void {
    this.#waits.recheck()
  }

  /**
   * Resolves when every partition that can have a leader has had one, or on timeout. Without `withinMs`, it waits only
   * while the topic is new.
   */
  async wait(topic: Topic, withinMs = this.#newForMs(topic)): Promise<void> {
    // Advances a cursor, so that each new leader does not cause a rescan of a thousand partitions.
    let led = 0
    const areThere = (): boolean => {
      const alive = this.#alive()
      while (led < topic.replicas.length && this.#needsNone(topic, led, alive)) led++
      return led === topic.replicas.length
    }
    await this.#waits.until(areThere, withinMs)
  }

  #newForMs(topic: Topic): number {
    const now = this.#clock.monotonicMs()
    const until = this.#newUntilMs.get(topic) ?? now + NEW_MS
    this.#newUntilMs.set(topic, until)
    return until - now
  }

  /** It has a leader, or there is no election to wait for, because it has no majority. */
  #needsNone(topic: Topic, partition: number, alive: ReadonlySet<NodeId>): boolean {
    const replicas = topic.replicas[partition]
    return this.#isLed(topic, partition) || 2 * replicas.filter(node => alive.has(node)).length <= replicas.length
  }
}
