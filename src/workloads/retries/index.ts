// Sends each message with the same id until it is acknowledged, and sometimes once more.
import * as z from 'zod/mini'
import type {ReadResult} from '../../base/contracts/log-client.ts'
import type {NodeId} from '../../base/ids.ts'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import type {RetriesClient} from './client.ts'
import {KAFKA_APIS, KafkaRetriesClient} from './kafka-client.ts'
import {checkRetries} from './model.ts'

type Context = WorkloadContext<RetriesClient>

/** For each topic. */
const WRITERS = 3
/** With several, a fault on any node is likely to hit a leader. */
const TOPICS = 3
const EVERY_MS = 300
const RETRY_MS = 50
const RESENDS_EVERY = 5
/** After so many rejections in a row, the broker may have lost the session. */
const REJECTIONS_MAX = 20

const offset = z.int().check(z.minimum(0))
const records = z.array(z.object({offset, value: z.string()}))

export const retries: BuiltInWorkload<RetriesClient> = {
  name: 'retries',
  title: 'a message that is sent again with its id is stored once',
  tracedCalls: 150,
  description:
    'A message is stored once if any attempt was acknowledged, at the acknowledged offset, and at most once otherwise.',
  required: ['create', 'openSession', 'publish', 'read'],
  updates: ['publish'],
  kafka: {apis: KAFKA_APIS, client: cluster => new KafkaRetriesClient(cluster)},
  // A short deadline for a publish makes more retries overlap with their first attempts.
  deadlinesMs: {create: 6_000, publish: 1_000},
  results: {
    openSession: z.string(),
    publish: z.object({offset: z.optional(offset)}),
    read: z.union([z.object({records, end: offset}), z.object({missing: z.literal(true)})]),
  },
  setup: context => Promise.all(topicsOf(context).map(topic => create(context, topic))),
  run: context =>
    Promise.all(topicsOf(context).flatMap(topic => Array.from({length: WRITERS}, (_, n) => write(context, topic, n)))),
  finalRead: context => Promise.all(topicsOf(context).map(topic => finalRead(context, topic))),
  check: checkRetries,
}

function topicsOf({prefix}: Context): string[] {
  return Array.from({length: TOPICS}, (_, n) => `${prefix}-${n}`)
}

function create({process, replicas}: Context, topic: string): Promise<unknown> {
  return process(`admin of ${topic}`).retry('create', {topic, replicas})
}

/**
 * The writers of a topic begin with different brokers. The first retry goes to the same broker, which may be a leader
 * that has lost its quorum. Later ones go to any.
 */
async function write(context: Context, topic: string, number: number): Promise<void> {
  const {signal, random} = context
  const name = `writer ${number} of ${topic}`
  const brokerFor = (failures: number): NodeId => {
    const all = context.brokers()
    return all[failures < 2 ? number % all.length : random.below(all.length)]
  }
  while (!signal.aborted) {
    const {value: session} = await context.process(name).retry('openSession', {})
    let [sequence, failures, rejections] = [0, 0, 0]
    while (session !== undefined && rejections < REJECTIONS_MAX && !signal.aborted) {
      const message = {topic, session, sequence, value: `${session}.${sequence}`}
      const {result} = await context.process(name, {node: brokerFor(failures)}).call('publish', message)
      failures = result === 'ok' ? 0 : failures + 1
      rejections = result === 'fail' ? rejections + 1 : 0
      await context.pause(result === 'ok' ? EVERY_MS : RETRY_MS)
      // A client that has missed the acknowledgement sends the message again.
      if (result === 'ok' && random.below(RESENDS_EVERY) > 0) sequence++
    }
  }
}

/** A new leader's end of the log may lag, so a read that ends too early is repeated. */
async function finalRead(context: Context, topic: string): Promise<void> {
  const reader = context.process(`final reader of ${topic}`)
  const publishes = context.calls.filter(call => call.f === 'publish').filter(call => call.request.topic === topic)
  const last = publishes.reduce((max, call) => Math.max(max, call.value?.offset ?? -1), -1)
  if (last < 0) await create(context, topic)
  for (let from: number | undefined = 0; from !== undefined; ) {
    const {value}: {value?: ReadResult} = await reader.retry(
      'read',
      {topic, from},
      read => 'end' in read && read.end > last,
    )
    const next: number | undefined = value && 'end' in value ? value.records.at(-1)?.offset : undefined
    from = next === undefined ? undefined : next + 1
  }
}
