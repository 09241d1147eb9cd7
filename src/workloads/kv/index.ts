// Reads and writes the keys of a store, and checks that each key is linearizable.
import * as z from 'zod/mini'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import {ensureBucket} from '../calls/ensure-bucket.ts'
import type {KvClient} from './client.ts'
import {finalRead} from './final-read.ts'
import {generate} from './generator.ts'
import {PROBE} from './key-history.ts'
import {checkKeys} from './model.ts'

export const kv: BuiltInWorkload<KvClient> = {
  name: 'kv',
  title: 'each key is linearizable, and ends with the same value through every node',
  tracedCalls: 350,
  description:
    'The operations on each key have an order that agrees with their results and with real time. Reads may be stale if the store declares that. In the final read, every node returns the latest value.',
  required: ['get', 'put'],
  updates: ['put'],
  isResumable: true,
  deadlinesMs: {create: 15_000},
  results: {
    create: z.optional(z.strictObject({staleReads: z.optional(z.boolean()), readsAnyReplica: z.optional(z.boolean())})),
    get: z.nullable(z.string()),
    compareAndSet: z.boolean(),
    readReplica: z.nullable(z.record(z.string(), z.string())),
  },
  async setup(context) {
    const {prefix: bucket, process} = context
    await ensureBucket(context)
    // The write rate depends on whether the client has this method.
    await process(PROBE, {node: context.brokers()[0]}).call('readReplica', {bucket, prefix: `${bucket}.`})
  },
  run: generate,
  finalRead,
  check: checkKeys,
}
