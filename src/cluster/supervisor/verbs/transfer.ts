import type {Requester} from '../../../base/contracts/action.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {oneLine} from '../../../base/one-line.ts'
import {drawNodes} from '../../faults/roles.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {type Cluster, type Effect, onEach, unchanged, type Verb} from './verb.ts'

/** The node itself decides whether it leads: its polled state may be out of date. */
export const transfer: Verb<'transfer'> = {
  waits: () => true,
  async run({who, to, group: named}, cluster, {by}) {
    const group = named ?? who.group ?? cluster.metadataGroup
    // This rejects an unknown node.
    if (to !== undefined) await cluster.chosen({nodes: [to]})
    return onEach(await cluster.chosen({group, ...who}), n => transferFrom(n, {to, group}, cluster, by))
  },
}

async function transferFrom(
  n: NodeHandle,
  {group, to: named}: {group: GroupName; to?: NodeId},
  cluster: Cluster,
  by: Requester,
): Promise<Effect> {
  if (!cluster.transfer)
    throw new ChronikError(
      'CHRONIK_NOT_APPLICABLE',
      EXIT.labState,
      'Not supported: the engine has no `transferLeadership`.',
    )
  if (!n.running || n.paused) return unchanged(n)
  const {node} = n.config
  const serving = cluster.nodes.filter(other => other !== n && other.state === 'up').map(other => other.config.node)
  const candidates = cluster.votersOf(group).filter(voter => serving.includes(voter))
  const to = named ?? drawNodes(candidates, 1, cluster.random).at(0)
  if (to === undefined) return refused(node, `no other voter of ${group} is running`)
  if (to === node) return refused(node, 'it cannot be its own successor')
  const text = `n${node} is asked to transfer leadership of ${group} to n${to}, by ${by.name}`
  cluster.journal.add('fault', text, {node, data: {transfer: group, to}})
  try {
    await cluster.transfer(n.config, {to, group})
  } catch (error) {
    const why = oneLine(messageOf(error))
    cluster.journal.add('node', `n${node} did not accept the transfer: ${why}`, {node})
    return refused(node, why)
  }
  return {
    effect: {node, outcome: 'applied', effect: 'began a transfer', note: `${group} to n${to}`},
    facts: [{fact: 'hands over', node, groups: [group], to}],
  }
}

function refused(node: NodeId, why: string): Effect {
  return {
    effect: {node, outcome: 'unchanged', effect: 'began no transfer', note: why},
    facts: [{fact: 'not handed over', node, why: `no transfer: ${why}`}],
  }
}
