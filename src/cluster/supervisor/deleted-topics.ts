import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, METADATA_GROUP, splitGroupName} from '../../base/ids.ts'

/**
 * Omits the groups of topics that the metadata leader no longer lists. Clients may delete a topic at any time, and a
 * wait for its groups would then never end.
 */
export function withoutDeleted(groups: readonly GroupName[], readings: readonly NodeReading[]): GroupName[] {
  const leaders = readings.filter(({live}) => live?.groups.some(g => g.group === METADATA_GROUP && g.serving))
  if (leaders.length === 0 || groups.every(group => group === METADATA_GROUP)) return [...groups]
  const topics = new Set(leaders.flatMap(({live}) => live?.topics.map(topic => topic.name) ?? []))
  return groups.filter(group => group === METADATA_GROUP || topics.has(splitGroupName(group).topic))
}
