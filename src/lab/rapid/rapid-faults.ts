// Rapid faults: rounds of quick, overlapping faults under load. Mistakes in a Raft implementation mostly need many
// leader changes while the logs differ, so no step waits for the cluster to recover before its incident is over.

import type {EngineRules} from '../../base/contracts/engine.ts'
import {type RapidCounts, type RapidPattern, rapidWorkOf} from '../../base/contracts/rapid-faults.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {count} from '../../base/plural.ts'
import {SeededRandom} from '../../base/random.ts'
import {formatDuration} from '../../base/units.ts'
import {type IncidentContext, type Incidents, type RunningLab, SAFETY} from '../schedule/incidents.ts'
import type {IncidentResult, ScheduleStep} from '../schedule/model.ts'
import type {RapidResult, RapidSpec} from './api.ts'
import {calibrate} from './election-time.ts'
import {Pace} from './pace.ts'
import {drawRound, PATTERNS, supportedPatterns} from './patterns/round.ts'
import {RapidRequests} from './requests.ts'
import {RapidSteps} from './steps.ts'

/** Paces the requests until an election has been timed. */
const ASSUMED_ELECTION_MS = 150
const ROUNDS_WITHOUT_CHANGE_MAX = 4
/** In failover timeouts: what an incident may take beside its steps. */
const RECOVERY_FAILOVERS = 10

type Outcome = Pick<IncidentResult, 'isHealthy' | 'acceptsWrites'>

export interface RapidContext extends IncidentContext {
  run: RunningLab & {
    outOfTime(detail: string): void
    /** The earlier executions. No other fault changes the draws, so that a regression test can repeat them. */
    rapidRuns: readonly unknown[]
  }
  rules: Pick<EngineRules, 'localReads' | 'rejoinsAfterWipe'>
  incidents: Incidents
  /** The time that is left for faults. */
  leftMs(): number
  onProgress(text: string): void
}

/** One execution of `rapidFaults`, within a step of a lab. */
export class RapidFaults {
  /** The incidents from which the cluster has recovered. */
  recoveries = 0
  readonly #context: RapidContext
  readonly #random: SeededRandom
  readonly #requests: RapidRequests
  readonly #steps: RapidSteps
  #pace: Pace

  constructor(context: RapidContext) {
    const {cluster, incidents, load, run, throttle} = context
    const isUp = (node: number): boolean =>
      cluster.snapshot().nodes.some(({id, state}) => id === node && state === 'up')
    this.#context = context
    this.#random = new SeededRandom(`${run.seed} rapid ${run.rapidRuns.length}`)
    this.#pace = new Pace(ASSUMED_ELECTION_MS, cluster.failoverTimeoutMs)
    this.#requests = new RapidRequests({
      send: (target, stop) => load.sendToEveryNode(target, stop),
      throttle,
      watch: incidents.watch,
      runningBrokers: () => cluster.brokers.map(({id}) => id).filter(isUp),
      electionMs: () => this.#pace.electionMs,
      signal: run.signal,
    })
    const parts = {watch: incidents.watch, requests: this.#requests, random: this.#random, pace: () => this.#pace}
    this.#steps = new RapidSteps({...context, ...parts})
  }

  get counts(): RapidCounts {
    const {faults, patterns} = this.#steps
    return {
      faults,
      leaderChanges: this.#context.incidents.watch.seesElections ? this.#countedChanges : undefined,
      patterns: [...patterns],
      electionMs: this.#pace.electionMs,
    }
  }

  get leaderChanges(): {seen: number; read: number} {
    const {leaderChanges} = this.#steps
    return {seen: leaderChanges.seen, read: leaderChanges.readIn(this.#context.evidence.recordings)}
  }

  /**
   * Only those whose writes were read, if any can be. Otherwise more faults would not help: the claim of Raft's rules
   * is then open or waived, or rests on the nodes' reports.
   */
  get #countedChanges(): number {
    const {claims, cluster, evidence} = this.#context
    const canBeRead = evidence.recordings.some(({writes}) => writes.length > 0) && !cluster.losesPower
    return this.leaderChanges[canBeRead && !claims.waived.includes('raft-rules') ? 'read' : 'seen']
  }

  async run(spec: RapidSpec): Promise<RapidResult> {
    const outcome = (await this.#calibrate()) ? await this.#rounds(spec) : {isHealthy: false, acceptsWrites: false}
    this.#requests.throwIfFailed()
    const {electionMs, faults, leaderChanges} = this.counts
    const changes = leaderChanges === undefined ? 'no leader is visible' : count(leaderChanges, 'leader change')
    if (faults > 0)
      this.#context.run.note(
        `${count(faults, 'fault')}, ${changes}, paced for elections of ${formatDuration(electionMs)}`,
      )
    return {...this.counts, isHealthy: outcome.isHealthy, acceptsWrites: outcome.acceptsWrites}
  }

  /** False: there is a verdict that says why no round can follow. */
  async #calibrate(): Promise<boolean> {
    const {cluster, incidents, run} = this.#context
    await incidents.beginRecording()
    const stopRequests = this.#requests.start()
    const measured = await calibrate(cluster, incidents.watch, incidents.timeline, run.signal).finally(stopRequests)
    if ('electionMs' in measured) {
      this.#pace = new Pace(measured.electionMs, cluster.failoverTimeoutMs)
      return true
    }
    await this.#requests.settle()
    if (await incidents.checkSafety()) return false
    if (measured.problem === 'no effect') await run.check('fault-happened')
    else
      run.check.that('an isolated leader is replaced', undefined, {
        expected: 'a new leader, whose election sets the pace of the faults',
        seen: `none within ${formatDuration(2 * cluster.failoverTimeoutMs)}`,
      })
    return false
  }

  async #rounds(spec: RapidSpec): Promise<Outcome> {
    const {atLeastMs = 0, isOver: isCalledOff, leaderChanges: wanted, patterns, rounds: roundsMin = 0} = spec
    const {leftMs, run} = this.#context
    const names = this.#patternsOf(patterns)
    const untilMs = realMs() + atLeastMs
    let rounds = 0
    const isComplete = (): boolean =>
      (rapidWorkOf(this.counts) >= wanted && rounds >= roundsMin) || isCalledOff?.() === true
    const isOver = (): boolean => (isComplete() && realMs() >= untilMs) || leftMs() <= 0
    let roundsWithoutChange = 0
    do {
      const [before, seenBefore] = [rapidWorkOf(this.counts), this.leaderChanges.seen]
      for (const parts of drawRound(names, this.#random, this.#steps.faults === 0)) {
        let outcome = await this.#incident(this.#steps.of(parts, isOver), wanted)
        while (outcome.isHealthy && this.#steps.isInterrupted && !isOver())
          outcome = await this.#incident(this.#steps.resume(isOver), wanted)
        if (!outcome.isHealthy) return outcome
        if (isOver()) break
      }
      rounds++
      roundsWithoutChange = rapidWorkOf(this.counts) > before ? 0 : roundsWithoutChange + 1
      if (roundsWithoutChange > 0 && this.leaderChanges.seen === seenBefore) this.#pace.slowDown()
    } while (!isOver() && roundsWithoutChange < ROUNDS_WITHOUT_CHANGE_MAX)

    // Without a recording, the claim says why there is none.
    const rules = this.#context.evidence.recordings.length > 0 || !this.#context.hasReadableWrites()
    await run.check('writes-resume', ...(rules ? (['raft-rules'] as const) : []), ...SAFETY)
    if (!isComplete()) this.#reportTooFew(wanted)
    return {isHealthy: true, acceptsWrites: true}
  }

  #reportTooFew(wanted: number): void {
    const {leftMs, run} = this.#context
    const done = this.#doneOf(wanted)
    if (leftMs() <= 0) run.outOfTime(`stopped after ${done}`)
    else run.check.that('the faults change the leader', undefined, {expected: `${wanted} leader changes`, seen: done})
  }

  #doneOf(wanted: number): string {
    return `${rapidWorkOf(this.counts)} of ${count(wanted, 'leader change')}`
  }

  #patternsOf(asked: RapidSpec['patterns']): RapidPattern[] {
    const {cluster, rules} = this.#context
    const mayChangeNodes = asked !== undefined && cluster.isTemporary
    return supportedPatterns(need => cluster.has(need), rules)
      .filter(name => mayChangeNodes || !PATTERNS[name].changesNodes)
      .filter(name => asked === undefined || asked === 'all' || asked.includes(name))
  }

  async #incident(steps: AsyncIterable<ScheduleStep>, wanted: number): Promise<Outcome> {
    const {cluster, extendLimit, incidents, onProgress} = this.#context
    const show = (activity: string): void => onProgress(`${this.#doneOf(wanted)}: ${activity}`)
    extendLimit(RECOVERY_FAILOVERS * cluster.failoverTimeoutMs)
    const outcome = await incidents.run(steps, {
      step: result => {
        this.#steps.ended(result)
        show('injecting faults, and waiting for the recovery')
      },
      beforeChecks: async acceptsWrites => {
        show('reading back what was written')
        await this.#requests.settle()
        // A node that stays behind has often diverged, which says more than the timeout.
        if (acceptsWrites) await incidents.readReplicas()
        show('checking the history and the logs')
      },
    })
    if (outcome.isHealthy) this.recoveries++
    return this.#steps.reportShortfall() ? {...outcome, isHealthy: false} : outcome
  }
}
