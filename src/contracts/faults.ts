import type {NodeId} from '../base/ids.ts'

export type FaultKind = 'kill' | 'stop' | 'pause' | 'partition' | 'link' | 'clock' | 'disk'

/** A fault that is not healed yet. */
export interface FaultView {
  /** `f` and the number of its event in the journal. */
  name: string
  kind: FaultKind
  /** A description for people: `n1 | n2 n3, both ways`. */
  what: string
  /** The nodes that it affects; `heal NODES` finds it by them. */
  nodes: NodeId[]
  /** Who asked. */
  by: string
  sinceWallMs: number
  /** When it ends by itself. */
  endsWallMs?: number
  /** `asked`: not seen to work yet, and whoever relies on it has to wait. */
  state: 'asked' | 'in force' | 'not seen'
  /** What showed that it works. */
  proof?: string
}

/** The current state of a link; `clients` stands for everybody who speaks Kafka to that node. */
export interface LinkView {
  from: NodeId | 'clients'
  to: NodeId
  /**
   * `passes`: a question was answered · `cut`: it was dropped on its way · `down`: nobody listens at the far end ·
   * `silent`: there was no answer, and nobody knows why.
   */
  seen: 'passes' | 'cut' | 'down' | 'silent'
  /** A connection does not go through the proxy, so no fault affects it. */
  bypassed?: true
  /** Milliseconds from the question to its answer. */
  ms?: number
  /** The faults that affect this link. */
  faults: string[]
}

export const BYPASSED = 'a connection bypasses the proxy; brokers must use node.advertise, not node.listen'
