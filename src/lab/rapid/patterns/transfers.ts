// Asks leaders to hand over their leadership: first while they are isolated, and then on a recovered cluster.

import type {NodeId} from '../../../base/ids.ts'
import type {Random} from '../../../base/random.ts'
import {anomaly} from '../../../checks/anomalies/index.ts'
import {HANDS_OVER, type ScheduleStep} from '../../schedule/model.ts'
import {ELECTION_WAIT} from './isolations.ts'
import {
  drawMs,
  type ElectionTimes,
  isolation,
  leaderAndFollower,
  type RapidSituation,
  type RapidStep,
  type Shortfall,
} from './step.ts'

const TRANSFERS = {whileIsolated: 2, required: 3}
/** Raft lets a leader give up a transfer, so one that has failed is requested again. */
const ATTEMPTS = 12
const BEFORE_REQUEST: ElectionTimes = {min: 0, max: 0.6}
const LEADERSHIP: ElectionTimes = {min: 0.3, max: 0.8}

export function* transfersWhileIsolated(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < TRANSFERS.whileIsolated; drawn++) {
    const {electionMs} = situation()
    const [leader] = leaderAndFollower(situation(), random)
    yield {
      healsEarlier: true,
      faults: [isolation(leader)],
      actions: [{...transferFrom(leader), afterMs: drawMs(random, BEFORE_REQUEST, electionMs), isConcurrent: true}],
      awaitsElection: {isolated: leader, thenMs: 0},
      lastsMs: ELECTION_WAIT * electionMs,
    }
    yield {healsEarlier: true, faults: [], lastsMs: drawMs(random, LEADERSHIP, electionMs)}
  }
}

/** A leader that accepts every request, and still leads, falls short. */
export function* requiredTransfers(
  situation: () => RapidSituation,
  random: Random,
): Iterable<RapidStep, Shortfall | undefined> {
  for (let drawn = 0; drawn < TRANSFERS.required; drawn++) {
    const {electionMs, leader} = situation()
    if (leader === undefined) return undefined
    const awaitsElection = {isolated: leader, thenMs: drawMs(random, LEADERSHIP, electionMs)}
    const step = {healsEarlier: true, faults: [], awaitsElection, lastsMs: ELECTION_WAIT * electionMs}
    for (let attempts = 0; situation().leader === leader; attempts++) {
      if (attempts === ATTEMPTS)
        return {
          title: HANDS_OVER,
          expected: 'another node leads after a transfer on a healthy cluster',
          anomaly: anomaly('no-transfer', {nodes: [leader]}, {requests: ATTEMPTS}),
        }
      yield {...step, actions: [transferFrom(leader)]}
      if (!situation().wasApplied) return undefined
    }
  }
  return undefined
}

function transferFrom(leader: NodeId): ScheduleStep {
  return {do: 'transfer', who: {nodes: [leader]}}
}
