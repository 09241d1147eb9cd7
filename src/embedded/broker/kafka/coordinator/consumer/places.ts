/** Partitions with the ids of their topics, as `ID/0`: 32 hex digits, and the number. */
export type Places = ReadonlySet<string>

export const NOWHERE: Places = new Set()

interface TopicPartitions {
  topicId: string
  partitions: number[]
}

export function placeOf(topicId: string, partition: number): string {
  return `${topicId}/${partition}`
}

export function topicIdOf(place: string): string {
  return place.slice(0, place.indexOf('/'))
}

export function placesOf(topics: readonly TopicPartitions[]): Set<string> {
  return new Set(topics.flatMap(t => t.partitions.map(partition => placeOf(t.topicId, partition))))
}

/** The form used in messages and records, with ascending partitions. */
export function byTopic(places: Places): TopicPartitions[] {
  const topics = new Map<string, number[]>()
  for (const place of places) {
    const topicId = topicIdOf(place)
    const partition = Number(place.slice(topicId.length + 1))
    const known = topics.get(topicId)
    if (known) known.push(partition)
    else topics.set(topicId, [partition])
  }
  return [...topics].map(([topicId, partitions]) => ({topicId, partitions: partitions.sort((a, b) => a - b)}))
}

export function samePlaces(a: Places, b: Places): boolean {
  return a.size === b.size && isWithin(a, b)
}

/** Is `a` a subset of `b`? */
export function isWithin(a: Places, b: Places): boolean {
  for (const place of a) if (!b.has(place)) return false
  return true
}
