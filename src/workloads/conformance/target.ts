import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'

export interface Nodes {
  kill(node: NodeId): Promise<unknown>
  /** Shuts the node down gracefully, and resolves when it has exited. */
  stop(node: NodeId): Promise<unknown>
  /** Resolves when its process is running; it may not respond yet. */
  start(node: NodeId): Promise<unknown>
  /** Kills all nodes at once, with a power loss where supported, then starts them. */
  restartAll(): Promise<unknown>
}

/** The inputs of a test case. */
export interface ConformanceTarget {
  /** The test case's own new topic. Its groups and transactions are named after it. */
  topic: string
  nodes: Nodes
  /** The brokers store access control lists. */
  keepsAcls: boolean
  /** The clocks of all nodes show the same time. */
  clocksAgree: boolean
  /** Makes the test case's random choices. */
  random: Random
}
