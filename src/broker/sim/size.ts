import {oneOf} from '../../base/random.ts'
import type {Random} from './fault-makers.ts'
import type {Schedule} from './schedule.ts'
import {between, chance} from './streams.ts'

/** How many nodes a cluster has, and its topics with their replicas. */
export interface Size {
  nodes: number
  topics: Schedule['topics']
  /** Simulated time, in thousandths of what a cluster of three nodes gets. */
  timePermille: number
}

/**
 * In how many of a thousand seeds the cluster has three to nine nodes, and topics of several sizes. In the others,
 * three nodes have everything.
 */
export const MIXED_PERMILLE = 250
const NODES_MAX = 9
/** Every node costs the same work, so larger clusters run for a shorter time. */
const TIME_OF_NODES = 3_000

/** Every node has everything, with at most three replicas. */
export function plainSize(nodes: number): Size {
  return {nodes, topics: [{topic: 'orders', partitions: 2, replicationFactor: Math.min(3, nodes)}], timePermille: 1_000}
}

/**
 * Topics with one or two, three, and five replicas. `onlyCopies`: partitions with one or two replicas are allowed. They
 * are not when disks may be damaged or lost, because then nothing could be expected of them.
 */
export function mixedSize(random: Random, nodes: number, onlyCopies: boolean): Size {
  const few = {topic: 'few', partitions: 1, replicationFactor: oneOf(random, [1, 1, 2])}
  const many = {topic: 'many', partitions: 1, replicationFactor: 5}
  return {
    nodes,
    topics: [...plainSize(nodes).topics, ...(onlyCopies ? [few] : []), ...(nodes >= 5 ? [many] : [])],
    timePermille: Math.round(TIME_OF_NODES / nodes),
  }
}

export function drawNodes(random: Random): number | undefined {
  return chance(random, MIXED_PERMILLE) ? between(random, 3, NODES_MAX) : undefined
}
