// Sorts what the calls of `watch` have returned into subscriptions.
import type {WatchEvent} from './client.ts'
import {nextRequest, type Watch} from './subscription.ts'

export interface Delivery {
  call: Watch
  revision: number
  /** Absent: it is a progress notice. */
  event?: WatchEvent
  /** The revision after which the store was last asked to begin. A broken subscription is opened again. */
  openedAfter: number
}

/** What one watcher has received since it began, or since a compaction made it skip ahead. */
export interface Subscription {
  opening: Watch
  /** It begins after this revision. */
  after: number
  deliveries: Delivery[]
}

export function subscriptionsOf(watches: readonly Watch[]): Subscription[] {
  const all: Subscription[] = []
  const current = new Map<string, Subscription>()
  /** For each client, where its open subscriptions began. A call that fails ends all of them. */
  const clients = new Map<string, Map<string, number>>()
  for (const call of watches) {
    const {watcher, after} = call.request
    const client = `${call.process} ${call.node} ${call.final}`
    const open = clients.get(client) ?? new Map<string, number>()
    clients.set(client, open)
    if (!call.value) open.clear()
    else if ('oldest' in call.value) {
      open.delete(watcher)
      current.set(watcher, {opening: call, after: nextRequest(call).after, deliveries: []})
      all.push(current.get(watcher) as Subscription)
    } else {
      const subscription = current.get(watcher) ?? {opening: call, after, deliveries: []}
      if (!current.has(watcher)) all.push(subscription)
      current.set(watcher, subscription)
      const openedAfter = open.get(watcher) ?? after
      open.set(watcher, openedAfter)
      const {events, notices = []} = call.value
      const deliveries: Delivery[] = events.map(event => ({call, revision: event.revision, event, openedAfter}))
      for (const {revision, afterEvents} of notices.toReversed())
        deliveries.splice(afterEvents, 0, {call, revision, openedAfter})
      for (const delivery of deliveries) subscription.deliveries.push(delivery)
    }
  }
  return all
}
