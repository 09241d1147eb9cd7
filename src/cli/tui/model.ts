import type {JournalEvent} from '../../base/contracts/journal.ts'
import type {ClusterHealth, ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import type {CommandFlags} from './completion.ts'
import type {Tone} from './lines.ts'
import type {Menu, MenuItem} from './menu.ts'
import {EMPTY_VIEW, type ReplicaView} from './replica-logs/view.ts'

export type PaneName = 'events' | 'wal' | 'log' | 'output' | 'verify' | 'replicas' | 'node'

export interface StoredVote {
  node: NodeId
  term: number
  vote: NodeId
}

export interface RowContent {
  text: string
  tone?: Tone
  /** Set if the row shows a HardState record. */
  stored?: StoredVote
}

export interface Row extends RowContent {
  /** Counts from 1, and is never reused within a pane. */
  number: number
}

/** An append-only list of rows. Only the newest are kept. */
export interface Pane {
  rows: readonly Row[]
  /** The number of the last row that was added. */
  last: number
  /** The number of the bottom row, while the pane is not following. */
  held?: number
  filter: string
}

/** The latest figures that a `chronik load` process reported. */
export interface LoadFigure {
  atMs: number
  pid: number
  acks: string
  acked: number
  missing: number
  open: number
  perSecond: number
  p50Ms: number
}

export type Question = 'down' | 'verify' | 'leave'

export interface Typing {
  what: 'command' | 'filter' | 'mark'
  text: string
}

/** The `$` line: the command for the last key, and its result. */
export interface Command {
  /** Increases with each command, so that a late result of an earlier one is ignored. */
  id: number
  line: string
  /** The arguments, if the user typed the command. */
  args?: readonly string[]
  result: string
  /** The complete result, line by line. */
  full?: readonly string[]
  state: 'running' | 'done' | 'failed' | 'message'
}

export interface VerifyStep {
  number: number
  title: string
  state: 'running' | 'done'
  note: string
  checks: readonly NumberedVerdict[]
}

export interface VerifyView {
  state: 'running' | 'done'
  head: string
  /** The number of steps, if the suite declares it. */
  of?: number
  steps: readonly VerifyStep[]
  /** The current activity within a step. */
  progress: string
  /** The last line: the counts and the report's path, or an error. */
  end: string
  tone?: Tone
  /** The run's folder, as it is displayed. */
  runPath: string
  /** The index of the selected check, and whether its evidence is expanded. */
  chosen: number
  open: boolean
  scroll: number
}

export interface Gone {
  word: 'DOWN' | 'LOST'
  atMs: number
  /** ` by chronik cluster down (pid 733)`, or another cause. */
  by: string
}

/** The user's progress in `chronik tour`. */
export interface Tour {
  /** The index of the current task. */
  at: number
  /** `preparing`: the cluster is being set up for the task. */
  state: 'new' | 'preparing' | 'asked' | 'done'
  /** The last action that was requested to set it up. */
  requested?: string
  /** The model when the task began, and the journal events since then. */
  before?: Model
  events: readonly JournalEvent[]
  /** The explanation that is shown when the task is complete. */
  explanation: string
  /** The indexes of the completed tasks. */
  done: readonly number[]
}

/** All state that a frame is rendered from. */
export interface Model {
  name: string
  /** The flag that selects this cluster in a printed command, such as ` -c five`. May be empty. */
  clusterFlag: string
  /** The cluster's directory, as it is displayed. */
  dir: string
  /** Quitting asks whether to stop the cluster, because it was started with the dashboard. */
  asksOnLeave: boolean
  /** What Tab completes on the `:` line. */
  commands: CommandFlags
  nowMs: number
  snapshot?: ClusterSnapshot
  /** The wall-clock time of the latest snapshot. */
  asOfMs: number
  healthSince: {health: ClusterHealth; atMs: number}
  /** For each unwritable partition, the wall-clock time at which it became so. */
  unwritable: Readonly<Record<string, number>>
  gone?: Gone
  /** Who stopped the cluster, if that was reported before the connection closed. */
  endedBy?: string
  group: GroupName
  /** No group has been selected yet, so the first log that gets writes will be. */
  awaitsWrites: boolean
  selected: NodeId
  /** For each node, one letter per 3 s, oldest first. */
  history: Readonly<Record<NodeId, string>>
  slot: number
  panes: Readonly<Record<'events' | 'wal' | 'log' | 'output', Pane>>
  replicas: ReplicaView
  focus: PaneName
  /** The pane to which Esc returns from an open node. */
  focusBefore?: PaneName
  zoomed: boolean
  help: boolean
  /** Counts the presses of PgDn. The first page follows the last. */
  helpPage: number
  menu?: Menu
  /** The last fault from the menu, with the user's values. */
  lastFault?: MenuItem
  loads: readonly LoadFigure[]
  /** Acknowledged writes in each second. */
  rates: readonly number[]
  /** The last period in which writes were blocked. */
  stood?: {ms: number; atMs: number; after: string}
  /** The `load` process that this dashboard started: its pid, once it runs. */
  ownLoad?: number | 'starting'
  question?: Question
  typing?: Typing
  command: Command
  verify?: VerifyView
  tour?: Tour
}

export const HISTORY_LETTERS = 20
export const SLOT_MS = 3_000
export const RATES_KEPT = 24

const EMPTY_PANE: Pane = {rows: [], last: 0, filter: ''}

export function initialModel(o: {
  name: string
  clusterFlag: string
  dir: string
  asksOnLeave: boolean
  commands: CommandFlags
  nowMs: number
}): Model {
  return {
    ...o,
    asOfMs: o.nowMs,
    healthSince: {health: 'STARTING', atMs: o.nowMs},
    unwritable: {},
    group: METADATA_GROUP,
    awaitsWrites: true,
    selected: 1,
    history: {},
    slot: Math.floor(o.nowMs / SLOT_MS),
    panes: {events: EMPTY_PANE, wal: EMPTY_PANE, log: EMPTY_PANE, output: EMPTY_PANE},
    replicas: EMPTY_VIEW,
    focus: 'events',
    zoomed: false,
    help: false,
    helpPage: 0,
    loads: [],
    rates: [],
    command: {id: 0, line: '', result: '', state: 'message'},
  }
}

export function withGroup(model: Model, group: GroupName): Model {
  return group === model.group ? model : {...model, group, awaitsWrites: false, history: {}, replicas: EMPTY_VIEW}
}

export function emptied(pane: Pane): Pane {
  return {...EMPTY_PANE, filter: pane.filter}
}
