// Appends records, and removes them in every way that the broker offers.
import * as z from 'zod/mini'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import {checkRemoval} from './check.ts'
import type {RemovalClient} from './client.ts'
import {KAFKA_APIS, KafkaRemovalClient} from './kafka-client.ts'
import {finalRead} from './reads.ts'
import {checkersOf} from './topic-checker.ts'
import {type Context, TOPICS} from './topics.ts'
import {TopicWriter} from './writer.ts'

const natural = z.int().check(z.minimum(0))
const limit = z.optional(natural)
const limits = z.object({maxBytes: limit, maxRecords: limit, maxAgeMs: limit, maxPerKey: limit})
const appended = z.object({offset: natural})
const contents = z.object({records: z.array(z.object({offset: natural, value: z.string()})), end: natural})

export const removal: BuiltInWorkload<RemovalClient> = {
  name: 'removal',
  title: 'removed records stay removed, and no other record disappears',
  tracedCalls: 300,
  description:
    'On every replica, records that were purged, deleted or overwritten are absent, and those that no call or limit can have removed are present. Each replica catches up. No offset is used twice, even after a topic was emptied.',
  required: ['create', 'append', 'read'],
  updates: ['purge'],
  kafka: {apis: KAFKA_APIS, client: cluster => new KafkaRemovalClient(cluster)},
  deadlinesMs: {create: 6_000, configure: 12_000, readLimits: 1_000, append: 2_000, read: 6_000, readReplica: 1_500},
  results: {
    create: z.object({limits, isExact: z.boolean()}),
    configure: z.object({limits}),
    readLimits: z.nullable(z.extend(limits, {end: z.optional(natural)})),
    append: appended,
    rollup: appended,
    read: contents,
    readReplica: contents,
    purge: z.object({start: z.optional(natural)}),
  },
  setup,
  run,
  finalRead: context => Promise.all(checkersOf(context.calls).map(checker => finalRead(context, checker))),
  check: checkRemoval,
}

function setup({prefix, process, random, replicas}: Context): Promise<unknown> {
  const created = Object.entries(TOPICS).map(([name, plan]) =>
    process(`admin of ${name}`).retry('create', {topic: `${prefix}-${name}`, replicas, limits: plan.limits(random)}),
  )
  return Promise.all(created)
}

function run(context: Context): Promise<unknown> {
  const writers = checkersOf(context.calls).map(
    checker => new TopicWriter(context, checker, TOPICS[checker.topic.slice(context.prefix.length + 1)]),
  )
  return Promise.all(writers.map(writer => writer.run()))
}
