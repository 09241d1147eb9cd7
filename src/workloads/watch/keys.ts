// The names of keys: `BUCKET.LANE.GROUP.NAME`. Each lane has one writer, which changes one group at a time.
import type {CallOf, WorkloadContext} from '../calls/definition.ts'
import type {KeyChange, WatchClient} from './client.ts'

export type Context = WorkloadContext<WatchClient>
export type WatchCall = CallOf<WatchClient>

export const LANES = ['a', 'b', 'c'] as const

export function lanePrefix(bucket: string, lane: string = LANES[0]): string {
  return `${bucket}.${lane}.`
}

/** The prefix that the keys of its group share. */
export function groupOf(key: string): string {
  return key.slice(0, key.lastIndexOf('.') + 1)
}

/** The final read writes it, perhaps repeatedly. A watcher that has seen it has passed all acknowledged writes. */
export function markerOf(bucket: string): string {
  return `${lanePrefix(bucket)}final.marker`
}

export function markerChange(bucket: string): KeyChange {
  return {key: markerOf(bucket), value: 'final', bytes: 'final'.length}
}
