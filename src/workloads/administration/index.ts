// Creates, reconfigures, deletes and recreates topics and their consumers, through every node.

import * as z from 'zod/mini'
import type {ReadResult} from '../../base/contracts/log-client.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import {READ_RESULT, readEachReplica, readWhole} from '../calls/whole-reads.ts'
import type {AdministrationClient, TopicDescription} from './client.ts'
import {KAFKA_APIS, KafkaAdministrationClient} from './kafka-client.ts'
import {
  allAgree,
  CONSUMERS,
  changesByTopic,
  checkAdministration,
  type Expected,
  expectedAfter,
  problemOf,
} from './model.ts'
import {Owner, type Profile} from './owner.ts'

type Context = WorkloadContext<AdministrationClient>

const PROFILES: readonly Profile[] = [
  // A long-lived topic, with one consumer that never changes.
  {
    name: 'kept',
    first: ['putConsumer', 'append', 'putConsumer', 'configure', 'putConsumer'],
    later: ['configure', 'configure', 'append', 'putConsumer', 'deleteConsumer'],
    consumers: CONSUMERS.slice(1),
  },
  {
    name: 'mixed',
    first: ['putConsumer', 'deleteConsumer', 'putConsumer'],
    later: ['configure', 'append', 'append', 'putConsumer', 'putConsumer', 'deleteConsumer', 'delete'],
    consumers: CONSUMERS,
  },
  {
    name: 'reused',
    first: ['append', 'append', 'delete', 'append'],
    later: ['append', 'append', 'putConsumer', 'delete', 'delete'],
    consumers: CONSUMERS,
  },
]
/** A new Raft group whose first candidate is down needs an election. */
const CHANGE_MS = 12_000
const POLL_MS = 100

export const administration: BuiltInWorkload<AdministrationClient> = {
  name: 'administration',
  title: 'every node has the acknowledged topics, consumers and settings',
  tracedCalls: 200,
  description:
    'Every node has the acknowledged topics, consumers and settings. All replicas are in sync, and each has the records written since its topic was last created, and no older ones.',
  required: ['create', 'configure', 'delete', 'putConsumer', 'deleteConsumer', 'append', 'describe', 'read'],
  updates: ['create', 'configure', 'delete'],
  kafka: {apis: KAFKA_APIS, client: cluster => new KafkaAdministrationClient(cluster)},
  deadlinesMs: {create: CHANGE_MS, configure: CHANGE_MS, delete: CHANGE_MS, putConsumer: CHANGE_MS},
  results: {
    append: z.object({offset: z.int()}),
    describe: z.nullable(
      z.object({
        settings: z.strictObject({maxAgeMs: z.optional(z.int()), maxBytes: z.optional(z.int())}),
        consumers: z.record(z.string(), z.int()),
        replicas: z.int(),
        outOfSync: z.array(z.string()),
      }),
    ),
    read: READ_RESULT,
  },
  isResumable: true,
  run: context => Promise.all(PROFILES.map(profile => new Owner(context, profile).run())),
  finalRead,
  check: checkAdministration,
}

async function finalRead(context: Context): Promise<void> {
  const topics = [...changesByTopic(context.calls)]
  await Promise.all(topics.map(([topic, changes]) => readTopic(context, topic, expectedAfter(changes))))
}

async function readTopic(context: Context, topic: string, expected: Expected): Promise<void> {
  const {isSettled, exists} = await awaitState(context, topic, expected)
  if (!exists) return
  const last = Math.max(-1, ...expected.requiredRecords.map(call => call.value?.offset ?? -1))
  const accepts = (read: ReadResult): boolean => ('end' in read ? read.end > last : expected.mayBeAbsent)
  // A fault may permit the wrong state, and the records must then still be checked.
  await (isSettled ? readEachReplica(context, topic, accepts) : readWhole(context.process(topic), topic, accepts))
}

/** Waits until all nodes agree on a permitted state. */
async function awaitState(
  context: Context,
  topic: string,
  expected: Expected,
): Promise<{isSettled: boolean; exists: boolean}> {
  const isHealed = context.isHealed()
  const nodes = isHealed ? context.brokers() : [undefined]
  const accepts = (state: TopicDescription | null | undefined): boolean =>
    state !== undefined && !problemOf(expected, state, isHealed ? 0 : Infinity)
  const timeout = timeoutClock.start(2 * context.failoverTimeoutMs)
  let exists = false
  for (; !timeout.isOver && !context.signal.aborted; await context.pause(POLL_MS)) {
    const request = {topic, consumers: CONSUMERS}
    const calls = await Promise.all(
      nodes.map(node => context.process(topic, {node}).retry('describe', request, accepts)),
    )
    const states = calls.map(call => call.value ?? null)
    exists = states.some(state => state !== null)
    if (!calls.every(call => accepts(call.value))) break
    if (allAgree(states)) return {isSettled: true, exists}
  }
  return {isSettled: false, exists}
}
