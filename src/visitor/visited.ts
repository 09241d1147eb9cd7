import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'

export interface Nodes {
  kill(node: NodeId): void
  start(node: NodeId): void
}

/** What a visitor finds. */
export interface Visited {
  /** His own topic, which is new. */
  topic: string
  /** One that was there before. */
  other: string
  nodes: Nodes
  /** Decides what he does, where he has a choice. */
  random: Random
}
