// Sends each message with the same id until it is acknowledged, and sometimes once more.
import * as z from 'zod/mini'
import type {ReadResult} from '../../contracts/log-client.ts'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import type {RetriesClient} from './client.ts'
import {KAFKA_APIS, KafkaRetriesClient} from './kafka-client.ts'
import {checkRetries} from './model.ts'

type Context = WorkloadContext<RetriesClient>

const WRITERS = 3
const EVERY_MS = 40
const RETRY_MS = 50
const RESENDS_EVERY = 5
/** After so many rejections in a row, the broker may have lost the session. */
const REJECTIONS_MAX = 20

const offset = z.int().check(z.minimum(0))
const records = z.array(z.object({offset, value: z.string()}))

export const retries: BuiltInWorkload<RetriesClient> = {
  name: 'retries',
  title: 'a message that is sent again with its id is stored once',
  description:
    'A message is stored once if any attempt was acknowledged, at the acknowledged offset, and at most once otherwise.',
  required: ['create', 'openSession', 'publish', 'read'],
  kafka: {apis: KAFKA_APIS, client: cluster => new KafkaRetriesClient(cluster)},
  // A short deadline for a publish makes more retries overlap with their first attempts.
  deadlinesMs: {create: 6_000, publish: 1_000},
  results: {
    openSession: z.string(),
    publish: z.object({offset: z.optional(offset)}),
    read: z.union([z.object({records, end: offset}), z.object({missing: z.literal(true)})]),
  },
  setup: ({process, prefix, replicas}) => process('admin').retry('create', {topic: prefix, replicas}),
  run: context => Promise.all(Array.from({length: WRITERS}, (_, n) => write(context, `writer-${n}`))),
  finalRead,
  check: checkRetries,
}

async function write(context: Context, name: string): Promise<void> {
  const {prefix: topic, signal, random} = context
  const writer = context.process(name)
  while (!signal.aborted) {
    const {value: session} = await writer.retry('openSession', {})
    let [sequence, rejections] = [0, 0]
    while (session !== undefined && rejections < REJECTIONS_MAX && !signal.aborted) {
      const message = {topic, session, sequence, value: `${session}.${sequence}`}
      const {result} = await writer.call('publish', message)
      rejections = result === 'fail' ? rejections + 1 : 0
      await context.pause(result === 'ok' ? EVERY_MS : RETRY_MS)
      // A client that has missed the acknowledgement sends the message again.
      if (result === 'ok' && random.below(RESENDS_EVERY) > 0) sequence++
    }
  }
}

/** A new leader's end of the log may lag, so a read that ends too early is repeated. */
async function finalRead({process, prefix: topic, replicas, calls}: Context): Promise<void> {
  const reader = process('final')
  const last = calls.reduce((max, call) => Math.max(max, call.f === 'publish' ? (call.value?.offset ?? -1) : -1), -1)
  if (last < 0) await reader.retry('create', {topic, replicas})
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
