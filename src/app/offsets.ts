import {type Commit, partitionName} from './checks/evidence.ts'
import type {TopicPartition} from './members.ts'

/**
 * The offsets that the service has committed, and those that it must reach. Only inputs and the records made from them
 * are due. Its other traffic, such as heartbeats, never ends.
 */
export class Offsets {
  /** By topic, then partition. Topics are in the order in which the inputs reached them. */
  readonly #due = new Map<string, Map<number, number>>()
  /** The last commit, by partition name and then group. */
  readonly #commits = new Map<string, Map<string, Commit>>()

  expect({topic, partition}: TopicPartition, end: number): void {
    const ends = this.#due.get(topic) ?? new Map<number, number>()
    this.#due.set(topic, ends.set(partition, Math.max(end, ends.get(partition) ?? 0)))
  }

  commit(commit: Commit): void {
    const name = partitionName(commit)
    this.#commits.set(name, (this.#commits.get(name) ?? new Map()).set(commit.group, commit))
  }

  advances(commit: Commit): boolean {
    return commit.offset > this.#before(commit)
  }

  /** Does its group still have records to commit on that partition? */
  isDue(commit: Commit): boolean {
    return this.#before(commit) < (this.#due.get(commit.topic)?.get(commit.partition) ?? 0)
  }

  /** The last commit of the group that is furthest behind. */
  slowest(at: TopicPartition): Commit | undefined {
    return [...(this.#commits.get(partitionName(at))?.values() ?? [])].sort((a, b) => a.offset - b.offset)[0]
  }

  areCommitted(topics: readonly string[]): boolean {
    return topics.every(topic =>
      [...(this.#due.get(topic) ?? [])].every(
        ([partition, end]) => end <= (this.slowest({topic, partition})?.offset ?? 0),
      ),
    )
  }

  /** The topics that the inputs reached before this one. */
  upstreamOf(topic: string): string[] {
    const topics = [...this.#due.keys()]
    return this.#due.has(topic) ? topics.slice(0, topics.indexOf(topic)) : topics
  }

  #before(commit: Commit): number {
    return this.#commits.get(partitionName(commit))?.get(commit.group)?.offset ?? 0
  }
}
