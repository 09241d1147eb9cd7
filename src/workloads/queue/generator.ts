// Each queue has a publisher, competing consumers, a subscriber, an operator, and a process that retries
// acknowledgements.
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {oneOf} from '../../base/random.ts'
import type {Process} from '../calls/definition.ts'
import {largeBytes} from '../large-records.ts'
import type {Delivery, QueueClient} from './client.ts'
import {type Context, type Queue, replaceQueue, UNACKNOWLEDGED_MAX} from './queues.ts'

const CONSUMERS = 3
const BATCH_SIZES = [1, 1, 2, 4, 16]
/** In each round, the publisher sends one message, and more while the backlog is below its target. */
const ROUND_MS = 400
const BURST_MAX = 12
const BACKLOG_TARGETS = [0, 40, 40, 40]
const ROUNDS_PER_TARGET = 12
const PROCESSING_MS_MAX = 500
const IDLE_MS_MAX = 1_000
const RECONNECT_MS = 200
/** One in so many batches takes longer than the redelivery timeout. */
const LATE_EVERY = 15
/** One in so many acknowledgements does not ask for a confirmation. */
const UNCONFIRMED_EVERY = 5
const RETRY_MS = 30
const NOTHING_TO_RETRY_MS = 150
const RETRIED_MAX = 20
const STATUS_MS = 1_000
const STATUSES_PER_TRANSFER = 20
const STATUSES_PER_CHANGE = 7
const PADDED_BYTES_MAX = 2_000
const PURGED_MESSAGES = 3
const PREFETCHED_MESSAGES = 2

type Outcome = 'acknowledge' | 'requeue' | 'discard' | 'abandon'
const OUTCOMES: readonly Outcome[] = [
  ...Array(10).fill('acknowledge'),
  'requeue',
  'requeue',
  'abandon',
  'abandon',
  'discard',
]

/** What the processes of one queue share. */
interface Shared {
  /** The confirmed values that no consumer has received. */
  undelivered: Set<string>
  /** The deliveries whose acknowledgement is to be retried. */
  unacknowledged: Delivery[]
}

export async function generate(context: Context, first: Queue): Promise<void> {
  const shared: Shared = {undelivered: new Set(), unacknowledged: []}
  const queue = (await purge(context, first)) ? first : await replaceQueue(context, first)
  if (!queue) return
  await Promise.all([
    publish(context, queue, shared),
    operate(context, queue),
    // The check could not count the delivery attempts of messages that a subscription has only prefetched.
    queue.deliveryLimit === undefined && subscribe(context, queue, shared),
    queue.receiptsArePortable && retryAcknowledgements(context, queue, shared),
    ...Array.from({length: CONSUMERS}, (_, number) => consume(context, queue, shared, number)),
  ])
}

/** False after an unknown outcome: the purge may still remove any later message. */
async function purge({process}: Context, {name: queue}: Queue): Promise<boolean> {
  const publisher = process(`${queue} publisher`)
  for (let n = 0; n < PURGED_MESSAGES; n++) await publisher.call('publish', {queue, value: `${queue}.first.${n}`})
  return (await publisher.call('purge', {queue})).result !== 'info'
}

async function publish(context: Context, {name: queue}: Queue, {undelivered}: Shared): Promise<void> {
  const publisher = context.process(`${queue} publisher`)
  const {pause, random, signal} = context
  for (let [round, target, sent] = [0, 0, 0]; !signal.aborted; round++) {
    if (round % ROUNDS_PER_TARGET === 0) target = oneOf(random, BACKLOG_TARGETS)
    const burst = Math.max(1, Math.min(BURST_MAX, target - undelivered.size))
    for (let n = 0; n < burst && !signal.aborted; n++) {
      const value = `${queue}.${round}.${n}`
      undelivered.add(value)
      const bytes = largeBytes(++sent, random) ?? (random.below(4) === 0 ? random.below(PADDED_BYTES_MAX) : undefined)
      if ((await publisher.call('publish', {queue, value, bytes})).result !== 'ok') undelivered.delete(value)
    }
    await pause(ROUND_MS)
  }
}

/** Keeps the queue's leader known, and sometimes replaces it or changes the queue's limit. */
async function operate(context: Context, {name: queue}: Queue): Promise<void> {
  const operator = context.process(`${queue} operator`)
  for (let n = 0; !context.signal.aborted; n++) {
    if (n % STATUSES_PER_CHANGE === 1)
      await operator.call('configure', {queue, unacknowledgedMax: oneOf(context.random, UNACKNOWLEDGED_MAX) + (n % 10)})
    if (n % STATUSES_PER_TRANSFER === 2) await operator.call('transferLeadership', {queue})
    if ((await operator.call('status', {queue})).unsupported) return
    await context.pause(STATUS_MS)
  }
}

async function consume(context: Context, queue: Queue, shared: Shared, number: number): Promise<void> {
  const {pause, random, signal} = context
  const consumer = context.process(`${queue.name} consumer-${number}`)
  while (!signal.aborted) {
    const {value: deliveries} = await consumer.call('receive', {queue: queue.name, max: oneOf(random, BATCH_SIZES)})
    if (deliveries?.length) {
      for (const {value} of deliveries) shared.undelivered.delete(value)
      await pause(random.below(PROCESSING_MS_MAX) + (random.below(LATE_EVERY) === 0 ? queue.redeliveryMs : 0))
      shared.unacknowledged.push(...(await reply(context, queue, consumer, deliveries)))
    }
    await pause(deliveries ? random.below(IDLE_MS_MAX) : RECONNECT_MS)
  }
}

/** It abandons no message, because that would stay with its subscription. */
async function subscribe(context: Context, queue: Queue, shared: Shared): Promise<void> {
  const {pause, process, random, signal} = context
  const subscriber = process(`${queue.name} subscriber`)
  const outcomes = OUTCOMES.filter(outcome => outcome !== 'abandon')
  for (; !signal.aborted; await pause(RECONNECT_MS + random.below(PROCESSING_MS_MAX))) {
    const call = await subscriber.call('listen', {queue: queue.name, max: PREFETCHED_MESSAGES})
    if (call.unsupported) return
    for (const {value} of call.value ?? []) shared.undelivered.delete(value)
    shared.unacknowledged.push(...(await reply(context, queue, subscriber, call.value ?? [], outcomes)))
  }
}

/** Draws an outcome for each delivery, and reports it. Returns those whose acknowledgement can be retried. */
async function reply(
  {random, signal}: Context,
  {name: queue, receiptsArePortable}: Queue,
  consumer: Process<QueueClient>,
  received: readonly Delivery[],
  choices = OUTCOMES,
): Promise<Delivery[]> {
  const outcomes = received.map(() => oneOf(random, choices))
  for (const outcome of ['requeue', 'discard', 'acknowledge'] as const) {
    const deliveries = received.filter((_, n) => outcomes[n] === outcome)
    if (deliveries.length === 0 || signal.aborted) continue
    const {result} = await (outcome === 'acknowledge'
      ? consumer.call('acknowledge', {queue, deliveries, confirm: random.below(UNCONFIRMED_EVERY) > 0})
      : consumer.call('reject', {queue, deliveries, requeue: outcome === 'requeue'}))
    if (result === 'ok') continue
    // The client has been replaced.
    if (!receiptsArePortable) break
    if (outcome === 'acknowledge') return deliveries
  }
  return []
}

/** Sends acknowledgements again through other brokers, so that they reach a leader that did not make the delivery. */
async function retryAcknowledgements(context: Context, {name: queue}: Queue, {unacknowledged}: Shared): Promise<void> {
  const retrier = context.process(`${queue} retrier`)
  let deliveries: Delivery[] = []
  let timeout = timeoutClock.start(0)
  for (; !context.signal.aborted; await context.pause(deliveries.length > 0 ? RETRY_MS : NOTHING_TO_RETRY_MS)) {
    if (unacknowledged.length > 0) timeout = timeoutClock.start(context.failoverTimeoutMs)
    const byValue = new Map([...deliveries, ...unacknowledged.splice(0)].map(delivery => [delivery.value, delivery]))
    deliveries = [...byValue.values()].slice(-RETRIED_MAX)
    if (deliveries.length === 0) continue
    const {result} = await retrier.call('acknowledge', {queue, deliveries, confirm: true})
    if (result === 'ok' || timeout.isOver) deliveries = []
  }
}
