// What an adapter has said and shown about its store, and what the store therefore promises.
import type {Call, StoreKind} from './protocol.ts'

/** The parts of the workload that a store need not support: optional requests, and special uses of requests. */
export type Feature =
  | 'batch'
  | 'delete'
  | 'keys'
  | 'truncate'
  | 'compact'
  | 'vote'
  | 'snapshot'
  | 'maintain'
  | 'compaction of the whole log'
  | 'truncation of the whole log'
  | 'a term without a vote'
  | 'concurrent writers'
  | 'large values'

export interface Store {
  kind: StoreKind
  /** A write survives a power loss only after the next `sync`. */
  isBuffered: boolean
  /** An acknowledged write survives a kill. Unless the store `isBuffered`, it may never survive a power loss. */
  isInPageCache?: boolean
  /** `close` may discard the writes since the last `sync`. */
  closeDiscards?: boolean
  /** After an error, it may never respond again. */
  mayBlock?: boolean
  supports: ReadonlySet<Feature>
  valueBytesMax: number
}

/** A larger value counts as one of the `large values`. */
export const PLAIN_VALUE_BYTES = 200

export function without(store: Store, features: Iterable<Feature>): Store {
  const omitted = new Set(features)
  return {
    ...store,
    supports: new Set([...store.supports].filter(feature => !omitted.has(feature))),
    valueBytesMax: Math.min(store.valueBytesMax, omitted.has('large values') ? PLAIN_VALUE_BYTES : Infinity),
  }
}

export function survivesPowerLoss({isInPageCache, isBuffered}: Store): boolean {
  return !isInPageCache || isBuffered
}

/**
 * Says whether the success of this call obliges the store to keep its write, and the buffered writes before it. That
 * depends on the faults that have followed the call.
 */
export function commitsWrites(store: Store, {request: [name], followsError, precedesPowerLoss}: Call): boolean {
  if (name === 'open') return false
  if (name === 'sync' || !store.isBuffered) return true
  if (precedesPowerLoss) return false
  // In many libraries, a close has no way to report an error.
  if (name === 'close') return !store.closeDiscards && !followsError
  return store.isInPageCache === true
}
