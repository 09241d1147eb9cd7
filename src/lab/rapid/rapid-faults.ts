// Rapid faults: rounds of quick, overlapping faults under load, each followed by a heal and the checks of safety.
// Mistakes in a Raft implementation mostly need many leader changes while the logs differ, so nothing here waits for
// the cluster to recover before a round is over.

import type {EngineRules} from '../../base/contracts/engine.ts'
import {type RapidCounts, rapidWorkOf} from '../../base/contracts/rapid-faults.ts'
import {isDown} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName} from '../../base/ids.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {nodeNames} from '../../base/node-names.ts'
import {count} from '../../base/plural.ts'
import {SeededRandom} from '../../base/random.ts'
import {formatDuration} from '../../base/units.ts'
import type {CheckName} from '../../checks/definitions/index.ts'
import type {Evidence} from '../../checks/evidence.ts'
import type {Verdict, VerdictLine} from '../../checks/verdict.ts'
import {drawRound} from '../../cluster/faults/rapid/round.ts'
import type {RapidSituation, RapidStep} from '../../cluster/faults/rapid/step.ts'
import {after} from '../../workloads/after.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {LabContext} from '../api.ts'
import type {LabCluster} from '../cluster.ts'
import {ALWAYS_HOLD} from '../implied-checks.ts'
import type {LabLoad} from '../load.ts'
import type {RapidResult, RapidSpec} from './api.ts'
import {calibrate} from './election-time.ts'
import {RapidInjector} from './injector.ts'
import {type LeaderSource, LeaderWatch} from './leader-watch.ts'
import {Pace} from './pace.ts'
import {RapidRequests} from './requests.ts'
import {Timeline} from './timeline.ts'

/** Paces the requests until an election has been timed. */
const ASSUMED_ELECTION_MS = 150
/** While it waits for a new leader, it looks so many times in the time of an election. */
const POLLS = {perElection: 50, everyMsMin: 10}
/** A node may need a quorum to become ready, so the network is healed once a restart has taken this long. */
const RESTART_MS_MAX = 10_000
const ROUNDS_WITHOUT_CHANGE_MAX = 4
const WRITES_AFTER_HEAL = 3
/** In failover timeouts: what a round may take beside its steps. */
const RECOVERY_FAILOVERS = 10

/** These hold under any fault, and need no final read. */
const SAFETY: readonly CheckName[] = [...ALWAYS_HOLD, 'same-state', 'one-record-per-offset']

interface RunningLab extends Pick<LabContext, 'check' | 'note' | 'now' | 'seed' | 'signal'> {
  /** Adds only those verdicts of these checks and of the workloads that fail. Returns whether the step has failed. */
  reportFailures(checks: readonly CheckName[]): boolean
  outOfTime(detail: string): void
  /** The earlier executions. No other fault changes the draws, so that a regression test can repeat them. */
  rapidRuns: readonly unknown[]
}

export interface RapidContext {
  cluster: LabCluster
  load: LabLoad
  throttle: Throttle
  run: RunningLab
  evidence: Evidence
  rules: Pick<EngineRules, 'localReads'>
  /** The time that is left for faults. */
  leftMs(): number
  /** Moves the lab's time limit, which cannot know how many rounds a program needs. */
  extendLimit(ms: number): void
}

/** One execution of `rapidFaults`, within a step of a lab. */
export class RapidFaults {
  readonly #context: RapidContext
  readonly #watch: LeaderWatch
  readonly #timeline: Timeline
  readonly #injector: RapidInjector
  readonly #random: SeededRandom
  readonly #requests: RapidRequests
  #pace: Pace
  #leaderChanges = 0

  constructor(context: RapidContext) {
    const {cluster, evidence, load, run, throttle} = context
    const {group, source} = observableGroup(cluster, load)
    this.#context = context
    this.#watch = new LeaderWatch(
      {group, snapshot: () => cluster.snapshot(), changes: evidence.changes, now: run.now},
      source,
    )
    this.#timeline = new Timeline(this.#watch.leaderships, run.now)
    this.#injector = new RapidInjector(cluster, this.#timeline)
    this.#random = new SeededRandom(`${run.seed} rapid ${run.rapidRuns.length}`)
    this.#pace = new Pace(ASSUMED_ELECTION_MS, cluster.failoverTimeoutMs)
    this.#requests = new RapidRequests({
      send: (target, stop) => load.sendToEveryNode(target, stop),
      throttle,
      watch: this.#watch,
      runningBrokers: () => cluster.brokers.map(({id}) => id).filter(id => isUp(cluster, id)),
      electionMs: () => this.#pace.electionMs,
      signal: run.signal,
    })
  }

  get counts(): RapidCounts {
    const leaderChanges = this.#watch.seesElections ? this.#leaderChanges : undefined
    return {faults: this.#injector.injected, leaderChanges, electionMs: this.#pace.electionMs}
  }

  /** The leaders and faults that led to a failure. */
  linesFor(verdict: Verdict): VerdictLine[] {
    return this.#timeline.linesFor(verdict, this.#context.evidence)
  }

  async run(spec: RapidSpec): Promise<RapidResult> {
    const {run} = this.#context
    const acceptsWrites = (await this.#calibrate()) && (await this.#rounds(spec))
    this.#requests.throwIfFailed()
    const {electionMs, faults, leaderChanges} = this.counts
    const changes = leaderChanges === undefined ? 'no leader is visible' : count(leaderChanges, 'leader change')
    if (faults > 0)
      run.note(`${count(faults, 'fault')}, ${changes}, paced for elections of ${formatDuration(electionMs)}`)
    return {...this.counts, acceptsWrites}
  }

  /** False: there is a verdict that says why no round can follow. */
  async #calibrate(): Promise<boolean> {
    const {cluster, run} = this.#context
    const measured = await this.#requests.during(() => calibrate(cluster, this.#watch, this.#timeline, run.signal))
    if ('electionMs' in measured) {
      this.#pace = new Pace(measured.electionMs, cluster.failoverTimeoutMs)
      return true
    }
    await this.#requests.settle()
    if (run.reportFailures(SAFETY)) return false
    if (measured.problem === 'no effect') await run.check('fault-happened')
    else
      run.check.that('an isolated leader is replaced', undefined, {
        expected: 'a new leader, whose election sets the pace of the faults',
        seen: `none within ${formatDuration(2 * cluster.failoverTimeoutMs)}`,
      })
    return false
  }

  /** Returns whether the cluster accepts writes after the last round. */
  async #rounds({atLeastMs = 0, isOver: isCalledOff, leaderChanges: wanted}: RapidSpec): Promise<boolean> {
    const {leftMs, run} = this.#context
    const untilMs = realMs() + atLeastMs
    const isComplete = (): boolean => rapidWorkOf(this.counts) >= wanted || isCalledOff?.() === true
    const isOver = (): boolean => (isComplete() && realMs() >= untilMs) || leftMs() <= 0
    let roundsWithoutChange = 0
    do {
      const before = rapidWorkOf(this.counts)
      await this.#requests.during(() => this.#injectRound(isOver))
      await this.#requests.settle()
      const recovery = await this.#awaitRecovery()
      const acceptsWrites = recovery === 'complete' || recovery === 'a node is behind'
      // A node that stays behind has often diverged, which says more than the timeout.
      if (acceptsWrites) await this.#readReplicas()
      const hasFailed = run.reportFailures(SAFETY)
      // This follows the checks of safety, because a report leads with its first failure.
      if (recovery === 'no writes') await run.check('writes-resume')
      if (hasFailed || recovery !== 'complete') return acceptsWrites
      roundsWithoutChange = rapidWorkOf(this.counts) > before ? 0 : roundsWithoutChange + 1
      if (roundsWithoutChange > 0) this.#pace.slowDown()
    } while (!isOver() && roundsWithoutChange < ROUNDS_WITHOUT_CHANGE_MAX)

    await run.check('writes-resume', ...SAFETY)
    const done = `${rapidWorkOf(this.counts)} of ${count(wanted, 'leader change')}`
    if (isComplete()) return true
    if (leftMs() <= 0) run.outOfTime(`stopped after ${done}`)
    else run.check.that('the faults change the leader', undefined, {expected: `${wanted} leader changes`, seen: done})
    return true
  }

  async #injectRound(isOver: () => boolean): Promise<void> {
    const {cluster, extendLimit} = this.#context
    const injector = this.#injector
    const watch = this.#watch
    const nodes = cluster.nodes.map(({id}) => id)
    const situation = (): RapidSituation => ({nodes, leader: watch.leader, electionMs: this.#pace.electionMs})
    extendLimit(RECOVERY_FAILOVERS * cluster.failoverTimeoutMs)
    watch.update()
    for (const step of drawRound(situation, this.#random, injector.injected === 0)) {
      if (this.#hasFinding) break
      const leadersBefore = watch.leaderships.length
      extendLimit(step.lastsMs)
      await this.#requests.beginStep(step, () => injector.inject(step))
      const traffic = watch.source === 'traffic' && !injector.hasNetworkFaults ? await cluster.traffic() : undefined
      await this.#awaitEndOf(step)
      if (traffic) watch.sawTraffic(traffic, await cluster.traffic(), nodes)
      watch.update()
      // A starved cluster elects leaders all the time, and would otherwise complete the work with a single fault.
      if (watch.leaderships.length > leadersBefore && injector.injected > 0) this.#leaderChanges++
      if (isOver() || injector.restartingMs > RESTART_MS_MAX) break
    }
    await injector.end()
  }

  async #awaitEndOf({awaitsElection, lastsMs, writesOnlyTo}: RapidStep): Promise<void> {
    const watch = this.#watch
    const lacksWrites = watch.source === 'acknowledgements' && writesOnlyTo !== undefined
    if (!awaitsElection || !watch.seesElections || lacksWrites) return this.#wait(lastsMs)
    watch.update()
    const isLeaderIsolated = watch.leader === awaitsElection.isolated
    const beganMs = performance.now()
    const limitMs = Math.min(lastsMs, this.#context.leftMs())
    const known = watch.leaderships.length
    while (watch.leaderships.length === known && performance.now() - beganMs < limitMs) {
      await this.#wait(Math.max(POLLS.everyMsMin, this.#pace.electionMs / POLLS.perElection))
      watch.update()
    }
    if (isLeaderIsolated) this.#pace.addElection(performance.now() - beganMs)
    if (watch.leaderships.length > known) await this.#wait(awaitsElection.thenMs)
  }

  /** By the wall clock, as the program's own timers are. */
  async #wait(ms: number): Promise<void> {
    const {leftMs, run} = this.#context
    await after(Math.min(ms, leftMs()), run.signal)
    run.signal.throwIfAborted()
  }

  /** A further fault could hide it, or be blamed for it. */
  get #hasFinding(): boolean {
    return this.#watch.hasTwoInOneTerm || this.#context.evidence.exits.some(exit => !exit.asked)
  }

  /** Progress is required only now. A node that is down or behind gets a verdict here. */
  async #awaitRecovery(): Promise<'complete' | 'a node is behind' | 'a node is down' | 'no writes'> {
    const {cluster, load, run} = this.#context
    const hasExited = (): boolean => cluster.snapshot().nodes.some(isDown)
    if (hasExited()) return this.#reportExit()
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const beganMs = run.now()
    const acknowledged = await load.acknowledged(WRITES_AFTER_HEAL, {
      ...within,
      what: 'after healing',
      mayTimeOut: true,
    })
    if (hasExited()) return this.#reportExit()
    if (acknowledged < WRITES_AFTER_HEAL) return 'no writes'
    const caughtUp = await Promise.all(cluster.nodes.map(node => cluster.seen(node.caughtUp, within)))
    if (hasExited()) return this.#reportExit()
    const behind = cluster.nodes.filter((_, at) => !caughtUp[at]).map(({id}) => id)
    if (behind.length === 0) return 'complete'
    const busy = timeoutClock.describeBusySince(beganMs)
    run.check.that('all nodes are caught up', busy === undefined ? false : undefined, {
      expected: `every node catches up within ${formatDuration(within.withinMs)} of healing`,
      seen: [`${nodeNames(behind)} did not catch up`, busy].filter(Boolean).join('; '),
    })
    return 'a node is behind'
  }

  async #reportExit(): Promise<'a node is down'> {
    const {run} = this.#context
    const [exits] = await run.check('no-unexpected-exit')
    if (exits.result === 'pass') run.check.that('all nodes run after healing', undefined, {seen: 'a node is down'})
    return 'a node is down'
  }

  /** A restart in the next round could rebuild a replica that differs now. */
  async #readReplicas(): Promise<void> {
    const {cluster, load, rules} = this.#context
    const readsLocally = rules.localReads && cluster.has('offsets')
    await Promise.all([load.readWorkloads(), readsLocally && load.readCopies(cluster.brokers.map(({id}) => id))])
    // The traffic shows a leader most clearly on a healed cluster.
    const leader = this.#watch.source === 'traffic' ? await cluster.observedLeader() : undefined
    if (leader !== undefined) this.#watch.saw(leader)
  }
}

/** The Raft group that holds the load's data, if the engine shows it, and how its leader is seen. */
function observableGroup(cluster: LabCluster, load: LabLoad): {group: GroupName; source?: LeaderSource} {
  const {group: metadata, nodes} = cluster.snapshot()
  if (cluster.has('partition-raft')) return {group: load.group(), source: 'terms'}
  if (cluster.has('raft-state')) return {group: metadata, source: 'terms'}
  if (cluster.has('partition-leaders')) return {group: load.group(), source: 'claims'}
  return {group: metadata, source: nodes.some(({live}) => live?.isLeader !== undefined) ? 'claims' : undefined}
}

function isUp(cluster: LabCluster, node: number): boolean {
  return cluster.snapshot().nodes.some(({id, state}) => id === node && state === 'up')
}
