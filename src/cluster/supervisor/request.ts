import * as z from 'zod/mini'
import type {Requester, Selector} from '../../base/contracts/action.ts'
import type {NodeId} from '../../base/ids.ts'
import {ACTIONS, type Action} from '../faults/catalogue.ts'
import {integer, MS_MAX, nodes, shapeOf, text, who} from '../faults/fields.ts'

/** Requests to a supervisor: JSON lines, at most 1 MiB each. */
export type SupervisorRequest = {id: number} & (
  | {call: 'hello'; protocol: number; version: string; who?: Requester}
  | {call: 'shutdown'; mode: 'stop' | 'kill'}
  | {call: 'snapshot'}
  /** The response is a snapshot, followed by `event` and `changed` lines. `from`: the first event to send. */
  | {call: 'subscribe'; from?: number}
  /** Asks the given nodes (default: all) for their state now. */
  | {call: 'ask'; nodes?: NodeId[]}
  | {call: 'act'; action: Action}
  /** Resolves a selector as an action would, except that `followers` includes those that are down. */
  | {call: 'select'; who: Selector}
  /** Probes every link. */
  | {call: 'links'}
  /** Counts the bytes between the nodes. Without proxies, the list is empty. */
  | {call: 'traffic'}
  /** A line for the journal, from a command that the user runs (load, verify). */
  | {call: 'report'; kind: 'load' | 'verify' | 'mark'; text: string; data?: Record<string, unknown>}
  /**
   * Reserves the cluster for a verification, or releases it. Meanwhile faults that others ask for are refused (exit 5).
   */
  | {call: 'hold'; why: string}
  | {call: 'release'}
  /** A temporary cluster becomes an ordinary one, which outlives its owner. */
  | {call: 'keep'}
)

const anyObject = z.looseObject({})
const ACTION_SCHEMAS = new Map<unknown, z.ZodMiniType>(
  ACTIONS.map(({name, fields}) => [name, z.strictObject({do: text, ...shapeOf(fields)})]),
)

const id = integer(0)
const header = {id, call: text}
const CALLS: Record<SupervisorRequest['call'], z.ZodMiniType> = {
  // These two must work between versions, so unknown fields are allowed.
  hello: z.looseObject({who: z.optional(z.strictObject({name: text, pid: integer(0, MS_MAX)}))}),
  shutdown: z.looseObject({mode: z.enum(['stop', 'kill'])}),
  snapshot: z.strictObject(header),
  subscribe: z.strictObject({...header, from: z.optional(id)}),
  ask: z.strictObject({...header, nodes: z.optional(nodes)}),
  act: z.strictObject({...header, action: anyObject}),
  select: z.strictObject({...header, who}),
  links: z.strictObject(header),
  traffic: z.strictObject(header),
  report: z.strictObject({...header, kind: z.enum(['load', 'verify', 'mark']), text, data: z.optional(anyObject)}),
  hold: z.strictObject({...header, why: text}),
  release: z.strictObject(header),
  keep: z.strictObject(header),
}

/** Parses a request. For an invalid one, returns the problem and the request's id, if it has one. */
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
  const request = value as SupervisorRequest
  const wrong = request.call === 'act' ? actionProblem(request.action) : undefined
  return wrong === undefined ? request : {...at, wrong}
}

/** Labs and library programs write actions without a type check, so the message names the wrong field. */
function actionProblem(action: Action): string | undefined {
  const schema = ACTION_SCHEMAS.get(action.do)
  if (!schema) return `Unknown action ${JSON.stringify(action.do)}.`
  const issue = schema.safeParse(action).error?.issues[0]
  if (!issue) return undefined
  if (issue.code === 'unrecognized_keys') return `The action ${action.do} has no field "${issue.keys[0]}".`
  return `The action ${action.do} has an invalid ${String(issue.path[0])}.`
}
