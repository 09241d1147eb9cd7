/**
 * Numbers that must not be mixed up. A plain number can be given where one of these is asked for,
 * but a `Term` is never accepted as an `Index`: the compiler tells them apart by their flavour.
 */
type Flavoured<T, F extends string> = T & {readonly __flavour?: F}

/** Raft term, 0 (before any election) to 2^53 - 1. Kafka's leader epoch of a partition is the same number. */
export type Term = Flavoured<number, 'Term'>
/** Raft log index, 1-based; 0 means "none". */
export type Index = Flavoured<number, 'Index'>
/** Kafka record offset in a partition, 0-based. Not a Raft index: no-ops and configuration changes take no offset. */
export type Offset = Flavoured<number, 'Offset'>
/** A member of a cluster, 1 to 2^31 - 1; 0 means "none" (no vote, no leader). */
export type NodeId = Flavoured<number, 'NodeId'>
/** `topic/partition`, such as `__raft_metadata/0`: the name of one Raft group. */
export type GroupName = Flavoured<string, 'GroupName'>

export const METADATA_TOPIC = '__raft_metadata'
export const METADATA_GROUP: GroupName = '__raft_metadata/0'
export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTIONS_TOPIC = '__transaction_state'
/** Of one topic. */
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
 * The name by which nodes call a group among each other; for a partition also the first 16 hex digits of its topic's
 * id. When a topic is deleted and created again, a node that lags behind still has the old log, and must not count as a
 * member of the new group.
 */
export type GroupAddress = string

/** `topicId`: hex; empty for the metadata group. */
export function groupAddress(group: GroupName, topicId: string): GroupAddress {
  return topicId === '' ? group : `${group}@${topicId.slice(0, 16)}`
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
 * The folder of a topic in `wal`: its name. A topic whose name differed from another's in case alone when it was
 * created also has a part of its id there, because many disks ignore case. `~` is in no topic's name.
 */
export function topicFolder({name, id, apart}: {name: string; id: string; apart?: boolean}): string {
  return apart ? `${name}~${id.slice(0, 5)}` : name
}

/** The topic's name, given its folder. */
export function topicInFolder(folder: string): string {
  return folder.replace(/~[0-9a-f]{5}$/, '')
}
