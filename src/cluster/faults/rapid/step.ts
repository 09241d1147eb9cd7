// One step of rapid faults, and what the patterns of steps share.

import type {LinkShape} from '../../../base/contracts/action.ts'
import type {DirectedLink} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Random} from '../../../base/random.ts'
import type {LinkAction} from '../kinds/link.ts'
import type {PartitionAction} from '../kinds/partition.ts'

export type NetworkAction = PartitionAction | LinkAction

export interface RapidStep {
  /** The network faults of earlier steps end, once those of this step are in force. */
  healsEarlier: boolean
  faults: NetworkAction[]
  /** The connections of this node are closed. */
  reset?: NodeId
  /** This node is killed, and started again at once. */
  kill?: NodeId
  /** The time until the next step. */
  lastsMs: number
  /** The step waits for a successor of this node. If a new leader is seen, it ends `thenMs` later instead. */
  awaitsElection?: {isolated: NodeId; thenMs: number}
  /** No other node gets a write during the step. */
  writesOnlyTo?: NodeId
  /** Several times the usual number of writes are sent. */
  hasBurst?: boolean
}

/** What a step is drawn for. */
export interface RapidSituation {
  nodes: readonly NodeId[]
  /** The newest leader that was seen. Undefined: none is known. */
  leader: NodeId | undefined
  /** How long the nodes take to replace a leader that they cannot hear. */
  electionMs: number
}

/** Draws a sequence of steps. It asks for the situation before each, because the leader changes in between. */
export type Pattern = (situation: () => RapidSituation, random: Random) => Iterable<RapidStep>

/** A duration in election times. */
export interface ElectionTimes {
  min: number
  max: number
}

/** The delay of a link whose messages arrive in a later term. */
export const LATE: ElectionTimes = {min: 1, max: 6}

export function drawMs(random: Random, {min, max}: ElectionTimes, electionMs: number): number {
  return Math.ceil((min + ((max - min) * random.below(1_000)) / 1_000) * electionMs)
}

export function allLinks(nodes: readonly NodeId[]): DirectedLink[] {
  return nodes.flatMap(from => nodes.filter(to => to !== from).map((to): DirectedLink => [from, to]))
}

export function shaped(links: DirectedLink[], shape: LinkShape): NetworkAction[] {
  return links.length > 0 ? [{do: 'link', links, shape}] : []
}
