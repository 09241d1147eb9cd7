// Which nodes are brokers and which are controllers. In combined mode, every node is both.
import type {NodeId} from '../ids.ts'
import {count} from '../plural.ts'

/** As in Kafka's `process.roles`: a broker holds partitions and serves clients; a controller votes on the metadata. */
export type ProcessRole = 'broker' | 'controller'

export interface Layout {
  /** The nodes that are only controllers. All others are then only brokers. Absent: combined mode. */
  controllers?: NodeId[]
  /** In combined mode: the nodes that were added to a static quorum, and are only brokers. */
  addedBrokers?: NodeId[]
}

export function isBroker({controllers}: Layout, node: NodeId): boolean {
  return !controllers?.includes(node)
}

export function rolesOf(layout: Layout, node: NodeId): ProcessRole[] {
  if (!layout.controllers) return layout.addedBrokers?.includes(node) ? ['broker'] : ['broker', 'controller']
  return [isBroker(layout, node) ? 'broker' : 'controller']
}

type Cluster<N> = Layout & {nodes: readonly N[]}
type Node = NodeId | {id: NodeId}

function withRole<N extends Node>(cluster: Cluster<N>, role: ProcessRole): N[] {
  return cluster.nodes.filter((n: Node) => rolesOf(cluster, typeof n === 'number' ? n : n.id).includes(role))
}

export function brokersOf<N extends Node>(cluster: Cluster<N>): N[] {
  return withRole(cluster, 'broker')
}

export function controllersOf<N extends Node>(cluster: Cluster<N>): N[] {
  return withRole(cluster, 'controller')
}

/** `3 nodes`, or `3 brokers + 1 controller`. `nodes` includes the controllers. */
export function describeSize(nodes: number, controllers = 0): string {
  if (controllers === 0) return count(nodes, 'node')
  return `${count(nodes - controllers, 'broker')} + ${count(controllers, 'controller')}`
}
