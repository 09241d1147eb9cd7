import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'

export interface Nodes {
  kill(node: NodeId): Promise<unknown>
  /** Asks it to end, and settles when it has. */
  stop(node: NodeId): Promise<unknown>
  /** Settles when its process runs; it may not answer yet. */
  start(node: NodeId): Promise<unknown>
  /** All die at once, and their power with them where that can be cut. Then all are started. */
  restartAll(): Promise<unknown>
}

/** What a visitor finds. */
export interface ConformanceTarget {
  /** The visitor's own topic, which is new. Its groups and transactions are named after it. */
  topic: string
  nodes: Nodes
  /** The brokers store access control lists. */
  keepsAcls: boolean
  /** The clocks of all nodes show the same time. */
  clocksAgree: boolean
  /** Decides what the visitor does, where it has a choice. */
  random: Random
}
