import type {Method, WorkloadClient} from '../calls/definition.ts'

export interface KeyChange {
  /** Letters, digits, `-` and `.`. It begins with the name of its bucket and a dot. */
  key: string
  /** Without padding. `null`: the key is deleted. */
  value: string | null
  /** The length of the stored value, which is padded with spaces. 0 for a deletion. */
  bytes: number
}

export interface WatchEvent extends KeyChange {
  revision: number
}

/**
 * Revisions are positive, and grow with each write to a bucket. The changes of one write either share its revision, or
 * have consecutive ones that end with it.
 */
export interface Committed {
  revision: number
}

export interface WatchRequest {
  bucket: string
  /** Subscribe to this copy of the bucket, from `createMirror`. */
  mirror?: string
  /** Names the subscription. A client needs only the one that was named last. */
  watcher: string
  /** Selects the keys. It ends with a dot. */
  prefix: string
  /** A new subscription begins after this revision. */
  after: number
  /** For the check: the cluster is healed, and events have been due for two failover timeouts. */
  isOverdue?: boolean
}

/** A key-value store that keeps its history, and streams it to subscribers. Each method makes one attempt. */
export interface WatchClient extends WorkloadClient {
  /** Creates a bucket, if the store has them. Succeeds if it exists. */
  create?: Method<{bucket: string; replicas: number}>
  /** Creates a copy of the bucket that follows it with any delay, and has the same revisions. Succeeds if it exists. */
  createMirror?: Method<{bucket: string; mirror: string; replicas: number}>
  /** `lease`: from `grantLease`. */
  write: Method<{bucket: string; change: KeyChange; lease?: string}, Committed>
  /** Makes all changes or none. */
  transact?: Method<{bucket: string; changes: KeyChange[]}, Committed>
  /** Atomically deletes the keys that begin with `prefix`. Each deletion is an event. */
  deleteRange?: Method<{bucket: string; prefix: string}, Committed>
  /** The lease must not expire during the run. */
  grantLease?: Method<{bucket: string}, {lease: string}>
  /** Atomically deletes the keys that were written with it. Returns `{}` if there is no such lease. */
  revokeLease?: Method<{bucket: string; lease: string}, Partial<Committed>>
  /**
   * Returns the events that have arrived, perhaps none, without waiting long. The subscription stays open between
   * calls. Throw if it breaks. If compaction has ended it, return `oldest`: the first revision of the oldest write
   * that is left.
   */
  watch: Method<WatchRequest, {events: WatchEvent[]} | {oldest: number}>
  /**
   * Reads the keys that begin with `prefix` as of one revision: `at`, or else the latest that the client's node has.
   * Return `{rejected}` if the node does not have `at`.
   */
  read?: Method<{bucket: string; prefix: string; at?: number}, {revision: number; entries: KeyChange[]}>
  /** Discards the history before the write that has this revision. */
  compact?: Method<{bucket: string; revision: number}>
  /** Makes the client's only node rewrite its files. */
  defragment?: Method<{bucket: string}>
}
