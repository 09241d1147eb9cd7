// Revokes leases, writes the marker, and has each node deliver its history up to that.

import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {ensureBucket} from '../calls/ensure-bucket.ts'
import {mirrorOf} from './bucket.ts'
import type {WatchRequest} from './client.ts'
import {type Context, LANES, lanePrefix, markerOf} from './keys.ts'
import {StoreHistory} from './store-history.ts'
import {nextRequest, patienceMs, type Watch} from './subscription.ts'

const REVOCATIONS_MAX = 8
const POLL_MS = 20
/** A mirror may lag for any time, so it is read only while it keeps delivering. */
const MIRROR_IDLE_MS = 300

export async function finalRead(context: Context): Promise<void> {
  const {prefix: bucket, process} = context
  if (!(await ensureBucket(context))) return
  const groups = [...new StoreHistory(context.calls).groups.values()]
  const leases = groups.flatMap(group => (group.isInDoubt ? [] : (group.lease ?? [])))
  for (const lease of leases.slice(-REVOCATIONS_MAX))
    if ((await process('final').retry('revokeLease', {bucket, lease})).result !== 'ok') return
  const change = {key: markerOf(bucket), value: 'final', bytes: 'final'.length}
  const {value: marker} = await process('final').retry('write', {bucket, change})
  if (!marker) return
  const nodes = context.brokers().filter(context.isUp)
  const end = marker.revision
  await Promise.all([
    ...nodes.flatMap(node => [resume(context, node, end), replay(context, node, end)]),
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

async function resume(context: Context, node: NodeId, end: number): Promise<void> {
  const last = context.calls.findLast((call): call is Watch => call.f === 'watch' && call.node === node && !call.final)
  if (last) await catchUp(context, node, nextRequest(last), end)
}

async function replay(context: Context, node: NodeId, end: number): Promise<void> {
  const {calls, prefix: bucket, process} = context
  const watcher = `replay-n${node}-${calls.length}`
  if (!(await catchUp(context, node, {bucket, watcher, prefix: `${bucket}.`, after: 0}, end))) return
  for (const lane of LANES) {
    const request = {bucket, prefix: lanePrefix(bucket, lane)}
    const {result} = await process('final', {node}).retry('read', request, ({revision}) => revision >= end)
    if (result !== 'ok') return
  }
}

/** False if the watcher has not reached the revision `end`. */
async function catchUp(context: Context, node: NodeId, first: WatchRequest, end: number): Promise<boolean> {
  const {isHealed, pause, process, signal} = context
  const client = process(first.watcher, {node})
  let [request, waitedMs, wasHealed] = [first, 0, true]
  while (request.after < end && !signal.aborted) {
    const isLast = waitedMs >= patienceMs(context)
    wasHealed &&= isHealed()
    const call = await (isLast && wasHealed
      ? client.call('watch', {...request, isOverdue: true})
      : client.retry('watch', request))
    const next = nextRequest(call)
    if (next.after > request.after) waitedMs = 0
    else if (isLast || call.result !== 'ok') return false
    else {
      await pause(POLL_MS)
      waitedMs += timeoutClock.countedSince(call.invokedAtMs)
    }
    request = next
  }
  return request.after >= end
}
