import type {NodeId} from '../../../base/ids.ts'
import {ConfChangeTransition, ConfChangeType, type ConfChangeV2, type ConfState} from '../../../protocol/wal/eraftpb.ts'

/**
 * The Raft core proposes this by itself when it applies the joint configuration. But that proposal is dropped during a
 * transfer of the leadership, and if the transfer fails, the core repeats it only after the next write.
 */
export const LEAVE_JOINT: ConfChangeV2 = {
  transition: ConfChangeTransition.Auto,
  changes: [],
  context: new Uint8Array(0),
}

/**
 * The next change from a configuration towards the wanted voters; undefined if there is none to make now. New members
 * start as learners. When all have caught up, one joint change promotes them and removes the others (Raft paper 6,
 * thesis 4.3), and the next change leaves the joint configuration.
 *
 * `ready`: has this learner caught up? `observers` stay learners.
 */
export function nextChange(
  {voters, votersOutgoing, learners}: ConfState,
  wanted: readonly NodeId[],
  ready: (learner: NodeId) => boolean,
  observers: readonly NodeId[] = [],
): ConfChangeV2 | undefined {
  if (votersOutgoing.length > 0) return LEAVE_JOINT
  const members = [...wanted, ...observers]
  const stray = learners.find(node => !members.includes(node))
  if (stray !== undefined) return alone(ConfChangeType.RemoveNode, stray)
  const missing = members.find(node => !voters.includes(node) && !learners.includes(node))
  if (missing !== undefined) return alone(ConfChangeType.AddLearnerNode, missing)
  const coming = learners.filter(node => wanted.includes(node))
  if (!coming.every(ready)) return undefined
  const gone = voters.filter(node => !wanted.includes(node))
  if (coming.length + gone.length === 0 || wanted.length === 0) return undefined
  return {
    transition: ConfChangeTransition.JointImplicit,
    changes: [
      ...coming.map(nodeId => ({type: ConfChangeType.AddNode, nodeId})),
      ...gone.map(nodeId => ({type: ConfChangeType.RemoveNode, nodeId})),
    ],
    context: new Uint8Array(0),
  }
}

/** A change that affects no voter. */
function alone(type: ConfChangeType, nodeId: NodeId): ConfChangeV2 {
  return {transition: ConfChangeTransition.Auto, changes: [{type, nodeId}], context: new Uint8Array(0)}
}

/** The same nodes, in any order. */
export function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every(node => b.includes(node))
}
