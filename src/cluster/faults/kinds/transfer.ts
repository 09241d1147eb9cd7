import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {maybeText, node, who} from '../fields.ts'

/** Asks a leader to give up its leadership. Returns when it has responded, without waiting for the election. */
export interface TransferAction {
  do: 'transfer'
  who: Selector
  /** Default: another running voter. */
  to?: NodeId
  /** Default: the group of `who`, or else the metadata group. */
  group?: GroupName
}

export const transfer: ActionDefinition<TransferAction> & FaultType<TransferAction, 'transfer'> = {
  name: 'transfer',
  summary: 'ask a leader to transfer its leadership',
  needs: ['transfer', 'peers'],
  effect: 'degraded',
  isPromised: () => true,
  fields: {who, to: z.optional(node), group: maybeText},
  command: ({who, to, group = who.group}) => [
    'transfer',
    selectorFlags({...who, group}),
    to !== undefined && `--to ${to}`,
  ],
  describe: ({to, group}, nodes) =>
    `transfer leadership${group ? ` of ${group}` : ''} from ${nodes}${to ? ` to n${to}` : ''}`,
  presets: () => [{name: 'transfer', action: {do: 'transfer'}}],
  next: () => ['chronik status'],
  draw: () => ({do: 'transfer'}),
}
