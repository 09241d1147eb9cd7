// Opens one stream after another on a node. Each draws its subscriptions, and how it is read.
import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import type {WatchRequest} from './client.ts'
import {uses} from './features.ts'
import type {Context} from './keys.ts'
import type {SharedKeys} from './shared-keys.ts'
import {nextRequest} from './subscription.ts'

const POLL_MS_MAX = 250
const POLLS_PER_STREAM_MIN = 6
const SUBSCRIPTIONS_PER_STREAM = [2, 4, 8]
/** A slow reader is slow for this share of its stream's life, and then catches up. */
const SLOW_SHARE = 0.6
const SLOW_POLLS = [2, 4, 16]

/** A stream lasts between half of `lifeMs` and all of it. */
export async function subscribe(context: Context, shared: SharedKeys, node: NodeId, lifeMs: number): Promise<void> {
  const {brokers, random, signal} = context
  const name = `subscriber-n${node}-${lifeMs}ms`
  for (let number = 1; !signal.aborted && brokers().includes(node); number++)
    await readStream(context, shared, {node, name, stream: `${name}-${number}`}, lifeMs - random.below(lifeMs / 2))
}

async function readStream(
  context: Context,
  shared: SharedKeys,
  {node, name, stream}: {node: NodeId; name: string; stream: string},
  lifeMs: number,
): Promise<void> {
  const {now, pause, prefix: bucket, process, random, signal} = context
  const client = process(name, {node})
  const size = uses(context, 'sharedStream') ? oneOf(random, SUBSCRIPTIONS_PER_STREAM) : 1
  const hasProgress = uses(context, 'progress')
  const slowMs = uses(context, 'slowReader') ? SLOW_SHARE * lifeMs : 0
  const slowPollMs = slowMs / oneOf(random, SLOW_POLLS)
  const pollMs = Math.min(POLL_MS_MAX, lifeMs / POLLS_PER_STREAM_MIN)
  const requests: WatchRequest[] = []
  for (const beganMs = now(); now() - beganMs < lifeMs && !signal.aborted; ) {
    const isSlow = now() - beganMs < slowMs || undefined
    // The others join a stream that is in use.
    for (let added = 1 + random.below(size); added > 0 && requests.length < size; added--) {
      const watcher = `${stream}.${requests.length + 1}`
      requests.push({bucket, watcher, stream, prefix: shared.prefix(), after: start(context, shared) - 1})
    }
    for (const [at, request] of requests.entries()) {
      const asks = at === size - 1 && random.below(2) === 0
      const progress = hasProgress ? (asks ? 'now' : 'periodic') : undefined
      const call = await client.call('watch', {...request, progress, isSlow})
      requests[at] = nextRequest(call)
      if (call.result !== 'ok' || signal.aborted) break
    }
    await pause(isSlow ? slowPollMs : pollMs)
  }
}

function start(context: Context, shared: SharedKeys): number {
  const starts = [
    ...(uses(context, 'pastStart') ? [shared.pastRevision()] : []),
    ...(uses(context, 'futureStart') ? [shared.futureRevision() + 1] : []),
  ]
  return starts.length > 0 ? oneOf(context.random, starts) : shared.newest + 1
}
