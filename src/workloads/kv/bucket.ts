// The workload's bucket, and the names of its keys: `BUCKET.PAGE.NUMBER`. One `readReplica` reads one page.
import type {CallOf, WorkloadContext} from '../calls/definition.ts'
import type {KvClient} from './client.ts'

export type Context = WorkloadContext<KvClient>
export type KvCall = CallOf<KvClient>

export const KEYS_PER_PAGE = 500

export function hasStaleReads(calls: readonly KvCall[]): boolean {
  return calls.some(call => call.f === 'create' && call.value?.staleReads)
}

/** Whether the node of a final read says nothing about the replica that has served it. */
export function readsAnyReplica(calls: readonly KvCall[]): boolean {
  return calls.some(call => call.f === 'create' && call.value?.readsAnyReplica) && !supports(calls, 'readReplica')
}

/** False once a call has shown that the client lacks this method. */
export function supports(calls: readonly KvCall[], method: KvCall['f']): boolean {
  return !calls.some(call => call.f === method && call.unsupported)
}

/** Returns a source of keys that no earlier phase has used. */
export function newKeys({calls, prefix}: Context, series: string): () => string {
  let next = 0
  return () => `${prefix}.${series}${calls.length}-${Math.floor(next / KEYS_PER_PAGE)}.${next++}`
}

/** The prefix that the keys of its page share. */
export function pageOf(key: string): string {
  return key.slice(0, key.lastIndexOf('.') + 1)
}

/** The value of a key that is written once. No other key has it. */
export function onlyValueOf(key: string): string {
  return `v${key.slice(key.indexOf('.'))}`
}
