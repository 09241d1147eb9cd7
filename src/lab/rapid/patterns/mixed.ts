// Steps that are drawn independently of each other, from every kind of fault. Most are aimed at the leader.

import type {DirectedLink} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import {chance, oneOf, type Random} from '../../../base/random.ts'
import type {NetworkAction, ScheduleStep} from '../../schedule/model.ts'
import {allLinks, drawMs, type ElectionTimes, LATE, type RapidSituation, type RapidStep, shaped} from './step.ts'

type Draw = (situation: RapidSituation, victim: NodeId, random: Random) => Omit<RapidStep, 'lastsMs'>

const STEPS = 14
/** Short steps interrupt an election, and long ones let a new leader commit. */
const STEP_LENGTH: ElectionTimes = {min: 0.2, max: 3}
const SLOW: ElectionTimes = {min: 0.05, max: 0.5}
const JITTER: ElectionTimes = {min: 0.4, max: 1.5}
const AT_LEADER_SHARE = 0.6

const KINDS: ReadonlyArray<{percent: number; draw: Draw}> = [
  {percent: 32, draw: isolate},
  {percent: 22, draw: redrawLinks},
  {percent: 10, draw: addJitter},
  {percent: 17, draw: () => ({healsEarlier: true, faults: []})},
  {percent: 4, draw: resetConnections},
  {
    percent: 15,
    draw: (_, victim) => ({healsEarlier: false, faults: [], actions: [{do: 'bounce', who: {nodes: [victim]}}]}),
  },
]

const DRAWS: readonly Draw[] = KINDS.flatMap(({percent, draw}) => Array<Draw>(percent).fill(draw))

export function* mixedFaults(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < STEPS; drawn++) yield drawStep(situation(), random)
}

function drawStep(situation: RapidSituation, random: Random): RapidStep {
  const anyNode = oneOf(random, situation.nodes)
  const victim = chance(random, AT_LEADER_SHARE) ? (situation.leader ?? anyNode) : anyNode
  const draw = oneOf(random, DRAWS)
  return {...draw(situation, victim, random), lastsMs: drawMs(random, STEP_LENGTH, situation.electionMs)}
}

/** Cuts a node off, or delays its messages beyond an election, in one direction or both. */
function isolate({nodes, electionMs}: RapidSituation, victim: NodeId, random: Random): ReturnType<Draw> {
  const healsEarlier = chance(random, 0.7)
  const oneWay = oneOf(random, [undefined, undefined, 'in', 'out'] as const)
  if (chance(random, 0.7)) return {healsEarlier, faults: [{do: 'partition', who: {nodes: [victim]}, oneWay}]}
  const links = allLinks(nodes).filter(
    ([from, to]) => (from === victim && oneWay !== 'in') || (to === victim && oneWay !== 'out'),
  )
  return {healsEarlier, faults: shaped(links, {latencyMs: drawMs(random, LATE, electionMs)})}
}

/** Each direction is cut, late, slow or open, whatever the others are. */
function redrawLinks({nodes, electionMs}: RapidSituation, _victim: NodeId, random: Random): ReturnType<Draw> {
  const drawn = allLinks(nodes).map(link => ({link, dice: random.below(100)}))
  const linksWith = (from: number, below: number): DirectedLink[] =>
    drawn.filter(({dice}) => dice >= from && dice < below).map(({link}) => link)
  const cut = linksWith(0, 22)
  const faults: NetworkAction[] = [
    ...shaped(linksWith(22, 32), {latencyMs: drawMs(random, LATE, electionMs)}),
    ...shaped(linksWith(32, 52), {latencyMs: drawMs(random, SLOW, electionMs)}),
  ]
  if (cut.length > 0) faults.push({do: 'partition', links: cut})
  return {healsEarlier: true, faults}
}

/** Messages on different connections overtake each other, and some arrive after a timeout. */
function addJitter({nodes, electionMs}: RapidSituation, _victim: NodeId, random: Random): ReturnType<Draw> {
  return {healsEarlier: true, faults: shaped(allLinks(nodes), {jitterMs: drawMs(random, JITTER, electionMs)})}
}

function resetConnections(_situation: RapidSituation, victim: NodeId): ReturnType<Draw> {
  const name = `reset of n${victim}`
  const reset: ScheduleStep = {do: 'partition', who: {nodes: [victim]}, reset: true, skipProbes: true, name}
  return {healsEarlier: false, faults: [], actions: [reset, {do: 'undo', step: name}]}
}
