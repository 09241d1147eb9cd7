import * as z from 'zod/mini'
import type {Action} from '../contracts/action.ts'
import {SELECTOR_ROLES} from '../contracts/action.ts'
import {DAMAGES} from '../contracts/damage.ts'
import type {SupervisorRequest} from '../contracts/supervisor-protocol.ts'

const TEXT_MAX = 2_000
const NODES_MAX = 10_000
const MS_MAX = 2_147_483_647

const whole = (min: number, max = Number.MAX_SAFE_INTEGER): z.ZodMiniNumber => z.int().check(z.gte(min), z.lte(max))
const matching = (pattern: RegExp): z.ZodMiniString => z.string().check(z.regex(pattern))

const text = z.string().check(z.maxLength(TEXT_MAX))
const maybeText = z.optional(text)
const maybeFlag = z.optional(z.boolean())
const maybeMs = z.optional(whole(0, MS_MAX))
const node = whole(1, NODES_MAX)
const nodes = z.array(node).check(z.maxLength(NODES_MAX))
const anyObject = z.looseObject({})
const who = z.union([
  z.strictObject({nodes, group: maybeText}),
  z.strictObject({role: z.enum(SELECTOR_ROLES), group: maybeText}),
])
const maybeWho = z.optional(who)

const linkShape = z.strictObject({
  latencyMs: maybeMs,
  jitterMs: maybeMs,
  lossPercent: z.optional(z.number().check(z.gte(0), z.lte(100))),
  bytesPerSecond: z.optional(whole(1)),
})
const diskOrder = z.strictObject({
  roomBytes: z.optional(whole(0)),
  eio: z.optional(z.strictObject({on: z.enum(['read', 'write', 'sync']), times: z.optional(whole(1, 1_000_000))})),
  syncDelayMs: maybeMs,
})

/** The compiler requires a schema of the right type for every field of every action. */
type ActionFields = {[A in Action as A['do']]: {[K in Exclude<keyof A, 'do'>]: z.ZodMiniType<A[K]>}}

const ACTIONS: ActionFields = {
  kill: {
    who,
    signal: z.optional(matching(/^SIG[A-Z0-9]{2,10}$/)),
    powerLoss: maybeFlag,
    losesAll: maybeFlag,
    strictNames: maybeFlag,
    seed: z.optional(matching(/^[0-9a-f]{1,16}$/)),
    forMs: maybeMs,
    repeat: z.optional(whole(1, 1_000)),
    at: maybeText,
    afterStartMs: maybeMs,
    when: maybeText,
    waitMs: maybeMs,
    patienceMs: maybeMs,
  },
  stop: {who, forMs: maybeMs},
  start: {who: maybeWho, patienceMs: maybeMs, upgrade: maybeFlag},
  restart: {who, rolling: maybeFlag, patienceMs: maybeMs},
  pause: {who, forMs: maybeMs},
  resume: {who: maybeWho},
  damage: {how: z.enum(DAMAGES), who, path: maybeText, byte: z.optional(whole(0))},
  partition: {
    who: maybeWho,
    groups: z.optional(z.array(nodes).check(z.maxLength(NODES_MAX))),
    oneWay: z.optional(z.enum(['in', 'out'])),
    clients: maybeFlag,
    forMs: maybeMs,
  },
  clock: {who, byMs: whole(-MS_MAX, MS_MAX), forMs: maybeMs},
  disk: {who, trouble: diskOrder, forMs: maybeMs},
  link: {from: z.optional(node), to: z.optional(node), who: maybeWho, shape: linkShape, forMs: maybeMs},
  request: {
    how: z.enum(['hold', 'delay', 'duplicate', 'drop']),
    api: text,
    who: maybeWho,
    from: z.optional(z.union([z.enum(['clients', 'nodes']), node])),
    response: maybeFlag,
    clientId: maybeText,
    skip: z.optional(whole(0)),
    byMs: maybeMs,
    forMs: maybeMs,
  },
  heal: {
    who: maybeWho,
    faults: z.optional(z.array(matching(/^f\d{1,12}$/)).check(z.maxLength(1_000))),
    start: maybeFlag,
  },
  repair: {who},
  add: {},
  remove: {node},
  replace: {node},
  mark: {text},
}
const action = z.union(
  Object.entries(ACTIONS).map(([name, fields]) => z.strictObject({do: z.literal(name), ...fields})),
)

const id = whole(0)
const header = {id, call: text}
const CALLS: Record<SupervisorRequest['call'], z.ZodMiniType> = {
  // These two must work between versions, so unknown fields are allowed.
  hello: z.looseObject({who: z.optional(z.strictObject({name: text, pid: whole(0, MS_MAX)}))}),
  shutdown: z.looseObject({mode: z.enum(['stop', 'kill'])}),
  snapshot: z.strictObject(header),
  subscribe: z.strictObject({...header, from: z.optional(id)}),
  ask: z.strictObject({...header, nodes: z.optional(nodes)}),
  act: z.strictObject({...header, action}),
  links: z.strictObject(header),
  report: z.strictObject({...header, kind: z.enum(['load', 'verify', 'mark']), text, data: z.optional(anyObject)}),
  hold: z.strictObject({...header, why: text}),
  release: z.strictObject(header),
}

/**
 * What a line asks for; or what is wrong with it, with the number under which that can be answered (undefined: not even
 * that).
 */
export function requestOf(line: string): SupervisorRequest | {wrong: string; id?: number} {
  let value: unknown
  try {
    value = JSON.parse(line)
  } catch {
    return {wrong: 'invalid JSON'}
  }
  const fields = anyObject.safeParse(value).data
  if (!fields) return {wrong: 'not an object'}
  const at = {id: id.safeParse(fields.id).data}
  if (at.id === undefined) return {wrong: 'missing id'}
  const {call} = fields
  if (typeof call !== 'string' || !Object.hasOwn(CALLS, call))
    return {...at, wrong: 'The supervisor does not support this request.'}
  if (!CALLS[call as SupervisorRequest['call']].safeParse(value).success)
    return {...at, wrong: `The supervisor received an invalid ${call} request.`}
  return value as SupervisorRequest
}
