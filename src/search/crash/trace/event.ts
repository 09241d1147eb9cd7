// What the script of one of Raft's events has seen, and where crashes are worth trying.
import type {NodeId} from '../../../base/ids.ts'
import type {Failed} from '../violation.ts'

export interface TracedEvent {
  isReached: boolean
  /** Another run would miss it too. */
  isUnreachable?: true
  /** The engine has declared that it does not happen, so a pass does not need it. */
  isDeclaredAbsent?: true
  /** What has confirmed it, or why it was missed. */
  detail: string
  moments: Array<{node: NodeId; atMs: number}>
  /** Each operation of this node in this period. Those nearest to `nearMs` come first. */
  operations?: {node: NodeId; fromMs: number; toMs?: number; nearMs: number}
  /** Subsets of these replicas crash at the acknowledgements from this time on. */
  correlated?: {replicas: NodeId[]; fromMs: number}
  /** Harm in the run itself. Its trace is then not used. */
  failed?: Failed
}
