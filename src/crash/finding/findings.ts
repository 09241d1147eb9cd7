// The bugs that a search has found, and the failures that wait for a diagnosis. Both are kept out of further states.
import type {AcceptedList} from '../../contracts/accepted-findings.ts'
import type {CrashSelector} from '../../contracts/crash-search.ts'
import type {FileSystemModel} from '../../contracts/power-loss.ts'
import type {CallStack} from '../../contracts/source-lines.ts'
import type {Ending} from '../../contracts/work.ts'
import {reasonFor} from '../../judge/accepted-findings.ts'
import {culprit, keyOf} from '../diagnosis/causes.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import type {Hypothesis} from '../diagnosis/hypothesis.ts'
import {pendingMappedWrites} from '../diagnosis/mapped.ts'
import {fileSystemsAllowing, type LostStep} from '../model/crash-state.ts'
import {nameOfSite} from '../model/power-loss.ts'
import type {Step} from '../model/step.ts'
import type {Crash, Purpose, TaskGroup} from '../plan/task.ts'
import {type Failure, harmKindOf, type Scope, type Subject, symptomOf, type Violation} from '../subject.ts'
import {areSiblings, siteName} from '../trace/sites.ts'
import {type CrashState, firstCrashOf} from '../trace/timeline.ts'
import {isOtherBug, SAME_BUG} from './other-bug.ts'
import {type Diagnosed, isBeforeFirstAcknowledgement, signatureOf} from './signature.ts'

/** A failure that has not been diagnosed. */
export interface Suspect extends Failure, Purpose {
  subject: Subject
  scope: Scope
  crash: Crash
}

export interface Finding extends Diagnosis, Pick<Suspect, 'subject' | 'scope'> {
  fileSystems: FileSystemModel[]
  /** It may come from changes to mapped files that the trace does not show. */
  isUnconfirmed?: boolean
  /** Only a lone node shows it. */
  isRepaired?: true
  /** The stacks of Python and Node.js for the steps that it shows. They take the place of those in the trace. */
  stacks?: ReadonlyMap<Step, CallStack>
}

/** A fault is no longer tried at a site once it has shown known bugs there so often. */
const DUPLICATES_MAX = 2
/** After so many warnings, the states that can give only a warning are no longer tried. */
const WARNINGS_MAX = 3
/** A check may quote its data, and so never fail twice alike. These limit the kinds of harm that are told apart. */
const HARMS_MAX = {ofCause: 3, ofSearch: 12}

export class Findings {
  readonly suspects = new Set<Suspect>()
  readonly #fileSystem: FileSystemModel
  readonly #only: CrashSelector | undefined
  readonly #accepted: AcceptedList | undefined
  readonly #byKey = new Map<string, Finding>()
  /** These are kept apart, so that none can stand for a failure of the cluster. */
  readonly #repaired = new Map<string, Finding>()
  readonly #undiagnosed = new WeakMap<Suspect, Finding>()
  /** The losses that are known to do harm. */
  readonly #harmful: Array<NonNullable<Hypothesis['lost']> & {key: string; isWarning: boolean}> = []
  /** The bugs whose harm lasts. */
  readonly #lasting: Array<{symptom: string; site: string}> = []
  /** The kinds of harm that have had a diagnosis. */
  readonly #diagnosedHarms = new Set<string>()
  /** Those that are a finding of their own, by cause. */
  readonly #harmsOfCause = new Map<string, Set<string>>()
  /** The workloads that such a bug has harmed, or that have failed for no known cause. */
  readonly #failingWorkloads = new Set<string>()
  /** In a regression test: the findings that its own crash has shown. */
  readonly #ofOwnCrash = new Set<string>()
  readonly #duplicates = new Map<string, number>()

  constructor(fileSystem: FileSystemModel, only?: CrashSelector, accepted?: AcceptedList) {
    this.#fileSystem = fileSystem
    this.#only = only
    this.#accepted = accepted
  }

  /** The findings, and one undiagnosed failure for each symptom that none of them has. The most serious come first. */
  get all(): Finding[] {
    const all = [...this.#byKey.values()]
    for (const suspect of this.suspects) {
      const finding = this.#undiagnosed.get(suspect) ?? undiagnosed(suspect)
      this.#undiagnosed.set(suspect, finding)
      if (!all.some(other => this.#standsFor(other, finding))) all.push(finding)
    }
    for (const [key, finding] of this.#repaired) if (!this.#byKey.has(key)) all.push(finding)
    const rankOf = (one: Finding): number =>
      4 * Number(this.#isWarning(one)) +
      2 * Number(isBeforeFirstAcknowledgement(one.state)) +
      Number(one.violation.harm !== 'loss')
    return all.sort((a, b) => rankOf(a) - rankOf(b))
  }

  get hasFailure(): boolean {
    return [...this.#byKey.values()].some(one => !this.#isWarning(one) && !one.isUnconfirmed)
  }

  /** A failure or an accepted finding has shown that the test can fail. */
  get hasBug(): boolean {
    return this.hasFailure || [...this.#byKey.values()].some(one => this.whyWarning(one) === 'accepted')
  }

  /**
   * The run may pass although states fail, or it lists its findings for such a run. Then no known bug is a reason to
   * skip a state, a loss, a workload or a diagnosis.
   */
  get isExhaustive(): boolean {
    return this.#accepted !== undefined && (this.#accepted.isWritten === true || !this.hasFailure)
  }

  /** How the item ends whose state has shown this finding. A warning says nothing about what else that state has. */
  endingOf(finding: Finding): Ending {
    if (this.whyWarning(finding) === 'accepted')
      return {result: 'not applicable', detail: 'it shows an accepted finding'}
    if (this.#isWarning(finding)) return {result: 'not applicable', detail: 'it shows a bug that is a warning'}
    return finding.isUnconfirmed ? {result: 'open', reason: 'no verdict'} : {result: 'fail'}
  }

  /** Why a finding does not fail the run; undefined if it does. */
  whyWarning(finding: Finding): 'other file system' | 'other bug' | 'repaired' | 'accepted' | undefined {
    if (finding.isRepaired) return 'repaired'
    if (!finding.fileSystems.includes(this.#fileSystem)) return 'other file system'
    const isOther =
      this.#only?.finding && !this.#ofOwnCrash.has(this.#keyOf(finding)) && isOtherBug(finding, this.#only)
    if (isOther) return 'other bug'
    const isAccepted = this.#accepted && !finding.isUnconfirmed && reasonFor(signatureOf(finding), this.#accepted)
    return isAccepted ? 'accepted' : undefined
  }

  /** Most programs rely on the fsync of a file to make its name durable. A selector may ask for just that warning. */
  isNote({culprit: found, fileSystems}: Finding): boolean {
    const isOfPosix = this.#fileSystem !== 'posix' && fileSystems.every(model => model === 'posix')
    return isOfPosix && !this.#only && found?.cause === 'directory-not-synced'
  }

  isPossible(state: CrashState): boolean {
    return fileSystemsAllowing(state).includes(this.#fileSystem)
  }

  hasSymptomOf(failure: Failure): boolean {
    return this.#failingLike(failure).length > 0
  }

  /** Does the run fail already, with this symptom? */
  hasSeen(violation: Violation): boolean {
    return this.all.some(one => symptomOf(one) === symptomOf({violation}) && !this.#isWarning(one))
  }

  /** A bug whose harm lasts shows in every later state. So does an unsynced write through a mapping. */
  isExplained(failure: Failure): boolean {
    if (this.isExhaustive || this.hasNewHarm(failure)) return false
    const alike = this.#failingLike(failure)
    const mapped = alike.flatMap(({culprit: found, lost}) => (found?.step.operation.isMapped && lost ? lost.site : []))
    if (mapped.length > 0 && pendingMappedWrites(failure.state).some(({step}) => mapped.includes(nameOfSite(step))))
      return true
    return this.#lasting.some(({symptom, site}) => symptom === symptomOf(failure) && isAfter(failure.state, site))
  }

  /** Another bug may be behind such a failure, even where a known one is present too. */
  hasNewHarm(failure: Failure): boolean {
    return this.#diagnosedHarms.size < HARMS_MAX.ofSearch && !this.#diagnosedHarms.has(harmKindOf(failure))
  }

  /** An update that is interrupted at another point has another message, but is no other bug. */
  isOfOtherFile({culprit: found}: Diagnosed): boolean {
    const isOfUpdate = ({culprit: known}: Finding): boolean =>
      known?.file === found?.file && known?.cause !== 'not-recovered'
    return found !== undefined && ![...this.#byKey.values()].some(one => isOfUpdate(one) && !this.#isWarning(one))
  }

  /** False also if this state shows a known bug more convincingly than before. */
  isKnown(diagnosis: Diagnosed): boolean {
    const known = this.#byKey.get(this.#keyOf(diagnosis))
    return known !== undefined && !known.isUnconfirmed && this.#weightOf(known.state) <= this.#weightOf(diagnosis.state)
  }

  /** `suspect`: the failure whose diagnosis it is. */
  add(finding: Finding, suspect: Failure = finding): void {
    const key = this.#keyOf(finding)
    const isWarning = !this.isPossible(finding.state)
    if (!this.isKnown(finding)) this.#byKey.set(key, finding)
    for (const one of [finding, suspect]) this.#diagnosedHarms.add(harmKindOf(one))
    const cause = this.#causeOf(finding)
    const harms = this.#harmsOfCause.get(cause) ?? new Set()
    if (harms.size < HARMS_MAX.ofCause) this.#harmsOfCause.set(cause, harms.add(harmKindOf(finding)))
    const {culprit: found, violation, lost} = finding
    if (lost) this.#harmful.push({...lost, key: found ? keyOf(found) : key, isWarning})
    if (this.#isWarning(finding) || (found && found.cause !== 'not-recovered')) return
    if (found) this.#lasting.push({symptom: symptomOf(finding), site: nameOfSite(found.step)})
    if (violation.workload) this.#failingWorkloads.add(violation.workload)
  }

  /** A regression test fails for its own crash, whatever the diagnosis calls it. */
  markOwnCrash(finding: Finding): void {
    this.#ofOwnCrash.add(this.#keyOf(finding))
  }

  addRepaired(finding: Finding): void {
    const key = this.#keyOf(finding)
    if (!this.#repaired.has(key)) this.#repaired.set(key, {...finding, isRepaired: true})
  }

  /** Would this loss only show a known bug again? One that has given a warning is still tried on the real model. */
  isKnownToHarm({step, isTorn}: LostStep, {isWarning = false}: Partial<TaskGroup>): boolean {
    if (this.#harmful.length === 0 || step.site === this.#only?.finding?.lost) return false
    if (!isWarning && this.isExhaustive) return false
    const site = nameOfSite(step)
    const ofDirectory = step.entries.length > 0 && keyOf(culprit('directory-not-synced', step))
    // A lab may be testing the sibling.
    const isSame = (other: string): boolean => (this.#only ? other === site : areSiblings(other, site))
    return this.#harmful.some(
      known =>
        (isWarning || !known.isWarning) &&
        (known.key === ofDirectory || (isSame(known.site) && (isTorn || !known.isTorn))),
    )
  }

  /** Records that a group has shown a bug that cannot be left out of its further states. */
  noteFailure(group: TaskGroup): void {
    this.#duplicates.set(siteAndFaultOf(group), (this.#duplicates.get(siteAndFaultOf(group)) ?? 0) + 1)
  }

  /** Returns a test for the group whose further states wait for a diagnosis. */
  awaitsDiagnosis(): (group: TaskGroup) => boolean {
    const groups = new Set([...this.suspects].flatMap(({group}) => (group ? siteAndFaultOf(group) : [])))
    return group => groups.size > 0 && groups.has(siteAndFaultOf(group))
  }

  showsOnlyKnownBugs(group: TaskGroup): boolean {
    if (this.#only?.finding || (!group.isWarning && this.isExhaustive)) return false
    const warnings = [...this.#byKey.values()].filter(one => this.whyWarning(one) === 'other file system').length
    return (
      (group.isWarning && warnings >= WARNINGS_MAX) ||
      (this.#duplicates.get(siteAndFaultOf(group)) ?? 0) >= DUPLICATES_MAX
    )
  }

  /** The workloads that fail wherever the crash is. */
  get skippedWorkloads(): string[] {
    if (this.isExhaustive) return []
    const waiting = [...this.suspects].flatMap(({violation, group}) =>
      group?.isWarning ? [] : (violation.workload ?? []),
    )
    return [...new Set([...this.#failingWorkloads, ...waiting.filter((name, at) => waiting.indexOf(name) < at)])].sort()
  }

  #failingLike(failure: Failure): Finding[] {
    return [...this.#byKey.values()].filter(one => symptomOf(one) === symptomOf(failure) && !this.#isWarning(one))
  }

  #isWarning(finding: Finding): boolean {
    return this.whyWarning(finding) !== undefined
  }

  #standsFor(known: Finding, other: Finding): boolean {
    return symptomOf(known) === symptomOf(other) && (!this.#isWarning(known) || this.#isWarning(other))
  }

  /** One cause with one kind of harm is one finding. With a list of accepted findings, one signature is. */
  #keyOf(diagnosis: Diagnosed): string {
    const signature = this.#accepted && signatureOf(diagnosis)
    if (signature) return JSON.stringify(signature)
    const cause = this.#causeOf(diagnosis)
    const harm = harmKindOf(diagnosis)
    const harms = [...(this.#harmsOfCause.get(cause) ?? [])]
    const isFolded = harms.length >= HARMS_MAX.ofCause && !harms.includes(harm)
    // A loss is never left out for other harm.
    return `${cause}|${isFolded && diagnosis.violation.harm !== 'loss' ? harms.at(-1) : harm}`
  }

  /** Without a cause, it is the symptom. */
  #causeOf(diagnosis: Diagnosed): string {
    const {culprit: found} = diagnosis
    if (!found) return symptomOf(diagnosis)
    return keyOf({...found, cause: SAME_BUG.find(causes => causes.includes(found.cause))?.[0] ?? found.cause})
  }

  /** Lower for a state that needs less to happen, or in which more is at stake. */
  #weightOf(state: CrashState): number {
    const needs = [
      !this.isPossible(state),
      isBeforeFirstAcknowledgement(state),
      firstCrashOf(state),
      state.timeline.injected,
      state.losses.size > 0,
    ]
    return needs.reduce<number>((weight, isNeeded) => 2 * weight + Number(Boolean(isNeeded)), 0)
  }
}

function undiagnosed(suspect: Suspect): Finding {
  return {
    ...suspect,
    fileSystems: fileSystemsAllowing(suspect.state),
    repeats: {tried: 1, failed: 1},
    undecided: 'no time',
  }
}

function isAfter({timeline, cuts}: CrashState, site: string): boolean {
  if (timeline.origin && isAfter(timeline.origin, site)) return true
  return [...cuts].some(([node, cut]) => timeline.ownSteps(node, cut).some(step => nameOfSite(step) === site))
}

function siteAndFaultOf({site, fault, timeline, isWarning = false}: TaskGroup): string {
  return [siteName(site), fault, timeline.origin !== undefined, isWarning].join('|')
}
