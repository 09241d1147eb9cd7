// The bugs that a search has found, each once, and the failures that wait for a diagnosis.
import type {FailedCell} from '../../../base/contracts/crash-search.ts'
import {faultRankOf} from '../diagnosis/milder-faults.ts'
import type {Cell} from '../plan/task.ts'
import {type Failure, symptomOf, type Violation} from '../subject.ts'
import {fileSystemsAllowing} from '../trace/state-losses.ts'
import type {CrashState} from '../trace/timeline.ts'
import type {BugKeys} from './bug-keys.ts'
import type {Finding, Suspect} from './finding.ts'
import type {Severity} from './severity.ts'
import {type Diagnosed, isBeforeFirstAcknowledgement} from './signature.ts'

/** This number is higher than any result of `faultRankOf`. */
const FAULT_RANKS = 1_000

export class Findings {
  readonly suspects = new Set<Suspect>()
  /** The findings that still wait for their example and their source lines. */
  readonly incomplete = new Set<Finding>()
  readonly #keys: BugKeys
  readonly #severity: Severity
  readonly #byKey = new Map<string, Finding>()
  /**
   * Damage that the cluster repairs is kept separately, so that it cannot hide a failure of the cluster with the same
   * key.
   */
  readonly #repaired = new Map<string, Finding>()
  /** For each bug, the sites and faults at which the bug has shown. */
  readonly #cells = new Map<string, Map<string, FailedCell>>()
  readonly #undiagnosed = new WeakMap<Suspect, Finding>()

  constructor(keys: BugKeys, severity: Severity) {
    this.#keys = keys
    this.#severity = severity
  }

  get diagnosed(): Finding[] {
    return [...this.#byKey.values()]
  }

  /** The findings, and one undiagnosed failure for each symptom that no finding has. The most serious come first. */
  get all(): Finding[] {
    const all = this.diagnosed
    for (const suspect of this.suspects) {
      const finding = this.#undiagnosed.get(suspect) ?? undiagnosed(suspect)
      this.#undiagnosed.set(suspect, finding)
      if (!all.some(other => this.#standsFor(other, finding))) all.push(finding)
    }
    for (const [key, finding] of this.#repaired) if (!this.#byKey.has(key)) all.push(finding)
    const rankOf = (one: Finding): number =>
      rankBy([this.#severity.isWarning(one), isBeforeFirstAcknowledgement(one.state), one.violation.harm !== 'loss'])
    return all.sort((a, b) => rankOf(a) - rankOf(b))
  }

  get hasFailure(): boolean {
    return this.diagnosed.some(one => !this.#severity.isWarning(one) && !one.isUnconfirmed)
  }

  /** A failure or an accepted finding has shown that the test can fail. */
  get hasBug(): boolean {
    return this.hasFailure || this.diagnosed.some(one => this.#severity.whyWarning(one) === 'accepted')
  }

  /** Returns the diagnosed findings that fail the run with the symptom of this failure. */
  failingLike(failure: Failure): Finding[] {
    return this.diagnosed.filter(one => symptomOf(one) === symptomOf(failure) && !this.#severity.isWarning(one))
  }

  hasSymptomOf(failure: Failure): boolean {
    return this.failingLike(failure).length > 0
  }

  /** Says whether the run fails with this symptom already, with or without a diagnosis. */
  hasSeen(violation: Violation): boolean {
    return this.all.some(one => symptomOf(one) === symptomOf({violation}) && !this.#severity.isWarning(one))
  }

  /**
   * Says whether no failing finding concerns the file of this diagnosis yet. An update of one file gives another
   * message for each point at which it is interrupted, but that is still one bug.
   */
  isOfOtherFile({culprit}: Diagnosed): boolean {
    const isOfUpdate = ({culprit: known}: Finding): boolean =>
      known?.file === culprit?.file && known?.pattern !== 'not-recovered'
    return culprit !== undefined && !this.diagnosed.some(one => isOfUpdate(one) && !this.#severity.isWarning(one))
  }

  /**
   * Says whether this bug has been found before. Returns false if this state is a better example of the bug than the
   * state that is reported, so that the caller replaces the example.
   */
  isKnown(diagnosis: Diagnosed): boolean {
    const known = this.#byKey.get(this.#keys.of(diagnosis))
    return known !== undefined && !known.isUnconfirmed && this.#weightOf(known.state) <= this.#weightOf(diagnosis.state)
  }

  areSameBug(one: Diagnosed, other: Diagnosed): boolean {
    return this.#keys.of(one) === this.#keys.of(other)
  }

  add(finding: Finding): void {
    if (!this.isKnown(finding)) this.#byKey.set(this.#keys.of(finding), finding)
    this.#keys.add(finding)
  }

  /** Records that a failure at this site has shown the bug of this diagnosis. */
  addCell(diagnosis: Diagnosed, {site: {call, file}, fault}: Cell): void {
    const key = this.#keys.of(diagnosis)
    const cells = this.#cells.get(key) ?? new Map()
    this.#cells.set(key, cells.set([call, file, fault].join('|'), {call, file, fault}))
  }

  cellsOf(diagnosis: Diagnosed): FailedCell[] {
    return [...(this.#cells.get(this.#keys.of(diagnosis))?.values() ?? [])]
  }

  addRepaired(finding: Finding): void {
    const key = this.#keys.of(finding)
    if (!this.#repaired.has(key)) this.#repaired.set(key, {...finding, isRepaired: true})
  }

  #standsFor(known: Finding, other: Finding): boolean {
    if (symptomOf(known) !== symptomOf(other)) return false
    return !this.#severity.isWarning(known) || this.#severity.isWarning(other)
  }

  /**
   * Orders the examples of one bug. A state gets a lower weight, and is preferred, if it needs milder faults, or if
   * acknowledged data is at stake.
   */
  #weightOf(state: CrashState): number {
    const rank = rankBy([!this.#severity.isPossible(state), isBeforeFirstAcknowledgement(state)])
    // The run in which each node is killed is harder to repeat than one kill of all.
    return rank * FAULT_RANKS + faultRankOf(state) + (state.timeline.injected?.fault === 'all-nodes' ? 5 : 0)
  }
}

/** Orders by the first of these conditions, then by the second, and so on. A false condition comes first. */
function rankBy(conditions: readonly boolean[]): number {
  return conditions.reduce((rank, holds) => 2 * rank + (holds ? 1 : 0), 0)
}

function undiagnosed(suspect: Suspect): Finding {
  return {
    ...suspect,
    fileSystems: fileSystemsAllowing(suspect.state),
    repeats: {tried: 1, failed: 1},
    undecided: 'no time',
  }
}
