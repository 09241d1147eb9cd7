import type {CallOf} from '../calls/definition.ts'
import type {WatchClient, WatchEvent, WatchRequest} from './client.ts'
import type {Context} from './keys.ts'

export type Watch = CallOf<WatchClient, 'watch'>

export function eventsOf({value}: Watch): WatchEvent[] {
  return value && 'events' in value ? value.events : []
}

/** The request that continues after this call. */
export function nextRequest({request: {isOverdue: _, ...request}, value}: Watch): WatchRequest {
  if (!value) return request
  const reached = 'oldest' in value ? value.oldest - 1 : (value.events.at(-1)?.revision ?? 0)
  return {...request, after: Math.max(request.after, reached)}
}

/** In failover timeouts: how long a watcher may wait for an event that is due. */
const CATCH_UP_FAILOVERS = 2

export function patienceMs({failoverTimeoutMs}: Context): number {
  return CATCH_UP_FAILOVERS * failoverTimeoutMs
}
