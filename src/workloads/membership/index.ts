// Moves the replicas of topics and changes their number, while records are written.
import * as z from 'zod/mini'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import {READ_RESULT, readEachReplica} from '../calls/whole-reads.ts'
import type {MembershipCalls, MembershipClient} from './client.ts'
import {KAFKA_APIS, KafkaMembershipClient} from './kafka-client.ts'
import {checkMembership, problemOf} from './model.ts'
import {Operator} from './operator.ts'

type Context = WorkloadContext<MembershipCalls>

/** For each topic, the replica counts that it is given first. A count that it already has is a move. */
const FIRST_COUNTS = [
  [1, 3],
  [2, 2, 3],
  [2, 1, 1],
]
const WRITE_EVERY_MS = 150
const CHANGE_MS = 12_000

const nodes = z.array(z.int())

export const membership: BuiltInWorkload<MembershipCalls> = {
  name: 'membership',
  title: 'changes of replicas complete, and lose nothing',
  tracedCalls: 150,
  description:
    'Each topic ends with the acknowledged replicas, all in sync and with every acknowledged record. No change is reported complete that adds a node that is down, or leaves fewer complete copies by keeping one.',
  required: ['create', 'append', 'assign', 'describe', 'read'],
  updates: ['assign'],
  kafka: {
    apis: KAFKA_APIS,
    client: cluster => new KafkaMembershipClient(cluster) as MembershipClient as MembershipCalls,
  },
  deadlinesMs: {create: CHANGE_MS, assign: CHANGE_MS, scale: CHANGE_MS, replace: CHANGE_MS},
  results: {
    append: z.object({offset: z.int()}),
    describe: z.nullable(
      z.object({replicas: nodes, inSync: nodes, isChanging: z.boolean(), available: z.optional(nodes)}),
    ),
    read: READ_RESULT,
  },
  isResumable: true,
  setup: context => Promise.all(topicsOf(context).map(topic => create(context, topic))),
  run: context =>
    Promise.all(
      topicsOf(context).flatMap((topic, at) => [
        write(context, topic),
        new Operator(context, topic).run(FIRST_COUNTS[at]),
      ]),
    ),
  finalRead: context => Promise.all(topicsOf(context).map(topic => readTopic(context, topic))),
  check: checkMembership,
}

function topicsOf({prefix}: Context): string[] {
  return FIRST_COUNTS.map((_, at) => `${prefix}-${at + 1}`)
}

async function create({process, mayDelete, replicas}: Context, topic: string): Promise<boolean> {
  mayDelete(topic)
  return (await process(topic).retry('create', {topic, replicas})).result === 'ok'
}

async function write(context: Context, topic: string): Promise<void> {
  const writer = context.process(`writer of ${topic}`)
  for (let serial = context.calls.length; !context.signal.aborted; await context.pause(WRITE_EVERY_MS))
    await writer.call('append', {topic, value: `r${serial++}`})
}

async function readTopic(context: Context, topic: string): Promise<void> {
  const own = (): Context['calls'] => context.calls.filter(call => call.request.topic === topic)
  if (!own().some(call => call.f === 'create' && call.result === 'ok') && !(await create(context, topic))) return
  const calls = own()
  if (context.isHealed()) {
    const {value} = await context.process(topic).retry('describe', {topic}, state => !problemOf(calls, state))
    if (value === undefined || problemOf(calls, value)) return
  }
  const last = calls.reduce((max, call) => Math.max(max, call.f === 'append' ? (call.value?.offset ?? -1) : -1), -1)
  await readEachReplica(context, topic, read => 'end' in read && read.end > last)
}
