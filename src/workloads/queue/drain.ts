import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {QueueHistory} from './queue-history.ts'
import type {Context, Queue} from './queues.ts'

const BATCH = 100
const POLL_MS = 100

/**
 * Receives and acknowledges until the queue is empty and has delivered all that it must. Gives up once it has
 * responded for a failover timeout without a new message.
 */
export async function drain(context: Context, queue: Queue): Promise<void> {
  const {name} = queue
  const consumer = context.process(`${name} final`)
  // Its delivery shows that the queue works, even if nothing else is outstanding.
  if ((await consumer.retry('publish', {queue: name, value: `${name}.final`})).result !== 'ok') return
  const seen = new Set<string>()
  let waitedMs = 0
  while (waitedMs < queue.redeliveryMs + context.failoverTimeoutMs && !context.signal.aborted) {
    const received = await consumer.retry('receive', {queue: name, max: BATCH})
    if (received.result !== 'ok') return
    const {invokedAtMs, value: deliveries} = received
    const before = seen.size
    for (const {value} of deliveries) seen.add(value)
    if (deliveries.length > 0) await consumer.call('acknowledge', {queue: name, deliveries, confirm: true})
    else {
      const status = await consumer.retry('status', {queue: name})
      if (status.result !== 'ok' && !status.unsupported) return
      if (!status.value?.backlog && new QueueHistory(queue, context.calls).outstanding().length === 0) return
    }
    if (seen.size > before) waitedMs = 0
    else {
      await context.pause(POLL_MS)
      waitedMs += timeoutClock.countedSince(invokedAtMs)
    }
  }
}
