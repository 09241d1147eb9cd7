// A few clients change shared keys, and each node has a watcher and subscribers.
import {ensureBucket} from '../calls/ensure-bucket.ts'
import {makeCalls} from './caller.ts'
import type {Context} from './keys.ts'
import {createMirror, watchMirror} from './mirror.ts'
import {watchNode} from './node-watcher.ts'
import {Operations} from './operations.ts'
import {profileOf} from './profile.ts'
import {firstChange, SharedKeys} from './shared-keys.ts'
import {subscribe} from './subscriber.ts'

/** It begins short, for a run of a few seconds, and doubles. Then most faults end before the next compaction. */
const MAINTENANCE_MS = {first: 500, max: 16_000}

export async function setup(context: Context): Promise<void> {
  const {mix, prefix: bucket, process} = context
  if ((await ensureBucket(context)) && !mix) await createMirror(context)
  await process('admin').call('write', {bucket, change: firstChange(bucket)})
  if (mix?.setPermission) await process('admin').retry('setAuthentication', {bucket, isOn: true})
}

export async function generate(context: Context): Promise<void> {
  const {brokers, mix} = context
  const profile = profileOf(context)
  const shared = new SharedKeys(context, profile)
  const operations = new Operations(context, shared, profile.writeWeight)
  await Promise.all([
    ...Array.from({length: profile.clients}, (_, n) =>
      makeCalls(context, operations, `client-${n + 1}`, profile.pauseMs),
    ),
    ...brokers().flatMap(node => [
      watchNode(context, shared.recentPuts, node),
      ...profile.streamLivesMs.map(lifeMs => subscribe(context, shared, node, lifeMs)),
    ]),
    watchMirror(context),
    !mix && maintain(context, shared),
  ])
}

async function maintain(context: Context, shared: SharedKeys): Promise<void> {
  const {brokers, pause, prefix: bucket, process, signal} = context
  for (let [turn, ms] = [0, MAINTENANCE_MS.first]; ; ms = Math.min(2 * ms, MAINTENANCE_MS.max)) {
    await pause(ms)
    if (signal.aborted) return
    const nodes = brokers()
    const operator = process('operator', {node: nodes[turn++ % nodes.length]})
    const compacted = await operator.call('compact', {bucket, revision: shared.revisionToCompact()})
    shared.note(compacted)
    const defragmented = await operator.call('defragment', {bucket})
    if (compacted.unsupported && defragmented.unsupported) return
  }
}
