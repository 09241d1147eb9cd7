// A run with a mix: a few clients change shared keys, and each node has a watcher and several subscribers.
import {oneOf} from '../../../base/random.ts'
import {ensureBucket} from '../../calls/ensure-bucket.ts'
import type {Context} from '../keys.ts'
import {watchNode} from '../node-watcher.ts'
import {makeCalls} from './caller.ts'
import {Operations} from './operations.ts'
import {firstChange, SharedKeys} from './shared-keys.ts'
import {subscribe} from './subscriber.ts'

const CLIENT_COUNTS = [1, 2, 4, 8]
/** The average pause of a single client. Several pause longer, so that all make about 200 calls a second. */
const PAUSES_MS = [1, 3, 6]
const STREAM_LIVES_MS = [400, 2_500, 8_000]

export async function setupMixed(context: Context): Promise<void> {
  const {mix, prefix: bucket, process} = context
  await ensureBucket(context)
  await process('admin').call('write', {bucket, change: firstChange(bucket)})
  if (mix?.setPermission) await process('admin').retry('setAuthentication', {bucket, isOn: true})
}

export async function generateMixed(context: Context): Promise<void> {
  const {brokers, prefix: bucket, random} = context
  const shared = new SharedKeys(context)
  const operations = new Operations(context, shared)
  const length = oneOf(random, CLIENT_COUNTS)
  const pauseMs = length * oneOf(random, PAUSES_MS)
  await Promise.all([
    ...Array.from({length}, (_, n) => makeCalls(context, operations, `client-${n + 1}`, pauseMs)),
    ...brokers().flatMap(node => [
      watchNode(context, shared.recentPuts, node, `${bucket}.`),
      ...STREAM_LIVES_MS.map(lifeMs => subscribe(context, shared, node, lifeMs)),
    ]),
  ])
}
