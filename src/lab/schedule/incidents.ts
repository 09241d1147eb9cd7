// Runs the incidents of a lab, whichever generator has drawn their steps. It injects the steps, heals the cluster,
// waits for its recovery, and checks what must hold under any fault.

import type {EngineRules} from '../../base/contracts/engine.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import type {CheckName} from '../../checks/definitions/index.ts'
import {isUnexpectedExit} from '../../checks/definitions/process.ts'
import type {Evidence} from '../../checks/evidence.ts'
import type {Judgement, Verdict} from '../../checks/verdict.ts'
import type {Action} from '../../cluster/faults/catalogue.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {LabContext} from '../api.ts'
import type {RunClaims} from '../claims.ts'
import type {LabCluster} from '../cluster.ts'
import type {FoundFailure} from '../found-failure.ts'
import {ALWAYS_HOLD} from '../implied-checks.ts'
import type {LabLoad} from '../load.ts'
import {changesDisks, Injector} from './injector.ts'
import {InvariantWatch} from './invariant-watch.ts'
import {type LeaderSource, LeaderWatch} from './leader-watch.ts'
import type {Incident, IncidentListener, IncidentResult, ScheduleStep} from './model.ts'
import {ScheduleMonitor} from './monitor.ts'
import {groupWithData, hintFor, recorderFor} from './recording/for-cluster.ts'
import type {WriteRecorder} from './recording/write-recorder.ts'
import {awaitRecovery} from './recovery.ts'
import {type Explanation, explanationOf} from './story/explanation.ts'
import {Timeline} from './timeline.ts'

/**
 * The real time for reading the writes of an incident: a fixed time, and a multiple of the incident's own. It only ends
 * a `disk` function that gets slower with each entry. The leader changes that are left unread do not count.
 */
const READING = {ms: 45_000, timesIncident: 2}
/** A cluster that has not recovered cannot pass, and may have written without end while it was awaited. */
const READING_WITHOUT_RECOVERY_MS = 20_000

/** These hold under any fault that leaves the files intact, and need no final read. */
export const SAFETY: readonly CheckName[] = [...ALWAYS_HOLD, 'same-state', 'one-record-per-offset']

export interface RunningLab extends LabContext {
  /** Runs these checks, and those of the workloads that have been read back. Each failure must be reported. */
  findFailures(checks: readonly CheckName[]): FoundFailure[]
  hasBrokenInvariant(): boolean
  /** Adds the verdict of a check that collects its own evidence. */
  found(title: string, judgement: Judgement): void
  /** Returns whether the step has failed. */
  reportFailures(failures: readonly FoundFailure[]): boolean
  readonly verdicts: readonly Verdict[]
}

export interface IncidentContext {
  cluster: LabCluster
  load: LabLoad
  throttle: Throttle
  run: RunningLab
  evidence: Evidence
  rules: Pick<EngineRules, 'localReads'>
  claims: RunClaims
  /** The engine has all that Raft's rules on the disks need. */
  hasReadableWrites(): boolean
  /** `--no-shortcuts`: the logs are read after every write, without a time limit. */
  readsEveryWrite: boolean
  /** Moves the lab's time limit, which cannot know how long a program needs. */
  extendLimit(ms: number): void
}

export interface IncidentOptions extends IncidentListener {
  /** Runs once the healed cluster accepts writes, or has failed to, and before the checks. */
  beforeChecks?(acceptsWrites: boolean): Promise<void>
}

export class Incidents {
  readonly watch: LeaderWatch
  readonly timeline: Timeline
  readonly #context: IncidentContext
  /** The group whose writes are recorded, and about which a story tells. */
  readonly #group: GroupName
  /** A node with damaged files may refuse to start or forget its state, so only what clients see is checked then. */
  readonly #damaged = new Set<NodeId>()
  #recorder: WriteRecorder | undefined
  /** In real time. Undefined: no recording is in progress. */
  #recordingSinceMs: number | undefined
  readonly #states: InvariantWatch
  #begun = 0
  #hasBrokenRule = false

  constructor(context: IncidentContext) {
    const {cluster, evidence, load, run} = context
    const {group, source} = observableGroup(cluster, load)
    this.#context = context
    this.#group = groupWithData(cluster, load.group(), group)
    this.watch = new LeaderWatch(
      {group, snapshot: () => cluster.snapshot(), changes: evidence.changes, now: run.now},
      source,
    )
    this.timeline = new Timeline(run.now)
    this.#states = new InvariantWatch(evidence.changes, () => run.hasBrokenInvariant())
  }

  /** A generator may draw each step once the previous one is in force. */
  async run(steps: Incident | AsyncIterable<ScheduleStep>, options: IncidentOptions = {}): Promise<IncidentResult> {
    const {cluster, evidence, load, run, throttle} = this.#context
    const earlierExits = evidence.exits.length
    const monitor = new ScheduleMonitor(run, options.state)
    const injector: Injector = new Injector(run, monitor, this.timeline, {
      ...options,
      number: this.#begun++,
      beforeDiskChange: () => this.#discardRecorder(),
      // Without that node, most of the further steps would only wait for their time limits. After damage, the
      // checks of an incident leave out the exits.
      hasFailed: () => {
        if (this.#damaged.size > 0 || injector.damaged.size > 0) return false
        const hasExit = evidence.exits.slice(earlierExits).some(isUnexpectedExit)
        return hasExit || (!injector.hasConcurrentSteps && this.#states.isBroken())
      },
    })
    await this.beginRecording()
    try {
      await injector.run(steps)
      throttle.isSuspended = true
      await injector.end()
      for (const node of injector.damaged) this.#damaged.add(node)
      const outcome = {damaged: [...this.#damaged], restarted: [...injector.restarted]}
      if (injector.afterRapidFailure) return {...outcome, ...injector.afterRapidFailure, isHealthy: false}

      const {hasUnfinishedChange} = injector
      const {check, now} = run
      if (this.#damaged.size === 0 && this.#states.isBroken()) {
        if (this.#states.isStillBroken())
          return {...outcome, ...(await this.#endAfterBrokenInvariant()), isHealthy: false}
        check.that('all faults of the incident are injected', undefined, {
          seen: "it has ended early, because the nodes' states seemed to break an invariant",
        })
      }
      const found = run.found.bind(run)
      const waiting = {
        cluster,
        load,
        throttle,
        check,
        found,
        now,
        readings: evidence.readings,
        damaged: this.#damaged,
        hasUnfinishedChange,
      }
      const {acceptsWrites, reportProblem} = await awaitRecovery(waiting)
      await options.beforeChecks?.(acceptsWrites)
      const hasFailed = await this.checkSafety(reportProblem && READING_WITHOUT_RECOVERY_MS)
      // This follows the checks of safety, because a report leads with its first failure. An exit needs no second one.
      if (acceptsWrites || !this.#hasReportedExit) await reportProblem?.()
      return {...outcome, acceptsWrites, isHealthy: !hasFailed && !reportProblem}
    } finally {
      throttle.isSuspended = false
    }
  }

  /** The run has failed for certain, so it waits only briefly for a recovery, and for the final read. */
  async #endAfterBrokenInvariant(): Promise<Pick<IncidentResult, 'acceptsWrites'>> {
    const {cluster, load, throttle} = this.#context
    await this.checkSafety()
    throttle.isSuspended = false
    const within = {withinMs: cluster.failoverTimeoutMs, what: 'after healing', mayTimeOut: true}
    const acceptsWrites = (await load.acknowledged(1, within)) > 0
    cluster.waits.shortenReads()
    return {acceptsWrites}
  }

  /** Records each write from now on, while no fault is in force. A recording that is in progress goes on. */
  async beginRecording(): Promise<void> {
    const {claims, cluster, evidence, hasReadableWrites, readsEveryWrite, run} = this.#context
    if (this.#damaged.size > 0 || this.#recordingSinceMs !== undefined || !hasReadableWrites()) return
    claims.required.add('raft-rules')
    if (claims.obstacles['raft-rules'] !== undefined) return
    const {now, signal} = run
    const recorder =
      this.#recorder ?? (await recorderFor(cluster, this.#group, {evidence, now, readsEveryWrite, signal}))
    if ('whyNot' in recorder) return claims.obstruct('raft-rules', recorder.whyNot)
    this.#recorder = recorder
    recorder.begin()
    this.#recordingSinceMs = realMs()
  }

  /** Applies Raft's rules to the writes under faults that are no incident, such as those of a nemesis. */
  async recordDuring<T>(faults: () => Promise<T>): Promise<T> {
    const {run} = this.#context
    await this.beginRecording()
    const result = await faults()
    await this.#endRecording()
    run.reportFailures(this.#failuresOfRules())
    return result
  }

  /** The lab may change disks or voters by an action of its own too. */
  beforeAction(action: Action): void {
    if (changesDisks(action as ScheduleStep)) this.#discardRecorder()
  }

  /** Ends the recording, and reports the checks that fail. A broken rule explains the others, so it is first. */
  async checkSafety(readsWithinMs?: number): Promise<boolean> {
    const {run} = this.#context
    this.watch.update()
    const failures = run.findFailures(this.#damaged.size > 0 ? ['one-record-per-offset'] : SAFETY)
    await this.#endRecording(failures.length > 0 ? undefined : readsWithinMs)
    return run.reportFailures([...this.#failuresOfRules(), ...failures])
  }

  #failuresOfRules(): FoundFailure[] {
    return this.#context.run.findFailures(['raft-rules'])
  }

  async #endRecording(limitMs?: number): Promise<void> {
    const {extendLimit, run, throttle} = this.#context
    if (this.#recordingSinceMs === undefined) return
    const withinMs = limitMs ?? READING.ms + READING.timesIncident * (realMs() - this.#recordingSinceMs)
    const [beganMs, wasSuspended] = [run.now(), throttle.isSuspended]
    this.#recordingSinceMs = undefined
    // The writes that are made during one reading could make each reading longer than the last.
    throttle.isSuspended = true
    try {
      await this.#recorder?.end(withinMs)
    } finally {
      throttle.isSuspended = wasSuspended
    }
    extendLimit(run.now() - beganMs)
  }

  /** A restart in a later incident could rebuild a replica that differs now. */
  async readReplicas(): Promise<void> {
    const {cluster, load, rules} = this.#context
    const readsLocally = rules.localReads && cluster.has('offsets')
    await Promise.all([load.readWorkloads(), readsLocally && load.readCopies(cluster.brokers.map(({id}) => id))])
    // The traffic shows a leader most clearly on a healed cluster.
    const leader = this.watch.source === 'traffic' ? await cluster.observedLeader() : undefined
    if (leader !== undefined) this.watch.saw(leader)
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
      leaderships: this.watch.leaderships,
      timeline: this.timeline,
      nowMs: run.now(),
      output: {logFiles: cluster.logFiles, timeOf: wallMs => wallMs - wallAtZeroMs},
      stackOf: id => this.#recorder?.stackOf(id),
      hint: hintFor(cluster),
    })
  }

  /** Removes the copies of the nodes' files. */
  close(): void {
    this.#recorder?.close()
  }

  get #hasReportedExit(): boolean {
    return this.#context.run.verdicts.some(({check, result}) => check === 'no-unexpected-exit' && result === 'fail')
  }

  /** Raft's rules assume that the voters stay the same, and that only their own writes change their disks. */
  #discardRecorder(): void {
    if (this.#recordingSinceMs !== undefined) this.#recorder?.endUnread()
    this.#recorder?.close()
    this.#recorder = undefined
    this.#recordingSinceMs = undefined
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
