import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, groupKey, type Index} from '../../base/ids.ts'

/**
 * The commit index of each log at the start of a run. Earlier records are not evidence, so the cost of a verdict does
 * not depend on their number.
 */
export class LogsBefore {
  readonly #commits = new Map<string, Index>()
  /** Topics whose logs the nodes do not report. */
  readonly #topics = new Set<string>()

  /** `opaqueTopics`: the nodes report only the metadata group. */
  constructor(readings: readonly NodeReading[], opaqueTopics: boolean) {
    for (const {live} of readings) {
      for (const {group, topicId = '', commit} of live?.groups ?? []) {
        const address = groupKey(group, topicId)
        this.#commits.set(address, Math.max(this.#commits.get(address) ?? 0, commit))
      }
      if (opaqueTopics) for (const {name} of live?.topics ?? []) this.#topics.add(name)
    }
  }

  /** The last index of a log before the run. Infinity: the whole log, unless the run writes to it. */
  lastOf(group: GroupName, topicId = '', written: ReadonlySet<string> = new Set()): Index {
    const topic = group.slice(0, group.lastIndexOf('/'))
    if (this.#topics.has(topic) && !written.has(topic)) return Number.POSITIVE_INFINITY
    return this.#commits.get(groupKey(group, topicId)) ?? 0
  }
}
