import {TIMESTAMPS} from '../protocol/client/consumer.ts'
import {type AppEvidence, partitionName} from './checks/evidence.ts'
import {libraryNamed} from './checks/libraries.ts'
import type {TopicPartition} from './members.ts'
import type {RequestOf} from './protocol.ts'

/** Infers from requests which client libraries a service uses, and where its consumers start. */
export class ClientSettings {
  readonly #seen: AppEvidence
  /** By partition name: whether every ListOffsets request so far was for its end. */
  readonly #asksForEnd = new Map<string, boolean>()
  readonly #fetched = new Set<string>()

  constructor(seen: AppEvidence) {
    this.#seen = seen
  }

  /** Takes a software name, a client id or the name of an assignor. */
  named(name: string): void {
    const library = libraryNamed(name)
    if (library !== undefined && !this.#seen.libraries.includes(library)) this.#seen.libraries.push(library)
  }

  listOffsets({topics}: RequestOf<2>): void {
    for (const {name: topic, partitions} of topics)
      for (const {partitionIndex: partition, timestamp} of partitions) {
        const name = partitionName({topic, partition})
        this.#asksForEnd.set(name, timestamp === TIMESTAMPS.latest && this.#asksForEnd.get(name) !== false)
      }
  }

  /** Only the first fetch of a partition shows the policy. A client that has asked for both ends does not show it. */
  fetch(at: TopicPartition): void {
    const name = partitionName(at)
    const {startsAtEnd} = this.#seen
    if (!this.#fetched.has(name) && this.#asksForEnd.get(name) && !startsAtEnd.includes(at.topic))
      startsAtEnd.push(at.topic)
    this.#fetched.add(name)
  }
}
