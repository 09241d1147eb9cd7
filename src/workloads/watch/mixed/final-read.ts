// Writes the marker, and has each node deliver its history and its keys up to that.
import type {NodeId} from '../../../base/ids.ts'
import {ensureBucket} from '../../calls/ensure-bucket.ts'
import {type Context, markerChange, markerOf} from '../keys.ts'
import {catchUp, resume} from '../node-watcher.ts'

export async function finalReadMixed(context: Context): Promise<void> {
  const {brokers, calls, isUp, prefix: bucket, process} = context
  if (!(await ensureBucket(context))) return
  const {value: marker} = await process('final').retry('write', {bucket, change: markerChange(bucket)})
  if (!marker) return
  // A node that has diverged may have the marker at a lower revision, and never reach this one.
  const end = {revision: marker.revision, key: markerOf(bucket)}
  const nodes = brokers().filter(isUp)
  await Promise.all(nodes.flatMap(node => [resume(context, node, end), readNode(context, node, end)]))
  if (calls.some(call => call.f === 'setAuthentication' && !call.unsupported))
    await process('final').call('setAuthentication', {bucket, isOn: false})
}

async function readNode(context: Context, node: NodeId, end: {revision: number; key: string}): Promise<void> {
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
