import * as z from 'zod'
import {NODES_MAX} from '../../base/contracts/first-members.ts'
import {DEFAULT_SETTINGS} from '../../base/contracts/node-config.ts'
import {isTopicName} from '../../base/ids.ts'
import type {Fault, Operation, Schedule, Scheduled} from './schedule.ts'

/** What is wrong in a schedule that a person wrote, with entry and key. */
export interface ScheduleProblem {
  /** `list[3] (kill).downMs is missing` */
  text: string
  /** An unknown word, and the words that could have been meant. */
  typed?: string
  known?: readonly string[]
}

type Do = (Fault | Operation)['do']
type KeysOf<Kind extends Do> = Kind extends 'repair'
  ? 'who'
  : Exclude<keyof Extract<Fault | Operation, {do: Kind}>, 'do'>

const FORMAT: Schedule['format'] = 'chronik-schedule-1'
const DAY_MS = 86_400_000
const count = z.int().min(0)
const ms = z.int().min(0).max(DAY_MS)
const anyMs = z
  .int()
  .min(-366 * DAY_MS)
  .max(366 * DAY_MS)
const permille = z.int().min(0).max(1_000)
const name = z.string().min(1).max(249)
const topic = z.string().refine(isTopicName, {
  error: ({input}) =>
    `is not a valid topic name: ${JSON.stringify(input).slice(0, 60)}; use 1 to 249 of A-Z a-z 0-9 . _ -`,
})

const DISK_CALLS = [
  'open',
  'create',
  'list',
  'read',
  'append',
  'sync',
  'truncate',
  'makeDir',
  'syncDir',
  'rename',
  'remove',
] as const
const diskCall = z.enum(DISK_CALLS)
const crashPoint = z.strictObject({
  call: z.enum([...DISK_CALLS, 'connect', 'accept', 'write', 'data']),
  path: z.string(),
  skip: count,
  when: z.enum(['before', 'inside', 'after']),
  power: z.boolean(),
})

/** The keys of every fault and operation. The nodes are 1 to `machines`, including those that may be added. */
function keysOfKinds(machines: number) {
  const node = nodeOf(machines)
  const who = z.union([node, z.strictObject({leaderOf: name}), z.strictObject({followerOf: name, nth: count})], {
    error: `is not a node from 1 to ${machines}, {"leaderOf": GROUP} or {"followerOf": GROUP, "nth": N}`,
  })
  const role = {role: z.enum(['candidate', 'leader']), group: name, afterMs: ms}
  const lastsMs = {who, forMs: ms}
  const staysDown = {who, downMs: ms}
  const onDisk = {who, call: diskCall, path: z.string(), skip: count}
  const at = {topic, partition: count}
  const client = {client: name}
  // The compiler checks that every kind is here with all its keys.
  return {
    kill: staysDown,
    'power-loss': staysDown,
    'power-loss-all': {downMs: ms},
    stop: staysDown,
    pause: {...lastsMs, clockMs: anyMs.optional(), cutMs: ms.optional()},
    starve: {who: who.optional(), forMs: ms, standsMs: z.int().min(20).max(DAY_MS)},
    'crash-at': {...staysDown, point: crashPoint, again: crashPoint.optional()},
    'crash-as': {...role, power: z.boolean(), downMs: ms},
    'hit-as': {...role, how: z.enum(['isolate', 'pause']), forMs: ms},
    cut: {from: who, to: who, bothWays: z.boolean(), forMs: ms},
    isolate: lastsMs,
    split: {one: z.array(node), forMs: ms},
    shape: {from: who, to: who, delayMs: ms, drop: permille, double: permille, reorder: permille, forMs: ms},
    reset: {who, other: who, midFrame: z.boolean().optional()},
    'clock-jump': {who, byMs: anyMs},
    'clock-rate': {...lastsMs, permille: z.int().min(1).max(1_000_000)},
    'disk-error': {...onDisk, downMs: ms},
    'disk-stall': {...onDisk, stallMs: ms},
    'read-error': {who, path: z.string(), skip: count, recovering: z.boolean(), downMs: ms},
    'bad-sector': {who},
    misdirect: {who},
    flip: {who},
    // Random schedules name a node here, too, which is ignored.
    repair: {who: who.optional()},
    'flip-sent': {who},
    wipe: staysDown,
    'restart-all': {rolling: z.boolean(), downMs: ms},
    members: {what: z.enum(['add', 'remove', 'replace']), who},
    'disk-full': {...lastsMs, bytes: count},
    send: {
      ...client,
      ...at,
      acks: z.literal([-1, 0, 1]),
      idempotent: z.boolean(),
      bytes: z
        .int()
        .min(0)
        .max(1 << 20)
        .optional(),
    },
    read: {...client, ...at},
    'list-end': {...client, ...at},
    'delete-records': {...client, ...at, keep: count},
    'create-topic': {...client, topic, partitions: z.int().min(1).max(1_000), replicationFactor: node},
    'delete-topic': {...client, topic},
    'add-partitions': {...client, topic, count: z.int().min(1).max(1_000)},
    reassign: {...client, ...at, replicas: z.array(node).min(1).nullable()},
    'commit-offset': {...client, ...at, group: name},
    'read-offset': {...client, ...at, group: name},
    'join-group': {...client, ...at, group: name, forMs: ms, vanishes: z.boolean()},
    transact: {
      ...client,
      topic,
      partitions: z.array(count),
      commit: z.boolean().optional(),
      group: name.optional(),
    },
    put: {...client, ...at, key: name, how: z.enum(['write', 'remove', 'commit', 'abort'])},
    'read-committed': {...client, topic, partitions: z.array(count), forMs: ms},
  } satisfies {[Kind in Do]: Record<KeysOf<Kind>, z.ZodType>}
}

const KINDS = Object.keys(keysOfKinds(1))

function nodeOf(machines: number): z.ZodType<number> {
  const error = `is not a number from 1 to ${machines}`
  return z.int(error).min(1, error).max(machines, error)
}

function scheduleOf(machines: number): z.ZodType<Schedule> {
  const entries = Object.entries(keysOfKinds(machines)).map(([kind, shape]) =>
    z.strictObject({atMs: ms, do: z.literal(kind), ...shape}),
  )
  const [first, ...others] = entries
  return z.strictObject({
    format: z.literal(FORMAT),
    seed: z.int().min(0).max(4_294_967_295),
    scenario: z.string(),
    nodes: z.int().min(1).max(NODES_MAX),
    spares: z.int().min(0).max(9).optional(),
    forMs: ms,
    segmentBytes: z.int().min(1_024),
    snapshotEntries: z.int().min(1).optional(),
    tornSectors: z.boolean().optional(),
    readAtStart: z.int().min(0).optional(),
    settings: z.partialRecord(z.enum(Object.keys(DEFAULT_SETTINGS)), z.union([z.number(), z.string()])).optional(),
    core: z
      .strictObject({maxSizePerMessage: count, maxInflightMessages: count, maxCommittedSizePerReady: count})
      .partial()
      .optional(),
    topics: z.array(
      z.strictObject({
        topic,
        partitions: z.int().min(1).max(1_000),
        replicationFactor: nodeOf(machines),
        configs: z.record(z.string(), z.string()).optional(),
      }),
    ),
    list: z.array(z.discriminatedUnion('do', [first, ...others])) as unknown as z.ZodType<Scheduled[]>,
  }) as unknown as z.ZodType<Schedule>
}

/** Checks a schedule from a file. Returns it, or its first problem. */
export function checkedSchedule(value: unknown): Schedule | ScheduleProblem {
  const {format, nodes, spares} = (value ?? {}) as Record<string, unknown>
  if (format !== FORMAT) return {text: `not a simulator schedule: its format is not "${FORMAT}"`}
  const whole = (n: unknown): number => (Number.isInteger(n) ? (n as number) : 0)
  const parsed = scheduleOf(Math.max(1, whole(nodes) + whole(spares))).safeParse(value)
  return parsed.success ? parsed.data : problemOf(parsed.error.issues, value)
}

function problemOf(issues: readonly z.core.$ZodIssue[], schedule: unknown): ScheduleProblem {
  const missing = issues.filter(i => i.code !== 'unrecognized_keys' && at(schedule, i.path) === undefined)
  // An unknown key is usually a misspelt missing one.
  const unknown = issues.find(i => i.code === 'unrecognized_keys')
  if (unknown) {
    const [typed] = unknown.keys
    const place = placeOf(unknown.path, schedule)
    const known = place === 'settings' ? Object.keys(DEFAULT_SETTINGS) : missing.map(i => String(i.path.at(-1)))
    return {text: `${place} has no key "${typed}"`, typed, known}
  }
  const [issue] = issues
  const place = placeOf(issue.path, schedule)
  const given = at(schedule, issue.path)
  if (given === undefined) return {text: `${place} is missing`}
  if (issue.code === 'invalid_union' && issue.discriminator === 'do') {
    const typed = String(given)
    return {text: `${place}: unknown fault or operation "${typed}"`, typed, known: KINDS}
  }
  return {text: `${place} ${/^is /.test(issue.message) ? '' : 'is invalid: '}${issue.message}`}
}

function at(schedule: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((inside, key) => (inside as Record<PropertyKey, unknown> | undefined)?.[key], schedule)
}

/** `list[3] (kill).downMs` */
function placeOf(path: readonly PropertyKey[], schedule: unknown): string {
  let place = ''
  let inside = schedule
  for (const key of path) {
    inside = (inside as Record<PropertyKey, unknown> | undefined)?.[key]
    if (typeof key !== 'number') place += `${place === '' ? '' : '.'}${String(key)}`
    else {
      const kind = (inside as {do?: unknown} | undefined)?.do
      place += `[${key}]${typeof kind === 'string' && KINDS.includes(kind) ? ` (${kind})` : ''}`
    }
  }
  return place === '' ? 'the schedule' : place
}
