import type {NodeId} from '../../base/ids.ts'

/** A topic as one broker reports it. */
export interface TopicSeen {
  name: string
  id: string
  partitions: Array<{
    partition: number
    leader: NodeId
    error: number
    epoch: number
    replicas: NodeId[]
    isr: NodeId[]
  }>
}

/**
 * Merges the metadata of several brokers, since a partitioned broker reports stale data. A topic exists if at least
 * half of the responding brokers have it, and for each partition the newest leader wins.
 */
export function agreedTopics(responses: ReadonlyArray<readonly TopicSeen[]>): TopicSeen[] {
  const reported = new Map<string, TopicSeen[]>()
  for (const topic of responses.flat()) reported.set(topic.name, [...(reported.get(topic.name) ?? []), topic])
  const agreed: TopicSeen[] = []
  for (const same of reported.values())
    if (same.length * 2 >= responses.length) agreed.push(newest(withMajorityId(same)))
  return agreed
}

/** A name may have been reused. Keeps the topic id that most brokers report. */
function withMajorityId(topics: readonly TopicSeen[]): TopicSeen[] {
  const ids = new Map<string, TopicSeen[]>()
  for (const topic of topics) ids.set(topic.id, [...(ids.get(topic.id) ?? []), topic])
  return [...ids.values()].reduce((most, these) => (these.length > most.length ? these : most))
}

function newest([first, ...others]: readonly TopicSeen[]): TopicSeen {
  const partitions = new Map(first.partitions.map(p => [p.partition, p]))
  for (const p of others.flatMap(topic => topic.partitions)) {
    const known = partitions.get(p.partition)
    if (!known || p.epoch > known.epoch || (p.epoch === known.epoch && known.leader < 0)) partitions.set(p.partition, p)
  }
  return {...first, partitions: [...partitions.values()].sort((a, b) => a.partition - b.partition)}
}
