// The mirror of the workload's bucket, and its watchers.
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {WatchRequest} from './client.ts'
import type {Context} from './keys.ts'
import {POLL_MS, WATCH_EVERY_MS} from './node-watcher.ts'
import {nextRequest} from './subscription.ts'

/** A mirror may lag for any time, so the final read follows it only while it keeps delivering. */
const IDLE_MS = 300

export async function createMirror({prefix: bucket, process, replicas}: Context): Promise<void> {
  await process('admin').retry('createMirror', {bucket, mirror: `${bucket}-mirror`, replicas})
}

export async function watchMirror(context: Context): Promise<void> {
  const {pause, process, signal} = context
  let request = firstRequest(context, 'mirror-watcher')
  for (; request && !signal.aborted; await pause(WATCH_EVERY_MS))
    request = nextRequest(await process(request.watcher).call('watch', request))
}

export async function replayMirror(context: Context, end: number): Promise<void> {
  const {calls, now, pause, process, signal} = context
  let request = firstRequest(context, `replay-mirror-${calls.length}`)
  for (let sinceMs: number | undefined; request && request.after < end && !signal.aborted; await pause(POLL_MS)) {
    const call = await process(request.watcher).call('watch', request)
    const next = nextRequest(call)
    if (sinceMs === undefined || next.after > request.after) sinceMs = now()
    if (call.result !== 'ok' || timeoutClock.countedSince(sinceMs) >= IDLE_MS) return
    request = next
  }
}

/** Undefined unless the creation of a mirror was acknowledged. */
function firstRequest({calls, prefix: bucket}: Context, watcher: string): WatchRequest | undefined {
  const creation = calls.filter(call => call.f === 'createMirror').find(call => call.result === 'ok')
  return creation && {bucket, mirror: creation.request.mirror, watcher, prefix: `${bucket}.`, after: 0}
}
