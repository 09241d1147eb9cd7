// What the checks of a search have tried and shown, for its report. The ledger decides the verdict.
import type {ControlResult, Sensitivity} from '../../../base/contracts/crash-search.ts'
import {type Culprit, keyOf} from '../diagnosis/patterns.ts'
import type {EvidencePolicy} from '../plan/search-plan.ts'
import type {Task, TaskGroup} from '../plan/task.ts'
import type {Ledger} from '../scheduling/ledger.ts'
import {Coverage, type SiteResult} from './coverage.ts'
import {FirstStep} from './first-step.ts'
import {PairCoverage} from './pair-coverage.ts'

export class CheckResults {
  readonly coverage = new Coverage()
  readonly pairs: PairCoverage
  readonly firstStep: FirstStep
  readonly counts = {
    states: 0,
    screened: 0,
    /** The disks on which a lone node was only started. */
    started: 0,
    screenedUntilDone: undefined as number | undefined,
    /** The states that timed out or gave no verdict once, and passed when they were repeated. */
    slow: 0,
  }
  /** `syncs` has the result without the syncs of each site. */
  readonly sensitivity: Sensitivity & {syncs: Map<string, ControlResult>} = {syncs: new Map()}
  /** The control states have been checked, with or without a verdict. */
  hasTriedControls = false
  /** The test has rejected a control state in which an atomic write was torn. */
  rejectsTornWrite = false
  /** The workloads that were left out of some checks, because they had failed. */
  readonly skippedWorkloads = new Set<string>()
  readonly #evidence: EvidencePolicy
  readonly #suspicions = new Map<string, Culprit>()
  #hasEvidence = false

  constructor(evidence: EvidencePolicy, hasPowerLoss: boolean, ledger: Ledger) {
    this.firstStep = new FirstStep(ledger)
    this.#evidence = evidence
    this.pairs = new PairCoverage(hasPowerLoss)
  }

  /** A state has passed that the plan counts as evidence. */
  get hasEvidence(): boolean {
    return this.#hasEvidence
  }

  /** The suspicious patterns that were tried. */
  get suspicions(): Culprit[] {
    return [...this.#suspicions.values()]
  }

  add(group: TaskGroup, result: SiteResult): void {
    this.coverage.add(group, result)
    if (result === 'pass' || result === 'screened') this.#hasEvidence ||= this.#evidence.counts(group)
  }

  /** A recovery has no suspicious patterns, because a repair looks like one: a torn tail is truncated in place. */
  addSuspicion({timeline}: TaskGroup, {suspicion}: Task): void {
    if (suspicion && !timeline.origin) this.#suspicions.set(keyOf(suspicion), suspicion)
  }
}
