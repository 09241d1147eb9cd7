// Avoids the bugs that this search has already found. In further states, they would cost time and hide other bugs.

import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import {areSiblings, siteName} from '../../../disk/tracer/sites.ts'
import type {Hypothesis} from '../diagnosis/hypothesis.ts'
import {pendingMappedWrites} from '../diagnosis/mapped.ts'
import {culprit, keyOf} from '../diagnosis/patterns.ts'
import type {FailurePolicy} from '../plan/search-plan.ts'
import type {TaskGroup} from '../plan/task.ts'
import {type Failure, harmKindOf, symptomOf} from '../subject.ts'
import {keeping, type LostStep} from '../trace/state-losses.ts'
import type {CrashState} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'
import type {Findings} from './findings.ts'
import type {Severity} from './severity.ts'

/** A fault is no longer tried at a site once it has shown known bugs there this many times. */
const DUPLICATES_MAX = 2
/** After this many warnings, the states that can give only a warning are no longer tried. */
const WARNINGS_MAX = 3
/**
 * A check may quote its data, so that no two failures have the same message. At most this many kinds of harm count as
 * new.
 */
const HARMS_MAX = 12

interface HarmfulLoss extends NonNullable<Hypothesis['lost']> {
  /** The key of the loss's cause, if the diagnosis has found a cause. */
  cause?: string
  /** Only a weaker file system than that of the run allows the state in which this loss did harm. */
  isWarning: boolean
}

export class KnownBugs {
  readonly #policy: FailurePolicy
  readonly #findings: Findings
  readonly #severity: Severity
  readonly #harmfulLosses: HarmfulLoss[] = []
  /** The bugs whose harm shows in every state after their site. */
  readonly #lasting: Array<{symptom: string; site: string}> = []
  /** The workloads that a lasting bug has harmed, or that have failed for no known cause. */
  readonly #failingWorkloads = new Set<string>()
  readonly #diagnosedHarms = new Set<string>()
  /** How often each fault has shown a known bug at each site. */
  readonly #duplicates = new Map<string, number>()

  constructor(policy: FailurePolicy, findings: Findings, severity: Severity) {
    this.#policy = policy
    this.#findings = findings
    this.#severity = severity
  }

  /** Says whether a known bug is a reason to skip a state, a loss, a workload or a diagnosis at present. */
  get areSkipped(): boolean {
    const {skipsKnownBugs} = this.#policy
    return skipsKnownBugs === 'always' || (skipsKnownBugs === 'after a failure' && this.#findings.hasFailure)
  }

  /** The workloads that fail wherever the crash is. */
  get skippedWorkloads(): string[] {
    if (!this.areSkipped) return []
    const waiting = [...this.#findings.suspects].flatMap(({violation, group}) =>
      group?.isWarning ? [] : (violation.workload ?? []),
    )
    const failedTwice = waiting.filter((name, at) => waiting.indexOf(name) < at)
    return [...new Set([...this.#failingWorkloads, ...failedTwice])].sort()
  }

  /** `suspect` is the failure before its diagnosis, and `finding` is the result of the diagnosis. */
  add(finding: Finding, suspect: Failure): void {
    const {culprit: found, violation, lost, state} = finding
    this.#diagnosedHarms.add(harmKindOf(finding)).add(harmKindOf(suspect))
    if (lost)
      this.#harmfulLosses.push({...lost, cause: found && keyOf(found), isWarning: !this.#severity.isPossible(state)})
    if (this.#severity.isWarning(finding) || (found && found.pattern !== 'not-recovered')) return
    if (found) this.#lasting.push({symptom: symptomOf(finding), site: nameOfSite(found.step)})
    if (violation.workload) this.#failingWorkloads.add(violation.workload)
  }

  /**
   * Says whether a known bug explains this failure, so that the failure needs no diagnosis. That holds after the site
   * of a bug whose harm lasts, and in a state that lacks a mapped write whose loss is known to do harm.
   */
  explains(failure: Failure): boolean {
    if (!this.areSkipped || this.hasNewHarm(failure)) return false
    const mappedSites = this.#findings
      .failingLike(failure)
      .flatMap(({culprit: found, lost}) => (found?.step.operation.isMapped && lost ? lost.site : []))
    const lacksMappedWrite =
      mappedSites.length > 0 && pendingMappedWrites(failure.state).some(({step}) => mappedSites.includes(step.site))
    return (
      lacksMappedWrite ||
      this.#lasting.some(({symptom, site}) => symptom === symptomOf(failure) && isAfter(failure.state, site))
    )
  }

  /** Another bug may be behind a new kind of harm, even where a known bug is present too. */
  hasNewHarm(failure: Failure): boolean {
    return this.#diagnosedHarms.size < HARMS_MAX && !this.#diagnosedHarms.has(harmKindOf(failure))
  }

  /**
   * Says whether this loss would only show a known bug again. A loss that has given a warning is still tried on the
   * file system of the run.
   */
  isKnownToHarm({step, isTorn}: LostStep, {isWarning = false}: Partial<TaskGroup>): boolean {
    if (this.#harmfulLosses.length === 0 || step.site === this.#policy.testedLoss) return false
    if (!isWarning && !this.areSkipped) return false
    const ofDirectory = step.entries.length > 0 ? keyOf(culprit('directory-not-synced', step)) : undefined
    const isSameSite = (site: string): boolean =>
      this.#policy.treatsSiblingsAlike ? areSiblings(site, step.site) : site === step.site
    return this.#harmfulLosses.some(known => {
      if (known.isWarning && !isWarning) return false
      if (ofDirectory !== undefined && known.cause === ofDirectory) return true
      return isSameSite(known.site) && (isTorn || !known.isTorn)
    })
  }

  /** Says whether a failing state has lost an operation whose loss is known to do harm. */
  hasKnownLoss({state, group = {}}: {state: CrashState; group?: Partial<TaskGroup>}): boolean {
    return keeping(state, lost => this.isKnownToHarm(lost, group)) !== state
  }

  /** Records that a group has shown a bug that cannot be left out of its further states. */
  addDuplicate(group: TaskGroup): void {
    const key = siteAndFaultOf(group)
    this.#duplicates.set(key, (this.#duplicates.get(key) ?? 0) + 1)
  }

  /** Returns a test for the groups whose further states wait for a diagnosis. */
  awaitsDiagnosis(): (group: TaskGroup) => boolean {
    const waiting = new Set([...this.#findings.suspects].flatMap(({group}) => (group ? siteAndFaultOf(group) : [])))
    return group => waiting.size > 0 && waiting.has(siteAndFaultOf(group))
  }

  /** Says whether the further states of a group would only show known bugs. */
  hasGivenUp(group: TaskGroup): boolean {
    if (!this.#policy.limitsDuplicates || (!group.isWarning && !this.areSkipped)) return false
    if ((this.#duplicates.get(siteAndFaultOf(group)) ?? 0) >= DUPLICATES_MAX) return true
    if (!group.isWarning) return false
    const warnings = this.#findings.diagnosed.filter(one => this.#severity.whyWarning(one) === 'other file system')
    return warnings.length >= WARNINGS_MAX
  }
}

function isAfter({timeline, cuts}: CrashState, site: string): boolean {
  if (timeline.origin && isAfter(timeline.origin, site)) return true
  return [...cuts].some(([node, cut]) => timeline.ownSteps(node, cut).some(step => step.site === site))
}

function siteAndFaultOf({site, fault, timeline, isWarning = false}: TaskGroup): string {
  return [siteName(site), fault, timeline.origin !== undefined, isWarning].join('|')
}
