// The watchers that follow one node, and note when its events are overdue.
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {WatchRequest} from './client.ts'
import type {Context} from './keys.ts'
import {eventsOf, nextRequest, patienceMs, type Watch} from './subscription.ts'

export const WATCH_EVERY_MS = 200
export const POLL_MS = 20

/** Where a watcher of the final read stops: at this revision, or at an event of this key. */
export interface End {
  revision: number
  key: string
}

/** Its subscription lasts until it breaks. The final read opens a new one, so only this can see one that is silent. */
export async function watchNode(context: Context, recentPuts: readonly number[], node: NodeId): Promise<void> {
  const {prefix: bucket, isHealed, isUp, now, pause, process, signal} = context
  let request: WatchRequest = {bucket, watcher: watcherOf(node), prefix: `${bucket}.`, after: 0}
  const client = process(request.watcher, {node})
  for (let sinceMs = now(); !signal.aborted; await pause(WATCH_EVERY_MS)) {
    const isDue = recentPuts.some(revision => revision > request.after)
    if (!isDue || !isHealed() || !isUp(node) || !context.brokers().includes(node)) sinceMs = now()
    const isOverdue = timeoutClock.leftOf(patienceMs(context), sinceMs) <= 0
    const askedAtMs = now()
    const call = await client.call('watch', isOverdue ? {...request, isOverdue} : request)
    // While the lab held the call back, a broken subscription could not be opened again.
    sinceMs += call.invokedAtMs - askedAtMs
    const next = nextRequest(call)
    if (isOverdue || call.result !== 'ok' || next.after > request.after) sinceMs = now()
    request = next
  }
}

/** Continues the subscription of `watchNode`. */
export async function resume(context: Context, node: NodeId, end: End): Promise<void> {
  const last = context.calls.findLast(
    (call): call is Watch => call.f === 'watch' && call.request.watcher === watcherOf(node) && !call.final,
  )
  if (last) await catchUp(context, node, nextRequest(last), end)
}

/** False if the watcher has not reached `end`. */
export async function catchUp(context: Context, node: NodeId, first: WatchRequest, end: End): Promise<boolean> {
  const {isHealed, pause, process, signal} = context
  const client = process(first.watcher, {node})
  let [request, waitedMs, wasHealed] = [first, 0, true]
  while (request.after < end.revision && !signal.aborted) {
    const isLast = waitedMs >= patienceMs(context)
    wasHealed &&= isHealed()
    const call = await (isLast && wasHealed
      ? client.call('watch', {...request, isOverdue: true})
      : client.retry('watch', request))
    if (eventsOf(call).some(({key}) => key === end.key)) return true
    const next = nextRequest(call)
    if (next.after > request.after) waitedMs = 0
    else if (isLast || call.result !== 'ok') return false
    else {
      await pause(POLL_MS)
      waitedMs += timeoutClock.countedSince(call.invokedAtMs)
    }
    request = next
  }
  return request.after >= end.revision
}

function watcherOf(node: NodeId): string {
  return `watcher-n${node}`
}
