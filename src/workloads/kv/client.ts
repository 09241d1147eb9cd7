import type {Method, WorkloadClient} from '../calls/definition.ts'

/**
 * Each key begins with the name of its bucket, so a store without buckets can ignore `bucket`. Keys and values consist
 * of letters, digits, `-` and `.`.
 */
export interface KvAddress {
  bucket: string
  key: string
}

/** What the store promises for one bucket. By default, every operation on a key is linearizable. */
export interface KvGuarantees {
  /** `get`, and a `compareAndSet` that returns false, may see any earlier value. */
  staleReads?: boolean
  /** Any replica may serve a `get`, whichever node the client has. A verdict then names no node's copy. */
  readsAnyReplica?: boolean
}

/**
 * A key-value store. `null` stands for an absent key. Some clients are given only one node: if that node does not
 * forward requests to the leader, return `{rejected}`.
 */
export interface KvClient extends WorkloadClient {
  /** Creates a bucket, if the store has them. Succeeds if it exists. */
  create?: Method<{bucket: string; replicas: number}, KvGuarantees>
  get: Method<KvAddress, string | null>
  /** As `get` for each of up to 128 keys, in their order. It makes the read of a whole bucket faster. */
  getMany?: Method<{bucket: string; keys: string[]}, Array<string | null>>
  /** One attempt. Succeeds once the store has acknowledged the write. */
  put: Method<KvAddress & {value: string}>
  /** Atomically writes `value` if the key has the value `expected`. Returns false only if it had another. */
  compareAndSet?: Method<KvAddress & {expected: string | null; value: string}, boolean>
  /** Also succeeds if the key is absent. */
  delete?: Method<KvAddress>
  /**
   * Reads the keys that begin with `prefix`, at most 500, from the copy of the client's only node. The copy may lag.
   * Returns their values by key, or null if the node has no replica of the bucket. `prefix` ends with a dot.
   */
  readReplica?: Method<{bucket: string; prefix: string}, Record<string, string> | null>
}
