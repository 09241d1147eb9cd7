import {type GroupName, splitGroupName} from '../../base/ids.ts'
import type {Operation} from '../../checks/evidence.ts'
import {topicIdOn, topicKey} from './group-identity.ts'
import type {Machine} from './machine.ts'

interface Known {
  /** Is the deletion of this topic (by its key) committed? */
  isDeleted(topic: string): boolean
  /** When a node last had it in its metadata, ms. */
  lastKnownMs(topic: string): number
  fail(check: string, text: string): void
}

/**
 * Attributes operations to topics that shared a name. A client uses only the name, and the responding node may not know
 * yet that a topic was deleted, so only the logs show which topic a record was written to or read from.
 */
export class RenewedTopics {
  readonly #again: ReadonlySet<string>
  readonly #writtenTo: ReadonlyMap<string, ReadonlySet<string>>
  /**
   * The topics that exist in the end, partition by partition, when they are read completely; and how many operations
   * there were before the last time.
   */
  #there: readonly string[] | undefined
  #drainedFrom = 0

  constructor(again: ReadonlySet<string>, writtenTo: ReadonlyMap<string, ReadonlySet<string>>) {
    this.#again = again
    this.#writtenTo = writtenTo
  }

  /** These topics are read completely now, from the first record on. */
  drains(there: readonly string[], operations: number): void {
    this.#there = there
    this.#drainedFrom = operations
  }

  /** A group on a disk, with its topic's name in the history. */
  keyOf({disk}: Machine, group: GroupName): GroupName {
    const {topic, partition} = splitGroupName(group)
    const id = this.#again.has(topic) ? topicIdOn(disk, topic) : undefined
    return id === undefined ? group : `${topicKey(topic, id)}/${partition}`
  }

  /** The history with a separate name for each topic: first for those that exist, then for deleted ones. */
  judged(history: readonly Operation[], about: Known): {history: Operation[]; gone: Operation[]} {
    const {fail, isDeleted, lastKnownMs} = about
    if (this.#again.size === 0) return {history: history as Operation[], gone: []}
    const kept: Operation[] = []
    const gone: Operation[] = []
    for (const o of history) {
      if (o.topic.includes('@')) {
        if (o.number > this.#drainedFrom) kept.push(this.#checkSingleTopic(o, o.topic, fail))
      } else if (!this.#again.has(o.topic)) kept.push(o)
      else {
        const topic = this.#topicOf(o, fail)
        if (topic === undefined) continue
        const there = this.#there?.includes(`${topic}/${o.partition}`) ?? false
        if (o.result === 'ok' && lastKnownMs(topic) < o.invokedAtMs)
          fail(
            'real-time-order',
            `${o.process} gets a response for ${topic} (${o.do} ${o.number}), which was already deleted on every node`,
          )
        if (this.#there && !there && !isDeleted(topic))
          fail('same-topics', `${topic} was written to and never deleted, but no node lists it`)
        ;(there ? kept : gone).push(this.#checkSingleTopic({...o, topic}, topic, fail))
      }
    }
    return {history: kept, gone}
  }

  /** Undefined if it cannot be determined, in which case omitting the operation is safe. */
  #topicOf(o: Operation, fail: Known['fail']): string | undefined {
    const values = o.do === 'send' ? [o.value ?? ''] : (o.records ?? []).map(r => r.value)
    for (const value of values) for (const topic of this.#writtenTo.get(value) ?? []) return topic
    if (o.do === 'send' && o.result === 'ok')
      fail(
        'acknowledged-on-quorum',
        `${o.value} was acknowledged at ${o.topic}/${o.partition} offset ${o.offset}, and was never written`,
      )
    return undefined
  }

  /** All records in one response must be from one topic. */
  #checkSingleTopic(o: Operation, topic: string, fail: Known['fail']): Operation {
    for (const {offset, value} of o.records ?? []) {
      const to = this.#writtenTo.get(value)
      if (to && !to.has(topic))
        fail(
          'one-record-per-offset',
          `${o.process} reads ${value} at ${topic}/${o.partition} offset ${offset}; it was written to ${[...to]}`,
        )
    }
    return o
  }
}
