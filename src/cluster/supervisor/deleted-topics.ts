import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, splitGroupName} from '../../base/ids.ts'

/**
 * Omits the groups of topics that the metadata leader no longer lists. Clients may delete a topic at any time, and a
 * wait for its groups would then never end.
 */
export function withoutDeleted(
  groups: readonly GroupName[],
  readings: readonly NodeReading[],
  metadata: GroupName,
): GroupName[] {
  const leaders = readings.filter(({live}) => live?.groups.some(g => g.group === metadata && g.serving))
  if (leaders.length === 0 || groups.every(group => group === metadata)) return [...groups]
  const topics = new Set(leaders.flatMap(({live}) => live?.topics.map(topic => topic.name) ?? []))
  return groups.filter(group => group === metadata || topics.has(splitGroupName(group).topic))
}
