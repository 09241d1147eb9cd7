import {NO_PARTITIONS, type PartitionSet, partitionKey, topicIdOf} from './partition-set.ts'

/** The input of an assignor. */
export interface Assignable {
  /** Each member with the ids of the topics that it reads. */
  members: ReadonlyMap<string, {instanceId: string | null; topicIds: ReadonlySet<string>}>
  /** How many partitions each topic has, by its id. */
  partitions: ReadonlyMap<string, number>
  /** The current target assignment of each member. */
  targets: ReadonlyMap<string, PartitionSet>
}

type Assignor = (assignable: Assignable) => Map<string, Set<string>>

/** A balanced, sticky assignment. */
function uniform({members, partitions, targets}: Assignable): Map<string, Set<string>> {
  const made = new Map([...members.keys()].map(id => [id, new Set<string>()]))
  const sizeOf = (id: string): number => made.get(id)?.size ?? 0
  const owners = new Map<string, string>()
  const assignTo = (topicPartition: string, id: string): void => {
    made.get(owners.get(topicPartition) ?? '')?.delete(topicPartition)
    made.get(id)?.add(topicPartition)
    owners.set(topicPartition, id)
  }
  for (const [id, {topicIds}] of members)
    for (const topicPartition of targets.get(id) ?? NO_PARTITIONS) {
      const topicId = topicIdOf(topicPartition)
      const exists = Number(topicPartition.slice(topicId.length + 1)) < (partitions.get(topicId) ?? 0)
      if (exists && topicIds.has(topicId) && !owners.has(topicPartition)) assignTo(topicPartition, id)
    }
  const topics = [...partitions]
    .map(([topicId, count]) => ({
      topicPartitions: Array.from({length: count}, (_, partition) => partitionKey(topicId, partition)),
      readers: [...members].filter(([, {topicIds}]) => topicIds.has(topicId)).map(([id]) => id),
    }))
    .filter(({readers}) => readers.length > 0)
    // Topics with few subscribers are assigned first.
    .sort((a, b) => a.readers.length - b.readers.length)
  const leastOf = (readers: readonly string[]): string => readers.reduce((a, b) => (sizeOf(b) < sizeOf(a) ? b : a))
  for (const {topicPartitions, readers} of topics)
    for (const topicPartition of topicPartitions)
      if (!owners.has(topicPartition)) assignTo(topicPartition, leastOf(readers))
  // Each move improves the balance, so the loop terminates.
  for (let moved = true; moved; ) {
    moved = false
    for (const {topicPartitions, readers} of topics) {
      let least = leastOf(readers)
      for (const topicPartition of topicPartitions) {
        if (sizeOf(owners.get(topicPartition) ?? '') < sizeOf(least) + 2) continue
        assignTo(topicPartition, least)
        least = leastOf(readers)
        moved = true
      }
    }
  }
  return made
}

/** Assigns contiguous ranges per topic, so that topics with equal partition counts are co-partitioned. */
function range({members, partitions}: Assignable): Map<string, Set<string>> {
  const made = new Map([...members.keys()].map(id => [id, new Set<string>()]))
  // Static members come first, ordered by instance id, which survives restarts.
  const keyOf = ([id, {instanceId}]: [string, {instanceId: string | null}]): string =>
    instanceId === null ? `1${id}` : `0${instanceId}`
  const sorted = [...members].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  for (const [topicId, count] of partitions) {
    const readers = sorted.filter(([, {topicIds}]) => topicIds.has(topicId)).map(([id]) => id)
    let next = 0
    for (const [n, id] of readers.entries()) {
      const part = Math.floor(count / readers.length) + (n < count % readers.length ? 1 : 0)
      for (const end = next + part; next < end; next++) made.get(id)?.add(partitionKey(topicId, next))
    }
  }
  return made
}

export const ASSIGNORS: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
])

/** The assignor that most members request, or Kafka's default. */
export function preferredAssignor(members: Iterable<{assignor: string | null}>): string {
  const votes = new Map<string, number>()
  for (const {assignor} of members) if (assignor) votes.set(assignor, (votes.get(assignor) ?? 0) + 1)
  return [...votes].sort((a, b) => b[1] - a[1])[0]?.[0] ?? 'uniform'
}
