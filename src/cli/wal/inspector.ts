import type {ExitCode} from '../../base/errors.ts'
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import type {Selection} from './selection.ts'

/** What the user asked to inspect, and where the output goes. */
export interface Inspection {
  /** Nodes and paths. Empty: every node of the cluster. */
  targets: readonly string[]
  cluster: string
  dir: string
  /** From `--topic` and `--partition`. */
  group: GroupName | undefined
  asJson: boolean
  out(text: string): void
  json(value: unknown): void
}

export interface DumpOptions {
  selection: Selection
  at?: number
  tail?: number
  hex: boolean
  raw: boolean
  follow: boolean
  decoder?: string
  openTransactions: boolean
}

export interface LiveState {
  term: Term
  /** Absent if the node does not report it. */
  vote?: NodeId
  commit: Index
}

export interface HardStateOptions {
  history: boolean
  /** The state in a node's memory; undefined if the node is not running. */
  liveState(node: NodeId, group: GroupName): Promise<LiveState | undefined>
}

/** The commands `wal *` and `hardstate` for one file format. */
export interface Inspector {
  ls(inspection: Inspection): Promise<ExitCode>
  verify(inspection: Inspection, strict: boolean): Promise<ExitCode>
  dump(inspection: Inspection, options: DumpOptions): Promise<ExitCode>
  diff(inspection: Inspection): Promise<ExitCode>
  hardState(inspection: Inspection, options: HardStateOptions): Promise<ExitCode>
}
