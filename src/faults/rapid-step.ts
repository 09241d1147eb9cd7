// Draws the steps of rapid faults. They know nothing of the protocol: they change who can reach whom about as often as
// the nodes can elect a leader, so that leaders change while the logs differ.
import type {NodeId} from '../base/ids.ts'
import {oneOf, type Random} from '../base/random.ts'
import type {LinkShape} from '../contracts/action.ts'
import type {DirectedLink} from '../contracts/faults.ts'
import type {LinkAction} from './kinds/link.ts'
import type {PartitionAction} from './kinds/partition.ts'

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
}

/** What a step is drawn for. */
export interface RapidSituation {
  nodes: readonly NodeId[]
  /** Undefined: no leader is known. */
  leader: NodeId | undefined
  /** How long the nodes take to replace a leader that they cannot hear. */
  electionMs: number
}

type Draw = (situation: RapidSituation, victim: NodeId, random: Random) => Omit<RapidStep, 'lastsMs'>

/** In election times. Short steps interrupt an election, and long ones let a new leader commit. */
const STEP_LENGTH = {min: 0.2, max: 3}
/** In election times: the delay of a slow link, and of one whose messages arrive in a later term. */
const SLOW = {min: 0.05, max: 0.5}
const LATE = {min: 1, max: 6}
const JITTER = {min: 0.4, max: 1.5}
const AT_LEADER_PERCENT = 60

const KINDS: ReadonlyArray<{percent: number; draw: Draw}> = [
  {percent: 38, draw: isolate},
  {percent: 22, draw: redrawLinks},
  {percent: 10, draw: addJitter},
  {percent: 17, draw: () => ({healsEarlier: true, faults: []})},
  {percent: 4, draw: (_, victim) => ({healsEarlier: false, faults: [], reset: victim})},
  {percent: 9, draw: (_, victim) => ({healsEarlier: false, faults: [], kill: victim})},
]

const DRAWS: readonly Draw[] = KINDS.flatMap(({percent, draw}) => Array<Draw>(percent).fill(draw))

/** A seed gives the same kinds of step in the same order, whichever nodes lead. */
export function drawRapidStep(situation: RapidSituation, random: Random): RapidStep {
  const anyNode = oneOf(random, situation.nodes)
  const victim = chance(random, AT_LEADER_PERCENT) ? (situation.leader ?? anyNode) : anyNode
  const draw = oneOf(random, DRAWS)
  return {...draw(situation, victim, random), lastsMs: between(random, STEP_LENGTH, situation.electionMs)}
}

/** Cuts a node off, or delays its messages beyond an election, in one direction or both. */
function isolate({nodes, electionMs}: RapidSituation, victim: NodeId, random: Random): ReturnType<Draw> {
  const healsEarlier = chance(random, 70)
  const oneWay = oneOf(random, [undefined, undefined, 'in', 'out'] as const)
  if (chance(random, 70)) return {healsEarlier, faults: [{do: 'partition', who: {nodes: [victim]}, oneWay}]}
  const links = allLinks(nodes).filter(
    ([from, to]) => (from === victim && oneWay !== 'in') || (to === victim && oneWay !== 'out'),
  )
  return {healsEarlier, faults: shaped(links, {latencyMs: between(random, LATE, electionMs)})}
}

/** Each direction is cut, late, slow or open, whatever the others are. */
function redrawLinks({nodes, electionMs}: RapidSituation, _victim: NodeId, random: Random): ReturnType<Draw> {
  const drawn = allLinks(nodes).map(link => ({link, dice: random.below(100)}))
  const linksWith = (from: number, below: number): DirectedLink[] =>
    drawn.filter(({dice}) => dice >= from && dice < below).map(({link}) => link)
  const cut = linksWith(0, 22)
  const faults: NetworkAction[] = [
    ...shaped(linksWith(22, 32), {latencyMs: between(random, LATE, electionMs)}),
    ...shaped(linksWith(32, 52), {latencyMs: between(random, SLOW, electionMs)}),
  ]
  if (cut.length > 0) faults.push({do: 'partition', links: cut})
  return {healsEarlier: true, faults}
}

/** Messages on different connections overtake each other, and some arrive after a timeout. */
function addJitter({nodes, electionMs}: RapidSituation, _victim: NodeId, random: Random): ReturnType<Draw> {
  return {healsEarlier: true, faults: shaped(allLinks(nodes), {jitterMs: between(random, JITTER, electionMs)})}
}

function shaped(links: DirectedLink[], shape: LinkShape): NetworkAction[] {
  return links.length > 0 ? [{do: 'link', links, shape}] : []
}

function allLinks(nodes: readonly NodeId[]): DirectedLink[] {
  return nodes.flatMap(from => nodes.filter(to => to !== from).map((to): DirectedLink => [from, to]))
}

function chance(random: Random, percent: number): boolean {
  return random.below(100) < percent
}

function between(random: Random, {min, max}: {min: number; max: number}, unitMs: number): number {
  return Math.ceil((min + ((max - min) * random.below(1_000)) / 1_000) * unitMs)
}
