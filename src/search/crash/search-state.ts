// What the workers of one search share. Each part has one job, and guards its own state.

import {realMs} from '../../base/io/node/real-time.ts'
import {CheckResults} from './check/check-results.ts'
import type {SharedChecks} from './check/checker.ts'
import {EventLog} from './check/event-log.ts'
import {ProcessReuse} from './check/process-reuse.ts'
import {SecondCrashes} from './check/second-crashes.ts'
import {SecondStarts} from './check/second-starts.ts'
import type {SearchRecord} from './continuation/search-record.ts'
import {BugKeys} from './finding/bug-keys.ts'
import type {Finding, Suspect} from './finding/finding.ts'
import {Findings} from './finding/findings.ts'
import {KnownBugs} from './finding/known-bugs.ts'
import {Severity} from './finding/severity.ts'
import type {SearchPlan} from './plan/search-plan.ts'
import type {TaskGroup} from './plan/task.ts'
import type {PlanRequest} from './plan/whole-search.ts'
import {Budget} from './scheduling/budget.ts'
import {eventKey, Ledger, traceKey} from './scheduling/ledger.ts'
import {TimeLeft} from './scheduling/time-left.ts'
import {WorkerPool} from './scheduling/worker-pool.ts'
import {LocalDamageLog} from './screen/local-damage.ts'
import {isOptional} from './subject.ts'
import type {LostStep} from './trace/state-losses.ts'
import type {Timeline} from './trace/timeline.ts'
import {TraceLog} from './trace/trace-log.ts'

export interface SearchOptions extends PlanRequest {
  signal: AbortSignal
  record?: SearchRecord
}

/** The choices that no worker can make alone. */
interface SharedChoices {
  /** Absent if the first recovery that is traced gets each second crash. */
  secondCrashes: SecondCrashes | undefined
  secondStarts: SecondStarts
  /** The crashes in error handlers that have passed, and that later runs with an error leave out. */
  passedInHandlers: Set<string>
  /** For each error that has been chosen for a series, the trace that this series repeats. */
  seriesOfErrors: Map<string, Timeline>
  /** Absent if an equal state of another trace is checked again. */
  checks: SharedChecks | undefined
  reuse: ProcessReuse
}

export class SearchState {
  readonly plan: SearchPlan
  readonly options: SearchOptions

  // The work that is left, and the time and the workers for it.
  readonly ledger = new Ledger()
  readonly budget: Budget
  readonly timeLeft: TimeLeft
  readonly pool = new WorkerPool()
  readonly shared: SharedChoices

  // What the work has shown.
  readonly traces = new TraceLog()
  readonly events = new EventLog()
  readonly results: CheckResults
  readonly localDamage = new LocalDamageLog()
  readonly findings: Findings
  readonly severity: Severity
  readonly knownBugs: KnownBugs

  #isStopped = false

  /** `spentMs`: the time that the first trace has taken. */
  constructor(plan: SearchPlan, options: SearchOptions, spentMs = 0, now = realMs) {
    this.plan = plan
    this.options = options
    this.budget = new Budget({forMs: options.forMs, optional: plan.work.optional}, spentMs, now)
    this.timeLeft = new TimeLeft(this.ledger, this.budget)
    this.results = new CheckResults(plan.work.evidence, options.powerLoss !== undefined, this.ledger)
    const keys = new BugKeys(options.accepted !== undefined)
    this.severity = new Severity(options, plan.failures)
    this.findings = new Findings(keys, this.severity)
    this.knownBugs = new KnownBugs(plan.failures, this.findings, this.severity)
    const ordersRecoveries = plan.checks.secondCrashGoesTo === 'earliest crash'
    this.shared = {
      secondCrashes: ordersRecoveries ? new SecondCrashes(this.ledger, this.findings) : undefined,
      secondStarts: new SecondStarts(),
      passedInHandlers: new Set(),
      seriesOfErrors: new Map(),
      checks: options.noShortcuts ? undefined : new Map(),
      reuse: new ProcessReuse(),
    }
    this.shared.reuse.onDistrust(() => {
      options.record?.forgetPassed()
      this.shared.passedInHandlers.clear()
    })
    this.#requireScripts()
    this.#requireEvents()
  }

  get isOver(): boolean {
    if (this.#isStopped || this.options.signal.aborted) return true
    return this.plan.failures.endsAtFirstFailure && this.findings.hasFailure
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
