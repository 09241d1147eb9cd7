import type {Index} from '../../../base/ids.ts'
import {lengthOf, termAt} from '../../../base/term-runs.ts'
import {formatCount} from '../../../base/units.ts'
import type {ComparedReplica} from '../../../cluster/replica-logs/compare.ts'
import {type GroupLogs, VOCABULARY} from '../../../cluster/replica-logs/model.ts'
import {drawLogs, legendLines} from '../../../cluster/replica-logs/text.ts'
import {cutMiddle, fitted, type Line, rule, span} from '../lines.ts'
import type {Model} from '../model.ts'
import {wrapped} from '../verify-pane.ts'
import type {ReplicaView} from './view.ts'

/** The title and the axis. */
const HEAD_ROWS = 2
/** An entry's state, its position, and two rows of its content. */
const ENTRY_ROWS = 4

/** The height at which nothing is omitted. 0: it has nothing to show unless it is focused. */
export function replicaPaneHeight({replicas: {logs}, focus}: Model): number {
  const rows = logs?.replicas.length ?? 0
  if (focus === 'replicas') return HEAD_ROWS + rows + ENTRY_ROWS + 1
  return logs?.replicas.some(({runs}) => runs.length > 0) ? HEAD_ROWS + rows + 1 : 0
}

/** Exactly `height` rows, with the title. */
export function replicaPane(model: Model, width: number, height: number): Line[] {
  const {logs, whyNot} = model.replicas
  const cursor = model.focus === 'replicas' ? model.replicas.cursor : undefined
  const keys = cursor === undefined ? 'g group  ←→ select an entry' : '←→ [ ] move  Esc follows'
  const title = rule(width, `Replica logs${logs ? ` ── ${logs.group}` : ''}`, whyNot ? '' : keys)
  const empty = whyNot ? `Not available: ${whyNot}.` : logs ? 'No node has this log.' : 'Reading the logs…'
  const body = logs?.replicas.length
    ? diagramRows(model, logs, {width: width - 1, height: height - 1, cursor})
    : wrapped(empty, width - 1).map(text => [span(text, 'dim')])
  const rows = [[span(title)], ...body.map(line => fitted([span(' '), ...line], width))]
  return Array.from({length: height}, (_, i) => rows[i] ?? [])
}

function diagramRows(model: Model, logs: GroupLogs, o: {width: number; height: number; cursor?: Index}): Line[] {
  const {width, height, cursor: index} = o
  const name = `n${model.selected}`
  const cursor = index === undefined ? undefined : {name, index}
  const {diagram, lines} = drawLogs(withTruncations(logs, model.replicas), {width, cursor})
  const [axis, ...rows] = lines
  const at = diagram.rows.findIndex(({replica}) => replica.name === name)
  const replica: ComparedReplica | undefined = diagram.rows[at]?.replica
  const details = index === undefined ? [] : entryRows(model, logs, replica, {index, width})
  // If not all replicas fit, the selected one and its entry do.
  const shown = Math.max(1, height - 1 - Math.min(details.length, ENTRY_ROWS - 1))
  const from = Math.max(0, at + 1 - shown)
  const legend = legendLines([diagram], width).map(text => [span(text, 'dim')])
  const notes = [...(replica?.notes ?? []), ...(replica?.problem ? [replica.problem] : [])]
  const allNotes = notes.length > 1 ? wrapped(`${name}: ${notes.join(', ')}`, width) : []
  return [axis, ...rows.slice(from, from + shown), ...details, ...legend, ...allNotes.map(text => [span(text)])]
}

function withTruncations(logs: GroupLogs, {truncations}: ReplicaView): GroupLogs {
  const replicas = logs.replicas.map(replica => {
    const removed = truncations[replica.name]
    // A mark already explains what a crash has removed.
    if (!removed || replica.marks?.length) return replica
    const term = termAt(replica.runs, removed.from)
    const verb = term === undefined ? 'removed' : term === removed.term ? 'restored' : 'replaced'
    return {...replica, notes: [`${formatCount(lengthOf(removed))} ${verb} at ${removed.from}`]}
  })
  return {...logs, replicas}
}

function entryRows(
  {replicas: {entry}, selected}: Model,
  {kind}: GroupLogs,
  replica: ComparedReplica | undefined,
  {index, width}: {index: Index; width: number},
): Line[] {
  if (!replica) return [[span(`n${selected} has no replica of this log`)]]
  const words = VOCABULARY[kind]
  const head = `${replica.name}  ${words.index} ${index}`
  const term = termAt(replica.runs, index)
  if (term === undefined)
    return [[span(`${head}  ${index <= (replica.snapshot ?? -1) ? words.snapshot : 'no entry'}`, 'strong')]]
  const {commit = -1, synced} = replica
  const state = [
    `${head}  ${words.term} ${term}`,
    index <= commit ? 'committed' : 'not known to be committed',
    ...(synced === undefined ? [] : [index <= synced ? 'fsynced' : 'not fsynced']),
  ]
  const first = [span(state.join('  '), 'strong')]
  if (entry?.node !== selected || entry.index !== index || entry.term !== term) return [first, [], []]
  const content = wrapped(span(entry.description.slice(0, 3 * width)).text, width)
  const texts = [
    cutMiddle(`${entry.file}@${entry.at}  ${entry.bytes} bytes`, width),
    content[0],
    content.slice(1).join(' '),
  ]
  return [first, ...texts.filter(Boolean).map(text => [span(text)])]
}
