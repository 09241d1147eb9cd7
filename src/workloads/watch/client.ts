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
  /** Names the subscription. A client needs only the one that was named last, and the others of its `stream`. */
  watcher: string
  /** Subscriptions with the same name here share one stream of the connection. A client may ignore this. */
  stream?: string
  /** Selects the keys. It ends with a dot. */
  prefix: string
  /** A new subscription begins after this revision. */
  after: number
  /** `periodic`: accept the store's own progress notices. `now`: also ask for one. A client may ignore this. */
  progress?: 'periodic' | 'now'
  /** Read little until the next call, so that the store has to hold events back. A client may ignore this. */
  isSlow?: boolean
  /** For the check: the cluster is healed, and events have been due for two failover timeouts. */
  isOverdue?: boolean
}

/** The store says that a subscription has received all of its events up to this revision. */
export interface ProgressNotice {
  revision: number
  /** How many of the events of the same result arrived before it. */
  afterEvents: number
}

/** A key-value store that keeps its history, and streams it to subscribers. Each method makes one attempt. */
export interface WatchClient extends WorkloadClient {
  /** Creates a bucket, if the store has them. Succeeds if it exists. */
  create?: Method<{bucket: string; replicas: number}>
  /** Creates a copy of the bucket that follows it with any delay, and has the same revisions. Succeeds if it exists. */
  createMirror?: Method<{bucket: string; mirror: string; replicas: number}>
  /**
   * `lease`: from `grantLease`. `asUser`: write as the user of `setPermission`. The deletion of a key that does not
   * exist may return the current revision.
   */
  write: Method<{bucket: string; change: KeyChange; lease?: string; asUser?: boolean}, Committed>
  /**
   * Makes all changes or none. `readAt`: also read the first key at this revision, and return `{rejected}` if the store
   * refuses the transaction for that. A client may ignore it.
   */
  transact?: Method<{bucket: string; changes: KeyChange[]; readAt?: number}, Committed>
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
  watch: Method<WatchRequest, {events: WatchEvent[]; notices?: ProgressNotice[]} | {oldest: number}>
  /**
   * Reads the keys that begin with `prefix` as of one revision: `at`, or else the latest that the client's node has.
   * Return `{rejected}` if the node does not have `at`.
   */
  read?: Method<{bucket: string; prefix: string; at?: number}, {revision: number; entries: KeyChange[]}>
  /** Discards the history before the write that has this revision. */
  compact?: Method<{bucket: string; revision: number}>
  /** Makes the client's only node rewrite its files. */
  defragment?: Method<{bucket: string}>
  /**
   * Turns authentication on, with a user who may write no key yet, or off. It may be repeated. All calls without
   * `asUser`, also those of the engine's other clients, must keep working.
   */
  setAuthentication?: Method<{bucket: string; isOn: boolean}>
  /** Grants or revokes that user's permission to write a key. */
  setPermission?: Method<{bucket: string; key: string; isGranted: boolean}>
}
