/** Partitions with the ids of their topics, as `ID/0`: 32 hex digits, and the number. */
export type PartitionSet = ReadonlySet<string>

export const NO_PARTITIONS: PartitionSet = new Set()

interface TopicPartitions {
  topicId: string
  partitions: number[]
}

export function partitionKey(topicId: string, partition: number): string {
  return `${topicId}/${partition}`
}

export function topicIdOf(topicPartition: string): string {
  return topicPartition.slice(0, topicPartition.indexOf('/'))
}

export function partitionSetOf(topics: readonly TopicPartitions[]): Set<string> {
  return new Set(topics.flatMap(t => t.partitions.map(partition => partitionKey(t.topicId, partition))))
}

/** The form used in messages and records, with ascending partitions. */
export function byTopic(topicPartitions: PartitionSet): TopicPartitions[] {
  const topics = new Map<string, number[]>()
  for (const topicPartition of topicPartitions) {
    const topicId = topicIdOf(topicPartition)
    const partition = Number(topicPartition.slice(topicId.length + 1))
    const known = topics.get(topicId)
    if (known) known.push(partition)
    else topics.set(topicId, [partition])
  }
  return [...topics].map(([topicId, partitions]) => ({topicId, partitions: partitions.sort((a, b) => a - b)}))
}

export function samePartitions(a: PartitionSet, b: PartitionSet): boolean {
  return a.size === b.size && isSubset(a, b)
}

/** Is `a` a subset of `b`? */
export function isSubset(a: PartitionSet, b: PartitionSet): boolean {
  for (const topicPartition of a) if (!b.has(topicPartition)) return false
  return true
}
