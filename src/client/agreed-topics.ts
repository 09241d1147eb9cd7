import type {NodeId} from '../base/ids.ts'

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
 * Combines the answers of several brokers. One that is cut off from the others still reports what it knew. So a topic
 * exists when at least half of the brokers that answered have it, and for each partition the newest leader counts.
 */
export function agreedTopics(responses: ReadonlyArray<readonly TopicSeen[]>): TopicSeen[] {
  const told = new Map<string, TopicSeen[]>()
  for (const topic of responses.flat()) told.set(topic.name, [...(told.get(topic.name) ?? []), topic])
  const agreed: TopicSeen[] = []
  for (const same of told.values()) if (same.length * 2 >= responses.length) agreed.push(newest(ofOneId(same)))
  return agreed
}

/** A name may have been used for several topics: the one that most brokers mean. */
function ofOneId(topics: readonly TopicSeen[]): TopicSeen[] {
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
