// What the workers of one search share.

import type {AcceptedList} from '../contracts/accepted-findings.ts'
import type {ControlResult, CrashCoverage, Sensitivity} from '../contracts/crash-search.ts'
import type {SharedChecks} from './check/checker.ts'
import {Coverage, type SiteResult} from './check/coverage.ts'
import {PairCoverage} from './check/pair-coverage.ts'
import {SecondCrashes} from './check/second-crashes.ts'
import {SecondStarts} from './check/second-starts.ts'
import type {SearchRecord} from './continuation/search-record.ts'
import type {Culprit} from './diagnosis/causes.ts'
import type {Diagnosis} from './diagnosis/diagnose.ts'
import {Findings} from './finding/findings.ts'
import type {LostStep} from './model/crash-state.ts'
import type {Selection} from './plan/plan.ts'
import {isEvidenceFor} from './plan/regression.ts'
import type {PlanOptions, TaskGroup} from './plan/task.ts'
import {Budget, type Timings} from './scheduling/budget.ts'
import {Ledger} from './scheduling/ledger.ts'
import type {Activity} from './scheduling/schedule.ts'
import {WorkerPool} from './scheduling/worker-pool.ts'
import {type EventScript, isOptional, type Outcome, type TraceScript} from './subject.ts'
import {caveatsOf, usesAio} from './trace/caveats.ts'
import {areSiblings} from './trace/sites.ts'
import type {Timeline} from './trace/timeline.ts'

/** How often a run is tried that can miss its operation or its event by chance. */
export const ATTEMPTS = 3

export function traceKey(script: string): string {
  return `trace ${script}`
}

export function eventKey(script: string): string {
  return `event ${script}`
}

export interface SearchOptions extends PlanOptions, Selection {
  signal: AbortSignal
  /** The first bug ends the search. */
  failFast?: boolean
  accepted?: AcceptedList
  /** Each run checks the same states of a deterministic program, whatever the speed of the machine. */
  isRepeatable?: boolean
  /** Those that follow the first trace. */
  scripts?: readonly TraceScript[]
  events?: readonly EventScript[]
  record?: SearchRecord
}

/** A cause of damage on a lone node, and what the cluster has made of it. */
export interface LocalDamage extends Pick<Diagnosis, 'lost'> {
  script: string
  isWarning: boolean
  /** Absent while the cluster is being checked, and if the damage comes from starting alone. */
  result?: Outcome['result']
}

/** What the runs of an event's script have shown. */
export interface EventResult {
  /** Absent: no run has reached it. */
  confirmedBy?: string
  runs: number
  /** The states that were checked in runs that reached it. */
  states: number
  /** One of those runs has no state left. */
  isExhausted: boolean
  /** Its last run has shown that no run reaches it. */
  isUnreachable?: true
}

export class SearchState {
  readonly options: SearchOptions
  readonly budget: Budget
  readonly findings: Findings
  readonly ledger = new Ledger()
  readonly coverage = new Coverage()
  readonly pairs: PairCoverage
  readonly pool = new WorkerPool()
  /** Present if the search is repeatable. */
  readonly secondCrashes: SecondCrashes | undefined
  readonly secondStarts = new SecondStarts()
  /** What the scheduler balances. */
  readonly progress = {running: perActivity(), spentMs: perActivity(), turns: new Map<string, number>()}
  /** The optional jobs that a worker has taken. */
  readonly claimed = new Set<string>()
  /** Those of the required states of each script. */
  readonly keysOfScripts = new Map<string, string[]>()
  /** For each required task at a site, the times of its like. */
  readonly timingsOf = new Map<string, Timings>()
  readonly sharedChecks: SharedChecks = new Map()
  /** Those of this shard that apply. */
  readonly events = new Map<string, EventResult>()
  /** How often an event was missed, by its key. */
  readonly misses = new Map<string, number>()
  readonly traced = new Set<string>()
  /** Why a script could not be traced, by its name. */
  readonly untraceable = new Map<string, string>()
  /** What the screen has found, by cause. */
  readonly localDamage = new Map<string, LocalDamage>()
  /** What went wrong on a lone node, and not in the cluster. */
  readonly unconfirmed: string[] = []
  /** See `Timeline.implied`. */
  readonly implied = new Map<string, boolean>()
  /** What the traces leave open. */
  readonly caveats = new Set<string>()
  usesAio = false
  hasUnobservedFiles = false
  /** The suspicious patterns that were tried. */
  readonly suspicions = new Map<string, Culprit>()
  /** The symptoms that are being diagnosed. */
  readonly diagnoses = new Set<string>()
  readonly skippedWorkloads = new Set<string>()
  readonly counts = {
    states: 0,
    screened: 0,
    /** Disks on which a lone node was only started. */
    started: 0,
    screenedUntilDone: undefined as number | undefined,
    /** States that timed out or gave no verdict once, and passed when they were repeated. */
    slow: 0,
  }
  /** `syncs`: by site. */
  readonly sensitivity: Sensitivity & {syncs: Map<string, ControlResult>} = {syncs: new Map()}
  extent: CrashCoverage['extent']
  /** A state has passed at a site. In a regression test, it was a site of the bug's file. */
  hasEvidence = false
  isStopped = false
  workers = 1

  /** Enters the required scripts and events. `spentMs`: what the first trace has taken. */
  constructor(options: SearchOptions, spentMs = 0, now = (): number => performance.now()) {
    const {scripts = [], events = [], shard = {index: 1, count: 1}, only} = options
    this.options = options
    this.budget = new Budget({...options, isShort: only?.finding !== undefined}, spentMs, now)
    this.findings = new Findings(options.fileSystem, only, options.accepted)
    this.pairs = new PairCoverage(options.powerLoss !== undefined)
    this.secondCrashes = options.isRepeatable ? new SecondCrashes(this.ledger, this.findings) : undefined
    for (const {name} of scripts.filter(one => !isOptional(one)))
      this.ledger.require(traceKey(name), {kind: 'trace', name})
    for (const [at, {name, isOptional, whyUnreachable: detail}] of events.entries()) {
      const key = eventKey(name)
      const item = {kind: 'event', name} as const
      if (at % shard.count !== shard.index - 1) {
        if (detail === undefined && !isOptional) this.ledger.note(key, item, {result: 'open', reason: 'other shard'})
      } else if (detail !== undefined) this.ledger.note(key, item, {result: 'not applicable', detail})
      else {
        if (!isOptional) this.ledger.require(key, item)
        this.eventResult(name)
      }
    }
  }

  eventResult(script: string): EventResult {
    const result = this.events.get(script) ?? {runs: 0, states: 0, isExhausted: false}
    this.events.set(script, result)
    return result
  }

  noteResult(group: TaskGroup, result: SiteResult): void {
    const {only} = this.options
    this.coverage.add(group, result)
    if (result === 'pass' || result === 'screened') this.hasEvidence ||= !only?.finding || isEvidenceFor(only, group)
  }

  /**
   * Would this loss only show known harm again? With `script`, that includes damage that the cluster has repaired
   * there. Under another workload, the same damage may do harm.
   */
  isKnownToHarm(lost: LostStep, group: Partial<TaskGroup>, script?: string): boolean {
    const {site} = lost.step
    for (const {lost: known, result, isWarning, script: seenIn} of this.localDamage.values()) {
      if (
        !known ||
        (result !== 'fail' && result !== 'pass') ||
        (result === 'fail' && !group.isWarning && this.findings.isExhaustive) ||
        (known.isTorn && !lost.isTorn) ||
        (isWarning && !group.isWarning)
      )
        continue
      if (result === 'fail' ? areSiblings(known.site, site) : known.site === site && seenIn === script) return true
    }
    return this.findings.isKnownToHarm(lost, group)
  }

  noteTraced({script, implied, caveats, disks}: Timeline): void {
    for (const caveat of [...caveats, ...caveatsOf(disks.values())]) this.caveats.add(caveat)
    this.usesAio ||= usesAio(disks.values())
    this.hasUnobservedFiles ||= [...disks.values()].some(disk => disk.unobserved.size > 0)
    this.traced.add(script)
    this.untraceable.delete(script)
    for (const [name, hasAppeared] of implied) this.implied.set(name, hasAppeared || this.implied.get(name) === true)
  }

  /** The likely time of a required state. */
  stateMs(key: string): number {
    const timings = this.timingsOf.get(key)
    return (timings?.count ? timings : this.budget.checks).averageMs
  }

  get endsAtFirstBug(): boolean {
    return this.options.failFast === true || this.options.only !== undefined
  }

  get isOver(): boolean {
    return this.isStopped || this.options.signal.aborted || (this.endsAtFirstBug && this.findings.hasFailure)
  }
}

function perActivity(): Record<Activity, number> {
  return {diagnosis: 0, trace: 0, event: 0, screen: 0, check: 0, sensitivity: 0}
}
