// Changes keys in transactions, and follows the changes through faults, compactions and defragmentations.
import * as z from 'zod/mini'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import {checkWatches} from './check.ts'
import type {WatchClient} from './client.ts'
import {FEATURES} from './features.ts'
import {finalRead} from './final-read.ts'
import {generate, setup} from './generator.ts'

const natural = z.int().check(z.minimum(0))
const revision = z.int().check(z.minimum(1))
const committed = z.object({revision})
const change = {key: z.string(), value: z.nullable(z.string()), bytes: natural}
const received = z.strictObject({
  events: z.array(z.object({...change, revision})),
  notices: z.optional(z.array(z.object({revision: natural, afterEvents: natural}))),
})

export const watch: BuiltInWorkload<WatchClient> = {
  name: 'watch',
  title: 'watchers receive each committed change once and in order, and transactions are atomic',
  tracedCalls: 280,
  description:
    'Each watcher receives the committed changes to its keys once, in order and at their revisions, unless compaction has removed them. A read returns the state at its revision, with all of a transaction or none. Leases keep their keys, and no revision is used twice.',
  required: ['write', 'watch'],
  updates: ['write', 'transact', 'deleteRange', 'revokeLease', 'compact', 'defragment', 'setPermission'],
  features: FEATURES,
  deadlinesMs: {create: 15_000, createMirror: 15_000, watch: 6_000, read: 6_000, compact: 10_000, defragment: 10_000},
  results: {
    write: committed,
    transact: committed,
    deleteRange: committed,
    grantLease: z.object({lease: z.string()}),
    revokeLease: z.object({revision: z.optional(revision)}),
    watch: z.union([received, z.object({oldest: revision})]),
    read: z.object({revision: natural, entries: z.array(z.object(change))}),
  },
  setup,
  run: generate,
  finalRead,
  check: checkWatches,
}
