// Rapid faults: rounds of quick, overlapping faults under load. Mistakes in a Raft implementation mostly need many
// leader changes while the logs differ, so no step waits for the cluster to recover before its incident is over.

import type {EngineRules} from '../../base/contracts/engine.ts'
import {type RapidCounts, type RapidPattern, rapidWorkOf} from '../../base/contracts/rapid-faults.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {count} from '../../base/plural.ts'
import {SeededRandom} from '../../base/random.ts'
import {formatDuration} from '../../base/units.ts'
import {type IncidentContext, type Incidents, type RunningLab, SAFETY} from '../schedule/incidents.ts'
import type {IncidentResult} from '../schedule/model.ts'
import type {RapidResult, RapidSpec} from './api.ts'
import {calibrate} from './election-time.ts'
import {Pace} from './pace.ts'
import {drawRound, PATTERNS, type RoundPart, supportedPatterns} from './patterns/round.ts'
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
    const {faults, leaderChanges, patterns} = this.#steps
    return {
      faults,
      leaderChanges: this.#context.incidents.watch.seesElections ? leaderChanges : undefined,
      patterns: [...patterns],
      electionMs: this.#pace.electionMs,
    }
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
    if (await incidents.checkSafety({hasProblem: true})) return false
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
      const before = rapidWorkOf(this.counts)
      for (const parts of drawRound(names, this.#random, this.#steps.faults === 0)) {
        const outcome = await this.#incident(parts, isOver, wanted)
        if (!outcome.isHealthy) return outcome
        if (isOver()) break
      }
      rounds++
      roundsWithoutChange = rapidWorkOf(this.counts) > before ? 0 : roundsWithoutChange + 1
      if (roundsWithoutChange > 0) this.#pace.slowDown()
    } while (!isOver() && roundsWithoutChange < ROUNDS_WITHOUT_CHANGE_MAX)

    await run.check('writes-resume', 'raft-rules', ...SAFETY)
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

  async #incident(parts: readonly RoundPart[], isOver: () => boolean, wanted: number): Promise<Outcome> {
    const {cluster, extendLimit, incidents, onProgress} = this.#context
    const show = (activity: string): void => onProgress(`${this.#doneOf(wanted)}: ${activity}`)
    extendLimit(RECOVERY_FAILOVERS * cluster.failoverTimeoutMs)
    const outcome = await incidents.run(this.#steps.of(parts, isOver), {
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
    return this.#steps.reportShortfall() ? {...outcome, isHealthy: false} : outcome
  }
}
