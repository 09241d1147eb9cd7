import type {UnknownReason} from '../base/contracts/anomaly.ts'
import {type Need, type UnmetNeed, unmetNeed} from '../base/contracts/capabilities.ts'
import type {Claim} from '../base/contracts/claims.ts'
import {RAPID_FAULTS_NEED} from '../base/contracts/rapid-faults.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import {described} from '../checks/anomalies/index.ts'
import {type Check as CheckDefinition, isMeaningless, runCheck} from '../checks/check.ts'
import {changesFiles} from '../checks/damage.ts'
import {type CheckName, findCheck} from '../checks/definitions/index.ts'
import type {About, Evidence, WindowRecord} from '../checks/evidence.ts'
import {metadataGroupOf} from '../checks/evidence.ts'
import {lostRecords} from '../checks/promise/assess.ts'
import {dueTo, excused} from '../checks/timeouts.ts'
import {fail, isFoundBySearch, nothingApplies, unknown, type Verdict} from '../checks/verdict.ts'
import {Throttle} from '../workloads/throttle.ts'
import {cutPowerWithHeldSyncs} from './aimed-power-loss.ts'
import type {App, Check, Cluster, ConformanceClient, LabContext, LateRequests, Load, Logs, Topics} from './api.ts'
import {RunClaims} from './claims.ts'
import type {LabCluster} from './cluster.ts'
import type {ClusterHooks} from './cluster-hooks.ts'
import {NotSeen} from './cluster-observer.ts'
import {hasLeader, isClusterError, restoreCluster} from './continue-on-failure.ts'
import type {CrashStates} from './crash-states-api.ts'
import type {Deadline} from './deadline.ts'
import type {StormWatch} from './elections/storm-watch.ts'
import type {EvidenceBook, Mark} from './evidence/evidence-book.ts'
import {lacks} from './evidence/lacking.ts'
import {countsOfKinds, type Judged} from './evidence/stored-evidence.ts'
import type {FailureContext} from './failure-context.ts'
import {FailureExplanations} from './failure-explanations.ts'
import type {EvidenceExtent, FoundFailure} from './found-failure.ts'
import {historyVerdict} from './history-verdict.ts'
import {ALWAYS_HOLD, DISKS_HOLD, RAFT_INVARIANTS, RESTARTS_HOLD} from './implied-checks.ts'
import type {KillTraces} from './kill-traces.ts'
import {LoadNotStarted} from './load.ts'
import {isMistakeOfLab} from './mistake-of-lab.ts'
import {namedCheck} from './named-check.ts'
import type {OpenStep} from './open-step.ts'
import type {RapidResult, RapidSpec} from './rapid/api.ts'
import type {RapidFaults} from './rapid/rapid-faults.ts'
import type {ReplicaComparison} from './replicas/comparison.ts'
import {runName} from './request.ts'
import type {Restarts} from './restart/api.ts'
import {NO_RESTARTS} from './restart/unavailable.ts'
import type {StepReport} from './results.ts'
import type {Incidents} from './schedule/incidents.ts'
import {type Incident, type IncidentListener, type IncidentResult, RECOVERS} from './schedule/model.ts'
import {awaitCatchUp, recoveryWords} from './schedule/recovery.ts'
import {incidentError} from './schedule/validate.ts'
import {messageInPlace} from './source-location.ts'
import {
  endsOnlyItsStep,
  judgeError,
  LabStopped,
  type NewVerdict,
  type StepName,
  type StepOptions,
  StepRecorder,
  type StepRecorderOptions,
} from './step-recorder.ts'
import {exitedNodes, UnexpectedExits} from './unexpected-exits.ts'
import {ClusterUnusable} from './unusable.ts'
import type {WaitLimits} from './wait-limits.ts'
import {judgeTimeout, WriteWaits} from './write-waits.ts'

type Replicas = Pick<ReplicaComparison, 'pending' | 'read'>

export interface LabRunOptions extends Omit<StepRecorderOptions, 'now'> {
  cluster: Cluster
  app: App
  load: Load
  topics: Topics
  logs: Logs
  lateRequests: LateRequests
  crashStates: CrashStates
  conformance: ConformanceClient
  seed: number
  book: EvidenceBook
  about: () => About
  continueOnFailure?: boolean
  claims?: RunClaims
  throttle?: Throttle
  /** It is notified of failures, so that it can shorten later waits. */
  limits?: WaitLimits
  /** The ids of the steps to run. The others are left out. */
  only?: readonly string[]
  /** Says whether a wait of the step timed out on a busy machine. */
  waits?: Pick<WaitLimits, 'busy' | 'stepBegins'>
  replicas?: Replicas
  killTraces?: KillTraces
  failureContext?: FailureContext
  storms?: StormWatch
  /** The checks of the defined workloads whose final read has not been checked yet. */
  workloadChecks?: () => readonly CheckDefinition[]
  isBrief?: boolean
  leaderChanges?: number
  newIncidents?: () => Incidents
  newRapidFaults?: (incidents: Incidents) => RapidFaults
  deadline?: Deadline
  /** If present, the deadline holds only for the steps with these titles, and the lab goes on without the late ones. */
  timedSteps?: readonly string[]
  hasHadNemesis?: () => boolean
  beforeStep?: () => void
  stepOver?: (step: {passed: boolean}) => void
}

/** The state of the run when a step began. */
interface StepStart {
  /** Where the evidence of the step begins. */
  mark: Mark
  /** The number of waits that had timed out. */
  ranOut: WaitLimits['ranOut']
}

/** The lab's time does not suffice for its next step. */
export class OutOfTime extends LabStopped {
  constructor() {
    super('out of time')
  }
}

/** Whether the verdict fails if an awaited event has not happened yet. A lab's own assertion may do so. */
function followsWait(check: string): boolean {
  return check === 'lab-assertion' || findCheck(check)?.followsWait === true
}

/**
 * The context of a lab on a cluster. It adds to the recorded steps what needs the cluster: it decides whether a step
 * can run, runs checks on the evidence, and explains verdicts by the state of the nodes.
 */
export class LabRun extends StepRecorder implements LabContext {
  readonly cluster: Cluster
  readonly app: App
  readonly load: Load
  readonly topics: Topics
  readonly conformance: ConformanceClient
  readonly logs: Logs
  readonly lateRequests: LateRequests
  readonly crashStates: CrashStates
  readonly restarts: Restarts = NO_RESTARTS
  readonly seed: number
  readonly isBrief: boolean
  readonly leaderChanges: number | undefined
  /** Each execution of `rapidFaults`. */
  readonly rapidRuns: RapidFaults[] = []
  /** The work that the lab has not done, although none of its checks shows that. */
  readonly leftOpen: OpenItem[] = []
  readonly check: Check
  readonly judged: Judged[] = []
  readonly claims: RunClaims
  readonly #book: EvidenceBook
  readonly #about: () => About
  readonly #continueOnFailure: boolean
  readonly #throttle: Throttle
  /** The nodes whose files the lab has changed by its own means. */
  readonly #changedNodes = new Set<NodeId>()
  readonly #limits: WaitLimits | undefined
  readonly #writeWaits = new WriteWaits()
  readonly #replicas: Replicas | undefined
  readonly #killTraces: KillTraces | undefined
  readonly #failureContext: FailureContext | undefined
  readonly #storms: StormWatch | undefined
  readonly #workloadChecks: () => readonly CheckDefinition[]
  readonly #stepOver: ((step: {passed: boolean}) => void) | undefined
  readonly #deadline: Deadline | undefined
  readonly #timedSteps: readonly string[] | undefined
  #isLate = false
  readonly #newIncidents: LabRunOptions['newIncidents']
  #incidents: Incidents | undefined
  readonly #newRapidFaults: LabRunOptions['newRapidFaults']
  readonly #beforeStep: (() => void) | undefined
  #only: readonly string[] | undefined
  readonly #waits: Pick<WaitLimits, 'busy' | 'stepBegins'> | undefined
  /** It is set while a step is open. */
  #stepStart: StepStart | undefined
  /** The number of the step that `failure` ended. */
  #failedStep = 0
  /** The last step that was not skipped. */
  #lastRun: StepReport | undefined
  #restoredAfter: StepReport | undefined
  readonly #exits: UnexpectedExits
  readonly #explanations: FailureExplanations
  readonly #hasHadNemesis: () => boolean

  constructor(o: LabRunOptions) {
    super({...o, now: () => o.book.now()})
    this.cluster = o.cluster
    this.app = o.app
    this.load = o.load
    this.topics = o.topics
    this.conformance = o.conformance
    this.logs = o.logs
    this.lateRequests = o.lateRequests
    this.crashStates = o.crashStates
    this.seed = o.seed
    this.isBrief = o.isBrief ?? false
    this.leaderChanges = o.leaderChanges
    this.#newIncidents = o.newIncidents
    this.#newRapidFaults = o.newRapidFaults
    this.#deadline = o.deadline
    this.#timedSteps = o.timedSteps
    this.#beforeStep = o.beforeStep
    this.#book = o.book
    this.#exits = new UnexpectedExits(o.book.evidence, () => this.#addFailed(['no-unexpected-exit']))
    this.#about = () =>
      this.leftOpen.some(({reason}) => reason === 'out of time') ? {...o.about(), isCutShort: true} : o.about()
    this.#continueOnFailure = o.continueOnFailure ?? false
    this.claims = o.claims ?? new RunClaims()
    this.#throttle = o.throttle ?? new Throttle()
    o.book.onDamage = () => this.#judgeUncheckedStates()
    this.#limits = o.limits
    this.#only = o.only
    this.#waits = o.waits
    this.#replicas = o.replicas
    this.#killTraces = o.killTraces
    this.#explanations = new FailureExplanations({
      evidence: o.book.evidence,
      killTraces: o.killTraces,
      now: () => this.now(),
      verdicts: () => this.verdicts,
    })
    this.#storms = o.storms
    this.#failureContext = o.failureContext
    this.#workloadChecks = o.workloadChecks ?? (() => [])
    this.#stepOver = o.stepOver
    this.#hasHadNemesis = o.hasHadNemesis ?? (() => false)
    this.check = this.#checks()
    // Labs destructure the context: `async ({fitting}) => …`.
    this.incident = this.incident.bind(this)
    this.rapidFaults = this.rapidFaults.bind(this)
    this.cutPower = this.cutPower.bind(this)
    this.fitting = this.fitting.bind(this)
  }

  protected override async runStep(
    name: StepName,
    run: () => Promise<unknown>,
    {needs, needsLeader, isFinalRead, titleIfGuessed}: StepOptions,
  ): Promise<void> {
    this.throwIfStopped()
    if (this.#only && !this.#only.some(id => id === name.id)) return
    this.#beforeStep?.()
    const unmet = unmetNeed(this.#about().lacks, needs)
    if (unmet) return this.skip(name, unmet)
    if (!isFinalRead && !this.#hasTimeFor(name)) {
      if (this.#timedSteps) return
      throw new OutOfTime()
    }
    if (this.#limits?.isStalled && needsLeader)
      return this.#skipAsUnknown(name, 'the step was skipped', dueTo('stalled'))
    const failed =
      this.#continueOnFailure && (this.#lastRun?.result === 'fail' || this.#limits?.isStalled)
        ? this.#lastRun
        : undefined
    if (failed && !(await this.#mayFollow(failed, needsLeader)))
      return this.#skipAsUnknown(name, `no leader since step ${failed.number}`, {
        reason: 'not exercised',
        because: 'the step was skipped',
      })
    const isGuessed = titleIfGuessed !== undefined && !(await this.cluster.showsLeader())
    const step = this.begin(isGuessed ? {...name, title: titleIfGuessed} : name)
    try {
      // Otherwise the step would take a second node out, and blame the cluster for what follows.
      if (this.#exits.reportNew() && this.#continueOnFailure) await restoreCluster(this.cluster)
      await run()
    } catch (thrown) {
      this.failed(thrown)
      const continues =
        this.#continueOnFailure &&
        isClusterError(thrown) &&
        (this.#limits?.isStalled || step.checks.some(c => c.result === 'fail'))
      if (!endsOnlyItsStep(thrown) && !continues) throw thrown
    } finally {
      this.#judgeWaits()
      this.finish(step)
      this.#lastRun = this.finishedSteps.at(-1)
    }
  }

  /** A power loss that the machine or the program prevents is no missing capability. It leaves its claim open. */
  override skip(name: StepName, unmet: UnmetNeed): void {
    const isObstructed = unmet.need === 'power-loss' && this.claims.obstacles['power-loss'] !== undefined
    if (isObstructed) this.claims.required.add('power-loss')
    if (!isObstructed || this.claims.waived.includes('power-loss')) super.skip(name, unmet)
    else {
      const step = this.begin(name)
      const why = {expected: 'a power loss', seen: 'the step was skipped', because: 'no power loss is possible'}
      this.foundElsewhere(name.title, unknown({reason: 'not exercised', ...why}))
      this.finish(step)
    }
  }

  /** Leaves the rest open at the first step that is late. */
  #hasTimeFor({title}: StepName): boolean {
    if (!this.#deadline || this.#timedSteps?.includes(title) === false) return true
    const tookMs = this.finishedSteps.flatMap(step => (step.checks.every(c => c.lacks) ? [] : step.tookMs))
    if (this.#isLate || this.#deadline.allowsStep(tookMs)) return !this.#isLate
    this.#isLate = true
    this.outOfTime(`stopped before step ${this.stepNumber} (${title})`)
    return false
  }

  fitting(wanted: number, eachMs: number): number {
    const fits = Math.max(1, Math.floor((this.#deadline?.leftMs ?? Infinity) / eachMs))
    if (fits < wanted) this.outOfTime(`${this.openStep?.title ?? 'a step'} shortened to ${fits} of ${wanted}`)
    return fits < wanted ? fits : wanted
  }

  async incident(steps: Incident, listener?: IncidentListener): Promise<IncidentResult> {
    const error = incidentError(steps, Number.POSITIVE_INFINITY)
    if (error !== undefined) throw new TypeError(`incident: ${error}`)
    const result = await this.#allIncidents().run(steps, listener)
    if (!result.isHealthy) return result
    this.claims.catchUps++
    this.check.that(RECOVERS, true, {expected: recoveryWords(this.cluster)})
    if (result.damaged.length === 0) await this.check('no-unexpected-exit')
    return result
  }

  async cutPower(): Promise<NodeId[]> {
    this.#requireLoad()
    const {cluster, load, now} = this
    return cutPowerWithHeldSyncs({cluster, load, now, throttle: this.#throttle, evidence: this.#book.evidence})
  }

  /** The hooks by which a lab's calls of its cluster reach the run. */
  hooksOf(cluster: LabCluster): ClusterHooks {
    const {evidence} = this.#book
    const exited = (): NodeId[] => exitedNodes(evidence)
    const waiting = {cluster, exited, readings: evidence.readings, now: this.now, found: this.found.bind(this)}
    return {
      beforeAction: action => this.#incidents?.beforeAction(action),
      aroundNemesis: run => (this.#hasLoad ? this.#allIncidents().recordDuring(run) : run()),
      awaitCatchUp: async options => {
        const atMs = await awaitCatchUp(waiting, options)
        if (atMs === undefined) this.#exits.reportNew()
        else this.claims.catchUps++
        return atMs
      },
    }
  }

  get #hasLoad(): boolean {
    return this.load.progress().length > 0
  }

  #requireLoad(): void {
    if (!this.#hasLoad) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'this call needs load.start()')
  }

  #allIncidents(): Incidents {
    this.#requireLoad()
    this.#incidents ??= this.#newIncidents?.()
    if (!this.#incidents) throw lacks('an incident needs a cluster')
    return this.#incidents
  }

  async rapidFaults(spec: RapidSpec): Promise<RapidResult> {
    const unmet = unmetNeed(this.#about().lacks, RAPID_FAULTS_NEED)
    if (unmet || !this.#newRapidFaults) throw lacks(unmet?.reason ?? 'rapid faults need a cluster')
    const rapid = this.#newRapidFaults(this.#allIncidents())
    this.rapidRuns.push(rapid)
    if (this.openStep) this.openStep.hasRapidFaults = true
    return rapid.run(spec)
  }

  /** Leaves the lab's work open, because its time has ended. */
  outOfTime(detail: string): void {
    const name = runName({suite: this.title, request: {brief: this.isBrief, leaderChanges: this.leaderChanges}})
    const earlier = this.leftOpen.find(({kind}) => kind === 'suite')
    if (earlier) earlier.detail += `, ${detail}`
    else this.leftOpen.push({kind: 'suite', name, result: 'open', reason: 'out of time', detail})
  }

  /** Prepares the cluster for the step after a failed one. False: that step would have no leader. */
  async #mayFollow(failed: StepReport, needsLeader: boolean): Promise<boolean> {
    const isFirstAfter = failed !== this.#restoredAfter
    this.#restoredAfter = failed
    if (isFirstAfter) await restoreCluster(this.cluster)
    return !needsLeader || hasLeader(this.cluster, {waits: isFirstAfter && !this.#timedOutOnLeader(failed)})
  }

  #timedOutOnLeader({checks, number}: StepReport): boolean {
    const hasNoElection = checks.some(c => c.check === 'leader-elected' && c.result === 'fail')
    return hasNoElection || (number === this.#failedStep && this.failure instanceof NotSeen)
  }

  #skipAsUnknown(name: StepName, seen: string, why: {reason: UnknownReason; because: string}): void {
    const step = this.begin(name)
    const judgement = unknown({expected: 'a leader at the start of the step', seen, ...why})
    this.add({...this.ownFields(name.title), ...judgement, onAnyMachine: true})
    this.finish(step)
  }

  /** Causes are reported before the error itself, because a crash or a second leader explains a timeout. */
  protected override reportError(thrown: unknown): void {
    this.#failedStep = this.stepNumber
    this.#judgeWaits()
    if (!isMistakeOfLab(thrown)) this.#addFailed(this.#wasDamaged() ? ALWAYS_HOLD : [...ALWAYS_HOLD, ...RESTARTS_HOLD])
    const {noMajority, wasDisturbed} = this.#book
    const judgement =
      thrown instanceof LoadNotStarted && noMajority !== undefined && wasDisturbed
        ? fail({
            anomalies: [described('no-majority', 'wrong result', `${messageInPlace(thrown)}; ${noMajority}`)],
            expected: 'the workload starts',
            because: noMajority,
          })
        : judgeError(thrown)
    this.addError(thrown, this.#continueOnFailure ? 'step' : 'lab', judgement)
  }

  /**
   * Checks what a lab that ended early has left: kills every node and reads every disk. Skipped if the lab has damaged
   * files, or has already read the disks.
   */
  async judgeDisks(): Promise<void> {
    if (this.failure === undefined || isMistakeOfLab(this.failure) || this.#wasDamaged()) return
    if (this.failure instanceof ClusterUnusable && !this.#hasFailed) return
    // A server that has outlived a kill would seem to be restarted.
    if (this.failure instanceof ChronikError && this.failure.code === 'CHRONIK_LIVES_ON') return
    if (this.#lacks('disk-reader') && this.#lacks('raft-state')) return
    const since = this.finishedSteps.slice(this.#failedStep).flatMap(s => s.checks)
    if (since.some(c => c.check === 'records-valid')) return
    await this.step(
      {title: 'disks checked after the lab was aborted', needsLeader: false, isFinalRead: true},
      async () => {
        await this.cluster.kill({role: 'all'})
        await this.cluster.disks()
        const wasLoaded = this.#book.evidence.history.some(o => o.do === 'send' && o.result === 'ok')
        await this.check(...DISKS_HOLD, ...(wasLoaded ? (['acknowledged-on-quorum'] as const) : []))
        // An external broker may fail so early that the lab never reaches its full restart.
        if (this.#about().engine) await this.#judgeRestart()
      },
    )
  }

  async #judgeRestart(): Promise<void> {
    const {cluster} = this
    const orderedMs = this.now()
    await restoreCluster(cluster)
    if (!this.#lacks('raft-state'))
      await cluster.seen(s => s.changes.some(c => c.role === 'leader' && c.atMs > orderedMs), {
        withinMs: cluster.failoverTimeoutMs,
      })
    await this.check(...RESTARTS_HOLD, 'leader-elected')
  }

  #lacks(need: Need): boolean {
    return unmetNeed(this.#about().lacks, [need]) !== undefined
  }

  #wasDamaged(): boolean {
    return this.#changedNodes.size > 0 || this.#book.evidence.faults.some(changesFiles)
  }

  /** From then on, such a node may forget its state or exit, and no check can tell whether that is right. */
  noticeUnrecordedDamage(nodes: readonly NodeId[]): void {
    if (nodes.length === 0) return
    this.#judgeUncheckedStates()
    this.#exits.reportNew({except: this.#changedNodes})
    for (const node of nodes) this.#changedNodes.add(node)
  }

  /** Call this after `close`. `hasEndedEarly`: an error has kept the lab from its last step. */
  claimsAtEnd({hasEndedEarly}: {hasEndedEarly: boolean}): Claim[] {
    const about = this.#about()
    const isLate = about.isCutShort || this.signal.aborted
    const endedEarly = this.#hasFailed ? 'after a failure' : isLate ? 'out of time' : hasEndedEarly && 'no verdict'
    const run = {evidence: this.#book.evidence, about, verdicts: this.verdicts}
    return this.claims.judge(run, this.rapidRuns, endedEarly || undefined)
  }

  /** For checks that a step repeats. It runs these, and those of the workloads that have been read back since. */
  findFailures(names: readonly CheckName[]): FoundFailure[] {
    return this.#failuresOf([...names.map(namedCheck), ...this.#workloadChecks()])
  }

  /** Do the nodes' reports so far break one of Raft's invariants? It adds no verdict. */
  hasBrokenInvariant(): boolean {
    return this.#failuresOf(RAFT_INVARIANTS.map(namedCheck)).length > 0
  }

  /** Returns whether the step has a failure. */
  reportFailures(failures: readonly FoundFailure[]): boolean {
    for (const {verdict, about, extent} of failures) this.#judged(this.add(verdict), about, extent)
    return this.openStep?.checks.some(({result}) => result === 'fail') ?? false
  }

  /** Runs these checks, and reports only those that fail. */
  #addFailed(names: readonly CheckName[]): void {
    this.reportFailures(this.#failuresOf(names.map(namedCheck)))
  }

  /** Without the checks that have already failed in this step. */
  #failuresOf(checks: readonly CheckDefinition[]): FoundFailure[] {
    const [about, evidence, extent] = [this.#about(), this.#evidenceOfStep(), this.#extentOfEvidence()]
    return checks
      .filter(({name}) => !this.openStep?.checks.some(c => c.check === name && c.result === 'fail'))
      .map(check => ({verdict: runCheck(check, evidence, about, this.again), about, extent}))
      .filter(({verdict}) => verdict.result === 'fail')
  }

  #extentOfEvidence(): EvidenceExtent {
    return {to: countsOfKinds(this.#book.evidence), atMs: this.now()}
  }

  /** Adds the verdicts that the lab has not asked for, and ends the open step. */
  override close(): void {
    this.#judgeWaits()
    this.#judgeUncheckedLoss()
    this.#judgeUncheckedStates()
    // A node may exit after the lab's last check of exits.
    if (!this.signal.aborted) this.#exits.reportNew({except: this.#changedNodes})
    if (!this.signal.aborted) this.#judgeWorkloads()
    this.#incidents?.close()
    super.close()
  }

  /** Lost records fail a run even if its lab did not request that check. */
  #judgeUncheckedLoss(): void {
    const about = this.#about()
    const evidence = this.#evidenceOfStep()
    const loss = lostRecords(evidence, about)
    if (!loss || this.verdicts.some(v => v.loss && (loss.permitted || !v.loss.permitted))) return
    for (const check of ['no-lost-write', 'nothing-vanished'].flatMap(name => findCheck(name) ?? [])) {
      const verdict = runCheck(check, evidence, about, this.again)
      if (verdict.loss) this.#judged(this.add(verdict), about)
    }
  }

  /** So does a broken invariant of Raft, up to the first damage. The lab has to say itself which hold after that. */
  #judgeUncheckedStates(): void {
    if (!this.#wasDamaged()) this.#addFailed(this.#notFailed(RAFT_INVARIANTS))
  }

  /** A list may accept the failures so far, so the other checks still have to run. */
  #notFailed(names: readonly CheckName[]): CheckName[] {
    return names.filter(name => !this.verdicts.some(({check, result}) => check === name && result === 'fail'))
  }

  get #hasFailed(): boolean {
    return this.verdicts.some(({result}) => result === 'fail')
  }

  /** Runs each workload's check once, even if the lab does not ask for it. */
  #judgeWorkloads(): Verdict[] {
    const about = this.#about()
    const evidence = this.#evidenceOfStep()
    return this.#workloadChecks().map(check =>
      this.#judged(this.add(runCheck(check, evidence, about, this.again)), about),
    )
  }

  /** Would this failure need a longer wait than its step was given? */
  #isPremature({check}: Verdict): boolean {
    const now = this.#limits?.ranOut
    const before = this.#stepStart?.ranOut
    if (!now || !before || now.shortened === before.shortened) return false
    // That check knows for itself which of its waits were shortened.
    if (check === 'writes-resume') return false
    return check !== 'leader-elected' || now.full === before.full
  }

  #checks(): Check {
    const byIds = async (...ids: string[]): Promise<Verdict[]> => {
      const about = this.#about()
      const evidence = this.#evidenceOfStep()
      const checks = ids.map(namedCheck)
      const verdicts = checks.map(check => runCheck(check, evidence, about, this.again))
      // A step in which nothing else applies needs them, or its fault alone would make it pass.
      const listsAll = nothingApplies([...(this.openStep?.checks ?? []), ...verdicts])
      return verdicts.map((verdict, at) =>
        !listsAll && verdict.lacks && isMeaningless(checks[at], about)
          ? verdict
          : this.#judged(this.add(verdict), about),
      )
    }
    const {equal, that, notApplicable} = this.assertions()
    return Object.assign(byIds, {
      equal: (title: string, a: unknown, b: unknown) => {
        this.#writeWaits.asserted([a, b])
        return equal(title, a, b)
      },
      that: (...given: Parameters<Check['that']>) => {
        this.#writeWaits.asserted()
        return that(...given)
      },
      notApplicable,
      replicas: () => this.#compareReplicas(),
      workloads: () => this.#judgeWorkloads(),
      history: (title: string, h: Parameters<Check['history']>[1]) => {
        const about = h.singleTopic ? {...this.#about(), topic: h.topic} : this.#about()
        const evidence = this.#evidenceOfStep()
        return this.#judged(this.add(historyVerdict(title, evidence, about, this.again)), about)
      },
    })
  }

  /** The last step of every lab, unless it has left no partition to compare. */
  async finishWithReplicas(): Promise<void> {
    // The steps that were left out would have checked these.
    const isShortened = this.isBrief || this.leftOpen.length > 0
    if (isShortened) this.#addFailed(this.#notFailed(ALWAYS_HOLD))
    if (!this.#replicas?.pending().length || this.#limits?.isStalled) return
    if (this.openStep) this.#judgeWaits()
    if (this.openStep) this.finish(this.openStep)
    this.#only = undefined
    await this.step({id: 'replicas', title: 'replicas compared', needsLeader: false, isFinalRead: true}, async () => {
      const verdict = await this.#compareReplicas()
      if (verdict?.result === 'pass') this.note(verdict.seen)
    })
  }

  async #compareReplicas(): Promise<Verdict | undefined> {
    if (!this.#replicas?.pending().length) return undefined
    this.#book.evidence.replicas.push(...(await this.#replicas.read()))
    const [verdict] = await this.check('replicas-agree')
    return verdict
  }

  /** A wait for acknowledged writes has ended. */
  waited(window: WindowRecord, mayTimeOut: boolean): void {
    this.#book.window(window)
    if (!mayTimeOut) this.#writeWaits.ended(window)
  }

  /** A wait for writes that ended without them is not a pass. It gets a verdict, unless `writes-resume` gave one. */
  #judgeWaits(): void {
    const waits = this.#writeWaits.take()
    if (this.signal.aborted || this.openStep?.checks.some(c => c.check === 'writes-resume')) return
    for (const wait of waits)
      this.found(
        `writes are acknowledged ${wait.window.what}`,
        judgeTimeout(wait, this.#book.whyNoMajority(wait.window)),
      )
  }

  /** Records which evidence a verdict used, so that `report check` can repeat it. */
  #judged<T extends Verdict>(verdict: T, about: About, extent = this.#extentOfEvidence()): T {
    const step = this.openStep
    if (step && this.#stepStart)
      this.judged.push({
        number: step.checks[step.checks.length - 1].number,
        check: verdict.check,
        from: fromOf(this.#stepStart.mark),
        ...extent,
        about,
      })
    return verdict
  }

  /** Explains a verdict by the state of the cluster, and records it. */
  protected override add({onAnyMachine = false, ...found}: NewVerdict): Verdict {
    if (!onAnyMachine) Object.assign(found, this.#exits.review(found, this.openStep?.beganMs))
    if (!onAnyMachine) Object.assign(found, this.#storms?.explain(found))
    if (this.signal.aborted && !onAnyMachine) Object.assign(found, excused(found, 'interrupted'))
    if (this.#isPremature(found)) Object.assign(found, excused(found, 'stalled'))
    if (found.result === 'fail') this.#limits?.checkFailed()
    const hasCause = found.reason === 'stalled' || found.reason === 'busy machine'
    const mayHaveCause = found.result === 'unknown' && !onAnyMachine && !hasCause && !this.signal.aborted
    const why = mayHaveCause ? this.#causeOfUnknown(found.check) : undefined
    const verdict = why === undefined ? found : {cause: found.because, ...found, because: `${found.because}; ${why}`}
    if (!onAnyMachine) verdict.lines = [...verdict.lines, ...(this.#failureContext?.linesFor(verdict) ?? [])]
    if (verdict.result === 'fail' && !isFoundBySearch(verdict))
      this.#explanations.explain(verdict, {
        group: metadataGroupOf(this.#about()),
        faultsOfStep: this.#evidenceOfStep().faults,
        incidents: verdict.story || this.rapidRuns.length > 0 ? this.#incidents : undefined,
        isOfOtherCluster: onAnyMachine,
      })
    if (!this.isClosed && !isFoundBySearch(verdict)) this.#explanations.addKills(verdict)
    const added = super.add(verdict)
    const number = this.openStep?.checks.at(-1)?.number
    if (added.result === 'fail' && !onAnyMachine && !this.isClosed && number) this.#explanations.failed(number)
    return added
  }

  /** By the number of each failure: whether its nodes have recovered since. */
  get afterwards(): Record<string, string[]> {
    return this.#explanations.afterwards
  }

  /** Built-in checks say themselves which evidence they lack. A busy machine explains only a wait that timed out. */
  #causeOfUnknown(check: string): string | undefined {
    const noMajority = check === 'lab-assertion' || check === 'history' ? this.#book.noMajority : undefined
    return noMajority ?? (followsWait(check) ? this.#waits?.busy : undefined)
  }

  /** The evidence for the checks of the open step, or that of the whole run if no step is open. */
  #evidenceOfStep(): Evidence {
    return this.#book.since(this.#stepStart?.mark)
  }

  protected override begin(name: StepName, betweenSteps = false): OpenStep {
    if (!betweenSteps) {
      this.#waits?.stepBegins()
      this.#failureContext?.stepBegins()
    }
    this.#stepStart = {
      // In a lab without steps, all evidence belongs to its only step.
      mark: betweenSteps ? emptyMark(this.#book.mark()) : this.#book.mark(),
      ranOut: {full: 0, shortened: 0, ...this.#limits?.ranOut},
    }
    this.#killTraces?.inStep(this.stepNumber)
    return super.begin(name, betweenSteps)
  }

  protected override finish(step: OpenStep): void {
    if (this.openStep !== step) return
    const paused = this.#storms?.stepEnds()
    if (paused) this.found('the cluster keeps up with the load', paused)
    const powerLosses = this.#evidenceOfStep().faults.flatMap(fault => fault.removed ?? [])
    this.#stepStart = undefined
    this.#killTraces?.inStep(undefined)
    super.finish(step, {
      ...(powerLosses.length > 0 && {powerLosses}),
      ...(this.#hasHadNemesis() && {followsRandomFaults: true}),
    })
    this.#stepOver?.({passed: this.finishedSteps.at(-1)?.result === 'pass'})
  }
}

/** Checks look at the faults, copies, restarts and windows of their step, and at everything else of the whole run. */
function fromOf(mark: Mark): Judged['from'] {
  const {disks, faults, starts, windows, metadata, replicas} = mark
  return {
    disks,
    faults,
    starts,
    windows,
    metadata,
    replicas,
    topicOrders: 0,
    calls: 0,
    recordings: 0,
    readings: 0,
    changes: 0,
    events: 0,
    exits: 0,
  }
}

function emptyMark(mark: Mark): Mark {
  for (const key of Object.keys(mark) as Array<keyof Mark>) mark[key] = 0
  return mark
}
