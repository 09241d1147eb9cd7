/** A branded type. A plain number is accepted for any of them, but a `Term` is never accepted as an `Index`. */
type Branded<T, F extends string> = T & {readonly __flavour?: F}

/** Raft term, 0 (before any election) to 2^53 - 1. Kafka's leader epoch of a partition is the same number. */
export type Term = Branded<number, 'Term'>
/** Raft log index, 1-based; 0 means "none". */
export type Index = Branded<number, 'Index'>
/** Kafka record offset in a partition, 0-based. Not a Raft index: no-ops and configuration changes take no offset. */
export type Offset = Branded<number, 'Offset'>
/** A member of a cluster, 1 to 2^31 - 1; 0 means "none" (no vote, no leader). */
export type NodeId = Branded<number, 'NodeId'>
/** `topic/partition`, such as `__raft_metadata/0`: the name of one Raft group. */
export type GroupName = Branded<string, 'GroupName'>

export const METADATA_TOPIC = '__raft_metadata'
export const METADATA_GROUP: GroupName = '__raft_metadata/0'
export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTIONS_TOPIC = '__transaction_state'
/** The most partitions that a topic can have. */
export const PARTITIONS_MAX = 5_000

const INTERNAL_TOPICS = new Set([OFFSETS_TOPIC, TRANSACTIONS_TOPIC, '__share_group_state'])

/** Kafka's internal topics. Other names that start with `__`, such as Debezium's heartbeat topics, are ordinary. */
export function isInternalTopic(topic: string): boolean {
  return INTERNAL_TOPICS.has(topic)
}

/** Topics of the coordinators: the newest record of each key is kept, and their logs are compacted by snapshots. */
export function keepsValues(topic: string): boolean {
  return topic === OFFSETS_TOPIC || topic === TRANSACTIONS_TOPIC
}

export function groupName(topic: string, partition: number): GroupName {
  return `${topic}/${partition}`
}

/**
 * Identifies a group in peer messages: its name, and for a partition the first 16 hex digits of the topic id. When a
 * topic is deleted and re-created, a lagging node still has the old log and must not count as a member of the new
 * group.
 */
export type GroupAddress = string

/** `topicId`: hex; empty for the metadata group. */
export function groupAddress(group: GroupName, topicId: string): GroupAddress {
  return topicId === '' ? group : `${group}@${topicId.slice(0, 16)}`
}

/** Identifies a group in evidence. It has the whole id, because an engine's ids may differ only at the end. */
export function groupKey(group: GroupName, topicId: string): string {
  return topicId === '' ? group : `${group}@${topicId}`
}

export function splitGroupName(group: GroupName): {topic: string; partition: number} {
  const slash = group.lastIndexOf('/')
  return {topic: group.slice(0, slash), partition: Number(group.slice(slash + 1))}
}

/** Kafka's rule for topic names. The name becomes part of a path, so check it before anything else. */
export function isTopicName(name: string): boolean {
  return /^[A-Za-z0-9._-]{1,249}$/.test(name) && name !== '.' && name !== '..'
}

/**
 * A topic's directory in `wal`, normally its name. Many file systems ignore case, so a topic whose name differed from
 * another's only in case at creation also gets a part of its id. `~` is illegal in topic names.
 */
export function topicFolder({name, id, apart}: {name: string; id: string; apart?: boolean}): string {
  return apart ? `${name}~${id.slice(0, 5)}` : name
}

/** The topic's name, given its folder. */
export function topicInFolder(folder: string): string {
  return folder.replace(/~[0-9a-f]{5}$/, '')
}
