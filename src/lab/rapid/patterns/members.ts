// Changes the members while messages are late, or while nothing is written. Each pattern begins on a recovered cluster.
import type {NodeId} from '../../../base/ids.ts'
import type {Random} from '../../../base/random.ts'
import type {ScheduleStep} from '../../schedule/model.ts'
import {ELECTION_WAIT} from './isolations.ts'
import {
  drawMs,
  type ElectionTimes,
  isolation,
  leaderAndFollower,
  type RapidSituation,
  type RapidStep,
  shaped,
} from './step.ts'

/** Long enough for a response of a replaced node to arrive after its successor has joined. */
const LATE_RESPONSES: ElectionTimes = {min: 3, max: 6}
const SLOW_RESPONSES: ElectionTimes = {min: 0.2, max: 0.4}
const BEFORE_CHANGE: ElectionTimes = {min: 0.3, max: 1}
const WHILE_JOINING: ElectionTimes = {min: 0.5, max: 2}
const ADDITIONS = 2
const QUIET = {healsEarlier: false, faults: [], writesOnlyTo: [], lastsMs: 0} satisfies RapidStep

/** The leader gets responses from the node's old disk after the replacement. No write follows that could repair it. */
export function* replacementWithLateResponses(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  const {electionMs} = situation()
  const [leader, node] = leaderAndFollower(situation(), random)
  const latencyMs = drawMs(random, LATE_RESPONSES, electionMs)
  const faults = shaped([[node, leader]], {latencyMs})
  yield {healsEarlier: true, faults, writesOnlyTo: [leader], lastsMs: drawMs(random, BEFORE_CHANGE, electionMs)}
  yield {...QUIET, actions: [replacement(node)], awaitsRestart: node, lastsMs: latencyMs}
}

/** The leader is isolated while the new node is catching up. */
export function* replacementWithElection(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  const {electionMs} = situation()
  const [leader, node] = leaderAndFollower(situation(), random)
  yield {
    healsEarlier: true,
    faults: shaped([[node, leader]], {latencyMs: drawMs(random, SLOW_RESPONSES, electionMs)}),
    actions: [replacement(node)],
    awaitsRestart: node,
    lastsMs: drawMs(random, WHILE_JOINING, electionMs),
  }
  const awaitsElection = {isolated: leader, thenMs: drawMs(random, BEFORE_CHANGE, electionMs)}
  yield {healsEarlier: false, faults: [isolation(leader)], awaitsElection, lastsMs: ELECTION_WAIT * electionMs}
}

/** No snapshot comes between the changes, so each new node replays those of members that it has never known. */
export function* additionsAndRemovals(situation: () => RapidSituation): Iterable<RapidStep> {
  for (let drawn = 0; drawn < ADDITIONS; drawn++) {
    const before = situation().nodes
    yield {...QUIET, actions: [{do: 'add'}]}
    if (!situation().wasApplied) return
    yield {...QUIET, actions: [{do: 'remove', node: before[0]}]}
    // The voters of a static quorum cannot leave.
    const added = situation().nodes.find(node => !before.includes(node))
    if (!situation().wasApplied) yield {...QUIET, actions: [{do: 'remove', node: added}]}
  }
}

/** The leader learns only from the responses to its heartbeats that a follower has lost its log. */
export function* wipedFollower(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  yield {...QUIET, lastsMs: situation().electionMs}
  const [, node] = leaderAndFollower(situation(), random)
  const who = {nodes: [node]}
  yield {
    ...QUIET,
    actions: [
      {do: 'wipe', who, rejoins: true},
      {do: 'start', who},
    ],
  }
}

function replacement(node: NodeId): ScheduleStep {
  return {do: 'replace', node, isConcurrent: true}
}
