// Deposes the leader in ways that it may not notice in time, and reads each write of its successor from it at once.
import type {NodeId} from '../../../base/ids.ts'
import {chance, type Random} from '../../../base/random.ts'
import type {NetworkAction} from '../../schedule/model.ts'
import {ELECTION_WAIT} from './isolations.ts'
import {drawMs, type ElectionTimes, isolation, leaderAndFollower, type RapidSituation, type RapidStep} from './step.ts'

const LEADERS = {isolated: 5, withClockSetBack: 2, paused: 2}
/** Long enough for a follower to have begun an election. */
const FIRST_CUT: ElectionTimes = {min: 1.2, max: 2}
/** How long the old leader is read once its successor has been seen. */
const READS: ElectionTimes = {min: 0.1, max: 0.4}
const SET_BACK: ElectionTimes = {min: 4, max: 8}
/** Timers on the wall clock stand still for as long, and no broker promises to recover in time from more. */
const SET_BACK_MS_MAX = 5_000
/** A leader needs the time to commit an entry, and to get a lease. */
const SETTLING: ElectionTimes = {min: 0.4, max: 0.6}

/** One follower is cut off from the leader first. It is then a candidate already when the leader loses the others. */
export function* deposedLeaders(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < LEADERS.isolated; drawn++) {
    yield healed(situation(), random)
    const [leader, first] = leaderAndFollower(situation(), random)
    const cut: NetworkAction = {
      do: 'partition',
      links: [
        [leader, first],
        [first, leader],
      ],
    }
    yield {healsEarlier: true, faults: [cut], lastsMs: drawMs(random, FIRST_CUT, situation().electionMs)}
    yield deposing(leader, situation(), random)
  }
}

/** A lease that is measured on the wall clock then outlasts the election. */
export function* clocksSetBack(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < LEADERS.withClockSetBack; drawn++) {
    yield healed(situation(), random)
    const [leader] = leaderAndFollower(situation(), random)
    const byMs = -Math.min(SET_BACK_MS_MAX, drawMs(random, SET_BACK, situation().electionMs))
    const step = deposing(leader, situation(), random)
    yield {...step, actions: [{do: 'clock', who: {nodes: [leader]}, byMs, name: 'clock'}]}
    yield {healsEarlier: true, faults: [], actions: [{do: 'undo', step: 'clock'}], lastsMs: 0}
  }
}

/** The reads wait in the sockets of the paused leader, so they compete with its timers when it resumes. */
export function* pausedLeaders(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (let drawn = 0; drawn < LEADERS.paused; drawn++) {
    yield healed(situation(), random)
    const [leader] = leaderAndFollower(situation(), random)
    const who = {nodes: [leader]}
    const step = deposing(leader, situation(), random)
    yield {...step, faults: chance(random, 0.5) ? step.faults : [], actions: [{do: 'pause', who}]}
    const lastsMs = drawMs(random, READS, situation().electionMs)
    yield {healsEarlier: chance(random, 0.5), faults: [], actions: [{do: 'resume', who}], oldLeader: leader, lastsMs}
  }
}

function healed({electionMs}: RapidSituation, random: Random): RapidStep {
  return {healsEarlier: true, faults: [], lastsMs: drawMs(random, SETTLING, electionMs)}
}

function deposing(leader: NodeId, {electionMs}: RapidSituation, random: Random): RapidStep {
  return {
    healsEarlier: true,
    faults: [isolation(leader)],
    oldLeader: leader,
    lastsMs: ELECTION_WAIT * electionMs,
    awaitsElection: {isolated: leader, thenMs: drawMs(random, READS, electionMs)},
  }
}
