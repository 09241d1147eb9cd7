import type {Selector} from '../../base/contracts/action.ts'
import {brokersOf, controllersOf, type Layout} from '../../base/contracts/layout.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import type {Random} from '../../base/random.ts'
import {drawNodes, nodesWithRole, type Replica} from '../faults/roles.ts'

/** The state of the nodes when a selector is resolved. */
export interface SelectionView extends Layout {
  nodes: NodeId[]
  /** The candidates for followers, a majority or a minority; excludes observers. */
  voters: NodeId[]
  /** Nodes whose process runs. */
  running: ReadonlySet<NodeId>
  /** The leader of the selected group; 0 if there is none. */
  leader: NodeId
  group: string
  /** The message for a group without a leader, with each node's state. */
  leaderless: string
}

/** The selected nodes, and the reason for the choice. The supervisor resolves a selector when the action runs. */
export function select(who: Selector, view: SelectionView, random: Random): NodeId[] {
  if ('nodes' in who) {
    const unknown = who.nodes.find(n => !view.nodes.includes(n))
    if (unknown !== undefined)
      throw new UsageError(`Unknown node n${unknown}: the cluster has ${nodeNames(view.nodes)}.`)
    return [...new Set(who.nodes)]
  }
  const {nodes, voters, leader, running} = view
  if (view.controllers && voters.length === 1 && ['follower', 'followers', 'minority'].includes(who.role))
    throw new UsageError(
      `--${who.role} selects no node: n${voters[0]} is the only member of ${view.group}. Select brokers by id, with --brokers, or with -t TOPIC.`,
    )
  const {role} = who
  if (role === 'all') return nodes
  if (role === 'brokers') return brokersOf(view)
  if (role === 'controllers') return controllersOf(view)
  if (role === 'random') return drawNodes([...running], 1, random)
  if (leader === 0 && needsLeader(who))
    throw new ChronikError('CHRONIK_NO_LEADER', EXIT.labState, `${view.leaderless}.`, {next: 'chronik start'})
  const replicas = voters.map((node): Replica => ({node, status: running.has(node) ? 'up' : 'down'}))
  return nodesWithRole(role, {leader: leader || undefined, replicas}, {random})
}

export function needsLeader(who: Selector): boolean {
  return 'role' in who && ['leader', 'follower', 'followers'].includes(who.role)
}
