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
import type {Verdict} from '../../checks/verdict.ts'
import {drawRound} from '../../cluster/faults/rapid/round.ts'
import type {RapidSituation, RapidStep} from '../../cluster/faults/rapid/step.ts'
import {after} from '../../workloads/after.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {LabContext} from '../api.ts'
import type {LabCluster} from '../cluster.ts'
import type {FoundFailure} from '../found-failure.ts'
import {ALWAYS_HOLD} from '../implied-checks.ts'
import type {LabLoad} from '../load.ts'
import type {RapidResult, RapidSpec} from './api.ts'
import {calibrate} from './election-time.ts'
import {RapidInjector} from './injector.ts'
import {type LeaderSource, LeaderWatch} from './leader-watch.ts'
import {Pace} from './pace.ts'
import {groupWithData, hintFor, recorderFor} from './recording/for-cluster.ts'
import type {WriteRecorder} from './recording/write-recorder.ts'
import {RapidRequests} from './requests.ts'
import {type Explanation, explanationOf} from './story/explanation.ts'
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
/**
 * The real time for reading the writes of a round. After one without a failure, it is a share of that round's time,
 * because a `disk` function that reads its whole log gets slower with each entry.
 */
const READING = {share: 0.15, afterFailureMs: 45_000}

/** These hold under any fault, and need no final read. */
const SAFETY: readonly CheckName[] = [...ALWAYS_HOLD, 'same-state', 'one-record-per-offset']

interface RunningLab extends Pick<LabContext, 'check' | 'note' | 'now' | 'seed' | 'signal'> {
  /** Runs these checks, and those of the workloads that have been read back. Each failure must be reported. */
  findFailures(checks: readonly CheckName[]): FoundFailure[]
  /** Returns whether the step has failed. */
  reportFailures(failures: readonly FoundFailure[]): boolean
  readonly verdicts: readonly Verdict[]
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
  /** `--no-shortcuts`: the logs are read after every write, without a time limit. */
  readsEveryWrite: boolean
  /** The time that is left for faults. */
  leftMs(): number
  /** Moves the lab's time limit, which cannot know how many rounds a program needs. */
  extendLimit(ms: number): void
}

/** The state of the cluster after a heal. */
interface Recovery {
  acceptsWrites: boolean
  /** Adds the verdict. Absent: the cluster has recovered. */
  reportProblem?(): Promise<unknown>
}

/** One execution of `rapidFaults`, within a step of a lab. */
export class RapidFaults {
  readonly #context: RapidContext
  readonly #watch: LeaderWatch
  readonly #timeline: Timeline
  readonly #injector: RapidInjector
  readonly #random: SeededRandom
  readonly #requests: RapidRequests
  /** The group whose writes are recorded, and about which a story tells. */
  readonly #group: GroupName
  #recorder: WriteRecorder | undefined
  #roundBeganMs = 0
  #hasBrokenRule = false
  #pace: Pace
  #leaderChanges = 0

  constructor(context: RapidContext) {
    const {cluster, evidence, load, run, throttle} = context
    const {group, source} = observableGroup(cluster, load)
    this.#context = context
    this.#group = groupWithData(cluster, load.group(), group)
    this.#watch = new LeaderWatch(
      {group, snapshot: () => cluster.snapshot(), changes: evidence.changes, now: run.now},
      source,
    )
    this.#timeline = new Timeline(run.now)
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

  /** The events that led to a failure. Once a broken rule has been told, further failures are its consequences. */
  explain(verdict: Verdict): Explanation | undefined {
    const {cluster, evidence, run} = this.#context
    if (this.#hasBrokenRule && !verdict.story) return undefined
    this.#hasBrokenRule = verdict.story?.broken !== undefined
    const wallAtZeroMs = Date.now() - run.now()
    return explanationOf(verdict, {
      group: this.#group,
      evidence,
      leaderships: this.#watch.leaderships,
      timeline: this.#timeline,
      logFiles: new Map(cluster.snapshot().nodes.map(({id, logFile}) => [id, logFile])),
      timeOf: wallMs => wallMs - wallAtZeroMs,
      stackOf: id => this.#recorder?.stackOf(id),
      hint: hintFor(cluster),
    })
  }

  async run(spec: RapidSpec): Promise<RapidResult> {
    const {cluster, evidence, readsEveryWrite, run} = this.#context
    const {now, signal} = run
    this.#recorder = await recorderFor(cluster, this.#group, {evidence, now, readsEveryWrite, signal})
    this.#beginRecording()
    const acceptsWrites = await this.#calibrate()
      .then(isCalibrated => isCalibrated && this.#rounds(spec))
      .finally(() => this.#recorder?.close())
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
    if (await this.#checkSafety({hasProblem: true})) return false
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
      const {acceptsWrites, reportProblem} = await this.#awaitRecovery()
      // A node that stays behind has often diverged, which says more than the timeout.
      if (acceptsWrites) await this.#readReplicas()
      const hasFailed = await this.#checkSafety({hasProblem: reportProblem !== undefined})
      // This follows the checks of safety, because a report leads with its first failure.
      await reportProblem?.()
      if (hasFailed || reportProblem) return acceptsWrites
      this.#beginRecording()
      roundsWithoutChange = rapidWorkOf(this.counts) > before ? 0 : roundsWithoutChange + 1
      if (roundsWithoutChange > 0) this.#pace.slowDown()
    } while (!isOver() && roundsWithoutChange < ROUNDS_WITHOUT_CHANGE_MAX)

    await run.check('writes-resume', 'raft-rules', ...SAFETY)
    const done = `${rapidWorkOf(this.counts)} of ${count(wanted, 'leader change')}`
    if (isComplete()) return true
    if (leftMs() <= 0) run.outOfTime(`stopped after ${done}`)
    else run.check.that('the faults change the leader', undefined, {expected: `${wanted} leader changes`, seen: done})
    return true
  }

  #beginRecording(): void {
    this.#recorder?.begin()
    this.#roundBeganMs = realMs()
  }

  /** Ends the recording, and reports the checks that fail. A broken rule explains the others, so it is first. */
  async #checkSafety({hasProblem}: {hasProblem: boolean}): Promise<boolean> {
    const {extendLimit, run} = this.#context
    const failures = run.findFailures(SAFETY)
    const usualMs = READING.share * (realMs() - this.#roundBeganMs)
    const withinMs = failures.length > 0 || hasProblem ? READING.afterFailureMs : usualMs
    const beganMs = run.now()
    await this.#recorder?.end(withinMs)
    extendLimit(run.now() - beganMs)
    return run.reportFailures([...run.findFailures(['raft-rules']), ...failures])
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

  /** Progress is required only now. */
  async #awaitRecovery(): Promise<Recovery> {
    const {cluster, load, run} = this.#context
    const hasExited = (): boolean => cluster.snapshot().nodes.some(isDown)
    const exit: Recovery = {acceptsWrites: false, reportProblem: () => this.#reportExit()}
    if (hasExited()) return exit
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const beganMs = run.now()
    const acknowledged = await load.acknowledged(WRITES_AFTER_HEAL, {
      ...within,
      what: 'after healing',
      mayTimeOut: true,
    })
    if (hasExited()) return exit
    if (acknowledged < WRITES_AFTER_HEAL) return {acceptsWrites: false, reportProblem: () => run.check('writes-resume')}
    const caughtUp = await Promise.all(cluster.nodes.map(node => cluster.seen(node.caughtUp, within)))
    if (hasExited()) return exit
    const behind = cluster.nodes.filter((_, at) => !caughtUp[at]).map(({id}) => id)
    if (behind.length === 0) return {acceptsWrites: true}
    const busy = timeoutClock.describeBusySince(beganMs)
    const reportProblem = async (): Promise<Verdict> =>
      run.check.that('all nodes are caught up', busy === undefined ? false : undefined, {
        expected: `every node catches up within ${formatDuration(within.withinMs)} of healing`,
        seen: [`${nodeNames(behind)} did not catch up`, busy].filter(Boolean).join('; '),
      })
    return {acceptsWrites: true, reportProblem}
  }

  /** The checks of safety have already reported an exit that was not requested. */
  async #reportExit(): Promise<void> {
    const {run} = this.#context
    const hasVerdict = run.verdicts.some(({check, result}) => check === 'no-unexpected-exit' && result === 'fail')
    if (!hasVerdict) run.check.that('all nodes run after healing', undefined, {seen: 'a node is down'})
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
