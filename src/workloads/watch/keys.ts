// The calls of the workload, and the changes of keys that they make.
import {valueWords} from '../../checks/words.ts'
import type {CallOf, WorkloadContext} from '../calls/definition.ts'
import type {KeyChange, WatchClient} from './client.ts'

export type Context = WorkloadContext<WatchClient>
export type WatchCall = CallOf<WatchClient>
export type Write = CallOf<WatchClient, 'write' | 'transact' | 'deleteRange' | 'revokeLease'>
export type Read = CallOf<WatchClient, 'read'> & {result: 'ok'}

export function isWrite(call: WatchCall): call is Write {
  return call.f === 'write' || call.f === 'transact' || call.f === 'deleteRange' || call.f === 'revokeLease'
}

/** Those that its request names. */
export function changesOf({f, request}: Write): KeyChange[] {
  return f === 'write' ? [request.change] : f === 'transact' ? request.changes : []
}

/** 0 unless it was acknowledged with one. */
export function revisionOf(call: Write): number {
  return call.value?.revision ?? 0
}

export function deletionOf(key: string): KeyChange {
  return {key, value: null, bytes: 0}
}

/** The final read writes it, perhaps repeatedly. A watcher that has seen it has passed all acknowledged writes. */
export function markerOf(bucket: string): string {
  return `${bucket}.a.final.marker`
}

export function markerChange(bucket: string): KeyChange {
  return {key: markerOf(bucket), value: 'final', bytes: 'final'.length}
}

/** `the deletion of b.shared.x.k10`, `b.shared.x.k10 = v7 (120 bytes)` */
export function changeWords({key, value, bytes}: KeyChange): string {
  return value === null
    ? `the deletion of ${valueWords(key)}`
    : `${valueWords(key)} = ${valueWords(value)} (${bytes} bytes)`
}
