import type {GroupState, NodeLive} from '../../base/contracts/node-state.ts'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {sameJson} from '../../base/same-json.ts'

/**
 * Deduplicates status responses. Nodes are polled many times a second, and most of a response repeats the previous one.
 */
export class EqualParts {
  readonly #last = new Map<NodeId, NodeLive>()

  /** Replaces the unchanged parts of a response with references to the previous one. */
  share(reading: NodeReading): void {
    const {live, node} = reading
    if (!live) return
    const before = this.#last.get(node)
    this.#last.set(node, live)
    if (!before) return
    const groups = new Map(before.groups.map(g => [g.group, g]))
    live.groups = live.groups.map(g => shareGroup(groups.get(g.group), g))
    const partitions = new Map(before.partitions.map(p => [`${p.topic}/${p.partition}`, p]))
    live.partitions = live.partitions.map(p => equalOr(partitions.get(`${p.topic}/${p.partition}`), p))
    live.topics = equalOr(before.topics, live.topics)
  }
}

function shareGroup(before: GroupState | undefined, now: GroupState): GroupState {
  if (!before) return now
  if (now.recovery) now.recovery = equalOr(before.recovery, now.recovery)
  if (now.replayed) now.replayed = equalOr(before.replayed, now.replayed)
  return equalOr(before, now)
}

function equalOr<T>(before: T | undefined, now: T): T {
  return before !== undefined && sameJson(before, now) ? before : now
}
