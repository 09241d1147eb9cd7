// What the workers of one search share. Each part has one job, and guards its own state.

import type {Ending} from '../../base/contracts/work.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {CheckResults} from './check/check-results.ts'
import {EventLog} from './check/event-log.ts'
import {SecondCrashes} from './check/second-crashes.ts'
import type {SearchRecord} from './continuation/search-record.ts'
import {BugKeys} from './finding/bug-keys.ts'
import type {Finding, Suspect} from './finding/finding.ts'
import {Findings} from './finding/findings.ts'
import {KnownBugs} from './finding/known-bugs.ts'
import {Severity} from './finding/severity.ts'
import type {SearchPlan} from './plan/search-plan.ts'
import {coversSite, type Task, type TaskGroup} from './plan/task.ts'
import type {PlanRequest} from './plan/whole-search.ts'
import {Budget} from './scheduling/budget.ts'
import {eventKey, Ledger, traceKey} from './scheduling/ledger.ts'
import {TimeLeft} from './scheduling/time-left.ts'
import {WorkerPool} from './scheduling/worker-pool.ts'
import {LocalDamageLog} from './screen/local-damage.ts'
import {EqualStates} from './shortcuts/equal-states.ts'
import {ProcessReuse} from './shortcuts/process-reuse.ts'
import {Sampling} from './shortcuts/sampling.ts'
import {isOptional} from './subject.ts'
import type {LostStep} from './trace/state-losses.ts'
import type {Timeline} from './trace/timeline.ts'
import {TraceLog} from './trace/trace-log.ts'

export interface SearchOptions extends PlanRequest {
  signal: AbortSignal
  /** A shorter limit than `forMs`, for the optional work. */
  optionalForMs?: number
  record?: SearchRecord
}

/** The choices that no worker can make alone. */
interface SharedChoices {
  /** Absent if the first recovery that is traced gets each second crash. */
  secondCrashes: SecondCrashes | undefined
  /** Absent if each check reads every key, and starts the program twice. */
  sampling: Sampling | undefined
  /** The crashes in error handlers that have passed, and that later runs with an error leave out. */
  passedInHandlers: Set<string>
  /** For each error that has been chosen for a series, the trace that this series repeats. */
  seriesOfErrors: Map<string, Timeline>
  equalStates: EqualStates
}

export class SearchState {
  readonly plan: SearchPlan
  readonly options: SearchOptions

  // The work that is left, and the time and the workers for it.
  readonly ledger = new Ledger()
  readonly budget: Budget
  readonly timeLeft: TimeLeft
  pool = new WorkerPool()
  shared: SharedChoices
  readonly reuse = new ProcessReuse()

  // What the work has shown.
  readonly traces = new TraceLog()
  events = new EventLog()
  readonly results: CheckResults
  readonly localDamage = new LocalDamageLog()
  readonly findings: Findings
  readonly severity: Severity
  readonly knownBugs: KnownBugs

  #isStopped = false
  #hasStartedAgain = false

  /** `spentMs`: the time that the first trace has taken. */
  constructor(plan: SearchPlan, options: SearchOptions, spentMs = 0, now = realMs) {
    this.plan = plan
    this.options = options
    this.budget = new Budget({...options, optional: plan.work.optional}, spentMs, now)
    this.timeLeft = new TimeLeft(this.ledger, this.budget)
    this.results = new CheckResults(plan.work.evidence, options.powerLoss !== undefined, this.ledger)
    const keys = new BugKeys(options.accepted !== undefined)
    this.severity = new Severity(options, plan.failures)
    this.findings = new Findings(keys, this.severity)
    this.knownBugs = new KnownBugs(plan.failures, this.findings, this.severity)
    this.shared = this.#newChoices()
    this.#requireScripts()
    this.#requireEvents()
  }

  get isOver(): boolean {
    if (this.#isStopped || this.options.signal.aborted) return true
    return this.plan.failures.endsAtFirstFailure && this.findings.hasFailure
  }

  /** Says whether a further required check may begin. */
  get hasTime(): boolean {
    return !this.isOver && this.budget.allows('required')
  }

  /** A reused process has disagreed with a new one, so the passes so far prove nothing. */
  get mustStartAgain(): boolean {
    return this.reuse.arePassesWithdrawn && !this.#hasStartedAgain
  }

  /**
   * Withdraws every pass, so that new workers can plan and check all work again. The findings, the failures without a
   * diagnosis and the items without a verdict remain. No worker may be running.
   */
  startAgain(): void {
    this.#hasStartedAgain = true
    this.options.record?.forgetPassed()
    this.ledger.clear()
    this.budget.requiredDoneMs = undefined
    this.pool = new WorkerPool()
    this.events = new EventLog()
    this.shared = this.#newChoices()
    this.#requireScripts()
    this.#requireEvents()
  }

  /** Lets each worker end after its present job. */
  stop(): void {
    this.#isStopped = true
  }

  /** Records what keeps a trace from showing all that the program may do. */
  addGapsOf(timeline: Timeline): void {
    const {script, whyUndecided: detail} = timeline
    this.traces.addLimitsOf(timeline)
    if (detail !== undefined)
      this.ledger.note(detail, {kind: 'trace', name: script}, {result: 'open', reason: 'no verdict', detail})
  }

  /** Adds the ending of a task to the coverage, and to the record under this key. Returns that ending. */
  addEnding(key: string, group: TaskGroup, {step}: Task, ending: Ending | undefined): Ending | undefined {
    const hasVerdict = ending?.result === 'pass' || ending?.result === 'fail'
    if (step && hasVerdict && coversSite(group) && !group.timeline.origin)
      this.results.pairs.addTried(step, group.fault)
    // After a failure, a state may have passed only because its harmful losses were left out.
    if (ending?.result === 'pass' && !this.findings.hasFailure) this.options.record?.addPassed(key)
    return ending
  }

  /** `suspect`: the failure whose diagnosis the finding is. */
  addFinding(finding: Finding, suspect?: Suspect): void {
    this.findings.add(finding)
    this.knownBugs.add(finding, suspect ?? finding)
  }

  /** Says whether this loss would only show known harm again. With `script`, harm counts that was repaired there. */
  isKnownToHarm(lost: LostStep, group: Partial<TaskGroup>, script?: string): boolean {
    const {isWarning = false} = group
    const question = {isWarning, script, skipsFailures: isWarning || this.knownBugs.areSkipped}
    return this.localDamage.isKnownToHarm(lost, question) || this.knownBugs.isKnownToHarm(lost, group)
  }

  #newChoices(): SharedChoices {
    const {secondCrashGoesTo, samples} = this.plan.checks
    return {
      secondCrashes: secondCrashGoesTo === 'earliest crash' ? new SecondCrashes(this.ledger, this.findings) : undefined,
      sampling: samples ? new Sampling() : undefined,
      passedInHandlers: new Set(),
      seriesOfErrors: new Map(),
      equalStates: new EqualStates({comparesTraces: !this.options.noShortcuts}),
    }
  }

  #requireScripts(): void {
    for (const script of this.plan.work.scripts)
      if (!isOptional(script)) this.ledger.require(traceKey(script.name), {kind: 'trace', name: script.name})
  }

  /** The shards take the events in turn. */
  #requireEvents(): void {
    const {shard = {index: 1, count: 1}} = this.options
    for (const [at, {name, isOptional, whyUnreachable}] of this.plan.work.events.entries()) {
      const key = eventKey(name)
      const item = {kind: 'event', name} as const
      if (at % shard.count !== shard.index - 1) {
        const isRequired = whyUnreachable === undefined && !isOptional
        if (isRequired) this.ledger.note(key, item, {result: 'open', reason: 'other shard'})
      } else if (whyUnreachable !== undefined) {
        this.ledger.note(key, item, {result: 'not applicable', detail: whyUnreachable})
      } else {
        if (!isOptional) this.ledger.require(key, item)
        this.events.resultOf(name)
      }
    }
  }
}
