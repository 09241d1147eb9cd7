// Revokes leases, writes the marker, and has each node deliver its history and its keys up to that.
import type {NodeId} from '../../base/ids.ts'
import {ensureBucket} from '../calls/ensure-bucket.ts'
import {type Context, markerChange, markerOf} from './keys.ts'
import {replayMirror} from './mirror.ts'
import {catchUp, type End, resume} from './node-watcher.ts'

const REVOCATIONS_MAX = 8

export async function finalRead(context: Context): Promise<void> {
  const {brokers, calls, isUp, prefix: bucket, process} = context
  if (!(await ensureBucket(context))) return
  for (const lease of remainingLeases(context).slice(-REVOCATIONS_MAX))
    if ((await process('final').retry('revokeLease', {bucket, lease})).result !== 'ok') return
  const {value: marker} = await process('final').retry('write', {bucket, change: markerChange(bucket)})
  if (!marker) return
  // A node that has diverged may have the marker at a lower revision, and never reach this one.
  const end = {revision: marker.revision, key: markerOf(bucket)}
  const nodes = brokers().filter(isUp)
  await Promise.all([
    ...nodes.flatMap(node => [resume(context, node, end), readNode(context, node, end)]),
    replayMirror(context, end.revision),
  ])
  if (calls.some(call => call.f === 'setAuthentication' && !call.unsupported))
    await process('final').call('setAuthentication', {bucket, isOn: false})
}

/** Those that were granted, and whose revocation was not acknowledged. */
function remainingLeases({calls}: Context): string[] {
  const revoked = new Set(calls.flatMap(({f, request, value}) => (f === 'revokeLease' && value ? request.lease : [])))
  return calls.flatMap(({f, value}) => (f === 'grantLease' && value && !revoked.has(value.lease) ? value.lease : []))
}

async function readNode(context: Context, node: NodeId, end: End): Promise<void> {
  const {calls, prefix: bucket, process} = context
  const all = {bucket, prefix: `${bucket}.`}
  if (!(await catchUp(context, node, {...all, watcher: `replay-n${node}-${calls.length}`, after: 0}, end))) return
  const reader = process('final', {node})
  const {result} = await reader.retry(
    'read',
    all,
    ({entries, revision}) => revision >= end.revision || entries.some(({key}) => key === end.key),
  )
  // Other writes may follow the marker, so only reads at its revision are certain to be comparable.
  if (result === 'ok') await reader.call('read', {...all, at: end.revision})
}
