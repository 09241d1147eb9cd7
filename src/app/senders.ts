import {setTimeout as pause} from 'node:timers/promises'
import {messageOf, systemCode} from '../base/errors.ts'
import type {KafkaCluster} from '../client/metadata.ts'
import {Producer} from '../client/producer.ts'
import {given} from '../io/node/given-time.ts'
import type {Input} from '../judge/app/evidence.ts'
import type {AppFunctions} from './config.ts'
import {isUrl, post} from './http.ts'
import {fill} from './placeholders.ts'
import type {Content} from './serde/serde.ts'
import type {InstanceValues, Service} from './service.ts'
import {runShell} from './shell.ts'
import {type AppSpec, REQUEST_MS} from './spec.ts'
import type {Rendered} from './templates.ts'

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

/** Delivers inputs. All inputs of a batch belong to one partition, which has one batch in flight at a time. */
export interface Sender {
  readonly batchMax: number
  send(batch: readonly Prepared[]): Promise<Delivery>
}

export function topicSender(cluster: KafkaCluster, outageMs = 0): Sender {
  const options = {acks: -1, idempotent: true, requestMs: REQUEST_MS, deliveryMs: DELIVERY_MS + outageMs} as const
  let producer = new Producer(cluster, options)
  return {
    batchMax: 200,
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
  return {
    batchMax: 1,
    async send([{input, rendered}]) {
      const to = [...o.service.values.values()][input.partition % o.spec.instances]
      input.instance = to.instance
      const timeout = new AbortController()
      const abort = (): void => timeout.abort(new Error('timed out'))
      const late = new Promise((_, reject) =>
        timeout.signal.addEventListener('abort', () => reject(timeout.signal.reason)),
      )
      const cancel = given.after(FEED_TIMEOUT_MS, abort)
      o.signal.addEventListener('abort', abort)
      try {
        await Promise.race([feed(rendered, to, {...o, signal: timeout.signal}), late])
        return {result: 'ok'}
      } catch (error) {
        await pause(FEED_BACKOFF_MS)
        const isRefused = error instanceof Error && systemCode(error.cause) === 'ECONNREFUSED'
        return {result: isRefused ? 'fail' : 'info', error: messageOf(error)}
      } finally {
        cancel()
        o.signal.removeEventListener('abort', abort)
      }
    },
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
  const {status, text} = await post(fill(spec.feed, placeholders), value, {'content-type': type, ...headers}, signal)
  if (status >= 300) throw new Error(`HTTP ${status}: ${text.slice(0, 200)}`)
  return undefined
}
