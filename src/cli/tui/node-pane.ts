// The state of the node that Enter has opened. The frame shows the node's output below it.
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {count} from '../../base/plural.ts'
import {tildePath} from '../status-table.ts'
import {focused, groupsOf} from './focused.ts'
import {ago, stateText, stateTone, upFor} from './labels.ts'
import {cutMiddle, fitted, type Line, rule, type Span, span} from './lines.ts'
import type {Model} from './model.ts'
import {groupTable} from './node-table.ts'

const LABEL_CELLS = 11

/** At most `height` rows, with the title. */
export function nodePane(model: Model, snapshot: ClusterSnapshot, width: number, height: number): Line[] {
  const node = snapshot.nodes.find(({id}) => id === model.selected)
  if (!node) return []
  const title = [span(rule(width, `Node n${node.id}`, '↑↓ other nodes  Esc back'))]
  const facts = factsOf(node, model, width - LABEL_CELLS).map(([label, text]) =>
    fitted([span(`   ${label}`.padEnd(LABEL_CELLS), 'dim'), text], width),
  )
  const table = groupTable(model, replicasOn(node, model, snapshot), width, height - 1 - facts.length)
  return [title, ...facts, ...table].slice(0, height)
}

function factsOf(node: NodeView, {nowMs}: Model, width: number): Array<[string, Span]> {
  const {pid, uptimeMs, restarts, faults, failure, kafka, raft} = node
  const age = uptimeMs === undefined ? ago(Math.max(0, nowMs - node.sinceWallMs)) : `running for ${upFor(uptimeMs)}`
  const state = [stateText(node), age, pid !== undefined && `pid ${pid}`, count(restarts, 'restart')]
  const error = failure?.notStarted ?? failure?.output.error ?? node.stateError
  const listeners = Object.entries({clients: kafka, peers: raft}).filter(([, {port}]) => port > 0)
  const facts: Array<[string, Span]> = [
    ['state', span(state.filter(Boolean).join(', '), stateTone(node))],
    ['error', span(error ?? '', 'bad')],
    ['faults', span(faults.join(', '), 'bad')],
    ['listens', span(listeners.map(([who, {host, port}]) => `${host}:${port} for ${who}`).join(', '))],
    ['data', span(cutMiddle(tildePath(node.dataDir), width))],
  ]
  return facts.filter(([, {text}]) => text !== '')
}

/** The node as each of its groups sees it. The selected group is first. */
function replicasOn({id}: NodeView, model: Model, snapshot: ClusterSnapshot): Array<[ClusterSnapshot, NodeView]> {
  return [...new Set([model.group, ...groupsOf(snapshot)])].flatMap((group): Array<[ClusterSnapshot, NodeView]> => {
    const shown = focused({...model, group})
    const node = shown?.nodes.find(one => one.id === id)
    return shown && node?.term !== undefined ? [[shown, node]] : []
  })
}
