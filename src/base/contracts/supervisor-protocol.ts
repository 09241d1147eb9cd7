import type {ErrorShape} from '../errors.ts'
import type {GroupName, Index, NodeId, Term} from '../ids.ts'
import type {ExecVerb, Runs} from './attached.ts'
import type {EngineFile} from './engine.ts'
import type {ActionOutcome, Fact, Loss} from './fact.ts'
import type {FaultView, LinkView} from './faults.ts'
import type {JournalEvent} from './journal.ts'
import type {Layout} from './layout.ts'
import type {NodeSettings} from './node-config.ts'
import type {GroupChange, LoggedState, NodeLive, RoleWord} from './node-state.ts'
import type {SecurityLevel} from './security.ts'

export type SupervisorReply =
  | {id: number; ok: unknown}
  | {id: number; error: ErrorShape}
  /** Sent while an action runs. */
  | {id: number; progress: Fact}
  | {event: JournalEvent}
  | {changed: ClusterSnapshot}
  /** Sent to every client. The node has been killed with its tracer. */
  | {tracerDied: NodeId}
  | {group: GroupChange & {node: NodeId; incarnation: string}}

export interface SupervisorResponses {
  hello: {protocol: number; version: string; pid: number; cluster: string; startedWallMs: number}
  shutdown: {stopped: NodeId[]; notes: string[]}
  snapshot: ClusterSnapshot
  subscribe: ClusterSnapshot
  ask: NodeReading[]
  act: ActionOutcome
  select: NodeId[]
  links: LinkView[]
  report: {number: number}
  hold: Record<string, never>
  release: Record<string, never>
  keep: Record<string, never>
}

export type NodeStateWord = 'starting' | 'up' | 'paused' | 'stopped' | 'killed' | 'CRASHED' | 'refused' | 'unknown'

export type ClusterHealth = 'HEALTHY' | 'DEGRADED' | 'NO LEADER' | 'NO QUORUM' | 'DOWN' | 'STARTING'

/** One node's response to a state request, with its source and time. */
export interface NodeReading {
  node: NodeId
  source: 'control' | 'kafka' | 'log' | 'disk'
  pushed: boolean
  incarnation: string
  /** The supervisor's monotonic clock when the response arrived, ms. */
  monotonicMs: number
  wallMs: number
  /** Undefined if the node did not respond; then `why` has the reason. */
  live?: NodeLive
  /** The state according to the log, for nodes that report their recovery nowhere else (source `log`). */
  told?: LoggedState
  why?: string
}

/** A node as tables show it. Role, term, … are those of the snapshot's `group`. */
export interface NodeView {
  id: NodeId
  state: NodeStateWord
  /** More about the state: `by you`, the exit code, FILE@BYTE, or which sources disagree. */
  detail?: string
  /** When `state` last changed (wall clock, ms). */
  sinceWallMs: number
  role?: RoleWord
  /** It follows without a vote, as most nodes of a large cluster do in the metadata group. */
  observer?: true
  term?: Term
  vote?: NodeId
  commit?: Index
  applied?: Index
  lastIndex?: Index
  /** The leader's last index minus this node's last synced index. */
  lag?: number
  serving?: boolean
  pid?: number
  startTime?: string
  incarnation?: string
  kafka: {host: string; port: number}
  raft: {host: string; port: number}
  controlPath: string
  dataDir: string
  logFile: string
  /** Where the lines of the current process begin in the log file. */
  logFrom: number
  uptimeMs?: number
  restarts: number
  faults: string[]
  /** The node's latest response. It is kept after the node has died; `asOf` has its time. */
  live?: NodeLive
  asOfWallMs?: number
  /** Present if its last process crashed or did not start. */
  failure?: NodeFailure
  /** Why the engine's `state` returns nothing for the running process. */
  stateError?: string
}

export function isDown({state}: Pick<NodeView, 'state'>): boolean {
  return state === 'killed' || state === 'stopped' || state === 'CRASHED'
}

export interface OutputExcerpt {
  /** The lines hold an error. Otherwise they are the last ones. */
  isError: boolean
  /** The byte of the log at which the first line begins. */
  at: number
  lines: string[]
  /** The program's own error message, on one line. */
  error?: string
  traceback?: string[]
}

export interface NodeFailure {
  /** Why chronik killed the process during its start. Absent: it exited by itself. */
  notStarted?: string
  /** The injected disk error that it received shortly before. A broker may exit on one. */
  diskError?: string
  /** It ended with a segmentation fault or a runtime error, not deliberately. No disk error permits that. */
  crashed?: true
  output: OutputExcerpt
  /** A log that outlasts the cluster. Absent: there is none. */
  log?: string
}

/** The detail of `refused` for a node whose data directory is not the one that the others know. */
export const ANOTHER_DISK = 'another disk'

/** The detail of the state of a node that could not start, because another program listens on one of its ports. */
export const PORT_TAKEN = 'a port is taken'

export interface ClusterSnapshot extends Layout {
  cluster: string
  clusterId: string
  engine: string
  engineFile?: EngineFile
  /** Clients do not use Kafka's protocol, so displays do not use its terms. */
  hasOwnClient?: true
  /** For the groups that are not shown by their names. */
  groupLabels?: Record<GroupName, string>
  /**
   * For an attached cluster: its broker, the node id minus the broker id, the verbs that it has commands for, and the
   * nodes whose files and logs can be read.
   */
  attached?: {
    runs?: Runs
    shift?: 1
    separateControllers?: true
    quorumDenied?: true
    verbs: ExecVerb[]
    files: NodeId[]
    logs: NodeId[]
  }
  /** The separate controllers of an attached cluster, by Kafka's ids. They are not among `nodes`. */
  controllerQuorum?: {leader: number; term: Term; voters: number[]}
  /** The planted bug, when the nodes run a build with one. */
  plant?: string
  /** `lossy`: the disks can lose power. */
  disk?: 'lossy'
  /** Why this machine gives the nodes no clock faults, although the engine permits them. */
  whyNoClock?: string
  /** The security of the Kafka ports. Absent: none. */
  security?: SecurityLevel
  /** How many nodes vote in `group`. Absent: all do. */
  voters?: number
  dir: string
  version: string
  supervisorPid: number
  startedWallMs: number
  health: ClusterHealth
  /** Committed metadata that the cluster has lost since it started. */
  lost?: Loss[]
  /** Nodes that run, have no `stateError`, and are not cut off from the quorum. */
  up: number
  /** The group that role, term, … in `nodes` are about. */
  group: GroupName
  leader: NodeId
  leaderTerm: Term
  quorum: number
  nodes: NodeView[]
  /** Faults that are not healed yet. */
  faults?: FaultView[]
  settings: NodeSettings
  bootstrap: string[]
  /** The address on which the client ports listen. Absent: 127.0.0.1. */
  listenHost?: string
  /** The newest journal event that this snapshot includes. */
  eventNumber: number
  heldBy?: string
}
