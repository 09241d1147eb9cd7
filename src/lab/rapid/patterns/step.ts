// One step of rapid faults, and what the patterns of steps share.

import type {LinkShape} from '../../../base/contracts/action.ts'
import type {DirectedLink} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import {type Random, shuffled} from '../../../base/random.ts'
import type {KnownAnomaly} from '../../../checks/anomalies/index.ts'
import type {NetworkAction, ScheduleStep} from '../../schedule/model.ts'

/** Which requests are sent during a step. By default, each node that may lead gets writes and reads. */
export interface RequestPlan {
  /** No other node gets a write. */
  writesOnlyTo?: readonly NodeId[]
  /** Several times the usual number of writes are sent. */
  hasBurst?: boolean
  /** The other nodes get frequent writes, and each acknowledged one is read from this node at once. */
  oldLeader?: NodeId
}

export interface RapidStep extends RequestPlan {
  /** The network faults of earlier steps end, once those of this step are in force. */
  healsEarlier: boolean
  faults: NetworkAction[]
  /** These follow the change of the network. */
  actions?: ScheduleStep[]
  /** The time until the next step. */
  lastsMs: number
  /** The step waits for a successor of this node. If a new leader is seen, it ends `thenMs` later instead. */
  awaitsElection?: {isolated: NodeId; thenMs: number}
  /** The step waits until this node runs in a new process, and then lasts `lastsMs`. */
  awaitsRestart?: NodeId
}

/** What a step is drawn for. */
export interface RapidSituation {
  nodes: readonly NodeId[]
  /** The newest leader that was seen. Undefined: none is known. */
  leader: NodeId | undefined
  /** How long the nodes take to replace a leader that they cannot hear. */
  electionMs: number
  /** Did the last action of the previous step take effect? */
  wasApplied: boolean
}

/** What the cluster has failed to do in time. */
export interface Shortfall {
  title: string
  expected: string
  anomaly: KnownAnomaly
}

/** Draws a sequence of steps. It asks for the situation before each, because the leader changes in between. */
export type Pattern = (situation: () => RapidSituation, random: Random) => Iterable<RapidStep, Shortfall | undefined>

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

export function isolation(node: NodeId): NetworkAction {
  return {do: 'partition', who: {nodes: [node]}}
}

/** The newest leader, or any node if none is known, and one of the others. */
export function leaderAndFollower({leader, nodes}: RapidSituation, random: Random): [NodeId, NodeId] {
  const [first, second] = shuffled(random, nodes)
  if (leader === undefined || !nodes.includes(leader)) return [first, second]
  return [leader, first === leader ? second : first]
}
