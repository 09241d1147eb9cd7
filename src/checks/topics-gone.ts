import type {NodeLive} from '../base/contracts/node-state.ts'
import type {NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {GroupReading} from './evidence.ts'

/**
 * Is the topic of this log missing from a node's metadata? False for logs without a topic: the metadata log, and those
 * of other engines.
 */
export function lacksTopicOf({topics}: Pick<NodeLive, 'topics'>, {topicId}: Pick<GroupReading, 'topicId'>): boolean {
  return topicId !== undefined && !topics.some(t => t.id === topicId)
}

/**
 * Did a user, not the lab, delete the topic? On an existing cluster, users keep working during a run. A process that
 * knew the topic and no longer reports it has applied its deletion; one that lacks it after a restart may have lost it.
 */
export function wasSeenDeleted(log: Pick<GroupReading, 'topicId'>, readings: readonly NodeReading[]): boolean {
  if (log.topicId === undefined) return false
  const knew = new Set<string>()
  for (const {live} of readings) {
    if (!live) continue
    if (!lacksTopicOf(live, log)) knew.add(live.incarnation)
    else if (knew.has(live.incarnation)) return true
  }
  return false
}
