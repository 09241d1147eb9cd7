import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import type {NodeId} from '../../../base/ids.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition} from '../definition.ts'
import {integer, maybeFlag, maybeMs, maybeText, maybeWho, node, text} from '../fields.ts'

/** A fault on the next Kafka request or response that matches; with `fail`, on all of them. */
export interface RequestFault {
  /** `hold` lasts until the fault is healed, and `delay` for `byMs`. `drop` also closes the connection. */
  how: 'hold' | 'delay' | 'duplicate' | 'drop' | 'fail'
  /** A name such as `EndTxn`, or an API key. */
  api: string
  /** The nodes that the request may be sent to. Default: all. */
  who?: Selector
  /** The sender of the request. Default: `clients`. */
  from?: 'clients' | 'nodes' | NodeId
  /** Acts on the response instead of the request. */
  response?: boolean
  clientId?: string
  /** How many matching messages pass first. */
  skip?: number
  byMs?: number
  /** For `fail`: a name such as `MESSAGE_TOO_LARGE`, or an error code. */
  error?: string
  /** For `fail`: the rest of the request is executed. */
  topic?: string
  partition?: number
  /** For `fail`: the fault ends after this many failed requests. */
  count?: number
  /** For `fail`: the chance that a matching request fails. Default: 1. */
  probability?: number
  /** The fault heals itself this long after it was armed. */
  forMs?: number
}

/** Returns when the fault is armed. */
export interface RequestAction extends RequestFault {
  do: 'request'
}

const PRESETS = [
  {how: 'hold'},
  {how: 'delay', byMs: 5_000},
  {how: 'duplicate'},
  {how: 'drop'},
  {how: 'fail', error: 'NOT_ENOUGH_REPLICAS', count: 1},
] as const

export const request: ActionDefinition<RequestAction> = {
  name: 'request',
  needs: ['links'],
  fields: {
    how: z.enum(
      ['hold', 'delay', 'duplicate', 'drop', 'fail'],
      'must be "hold", "delay", "duplicate", "drop" or "fail"',
    ),
    api: text,
    who: maybeWho,
    from: z.optional(z.union([z.enum(['clients', 'nodes']), node], 'must be "clients", "nodes" or a node id')),
    response: maybeFlag,
    clientId: maybeText,
    skip: z.optional(integer(0)),
    byMs: maybeMs,
    error: maybeText,
    topic: maybeText,
    partition: z.optional(integer(0)),
    count: z.optional(integer(1)),
    probability: z.optional(
      z.number('must be a number').check(z.gt(0, 'must be above 0'), z.lte(1, 'must be at most 1')),
    ),
    forMs: maybeMs,
  },
  command: action => [
    `request ${action.how}`,
    shellWord(action.api),
    selectorFlags(action.who && action.topic !== undefined ? {...action.who, group: undefined} : action.who),
    action.error !== undefined && `--error=${shellWord(action.error)}`,
    action.topic !== undefined && `--topic=${shellWord(action.topic)}`,
    action.partition !== undefined && `--partition ${action.partition}`,
    action.count !== undefined && `--count ${action.count}`,
    action.probability !== undefined && `--probability ${action.probability}`,
    action.response && '--response',
    action.from !== undefined && `--from ${action.from}`,
    action.clientId !== undefined && `--client-id=${shellWord(action.clientId)}`,
    Boolean(action.skip) && `--skip ${action.skip}`,
    durationFlag('by', action.byMs),
    durationFlag('for', action.forMs),
  ],
  next: () => ['chronik fault ls', 'chronik heal'],
  presets: () =>
    PRESETS.map(fault => ({
      name: `request ${fault.how}`,
      needs: ['kafka-protocol'],
      target: 'all',
      action: {do: 'request', api: 'Produce', ...fault},
    })),
}
