import {type ActionResult, faultNames, hadEffect} from '../../base/contracts/action.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Action} from './catalogue.ts'
import {groupView, statusOf} from './roles.ts'
import {outcomeOf} from './runner.ts'

/** An action that took effect, with the roles that the nodes had before it, so that another cluster can replay it. */
export interface ActionRecord {
  action: Action
  atMs: number
  doneAtMs: number
  /** The nodes that it changed, and the names of the faults that it began. */
  nodes: NodeId[]
  faults: string[]
  /** `leader` and `replicas` are those of the partition that the action named, not of the metadata group. */
  isPartition: boolean
  leader?: NodeId
  replicas: NodeId[]
  /** The nodes that were not down, paused or isolated. */
  available: NodeId[]
  clusterSize: number
  /** All nodes were up, there was a leader, and no fault was in force. */
  wasHealthy: boolean
}

/** Undefined if the action changed nothing. */
export function actionRecord(
  action: Action,
  before: ClusterSnapshot,
  {did}: Pick<ActionResult, 'did'>,
  times: Pick<ActionRecord, 'atMs' | 'doneAtMs'>,
): ActionRecord | undefined {
  if (action.do === 'mark' || (did.length > 0 && outcomeOf(action, {did}) === 'unchanged')) return undefined
  const changed = action.do === 'kill' && action.powerLoss ? did : did.filter(hadEffect)
  const who = 'who' in action ? action.who : undefined
  const group = who?.group ?? before.group
  const {leader, replicas} = groupView(before, group)
  const available = before.nodes.filter(node => statusOf(node, before) === 'up').map(node => node.id)
  return {
    action,
    ...times,
    nodes: did.length === 0 && who && 'nodes' in who ? who.nodes : [...new Set(changed.map(d => d.node))],
    faults: faultNames({did}),
    isPartition: group !== before.group,
    leader,
    replicas: replicas.map(r => r.node),
    available,
    clusterSize: before.nodes.length,
    wasHealthy: before.health === 'HEALTHY' && !before.faults?.length,
  }
}
