// Turns the patterns of rapid faults into the steps of an incident. It draws each once the previous one has lasted its
// time, directs the requests, and counts the leader changes.

import type {RapidPattern} from '../../base/contracts/rapid-faults.ts'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Random} from '../../base/random.ts'
import {STARVED_PERCENT} from '../../base/units.ts'
import {excused} from '../../checks/timeouts.ts'
import {fail} from '../../checks/verdict.ts'
import {changesNodes} from '../../cluster/faults/catalogue.ts'
import {after} from '../../workloads/after.ts'
import type {IncidentContext} from '../schedule/incidents.ts'
import {endsProcess} from '../schedule/injector.ts'
import type {LeaderWatch} from '../schedule/leader-watch.ts'
import {isFault, type ScheduleStep, type StepResult} from '../schedule/model.ts'
import {LeaderChanges} from './leader-changes.ts'
import type {Pace} from './pace.ts'
import type {RoundPart} from './patterns/round.ts'
import type {RapidSituation, RapidStep, Shortfall} from './patterns/step.ts'
import type {RapidRequests} from './requests.ts'

/** While it waits for a new leader, it looks so many times in the time of an election. */
const POLLS = {perElection: 50, everyMsMin: 10}
/** In failover timeouts: what a change of the members may take. */
const CHANGE_FAILOVERS = 10

export interface StepsContext extends Pick<IncidentContext, 'cluster' | 'evidence' | 'extendLimit' | 'run'> {
  watch: LeaderWatch
  requests: RapidRequests
  random: Random
  pace(): Pace
  leftMs(): number
}

export class RapidSteps {
  /** Heals are not counted. */
  faults = 0
  readonly leaderChanges = new LeaderChanges()
  /** Those that have begun. */
  readonly patterns = new Set<RapidPattern>()
  readonly #context: StepsContext
  /** The steps of the current incident so far, and the numbers of those that have not ended. */
  #steps: ScheduleStep[] = []
  readonly #running = new Set<number>()
  #draws: Iterator<RapidStep, undefined> = [].values()
  /** It was drawn, but the cluster has to recover first. */
  #postponed: RapidStep | undefined
  #wasApplied = false
  #shortfall: (Shortfall & {busy?: string}) | undefined

  constructor(context: StepsContext) {
    this.#context = context
  }

  /** Whether the last incident has ended early, for a recovery. `resume` then gives its further steps. */
  get isInterrupted(): boolean {
    return this.#postponed !== undefined
  }

  /** The steps of the next incident. */
  of(parts: readonly RoundPart[], isOver: () => boolean): AsyncGenerator<ScheduleStep> {
    this.#draws = this.#drawn(parts)
    this.#postponed = undefined
    return this.resume(isOver)
  }

  /** Requests go to every node until the last step has lasted its time. */
  async *resume(isOver: () => boolean): AsyncGenerator<ScheduleStep> {
    const {requests, run, watch} = this.#context
    const stopRequests = requests.start()
    this.#steps = []
    this.leaderChanges.recovered(run.now())
    try {
      let step = this.#postponed ?? this.#draws.next().value
      this.#postponed = undefined
      // A further fault could hide a finding, or be blamed for it.
      for (; step && !this.#hasFinding; step = this.#draws.next().value) {
        const isBeforeRestart = step.actions?.some(endsProcess) ?? false
        if (this.leaderChanges.needsRecovery(watch.newestAcknowledgedMs, {isBeforeRestart})) {
          this.#postponed = step
          return
        }
        yield* this.#stepsOf(step)
        if (isOver()) return
      }
    } finally {
      stopRequests()
    }
  }

  *#drawn(parts: readonly RoundPart[]): Generator<RapidStep, undefined> {
    const {random, run, watch} = this.#context
    for (const {name, draw} of parts) {
      const beganMs = run.now()
      watch.update()
      this.patterns.add(name)
      const shortfall = yield* draw(() => this.#situation, random)
      // A pattern falls short only after many attempts, so only a starved machine explains that all have failed.
      if (shortfall) this.#shortfall = {...shortfall, busy: timeoutClock.describeBusySince(beganMs, STARVED_PERCENT)}
    }
  }

  /** Takes what became of a step. */
  ended({outcome, step}: Omit<StepResult, 'incident'>): void {
    const drawn = this.#steps[step]
    this.#running.delete(step)
    this.#wasApplied = outcome === 'applied'
    if (this.#wasApplied && isFault(drawn)) this.faults += drawn.do === 'network' ? drawn.faults.length : 1
  }

  /** Adds the verdict for what a pattern has required in vain. False: there is nothing to report. */
  reportShortfall(): boolean {
    if (!this.#shortfall) return false
    const {anomaly, busy, expected, title} = this.#shortfall
    // The pattern has made many attempts, so a repetition of the run would add nothing.
    const failed = fail({expected, anomalies: [busy ? anomaly : {...anomaly, isConfirmed: true}]})
    this.#context.run.found(title, excused(failed, 'busy machine', busy))
    return true
  }

  get #situation(): RapidSituation {
    const {cluster, pace, watch} = this.#context
    const nodes = cluster.nodes.map(({id}) => id)
    const leader = nodes.find(node => node === watch.leader)
    return {nodes, leader, electionMs: pace().electionMs, wasApplied: this.#wasApplied}
  }

  get #hasFinding(): boolean {
    const {evidence, watch} = this.#context
    return watch.hasTwoInOneTerm || evidence.exits.some(exit => !exit.asked)
  }

  async *#stepsOf(step: RapidStep): AsyncGenerator<ScheduleStep> {
    const {cluster, extendLimit, requests, watch} = this.#context
    const {actions = [], awaitsRestart, faults, healsEarlier, lastsMs, writesOnlyTo} = step
    const leadersBefore = watch.leaderships.length
    const incarnation = this.#incarnationOf(awaitsRestart)
    extendLimit(lastsMs + (actions.some(changesNodes) ? CHANGE_FAILOVERS * cluster.failoverTimeoutMs : 0))
    // Until the links have changed, a write could be replicated by either the old or the new leader.
    requests.follow({...step, writesOnlyTo: writesOnlyTo && []})
    yield this.#numbered({do: 'network', faults, adds: !healsEarlier})
    requests.follow(step)
    for (const action of actions) yield this.#numbered(action)

    const isHealed = !cluster.snapshot().faults?.some(({kind}) => kind === 'partition' || kind === 'link')
    const traffic = watch.source === 'traffic' && isHealed ? await cluster.traffic() : undefined
    if (awaitsRestart !== undefined) await this.#awaitRestart(awaitsRestart, incarnation)
    await this.#awaitEndOf(step, leadersBefore)
    if (traffic) watch.sawTraffic(traffic, await cluster.traffic(), this.#situation.nodes)
    watch.update()
    // A starved cluster elects leaders all the time, and would otherwise complete the work with a single fault.
    const [elected] = this.faults > 0 ? watch.leaderships.slice(leadersBefore) : []
    if (elected) this.leaderChanges.add({atMs: elected.atMs, lackedWrites: writesOnlyTo !== undefined})
  }

  #numbered(step: ScheduleStep): ScheduleStep {
    this.#running.add(this.#steps.push(step) - 1)
    return step
  }

  #incarnationOf(node: NodeId | undefined): string | undefined {
    return this.#context.cluster.snapshot().nodes.find(({id}) => id === node)?.incarnation
  }

  /** The change that restarts the node may also be refused, or give up. */
  async #awaitRestart(node: NodeId, earlier: string | undefined): Promise<void> {
    const hasRestarted = (): boolean => (this.#incarnationOf(node) ?? earlier) !== earlier
    while (this.#running.size > 0 && !hasRestarted() && this.#context.leftMs() > 0) await this.#wait(this.#pollMs)
  }

  async #awaitEndOf({actions, awaitsElection, lastsMs, writesOnlyTo}: RapidStep, leadersBefore: number): Promise<void> {
    const {leftMs, pace, watch} = this.#context
    const lacksWrites = watch.source === 'acknowledgements' && writesOnlyTo !== undefined
    if (!awaitsElection || !watch.seesElections || lacksWrites) return this.#wait(lastsMs)
    watch.update()
    // A transfer needs no timeout, and may be complete by now.
    const isTimed = actions === undefined && watch.leader === awaitsElection.isolated
    const known = actions === undefined ? watch.leaderships.length : leadersBefore
    const beganMs = performance.now()
    const limitMs = Math.min(lastsMs, leftMs())
    while (watch.leaderships.length === known && performance.now() - beganMs < limitMs) {
      await this.#wait(this.#pollMs)
      watch.update()
    }
    if (isTimed) pace().addElection(performance.now() - beganMs)
    if (watch.leaderships.length > known) await this.#wait(awaitsElection.thenMs)
  }

  get #pollMs(): number {
    return Math.max(POLLS.everyMsMin, this.#context.pace().electionMs / POLLS.perElection)
  }

  /** By the wall clock, as the program's own timers are. */
  async #wait(ms: number): Promise<void> {
    const {leftMs, run} = this.#context
    await after(Math.min(ms, leftMs()), run.signal)
    run.signal.throwIfAborted()
  }
}
