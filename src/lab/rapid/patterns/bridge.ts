// Splits the cluster into two halves that both reach one node, the bridge. Each half has a majority only with the
// bridge, so the halves keep competing for its vote. Delays make its votes and responses arrive in later terms.

import type {DirectedLink} from '../../../base/contracts/faults.ts'
import {chance, type Random, shuffled} from '../../../base/random.ts'
import {allLinks, drawMs, type ElectionTimes, type RapidSituation, type RapidStep, shaped} from './step.ts'

const STEPS = 12
const STEP_LENGTH: ElectionTimes = {min: 1, max: 3.5}
/** On all links. With much more jitter than this, no election completes. */
const JITTER: ElectionTimes = {min: 0.4, max: 1.6}
/** From the bridge to one half, while the other half can still win elections. */
const LATENCY: ElectionTimes = {min: 0.6, max: 2.5}

export function* bridges(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < STEPS; drawn++) yield drawStep(situation(), random)
}

function drawStep({electionMs, leader, nodes}: RapidSituation, random: Random): RapidStep {
  // A leader on the bridge would reach every node, and nobody would campaign.
  const [bridge, ...followers] = shuffled(random, nodes).filter(node => node !== leader)
  const half = followers.slice(0, Math.floor(nodes.length / 2))
  const toHalf = half.map((node): DirectedLink => [bridge, node])
  const faults = chance(random, 0.6)
    ? shaped(allLinks(nodes), {jitterMs: drawMs(random, JITTER, electionMs)})
    : shaped(toHalf, {latencyMs: drawMs(random, LATENCY, electionMs)})
  const outsideBridge = allLinks(nodes.filter(node => node !== bridge))
  const betweenHalves = outsideBridge.filter(([from, to]) => half.includes(from) !== half.includes(to))
  if (betweenHalves.length > 0) faults.push({do: 'partition', links: betweenHalves})
  // A restarted bridge must remember its vote.
  const actions: RapidStep['actions'] = chance(random, 0.05) ? [{do: 'bounce', who: {nodes: [bridge]}}] : undefined
  return {healsEarlier: true, faults, actions, lastsMs: drawMs(random, STEP_LENGTH, electionMs)}
}
