import {
  eventLine,
  isClusterEnd,
  isCrash,
  isElection,
  isLoadStats,
  type JournalEvent,
} from '../../base/contracts/journal.ts'
import type {GroupChange, RoleWord} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import type {HostLine} from '../../lab/run-events.ts'
import {focused} from './focused.ts'
import type {Tone} from './lines.ts'
import {type MenuItem, type MenuName, openMenu} from './menu.ts'
import {
  emptied,
  type Gone,
  HISTORY_LETTERS,
  type LoadFigure,
  type Model,
  type Pane,
  RATES_KEPT,
  type Row,
  type RowContent,
  SLOT_MS,
  withGroup,
} from './model.ts'
import {unwritable, writtenPartition} from './partitions.ts'
import {EMPTY_VIEW, type ReplicaInput, withInput} from './replica-logs/view.ts'
import {verifyStarted, withRunEvent} from './verify-model.ts'

/** Every input of the dashboard other than a key press. */
export type Input =
  | {what: 'tick'; nowMs: number}
  | {what: 'snapshot'; snapshot: ClusterSnapshot; nowMs: number}
  | {what: 'event'; event: JournalEvent}
  | {what: 'group'; change: GroupChange & {node: NodeId}}
  | {what: 'rows'; pane: 'wal' | 'log' | 'output'; rows: readonly RowContent[]; anew?: boolean}
  | ReplicaInput
  | {what: 'gone'; gone: Gone}
  | {what: 'back'}
  | {what: 'menu'; name: MenuName; items: readonly MenuItem[]}
  | {what: 'progress'; id: number; text: string}
  | {what: 'result'; id: number; text: string; full?: readonly string[]; ok: boolean}
  | {what: 'ownLoad'; pid: number | undefined}
  | {what: 'loadEnded'; text: string; ok: boolean}
  | {what: 'verifyStarted'; runPath: string; of?: number}
  | {what: 'runEvent'; line: HostLine}
  | {what: 'verifyDone'; end: string; tone: Tone}

export type Dispatch = (input: Input) => void

const ROWS_KEPT = 2_000
/** A `load` process that reports nothing for this long is presumed dead. */
const LOAD_SILENT_MS = 4_000

/** It is pure, like `keys` and `frame`. Only the session owns the terminal, so the rest can be tested without one. */
export function reduce(model: Model, h: Input): Model {
  switch (h.what) {
    case 'tick':
      return ticked({...model, nowMs: h.nowMs})
    case 'snapshot':
      return withSnapshot(withWrittenGroup(model, h.snapshot), h.snapshot, h.nowMs)
    case 'event':
      return journalled(model, h.event)
    case 'group':
      if (h.change.group !== (model.group === METADATA_GROUP ? (model.snapshot?.group ?? model.group) : model.group))
        return model
      return remembered(model, {[h.change.node]: letterOfRole(h.change.role)})
    case 'rows': {
      const before = h.anew ? emptied(model.panes[h.pane]) : model.panes[h.pane]
      return {...model, panes: {...model.panes, [h.pane]: appended(before, h.rows)}}
    }
    case 'replicas':
      return h.group === model.group ? {...model, replicas: withInput(model.replicas, h, model.nowMs)} : model
    case 'gone':
      return {
        ...model,
        gone: h.gone,
        snapshot: model.snapshot && withoutSupervisor(model.snapshot, h.gone),
        loads: [],
        menu: undefined,
        question: model.question === 'leave' ? 'leave' : undefined,
      }
    case 'back':
      return {...model, gone: undefined, endedBy: undefined}
    case 'menu':
      return {...model, menu: openMenu(h.name, h.items, model.lastFault)}
    case 'progress':
      if (h.id !== model.command.id || model.command.state !== 'running') return model
      return {...model, command: {...model.command, result: joined(model.command.result, h.text)}}
    case 'result':
      if (h.id !== model.command.id) return model
      return {
        ...model,
        command: {...model.command, result: h.text, full: h.full ?? [h.text], state: h.ok ? 'done' : 'failed'},
      }
    case 'ownLoad':
      return {...model, ownLoad: h.pid}
    case 'loadEnded':
      // Do not overwrite a running command. The journal also has the load's result.
      if (model.command.state === 'running') return model
      return {
        ...model,
        command: {id: model.command.id + 1, line: '', result: h.text, state: h.ok ? 'message' : 'failed'},
      }
    case 'verifyStarted':
      return {...model, verify: verifyStarted(h.runPath, h.of), focus: 'verify', help: false}
    case 'runEvent':
      return model.verify ? {...model, verify: withRunEvent(model.verify, h.line)} : model
    case 'verifyDone':
      if (!model.verify) return model
      return {...model, verify: {...model.verify, state: 'done', end: h.end, tone: h.tone, progress: ''}}
  }
}

function joined(before: string, text: string): string {
  return before === '' ? text : `${before}; ${text}`
}

function appended(pane: Pane, rows: readonly RowContent[]): Pane {
  if (rows.length === 0) return pane
  let {last} = pane
  const added: Row[] = rows.map(row => ({...row, number: ++last}))
  return {...pane, rows: [...pane.rows, ...added].slice(-ROWS_KEPT), last}
}

/** The group changes only once, and not while the user looks at something that belongs to the current one. */
function withWrittenGroup(model: Model, now: ClusterSnapshot): Model {
  const {awaitsWrites, focus, menu, snapshot, tour} = model
  const mayChange = awaitsWrites && focus === 'events' && !menu && !tour
  const written = mayChange && snapshot && writtenPartition(snapshot, now)
  return written ? withGroup(model, written) : model
}

function withSnapshot(model: Model, snapshot: ClusterSnapshot, nowMs: number): Model {
  const other = model.snapshot !== undefined && model.snapshot.clusterId !== snapshot.clusterId
  const base: Model = other
    ? {
        ...model,
        history: {},
        loads: [],
        rates: [],
        replicas: EMPTY_VIEW,
        stood: undefined,
        panes: {...model.panes, events: emptied(model.panes.events)},
      }
    : model
  const ids = snapshot.nodes.map(n => n.id)
  const next: Model = {
    ...base,
    snapshot,
    nowMs,
    asOfMs: nowMs,
    healthSince:
      model.healthSince.health === snapshot.health ? model.healthSince : {health: snapshot.health, atMs: nowMs},
    unwritable: Object.fromEntries(
      unwritable(snapshot).map(name => [name, (other ? undefined : model.unwritable[name]) ?? nowMs]),
    ),
    selected: ids.includes(base.selected) ? base.selected : (ids[0] ?? 1),
  }
  return remembered(next, lettersOf(next))
}

/** Nodes end with their supervisor, unless it was only attached to them. */
function withoutSupervisor(snapshot: ClusterSnapshot, {word, atMs}: Gone): ClusterSnapshot {
  const state = word === 'DOWN' && !snapshot.attached ? 'stopped' : 'unknown'
  const nodes = snapshot.nodes.map((node): NodeView => {
    if (['killed', 'CRASHED', 'refused'].includes(node.state)) return node
    if (node.state === 'stopped') return {...node, detail: undefined, lag: undefined}
    const {detail, role, lag, pid, uptimeMs, ...kept} = node
    return {...kept, state, sinceWallMs: atMs, faults: []}
  })
  return {...snapshot, nodes, leader: 0}
}

function ticked(model: Model): Model {
  const loads = model.loads.filter(l => model.nowMs - l.atMs < LOAD_SILENT_MS)
  const next = loads.length === model.loads.length ? model : {...model, loads}
  return remembered(next, lettersOf(next))
}

/** Each node's current letter, for its state or its role in the selected group. */
function lettersOf(model: Model): Record<NodeId, string> {
  const shown = focused(model)
  if (!shown) return {}
  return Object.fromEntries(shown.nodes.map(n => [n.id, model.gone ? 'x' : letterOf(n)]))
}

function letterOf(node: NodeView): string {
  switch (node.state) {
    case 'up':
      return letterOfRole(node.role)
    case 'paused':
      return 'z'
    case 'stopped':
    case 'killed':
    case 'CRASHED':
      return 'x'
    default:
      return '?'
  }
}

function letterOfRole(role: RoleWord | undefined): string {
  if (role === undefined) return '?'
  return role === 'leader' ? 'L' : role === 'follower' ? 'f' : 'c'
}

/** Within a slot, the rarer state wins, so that an election of 30 ms stays visible for 60 s. */
const RARER = ['?', 'f', 'L', 'c', 'z', 'x']

function remembered(model: Model, letters: Readonly<Record<NodeId, string>>): Model {
  const slot = Math.floor(model.nowMs / SLOT_MS)
  const passed = Math.max(0, slot - model.slot)
  const history = {...model.history}
  if (passed > 0)
    for (const id of Object.keys(history)) history[Number(id)] += '?'.repeat(Math.min(passed, HISTORY_LETTERS))
  for (const [id, letter] of Object.entries(letters)) {
    const node = Number(id)
    const before = history[node] ?? '?'
    const old = before.slice(-1)
    const swap = 'Lf'.includes(old) && 'Lf'.includes(letter)
    const kept = swap || RARER.indexOf(letter) > RARER.indexOf(old) ? letter : old
    history[node] = before.slice(0, -1) + kept
  }
  for (const id of Object.keys(history)) history[Number(id)] = history[Number(id)].slice(-HISTORY_LETTERS)
  return {...model, history, slot: Math.max(slot, model.slot)}
}

function journalled(model: Model, event: JournalEvent): Model {
  if (isLoadStats(event)) return withLoadFigure(model, event)
  let next = model.tour ? {...model, tour: {...model.tour, events: [...model.tour.events, event]}} : model
  if (isClusterEnd(event)) next = {...next, endedBy: event.text}
  if (event.kind === 'load' && event.data?.ended === true)
    next = {...next, loads: next.loads.filter(l => l.pid !== event.data?.pid)}
  const {stoodMs, after} = event.data ?? {}
  if (event.kind === 'load' && typeof stoodMs === 'number')
    next = {...next, stood: {ms: stoodMs, atMs: event.wallMs, after: typeof after === 'string' ? after : ''}}
  const tone = toneOf(event)
  const events = appended(next.panes.events, [{text: ` ${eventLine(event)}`, tone}])
  return {...next, panes: {...next.panes, events}}
}

function toneOf(event: JournalEvent): Tone | undefined {
  if (event.kind === 'fault' || isCrash(event)) return 'bad'
  if (event.kind === 'load') return Number(event.data?.missing ?? 0) > 0 ? 'bad' : undefined
  if (event.kind === 'healed') return 'good'
  if (isElection(event)) return 'strong'
  if (event.kind === 'mark') return 'warn'
  return undefined
}

function withLoadFigure(model: Model, event: JournalEvent): Model {
  const d = event.data ?? {}
  const number = (value: unknown): number => (typeof value === 'number' ? value : 0)
  // An old event from the backlog does not describe the current load.
  if (model.nowMs - event.wallMs > LOAD_SILENT_MS) return model
  const figure: LoadFigure = {
    atMs: event.wallMs,
    pid: number(d.pid),
    acks: typeof d.acks === 'string' ? d.acks : 'all',
    acked: number(d.acked),
    missing: number(d.missing),
    open: number(d.open),
    perSecond: number(d.perSecond),
    p50Ms: number(d.p50Ms),
  }
  const loads = [...model.loads.filter(l => l.pid !== figure.pid), figure].sort((a, b) => a.pid - b.pid)
  return {...model, loads, rates: [...model.rates, figure.perSecond].slice(-RATES_KEPT)}
}
