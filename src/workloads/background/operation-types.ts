/**
 * The operations of the background workload: writing a single record, writing a large batch, deleting records,
 * committing a group offset, creating a topic, adding a partition, and deleting a topic.
 */
export const OPERATION_TYPES = ['record', 'batch', 'log-start', 'offset', 'topic', 'partition', 'deletion'] as const

export type OperationType = (typeof OPERATION_TYPES)[number]
