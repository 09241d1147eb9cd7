// Isolates each new leader as soon as it is seen, and lets its predecessor back in. Every step is a leader change, and
// leaves one more log with entries that no other node has.
import type {NodeId} from '../../../base/ids.ts'
import {chance, oneOf, type Random} from '../../../base/random.ts'
import type {NetworkAction} from '../../schedule/model.ts'
import {drawMs, type ElectionTimes, LATE, type RapidSituation, type RapidStep} from './step.ts'

/** In election times: how long an isolation waits for a new leader. */
export const ELECTION_WAIT = 4
/** How long a new leader may replicate before it is isolated in turn. */
const LEADERSHIP: ElectionTimes = {min: 0, max: 1}
const BURST: ElectionTimes = {min: 3, max: 5}

/** The first leader gets a burst of writes, so that a log may need more than one message to be repaired. */
export function* isolationsUnderLoad(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  yield {healsEarlier: true, faults: [], hasBurst: true, lastsMs: drawMs(random, BURST, situation().electionMs)}
  for (const victim of victims(4, situation, random)) {
    const {electionMs} = situation()
    const who = {nodes: [victim]}
    const fault: NetworkAction = chance(random, 0.5)
      ? {do: 'partition', who}
      : {do: 'link', who, shape: {latencyMs: drawMs(random, LATE, electionMs)}}
    yield untilElection(victim, fault, electionMs, random)
  }
}

/**
 * A leader gets writes only once it is isolated. Under a steady load, each leader replicates an entry of its own term
 * at once, which hides every mistake in committing the entries of earlier terms (figure 8 of the Raft paper).
 */
export function* isolationsWithoutCommits(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (const victim of victims(6, situation, random)) {
    const step = untilElection(victim, {do: 'partition', who: {nodes: [victim]}}, situation().electionMs, random)
    yield {...step, writesOnlyTo: [victim]}
  }
}

function untilElection(isolated: NodeId, fault: NetworkAction, electionMs: number, random: Random): RapidStep {
  return {
    healsEarlier: true,
    faults: [fault],
    lastsMs: ELECTION_WAIT * electionMs,
    awaitsElection: {isolated, thenMs: drawMs(random, LEADERSHIP, electionMs)},
  }
}

/** Each is the newest leader. If no successor of the last victim has been seen, it is any other node. */
function* victims(count: number, situation: () => RapidSituation, random: Random): Iterable<NodeId> {
  let victim: NodeId | undefined
  for (let drawn = 0; drawn < count; drawn++) {
    const {leader, nodes} = situation()
    const others = nodes.filter(node => node !== victim)
    const guess = oneOf(random, others)
    victim = others.find(node => node === leader) ?? guess
    yield victim
  }
}
