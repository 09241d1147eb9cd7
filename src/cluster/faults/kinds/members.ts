import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import type {NodeId} from '../../../base/ids.ts'
import {selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {maybeFlag, maybeWho, node} from '../fields.ts'

const CHANGE = {
  needs: ['members'],
  effect: 'degraded',
  changesNodes: true,
  simulated: ['members'],
  next: (): string[] => ['chronik status'],
} as const

/** One node, by its id or by a selector. */
interface OneNode {
  node?: NodeId
  who?: Selector
}

const ONE_NODE = {node: z.optional(node), who: maybeWho}

/** Adds a node. Returns when it is up and has the metadata. */
export interface AddAction {
  do: 'add'
  /** Also moves its share of the replicas to it. Not with `reconfiguration`. */
  rebalance?: boolean
}

export const add: ActionDefinition<AddAction> & FaultType<AddAction, 'add'> = {
  ...CHANGE,
  name: 'add',
  summary: 'add a node, and move replicas to it',
  fields: {rebalance: maybeFlag},
  command: ({rebalance}) => ['cluster add', rebalance && '--rebalance'],
  describe: ({rebalance}) => `add a node${rebalance ? ' and move replicas to it' : ''}`,
  draw: ({has}) => (has('reconfiguration') ? {do: 'add'} : {do: 'add', rebalance: true}),
}

/** Moves the replicas of a node to others, then takes it out of the cluster. Its data is moved aside. */
export interface RemoveAction extends OneNode {
  do: 'remove'
}

export const remove: ActionDefinition<RemoveAction> & FaultType<RemoveAction, 'remove'> = {
  ...CHANGE,
  name: 'remove',
  summary: 'move the replicas off a node, and remove it',
  fields: ONE_NODE,
  command: ({node, who}) => ['cluster remove', node?.toString(), selectorFlags(who)],
  describe: ({node}, nodes) => `remove ${node ? `n${node}` : nodes} from the cluster`,
  presets: () => [{name: 'cluster remove', target: 'any', needs: ['peers'], action: {do: 'remove'}}],
  draw: () => ({do: 'remove'}),
}

/** Gives a node an empty disk, and returns when it has caught up. It keeps its id. Its old data is moved aside. */
export interface ReplaceAction extends OneNode {
  do: 'replace'
}

export const replace: ActionDefinition<ReplaceAction> & FaultType<ReplaceAction, 'replace'> = {
  ...CHANGE,
  name: 'replace',
  summary: 'give a node an empty disk, once the others have its data',
  changesFiles: true,
  fields: ONE_NODE,
  command: ({node, who}) => ['cluster replace', node?.toString(), selectorFlags(who)],
  describe: ({node}, nodes) => `replace the disk of ${node ? `n${node}` : nodes}`,
  presets: () => [{name: 'cluster replace', target: 'any', needs: ['peers'], action: {do: 'replace'}}],
  draw: () => ({do: 'replace'}),
}
