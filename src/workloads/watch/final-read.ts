// Revokes leases, writes the marker, and has each node deliver its history up to that.

import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {ensureBucket} from '../calls/ensure-bucket.ts'
import {mirrorOf} from './bucket.ts'
import type {WatchRequest} from './client.ts'
import {type Context, LANES, lanePrefix, markerChange} from './keys.ts'
import {catchUp, POLL_MS, resume} from './node-watcher.ts'
import {StoreHistory} from './store-history.ts'
import {nextRequest} from './subscription.ts'

const REVOCATIONS_MAX = 8
/** A mirror may lag for any time, so it is read only while it keeps delivering. */
const MIRROR_IDLE_MS = 300

export async function finalRead(context: Context): Promise<void> {
  const {prefix: bucket, process} = context
  if (!(await ensureBucket(context))) return
  const groups = [...new StoreHistory(context.calls).groups.values()]
  const leases = groups.flatMap(group => (group.isInDoubt ? [] : (group.lease ?? [])))
  for (const lease of leases.slice(-REVOCATIONS_MAX))
    if ((await process('final').retry('revokeLease', {bucket, lease})).result !== 'ok') return
  const {value: marker} = await process('final').retry('write', {bucket, change: markerChange(bucket)})
  if (!marker) return
  const nodes = context.brokers().filter(context.isUp)
  const end = marker.revision
  await Promise.all([
    ...nodes.flatMap(node => [resume(context, node, {revision: end}), replay(context, node, end)]),
    replayMirror(context, end),
  ])
}

async function replayMirror(context: Context, end: number): Promise<void> {
  const {calls, prefix: bucket, now, pause, process, signal} = context
  const mirror = mirrorOf(context)
  if (mirror === undefined) return
  let request: WatchRequest = {bucket, mirror, watcher: `replay-mirror-${calls.length}`, prefix: `${bucket}.`, after: 0}
  const client = process(request.watcher)
  for (let sinceMs: number | undefined; request.after < end && !signal.aborted; await pause(POLL_MS)) {
    const call = await client.call('watch', request)
    const next = nextRequest(call)
    if (sinceMs === undefined || next.after > request.after) sinceMs = now()
    if (call.result !== 'ok' || timeoutClock.countedSince(sinceMs) >= MIRROR_IDLE_MS) return
    request = next
  }
}

async function replay(context: Context, node: NodeId, end: number): Promise<void> {
  const {calls, prefix: bucket, process} = context
  const watcher = `replay-n${node}-${calls.length}`
  if (!(await catchUp(context, node, {bucket, watcher, prefix: `${bucket}.`, after: 0}, {revision: end}))) return
  for (const lane of LANES) {
    const request = {bucket, prefix: lanePrefix(bucket, lane)}
    const {result} = await process('final', {node}).retry('read', request, ({revision}) => revision >= end)
    if (result !== 'ok') return
  }
}
