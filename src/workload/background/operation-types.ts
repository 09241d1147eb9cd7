/**
 * What a node acknowledges to somebody in the crowd: a single record, a large batch, a deletion of records, the offset
 * of a group, a new topic, a new partition, the deletion of a topic.
 */
export const DEEDS = ['record', 'batch', 'log-start', 'offset', 'topic', 'partition', 'deletion'] as const

export type Deed = (typeof DEEDS)[number]
