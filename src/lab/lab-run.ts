import {ChronikError, EXIT} from '../base/errors.ts'
import {type Need, type UnmetNeed, unmetNeed} from '../contracts/capabilities.ts'
import {RAPID_FAULTS_NEED} from '../contracts/rapid-faults.ts'
import type {OpenItem} from '../contracts/work.ts'
import type {EvidenceBook} from '../evidence/evidence-book.ts'
import {LACKS, lacks} from '../evidence/lacking.ts'
import {countsOfKinds, type Judged} from '../evidence/stored-evidence.ts'
import {type Check as CheckDefinition, runCheck} from '../judge/check.ts'
import {CHECK_IDS, type CheckName, findCheck} from '../judge/checks/index.ts'
import {changesFiles} from '../judge/damage.ts'
import type {About, WindowRecord} from '../judge/evidence.ts'
import {lostRecords} from '../judge/promise/assess.ts'
import {
  fail,
  type Judgement,
  notApplicable,
  notOffered,
  STALLED,
  unknown,
  type Verdict,
  worstLoss,
  worstOfStep,
} from '../judge/verdict.ts'
import {showsLoss} from '../report/findings.ts'
import {runName} from '../report/report.ts'
import type {NumberedVerdict, StepReport} from '../report/results.ts'
import type {HostLine} from '../report/run-events.ts'
import type {
  App,
  Check,
  Cluster,
  ConformanceClient,
  Impact,
  LabContext,
  LateRequests,
  Load,
  Logs,
  Topics,
} from './api.ts'
import {NotSeen} from './cluster-observer.ts'
import {hasLeader, isClusterError, restoreCluster} from './continue-on-failure.ts'
import type {CrashStates} from './crash-states-api.ts'
import type {Deadline} from './deadline.ts'
import type {StormWatch} from './elections/storm-watch.ts'
import {type FailureContext, stepLines} from './failure-context.ts'
import {historyVerdict} from './history-verdict.ts'
import {ALWAYS_HOLD, DISKS_HOLD, RESTARTS_HOLD} from './implied-checks.ts'
import type {KillTraces} from './kill-traces.ts'
import {LoadNotStarted} from './load.ts'
import {emptyMark, fromOf} from './marks.ts'
import {isMistakeOfLab} from './mistake-of-lab.ts'
import {type OpenStep, withTimes} from './open-step.ts'
import type {RapidResult, RapidSpec} from './rapid/api.ts'
import type {RapidFaults} from './rapid/rapid-faults.ts'
import type {ReplicaComparison} from './replicas/comparison.ts'
import type {Restarts} from './restart/api.ts'
import {inPlace, messageInPlace} from './source-location.ts'
import {UnexpectedExits} from './unexpected-exits.ts'
import {ClusterUnusable} from './unusable.ts'
import {compared, notAValue, shown} from './values.ts'
import type {WaitLimits} from './wait-limits.ts'
import {judgeTimeout, WriteWaits} from './write-waits.ts'

type Replicas = Pick<ReplicaComparison, 'pending' | 'read'>
type StepOptions = {needs: readonly Need[]; needsLeader: boolean; isFinalRead: boolean; titleIfGuessed?: string}
type StepName = Pick<StepReport, 'id' | 'title'>

/** The lab was ended early, by an interrupt or by `--fail-fast`. */
export class LabStopped extends ChronikError {
  constructor(why: string) {
    super('CHRONIK_LAB_STOPPED', EXIT.interrupted, why)
  }
}

/** The lab's time does not suffice for its next step. */
export class OutOfTime extends LabStopped {
  constructor() {
    super('out of time')
  }
}

/** Checks that fail if an awaited event has not happened yet. */
const AFTER_A_WAIT: ReadonlySet<Verdict['check']> = new Set(['E', 'L8r', 'L9', 'L9a'])

/** One execution of a lab: its steps, checks and timings. Each is emitted as it happens. */
export class LabRun implements LabContext {
  readonly cluster: Cluster
  readonly app: App
  readonly load: Load
  readonly topics: Topics
  readonly conformance: ConformanceClient
  readonly logs: Logs
  readonly lateRequests: LateRequests
  readonly crashStates: CrashStates
  readonly restarts: Restarts
  readonly visitor: ConformanceClient
  readonly seed: number
  readonly signal: AbortSignal
  readonly isBrief: boolean
  readonly leaderChanges: number | undefined
  /** Each execution of `rapidFaults`. */
  readonly rapidRuns: RapidFaults[] = []
  /** The work that the lab has not done, although none of its checks shows that. */
  readonly leftOpen: OpenItem[] = []
  readonly times: Record<string, number> = {}
  readonly check: Check
  readonly judged: Judged[] = []
  readonly #book: EvidenceBook
  readonly #about: () => About
  readonly #again: string
  readonly #failFast: boolean
  readonly #continueOnFailure: boolean
  readonly #limits: WaitLimits | undefined
  /** The title of the only step of a lab that defines none. */
  readonly #title: string
  readonly #beganMs: number
  readonly #beganWallMs = performance.now()
  readonly #writeWaits = new WriteWaits()
  readonly #replicas: Replicas | undefined
  readonly #killTraces: KillTraces | undefined
  readonly #failureContext: FailureContext | undefined
  readonly #storms: StormWatch | undefined
  readonly #workloadChecks: () => readonly CheckDefinition[]
  readonly #emit: (line: HostLine) => void
  readonly #stepOver: ((step: {passed: boolean}) => void) | undefined
  readonly #deadline: Deadline | undefined
  readonly #newRapidFaults: (() => RapidFaults) | undefined
  readonly #beforeStep: (() => void) | undefined
  readonly #steps: StepReport[] = []
  #over = false
  #only: readonly string[] | undefined
  readonly #waits: Pick<WaitLimits, 'busy' | 'stepBegins'> | undefined
  #open: OpenStep | undefined
  /** Notes made between steps. They belong to the checks made there, if there are any. */
  #noted: string[] = []
  /** An error that ends a step may also end the lab, and is reported once. */
  #failure: unknown
  /** The number of the step that `#failure` ended. */
  #failedStep = 0
  /** The last step that was not skipped. */
  #lastRun: StepReport | undefined
  #restoredAfter: StepReport | undefined
  readonly #exits: UnexpectedExits

  constructor(o: {
    cluster: Cluster
    app: App
    load: Load
    topics: Topics
    logs: Logs
    lateRequests: LateRequests
    crashStates: CrashStates
    restarts?: Restarts
    conformance: ConformanceClient
    seed: number
    signal: AbortSignal
    book: EvidenceBook
    about: () => About
    again: string
    title: string
    failFast: boolean
    continueOnFailure?: boolean
    /** Notified of failures, so that it can shorten later waits. */
    limits?: WaitLimits
    /** Only these steps, by id. */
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
    /** Absent: the lab has no cluster. */
    newRapidFaults?: () => RapidFaults
    deadline?: Deadline
    beforeStep?: () => void
    emit: (line: HostLine) => void
    stepOver?: (step: {passed: boolean}) => void
  }) {
    this.cluster = o.cluster
    this.app = o.app
    this.load = o.load
    this.topics = o.topics
    this.conformance = o.conformance
    this.logs = o.logs
    this.lateRequests = o.lateRequests
    this.crashStates = o.crashStates
    this.restarts = o.restarts ?? {search: needsOwnServers, check: needsOwnServers}
    this.visitor = o.conformance
    this.seed = o.seed
    this.signal = o.signal
    this.isBrief = o.isBrief ?? false
    this.leaderChanges = o.leaderChanges
    this.#newRapidFaults = o.newRapidFaults
    this.#deadline = o.deadline
    this.#beforeStep = o.beforeStep
    this.#book = o.book
    this.#exits = new UnexpectedExits(o.book.evidence, () => this.#addFailed(['no-unexpected-exit']))
    this.#about = () =>
      this.leftOpen.some(({reason}) => reason === 'out of time') ? {...o.about(), isCutShort: true} : o.about()
    this.#again = o.again
    this.#failFast = o.failFast
    this.#continueOnFailure = o.continueOnFailure ?? false
    this.#limits = o.limits
    this.#only = o.only
    this.#waits = o.waits
    this.#replicas = o.replicas
    this.#killTraces = o.killTraces
    this.#storms = o.storms
    this.#failureContext = o.failureContext
    this.#workloadChecks = o.workloadChecks ?? (() => [])
    this.#title = o.title
    this.#beganMs = o.book.now()
    this.#emit = o.emit
    this.#stepOver = o.stepOver
    this.check = this.#checks()
    // Labs destructure the context: `async ({step, note}) => …`.
    this.step = this.step.bind(this)
    this.rapidFaults = this.rapidFaults.bind(this)
    this.fitting = this.fitting.bind(this)
    this.note = this.note.bind(this)
    this.missed = this.missed.bind(this)
    this.impact = this.impact.bind(this)
    this.time = this.time.bind(this)
    this.now = this.now.bind(this)
  }

  now(): number {
    return this.#book.now()
  }

  /** The verdicts so far. */
  get verdicts(): NumberedVerdict[] {
    return [...this.#steps, ...(this.#open ? [this.#open] : [])].flatMap(s => s.checks)
  }

  step(named: Parameters<LabContext['step']>[0], run: () => Promise<unknown>): Promise<void> {
    const {
      id,
      title,
      needs = [],
      needsLeader = true,
      isFinalRead = false,
      titleIfGuessed,
    } = typeof named === 'string' ? {title: named} : named
    if (this.#open?.betweenSteps) this.#finish(this.#open)
    if (!this.#open) return this.#run({id, title}, run, {needs, needsLeader, isFinalRead, titleIfGuessed})
    const open = `"${this.#open.title}" is still running`
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `step "${title}" was started while ${open}: await each step`)
  }

  async #run(
    name: StepName,
    run: () => Promise<unknown>,
    {needs, needsLeader, isFinalRead, titleIfGuessed}: StepOptions,
  ): Promise<void> {
    this.#throwIfStopped()
    if (this.#only && !this.#only.some(id => id === name.id)) return
    this.#beforeStep?.()
    const unmet = unmetNeed(this.#about().lacks, needs)
    if (unmet) return this.skip(name, unmet)
    if (!isFinalRead) this.#requireTimeFor(name)
    if (this.#limits?.isStalled && needsLeader) return this.#skipAsUnknown(name, 'the step was skipped', STALLED)
    const failed =
      this.#continueOnFailure && (this.#lastRun?.result === 'fail' || this.#limits?.isStalled)
        ? this.#lastRun
        : undefined
    if (failed && !(await this.#mayFollow(failed, needsLeader)))
      return this.#skipAsUnknown(name, `no leader since step ${failed.number}`, 'the step was skipped')
    const isGuessed = titleIfGuessed !== undefined && !(await this.cluster.showsLeader())
    const step = this.#begin(isGuessed ? {...name, title: titleIfGuessed} : name)
    try {
      // Otherwise the step would take a second node out, and blame the cluster for what follows.
      if (this.#exits.reportNew() && this.#continueOnFailure) await restoreCluster(this.cluster)
      await run()
    } catch (thrown) {
      this.failed(thrown)
      const isLacking = thrown instanceof ChronikError && thrown.code === LACKS
      const continues =
        this.#continueOnFailure &&
        isClusterError(thrown) &&
        (this.#limits?.isStalled || step.checks.some(c => c.result === 'fail'))
      if (!isLacking && !continues) throw thrown
    } finally {
      this.#judgeWaits()
      this.#finish(step)
      this.#lastRun = this.#steps.at(-1)
    }
  }

  #requireTimeFor({title}: StepName): void {
    const tookMs = this.#steps.flatMap(step => (step.checks.every(c => c.lacks) ? [] : step.tookMs))
    if (!this.#deadline || this.#deadline.allowsStep(tookMs)) return
    this.outOfTime(`stopped before step ${this.#steps.length + 1} (${title})`)
    throw new OutOfTime()
  }

  fitting(wanted: number, eachMs: number): number {
    const fits = Math.max(1, Math.floor((this.#deadline?.leftMs ?? Infinity) / eachMs))
    if (fits < wanted) this.outOfTime(`${this.#open?.title ?? 'a step'} shortened to ${fits} of ${wanted}`)
    return fits < wanted ? fits : wanted
  }

  async rapidFaults(spec: RapidSpec): Promise<RapidResult> {
    const unmet = unmetNeed(this.#about().lacks, RAPID_FAULTS_NEED)
    if (unmet || !this.#newRapidFaults) throw lacks(unmet?.reason ?? 'rapid faults need a cluster')
    const rapid = this.#newRapidFaults()
    this.rapidRuns.push(rapid)
    if (this.#open) this.#open.notesWallTimes = true
    return rapid.run(spec)
  }

  /** Leaves the lab's work open, because its time has ended. */
  outOfTime(detail: string): void {
    const name = runName({suite: this.#title, request: {brief: this.isBrief, leaderChanges: this.leaderChanges}})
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
    const hasNoElection = checks.some(c => c.check === CHECK_IDS['leader-elected'] && c.result === 'fail')
    return hasNoElection || (number === this.#failedStep && this.#failure instanceof NotSeen)
  }

  /** Reports a step that needs something that the cluster does not offer. */
  skip(name: StepName, unmet: UnmetNeed): void {
    const step = this.#begin(name)
    this.#add({...this.#own(name.title), ...notOffered(unmet)})
    this.#finish(step)
  }

  #skipAsUnknown(name: StepName, seen: string, because: string): void {
    const step = this.#begin(name)
    const judgement = unknown({expected: 'a leader at the start of the step', seen, because})
    this.#add({...this.#own(name.title), ...judgement, onAnyMachine: true})
    this.#finish(step)
  }

  note(text: string): void {
    if (this.#open) {
      this.#open.note = this.#open.note ? `${this.#open.note}, ${text}` : text
      return
    }
    this.#noted.push(text)
    this.#emit({say: 'progress', text})
  }

  missed(why: string): void {
    if (!this.#open) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'missed must be called inside a step')
    this.#open.missed = why
    this.note(`missed: ${why}`)
  }

  impact(measured: Impact): void {
    if (!this.#open) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'impact must be called inside a step')
    this.#open.impact = measured
  }

  time(name: string, ms: number | undefined): void {
    if (ms !== undefined) this.times[name] = Math.round(ms)
  }

  /**
   * Turns an error of the lab into a verdict: a timeout fails, anything else is unknown. Causes are reported first,
   * because a crash or a second leader explains a timeout.
   */
  failed(thrown: unknown): void {
    if (thrown instanceof LabStopped || (thrown !== undefined && thrown === this.#failure)) return
    this.#failure = thrown
    this.#failedStep = this.#steps.length + 1
    this.#judgeWaits()
    if (!isMistakeOfLab(thrown)) this.#addFailed(this.#wasDamaged() ? ALWAYS_HOLD : [...ALWAYS_HOLD, ...RESTARTS_HOLD])
    const seen = messageInPlace(thrown)
    const {noMajority} = this.#book
    const judgement =
      thrown instanceof NotSeen
        ? fail({expected: 'the awaited condition is met', seen, because: 'the wait timed out'})
        : thrown instanceof LoadNotStarted && noMajority !== undefined && this.#book.wasDisturbed
          ? fail({expected: 'the workload starts', seen: `${seen}; ${noMajority}`, because: noMajority})
          : unknown({expected: 'the lab runs to its end', seen, because: 'the lab could not continue'})
    this.#add({
      check: 'E',
      title:
        thrown instanceof NotSeen
          ? 'the condition is met in time'
          : this.#continueOnFailure
            ? 'the step runs to its end'
            : 'the lab runs to its end',
      again: this.#again,
      ...judgement,
      ...(thrown instanceof ChronikError && {errorCode: thrown.code}),
      onAnyMachine: isMistakeOfLab(thrown),
    })
  }

  /**
   * Checks what a lab that ended early has left: kills every node and reads every disk. Skipped if the lab has damaged
   * files, or has already read the disks.
   */
  async judgeDisks(): Promise<void> {
    if (this.#failure === undefined || isMistakeOfLab(this.#failure) || this.#wasDamaged()) return
    if (this.#failure instanceof ClusterUnusable && !this.verdicts.some(v => v.result === 'fail')) return
    if (this.#lacks('disk-reader') && this.#lacks('raft-state')) return
    const since = this.#steps.slice(this.#failedStep).flatMap(s => s.checks)
    if (since.some(c => c.check === CHECK_IDS['records-valid'])) return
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
    return this.#book.evidence.faults.some(changesFiles)
  }

  /**
   * For checks that a step repeats. It runs these, and those of the workloads that have been read back, and reports
   * only failures. Returns whether the step has one.
   */
  reportFailures(names: readonly CheckName[]): boolean {
    this.#addFailed(names, this.#workloadChecks())
    return this.#open?.checks.some(({result}) => result === 'fail') ?? false
  }

  /** Runs these checks, and reports only those that fail. */
  #addFailed(names: readonly CheckName[], more: readonly CheckDefinition[] = []): void {
    const about = this.#about()
    const evidence = this.#book.since(this.#open?.mark)
    for (const check of [...names.map(findCheck), ...more]) {
      if (!check || this.#open?.checks.some(c => c.check === check.id && c.result === 'fail')) continue
      const verdict = runCheck(check, evidence, about, this.#again)
      if (verdict.result === 'fail') this.#judged(this.#add(verdict), about)
    }
  }

  /** The lab has ended without awaiting these calls, so their outcome is unknown. */
  notAwaited(calls: readonly string[]): void {
    if (calls.length === 0) return
    this.#add({
      ...this.#own('every action of the lab was awaited'),
      ...unknown({
        expected: 'an await for each',
        seen: calls.join(', '),
        because: 'its outcome is unknown: await it',
      }),
      onAnyMachine: true,
    })
  }

  /** Ends the open step, for a lab that made checks outside of steps or ended early. */
  close(): void {
    this.#judgeWaits()
    this.#judgeUncheckedLoss()
    if (!this.signal.aborted) this.#judgeWorkloads()
    if (this.#open) this.#finish(this.#open)
    // A lab that ended early may still be running. Its later checks are ignored.
    this.#over = true
  }

  /** Lost records fail a run even if its lab did not request that check. */
  #judgeUncheckedLoss(): void {
    const about = this.#about()
    const evidence = this.#book.since(this.#open?.mark)
    const loss = lostRecords(evidence, about)
    if (!loss || this.verdicts.some(v => v.loss && (loss.permitted || !v.loss.permitted))) return
    for (const check of ['no-lost-write', 'nothing-vanished'].flatMap(name => findCheck(name) ?? [])) {
      const verdict = runCheck(check, evidence, about, this.#again)
      if (verdict.loss) this.#judged(this.#add(verdict), about)
    }
  }

  /** Runs each workload's check once, even if the lab does not ask for it. */
  #judgeWorkloads(): Verdict[] {
    const about = this.#about()
    const evidence = this.#book.since(this.#open?.mark)
    return this.#workloadChecks().map(check =>
      this.#judged(this.#add(runCheck(check, evidence, about, this.#again)), about),
    )
  }

  /** Would this failure need a longer wait than its step was given? */
  #isPremature({check, result}: Verdict): boolean {
    const [now, before] = [this.#limits?.ranOut, this.#open?.ranOut]
    if (result !== 'fail' || !now || !before || now.shortened === before.shortened) return false
    return check === 'L8' ? now.full === before.full : AFTER_A_WAIT.has(check)
  }

  #checks(): Check {
    const byIds = async (...ids: string[]): Promise<Verdict[]> => {
      const verdicts: Verdict[] = []
      const about = this.#about()
      const evidence = this.#book.since(this.#open?.mark)
      for (const id of ids) {
        const check = findCheck(id)
        if (!check)
          throw new ChronikError(
            'CHRONIK_LAB',
            EXIT.usage,
            `unknown check ${id}; available: ${Object.keys(CHECK_IDS).join(' ')}`,
          )
        const verdict = runCheck(check, evidence, about, this.#again)
        verdicts.push(this.#judged(this.#add(verdict), about))
      }
      return verdicts
    }
    return Object.assign(byIds, {
      equal: (title: string, a: unknown, b: unknown) => {
        this.#writeWaits.asserted([a, b])
        const found = compared(a, b)
        const because = found.because && `${found.because}${inPlace()}`
        const isMistake = (notAValue(a) ?? notAValue(b)) !== undefined
        return this.#add({...this.#own(title), ...found, because, onAnyMachine: isMistake})
      },
      that: (title: string, holds: boolean | undefined, o?: {expected?: string; seen?: string}) => {
        const expected = shown(o?.expected ?? 'true')
        const seen = shown(o?.seen ?? holds)
        this.#writeWaits.asserted()
        const unfit = Array.isArray(holds) ? 'was given an array: pass a boolean condition' : notAValue(holds)
        const because = unfit ? `${unfit}${inPlace()}` : holds === undefined ? 'it could not be seen' : ''
        const result = because !== '' ? 'unknown' : holds ? 'pass' : 'fail'
        const cause = holds === undefined ? {cause: `${title}: ${seen}`} : {}
        return this.#add({
          ...this.#own(title),
          result,
          expected,
          seen,
          because,
          ...cause,
          onAnyMachine: unfit !== undefined,
        })
      },
      replicas: () => this.#compareReplicas(),
      workloads: () => this.#judgeWorkloads(),
      notApplicable: (title: string, because: string) => this.#add({...this.#own(title), ...notApplicable(because)}),
      history: (title: string, h: Parameters<Check['history']>[1]) => {
        const about = h.singleTopic ? {...this.#about(), topic: h.topic} : this.#about()
        const evidence = this.#book.since(this.#open?.mark)
        return this.#judged(this.#add(historyVerdict(title, evidence, about, this.#again)), about)
      },
    })
  }

  /** The last step of every lab, unless it has left no partition to compare. */
  async finishWithReplicas(): Promise<void> {
    // The steps that were left out would have checked these.
    const isShortened = this.isBrief || this.leftOpen.length > 0
    if (isShortened && !this.verdicts.some(({result}) => result === 'fail')) this.#addFailed(ALWAYS_HOLD)
    if (!this.#replicas?.pending().length || this.#limits?.isStalled) return
    if (this.#open) this.#judgeWaits()
    if (this.#open) this.#finish(this.#open)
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

  /** Adds the verdict of a check that collects its own evidence. */
  found(title: string, judgement: Judgement): void {
    this.#add({...this.#own(title), ...judgement})
  }

  /** Adds a verdict about other clusters, which the state of the lab's own cannot explain. */
  foundElsewhere(title: string, judgement: Judgement): void {
    this.#add({...this.#own(title), ...judgement, onAnyMachine: true})
    if (this.#open) this.#open.notesWallTimes = true
  }

  /** The common fields of a verdict for the lab's own assertion. */
  #own(title: string): Omit<Verdict, 'result' | 'expected' | 'seen' | 'because'> {
    return {check: 'E', title, again: this.#again, nodes: [], lines: [], cites: []}
  }

  /** A wait for acknowledged writes has ended. */
  waited(window: WindowRecord, mayTimeOut: boolean): void {
    this.#book.window(window)
    if (!mayTimeOut) this.#writeWaits.ended(window)
  }

  /** A wait for writes that ended without them is not a pass. It gets a verdict here, unless L8w has judged it. */
  #judgeWaits(): void {
    const waits = this.#writeWaits.take()
    if (this.signal.aborted || this.#open?.checks.some(c => c.check === 'L8w')) return
    for (const wait of waits)
      this.found(
        `writes are acknowledged ${wait.window.what}`,
        judgeTimeout(wait, this.#book.whyNoMajority(wait.window)),
      )
  }

  /** Records which evidence a verdict used, so that `report check` can repeat it. */
  #judged<T extends Verdict>(verdict: T, about: About): T {
    const step = this.#open
    if (step)
      this.judged.push({
        number: step.checks[step.checks.length - 1].number,
        check: verdict.check,
        from: fromOf(step.mark),
        to: countsOfKinds(this.#book.evidence),
        atMs: this.now(),
        about,
      })
    return verdict
  }

  /** `onAnyMachine`: a busy machine is not why it is unknown. A mistake in the lab is such a case. */
  #add({onAnyMachine = false, ...found}: Verdict & {onAnyMachine?: boolean}): Verdict {
    if (!onAnyMachine) Object.assign(found, this.#exits.review(found, this.#open?.beganMs))
    if (!onAnyMachine) Object.assign(found, this.#storms?.explain(found))
    if (this.#isPremature(found)) Object.assign(found, {result: 'unknown', because: STALLED})
    if (found.result === 'fail') this.#limits?.checkFailed()
    const mayHaveCause = found.result === 'unknown' && !onAnyMachine && found.because !== STALLED
    const why = mayHaveCause ? this.#causeOfUnknown(found.check) : undefined
    const verdict = why === undefined ? found : {cause: found.because, ...found, because: `${found.because}; ${why}`}
    if (!onAnyMachine) verdict.lines = [...verdict.lines, ...(this.#failureContext?.linesFor(verdict) ?? [])]
    if (verdict.result === 'fail' && !verdict.crash) {
      const {faults} = this.#book.since(this.#open?.mark)
      verdict.lines = [...verdict.lines, ...(this.rapidRuns.at(-1)?.linesFor(verdict) ?? []), ...stepLines(faults)]
    }
    if (this.#over) return verdict
    if (showsLoss(verdict) && !verdict.crash) this.#addKills(verdict)
    const step = this.#open ?? this.#begin({title: this.#title}, true)
    const numbered: NumberedVerdict = {...verdict, number: `${step.number}.${step.checks.length + 1}`}
    step.checks.push(numbered)
    this.#emit({say: 'verdict', step: step.number, verdict: numbered})
    return verdict
  }

  /** Several checks report the same loss, and only the first gets its kills. */
  #addKills(verdict: Verdict): void {
    const {loss, result} = verdict
    if (loss && this.verdicts.some(v => v.kills && v.result === result && v.loss?.summary === loss.summary)) return
    const kills = this.#killTraces?.before(verdict, this.#book.evidence) ?? []
    if (kills.length > 0) verdict.kills = kills
  }

  /** Built-in checks say themselves which evidence they lack. A busy machine explains only a wait that timed out. */
  #causeOfUnknown(check: string): string | undefined {
    const noMajority = check === 'E' || check === 'H' ? this.#book.noMajority : undefined
    return noMajority ?? (AFTER_A_WAIT.has(check) || check === 'L8w' ? this.#waits?.busy : undefined)
  }

  #begin({id, title}: StepName, betweenSteps = false): OpenStep {
    const number = this.#steps.length + 1
    if (!betweenSteps) for (const part of [this.#waits, this.#failureContext]) part?.stepBegins()
    const step = {
      number,
      id,
      title,
      result: 'unknown' as const,
      tookMs: 0,
      note: betweenSteps ? this.#noted.join(', ') : '',
      checks: [],
      betweenSteps,
      ranOut: {full: 0, shortened: 0, ...this.#limits?.ranOut},
      beganMs: betweenSteps && number === 1 ? this.#beganMs : this.now(),
      beganWallMs: betweenSteps && number === 1 ? this.#beganWallMs : performance.now(),
      // In a lab without steps, all evidence belongs to its only step.
      mark: betweenSteps ? emptyMark(this.#book.mark()) : this.#book.mark(),
    }
    this.#noted = []
    this.#open = step
    this.#killTraces?.inStep(number)
    this.#emit({say: 'step', number, title, atMs: Math.round(step.beganMs)})
    return step
  }

  #finish(step: OpenStep): void {
    if (this.#open !== step) return
    const paused = this.#storms?.stepEnds()
    if (paused) this.found('the cluster keeps up with the load', paused)
    this.#open = undefined
    this.#killTraces?.inStep(undefined)
    const report = withTimes(step, this.now())
    // A step may only prepare the next one.
    const isUnchecked = report.checks.length === 0 && !this.signal.aborted
    report.result = isUnchecked ? 'not applicable' : worstOfStep(report.checks, {endedEarly: this.signal.aborted})
    if (isUnchecked) report.note = [report.note, 'no checks in this step'].filter(Boolean).join(', ')
    report.loss = worstLoss(report.checks)
    const powerLosses = this.#book.evidence.faults.slice(step.mark.faults).flatMap(f => f.removed ?? [])
    if (powerLosses.length > 0) report.powerLosses = powerLosses
    this.#steps.push(report)
    this.#emit({say: 'stepDone', step: report})
    this.#stepOver?.({passed: report.result === 'pass'})
  }

  #throwIfStopped(): void {
    if (this.signal.aborted || this.#over) throw new LabStopped('interrupted')
    if (this.#failFast && this.verdicts.some(v => v.result === 'fail')) throw new LabStopped('a check failed')
  }
}

function needsOwnServers(): never {
  throw new ChronikError('CHRONIK_LAB', EXIT.usage, "restarts needs a lab with needs: ['generated-calls'], and no -c")
}
