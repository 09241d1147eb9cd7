import type {NodeId} from '../../base/ids.ts'
import type {ActionDefinition} from '../definition.ts'
import {node} from '../fields.ts'

const next = (): string[] => ['chronik status']

/** Adds a node. Returns when it is up and a voter of the metadata group. */
export interface AddAction {
  do: 'add'
}

export const add: ActionDefinition<AddAction> = {
  name: 'add',
  needs: ['members'],
  fields: {},
  command: () => ['cluster add'],
  next,
}

/** Moves the replicas of a node to others, then takes it out of the cluster. Its data is moved aside. */
export interface RemoveAction {
  do: 'remove'
  node: NodeId
}

export const remove: ActionDefinition<RemoveAction> = {
  name: 'remove',
  needs: ['members'],
  fields: {node},
  command: action => [`cluster remove ${action.node}`],
  next,
}

/**
 * Gives a node an empty disk. It leaves every group and rejoins with the same id, first as a learner, then as a voter.
 * Its old data is moved aside.
 */
export interface ReplaceAction {
  do: 'replace'
  node: NodeId
}

export const replace: ActionDefinition<ReplaceAction> = {
  name: 'replace',
  needs: ['members'],
  changesFiles: true,
  fields: {node},
  command: action => [`cluster replace ${action.node}`],
  next,
}
