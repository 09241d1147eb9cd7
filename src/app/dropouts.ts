import type {Dropout} from './checks/app-case.ts'
import {type AppEvidence, partitionName} from './checks/evidence.ts'
import type {Member} from './members.ts'
import {PARTITIONS} from './spec.ts'

/**
 * The running instances that are out of a consumer group whose inputs the others have taken over. An instance with an
 * empty assignment is still in its group, and a group that only one instance ever joined is not expected of the others.
 */
export function dropoutsAmong(running: ReadonlyMap<number, readonly Member[]>, seen: AppEvidence): Dropout[] {
  return [...new Set(seen.assignments.map(a => a.group))].flatMap(group => {
    const joined = new Set(seen.assignments.filter(a => a.group === group).map(a => a.instance))
    const isCurrent = (m: Member): boolean => m.group === group && m.assigned !== undefined && !m.isReplaced
    const current = [...running.values()].flat().filter(isCurrent)
    const owned = new Set(current.flatMap(m => m.assigned ?? []).map(partitionName))
    const isTakenOver = (topic: string): boolean =>
      PARTITIONS.every(partition => owned.has(partitionName({topic, partition})))
    if (joined.size < 2 || !seen.inputTopics.some(isTakenOver)) return []
    return [...running].filter(([, members]) => !members.some(isCurrent)).map(([instance]) => ({instance, group}))
  })
}
