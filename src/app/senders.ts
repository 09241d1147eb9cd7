import {setMaxListeners} from 'node:events'
import {setTimeout as pause} from 'node:timers/promises'
import {messageOf, systemCode} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {KafkaCluster} from '../protocol/client/metadata.ts'
import {Producer} from '../protocol/client/producer.ts'
import {type Input, partitionName} from './checks/evidence.ts'
import type {AppFunctions} from './config.ts'
import {httpRequest, isUrl} from './http.ts'
import {fill} from './placeholders.ts'
import type {Content} from './serde/serde.ts'
import type {InstanceValues, Service} from './service.ts'
import {runShell} from './shell.ts'
import {type AppSpec, REQUEST_MS} from './spec.ts'
import {KEYS, type Rendered} from './templates.ts'

/** All brokers may be down for a while. */
const DELIVERY_MS = 180_000
const FEED_TIMEOUT_MS = 20_000
const FEED_BACKOFF_MS = 100

export interface Prepared {
  input: Input
  rendered: Rendered
  record: Content
}

export type Delivery = {result: 'ok'; offset?: number} | {result: 'fail' | 'info'; error: string}

/** Delivers inputs. All inputs of a batch belong to one queue, which has one batch in flight at a time. */
export interface Sender {
  readonly batchMax: number
  queueOf(input: Input): string
  send(batch: readonly Prepared[]): Promise<Delivery>
}

export function topicSender(cluster: KafkaCluster, outageMs = 0): Sender {
  const options = {acks: -1, idempotent: true, requestMs: REQUEST_MS, deliveryMs: DELIVERY_MS + outageMs} as const
  let producer = new Producer(cluster, options)
  return {
    batchMax: 200,
    queueOf: partitionName,
    send(batch) {
      // After an indeterminate send, its next sequence number is unknown.
      if (producer.spent) producer = new Producer(cluster, options)
      const {topic, partition} = batch[0].input
      return producer.sendAll(
        topic,
        partition,
        batch.map(({input, record}) => ({...record, timestamp: input.timestamp})),
      )
    },
  }
}

export interface FeedOptions {
  spec: Pick<AppSpec, 'feed' | 'cwd' | 'env' | 'instances'>
  functions: AppFunctions
  service: Pick<Service, 'values'>
  signal: AbortSignal
}

/** Feeds each input once, by a function, a URL or a command. A key always goes to the same instance. */
export function feedSender(o: FeedOptions): Sender {
  // Each input in flight listens for the end of the session.
  setMaxListeners(0, o.signal)
  const timeouts = new Timeouts()
  const isCommand = o.spec.feed !== undefined && !isUrl(o.spec.feed)
  return {
    batchMax: 1,
    // Many processes at once would take the CPUs from the service.
    queueOf: isCommand ? partitionName : queuesByKey(),
    async send([{input, rendered}]) {
      const to = [...o.service.values.values()][input.partition % o.spec.instances]
      input.instance = to.instance
      const timeout = new AbortController()
      const abort = (): void => timeout.abort(new Error('timed out'))
      const late = new Promise((_, reject) =>
        timeout.signal.addEventListener('abort', () => reject(timeout.signal.reason)),
      )
      timeouts.start(abort)
      o.signal.addEventListener('abort', abort)
      try {
        await Promise.race([feed(rendered, to, {...o, signal: timeout.signal}), late])
        timeouts.restartAfter(abort)
        return {result: 'ok'}
      } catch (error) {
        await pause(FEED_BACKOFF_MS)
        const isRefused = error instanceof Error && systemCode(error.cause) === 'ECONNREFUSED'
        return {result: isRefused ? 'fail' : 'info', error: messageOf(error)}
      } finally {
        timeouts.cancel(abort)
        o.signal.removeEventListener('abort', abort)
      }
    },
  }
}

/** Spreads the keys evenly over `KEYS` queues. */
function queuesByKey(): Sender['queueOf'] {
  const queues = new Map<string, number>()
  return ({key, number}) => {
    if (key && !queues.has(key)) queues.set(key, queues.size)
    return String((queues.get(key) ?? number) % KEYS)
  }
}

/** The timeouts of the inputs in flight, oldest first. */
class Timeouts {
  readonly #cancels = new Map<() => void, () => void>()

  start(abort: () => void): void {
    this.#cancels.get(abort)?.()
    this.#cancels.set(abort, timeoutClock.after(FEED_TIMEOUT_MS, abort))
  }

  /** An endpoint that takes one request at a time has not begun with the later ones yet. */
  restartAfter(abort: () => void): void {
    const all = [...this.#cancels.keys()]
    for (const later of all.slice(all.indexOf(abort) + 1)) this.start(later)
  }

  cancel(abort: () => void): void {
    this.#cancels.get(abort)?.()
    this.#cancels.delete(abort)
  }
}

async function feed(rendered: Rendered, to: InstanceValues, {spec, functions, signal}: FeedOptions): Promise<unknown> {
  const {topic, key, value, headers} = rendered
  if (spec.feed === undefined) return functions.feed?.({topic, key, value, headers}, {...to, signal})
  const placeholders = {...rendered.placeholders, ...to}
  if (!isUrl(spec.feed)) {
    const env = {...spec.env, CHRONIK_KEY: key, CHRONIK_VALUE: value}
    return runShell(spec.feed, {cwd: spec.cwd, env, placeholders, input: `${value}\n`, signal})
  }
  const type = /^\s*[[{]/.test(value) ? 'application/json' : 'text/plain; charset=utf-8'
  const {status, text} = await httpRequest(
    fill(spec.feed, placeholders),
    value,
    {'content-type': type, ...headers},
    signal,
  )
  if (status >= 300) throw new Error(`HTTP ${status}: ${text.slice(0, 200)}`)
  return undefined
}
