import {type GroupAddress, type GroupName, groupAddress, type Index} from '../base/ids.ts'
import type {NodeReading} from '../contracts/supervisor-protocol.ts'

/**
 * How far each log was committed when a run began. What lies below that the run did not write: of it no record is
 * evidence, and however much of it there is, a verdict costs the same.
 */
export class LogsBefore {
  readonly #commits = new Map<GroupAddress, Index>()
  /** Topics whose nodes tell nothing of their logs. */
  readonly #topics = new Set<string>()

  /** `opaqueTopics`: these nodes tell of the metadata group alone. */
  constructor(readings: readonly NodeReading[], opaqueTopics: boolean) {
    for (const {live} of readings) {
      for (const {group, topicId = '', commit} of live?.groups ?? []) {
        const address = groupAddress(group, topicId)
        this.#commits.set(address, Math.max(this.#commits.get(address) ?? 0, commit))
      }
      if (opaqueTopics) for (const {name} of live?.topics ?? []) this.#topics.add(name)
    }
  }

  /**
   * The last index of that log that was there before the run; Infinity: all of it, as long as the run does not write to
   * it.
   */
  lastOf(group: GroupName, topicId = '', written: ReadonlySet<string> = new Set()): Index {
    const topic = group.slice(0, group.lastIndexOf('/'))
    if (this.#topics.has(topic) && !written.has(topic)) return Number.POSITIVE_INFINITY
    return this.#commits.get(groupAddress(group, topicId)) ?? 0
  }
}
