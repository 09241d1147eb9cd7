import type {Method, WorkloadClient} from '../calls/definition.ts'

/** What a topic retains. The broker removes the oldest records beyond a limit. */
export interface RetentionLimits {
  maxBytes?: number
  maxRecords?: number
  maxAgeMs?: number
  /** Counts the records of each key separately. Log compaction has a limit of 1. */
  maxPerKey?: number
}

export interface Retention {
  /** The limits that the broker really applies, which may be fewer than were requested. */
  limits: RetentionLimits
  /**
   * True if every replica enforces the limits on size and count with each append. Otherwise a replica enforces the
   * limits at some later time.
   */
  isExact: boolean
}

export interface KeyedRecord {
  topic: string
  /** Letters and digits. */
  key: string
  /** `null`: a tombstone, which must be retained like any other record. */
  value: string | null
  /** Pad the value with spaces to this length. */
  bytes: number
  /** From `Date.now()`. */
  timestamp: number
}

export interface TopicContents {
  /** In order, and without padding. A tombstone has an empty value. */
  records: Array<{offset: number; value: string}>
  /** The offset after the last committed record, even if that record was removed. Determine `end` before `records`. */
  end: number
}

/** A log from which records can be removed. Each method makes one attempt. */
export interface RemovalClient extends WorkloadClient {
  /** Creates a topic with one partition, and with the limits that the broker supports. Succeeds if the topic exists. */
  create: Method<{topic: string; replicas: number; limits: RetentionLimits}, Retention>
  /** Replaces the limits, as in `create`. `isCompressed`: whether to compress what is stored from now on. */
  configure?: Method<{topic: string; limits: RetentionLimits; isCompressed: boolean}, Pick<Retention, 'limits'>>
  /**
   * The limits that the replica on the client's only node applies, or null if there is none. `end`: the offset after
   * the last record that this replica has applied.
   */
  readLimits?: Method<{topic: string}, (RetentionLimits & {end?: number}) | null>
  append: Method<KeyedRecord, {offset: number}>
  /** Reads the whole topic from its leader. */
  read: Method<{topic: string; timestamp: number}, TopicContents>
  /**
   * Reads from any replica, preferably that of the client's broker. `end` may be as low as the offset after the last of
   * `records`. `isOverdue` is for the check: the replica has had the time to catch up.
   */
  readReplica?: Method<{topic: string; timestamp: number; isOverdue?: boolean}, TopicContents>
  /** Removes the records below an offset, or all. Returns the new start of the log if the broker reports it. */
  purge?: Method<{topic: string; before?: number}, {start?: number}>
  /** Removes the records of one key: those below an offset, or all. */
  purgeKey?: Method<{topic: string; key: string; before?: number}>
  /** Removes all but the newest `count` records of the topic, or of one key. */
  keepLast?: Method<{topic: string; key?: string; count: number}>
  /** Deletes one record. With `erase`, the record is also overwritten on disk, if the broker can do that. */
  deleteRecord?: Method<{topic: string; offset: number; erase: boolean}>
  /** Appends a record that replaces all earlier records of its key, or of the topic. */
  rollup?: Method<KeyedRecord & {scope: 'key' | 'topic'}, {offset: number}>
}
