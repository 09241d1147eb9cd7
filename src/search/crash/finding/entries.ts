// Keeps the folders of the findings up to date during a search, so that the findings survive if the process dies.

import {existsSync} from 'node:fs'
import {basename, join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import type {KnownFinding} from '../../../base/contracts/accepted-findings.ts'
import {CRASH_STATES_DIR, type FileAtCrash, type OriginalProgram} from '../../../base/contracts/crash-search.ts'
import {isWritten, regressionTestOf, removeFinding, writeFindingFile} from '../../../base/finding/folder.ts'
import {some} from '../../../base/lists.ts'
import {FindingReporter, type ReportingHost, type SavedFiles} from '../../../lab/finding-reporter.ts'
import {changedFiles} from './changed-files.ts'
import {directoryWords} from './file-words.ts'
import {filesOf, testOf, writeDisks} from './files.ts'
import {type Finding, shownOf} from './finding.ts'
import type {Findings} from './findings.ts'
import {knownAs} from './known.ts'
import {groupedByEntry, groupedByFix, type SameFix} from './same-fix.ts'
import type {Severity} from './severity.ts'
import {signaturesOf} from './signature.ts'
import {type TitledJudgement, verdictOf} from './verdict.ts'

export interface EntryOptions extends ReportingHost {
  /** The listed bugs of this program and release. */
  known?: readonly KnownFinding[]
}

/**
 * One finding as the user sees it. The entry keeps its folder and its number when a milder example replaces the
 * finding.
 */
export interface Entry {
  /** The current verdict. Further work of the search can still change it. */
  verdict: TitledJudgement
  /** The finding that the verdict shows. It is absent as long as the failure has no complete diagnosis. */
  shows?: Finding
}

interface Saved extends Entry {
  findings: SameFix
  /** Relative to the run folder. */
  dir: string
  /** Absent if its files could not be written. */
  written?: SavedFiles
  files: FileAtCrash[]
}

export class FindingEntries {
  readonly #findings: Findings
  readonly #severity: Severity
  readonly #options: EntryOptions
  readonly #reporter: FindingReporter
  /** The complete findings. A finding that has since been merged into another finding stays in this list. */
  readonly #saved: Saved[] = []
  /**
   * The failures without a complete diagnosis. Their folders have the highest numbers, and are renumbered for a new
   * finding.
   */
  #provisional: Saved[] = []
  #original: OriginalProgram | undefined

  constructor(findings: Findings, severity: Severity, options: EntryOptions) {
    this.#findings = findings
    this.#severity = severity
    this.#options = options
    this.#reporter = new FindingReporter(options)
  }

  /** Writes what has changed, and returns all entries, the most serious first. */
  update(original: OriginalProgram, {isLast = false} = {}): Entry[] {
    const isStale = isLast || !isDeepStrictEqual(original, this.#original)
    this.#original = original
    const all = this.#findings.all.filter(finding => !this.#severity.isNote(finding))
    const {incomplete, diagnosed} = this.#findings
    const isComplete = (one: Finding): boolean => !incomplete.has(one) && (diagnosed.includes(one) || !!one.isRepaired)
    const current: Saved[] = []
    for (const group of this.#grouped(all.filter(isComplete))) current.push(this.#saveComplete(group, current))
    this.#saveProvisional(all.filter(one => !isComplete(one)))
    const entries = [...current, ...this.#provisional]
    if (isStale) for (const saved of entries) saved.verdict = this.#present(saved)
    const rankOf = ({findings}: Saved): number => Math.min(...findings.map(one => all.indexOf(one)))
    return entries.sort((a, b) => rankOf(a) - rankOf(b))
  }

  /** The findings that get one sentence instead of a verdict. */
  get notes(): string[] {
    const causes = this.#findings.all.flatMap(one =>
      one.culprit && this.#severity.isNote(one)
        ? `${directoryWords(one.culprit.step)} is not fsynced after its entries change`
        : [],
    )
    return causes.length > 0 ? [`Only --file-system posix would fail because ${some([...new Set(causes)])}.`] : []
  }

  #grouped(all: readonly Finding[]): SameFix[] {
    const {accepted} = this.#options
    const resultOf = (finding: Finding): unknown => [this.#severity.whyWarning(finding), finding.isUnconfirmed]
    return accepted ? groupedByEntry(all, accepted, resultOf) : groupedByFix(all, resultOf)
  }

  /** `taken` has the entries that other groups of findings already use. */
  #saveComplete(findings: SameFix, taken: readonly Saved[]): Saved {
    const hasBugOf = (saved: Saved): boolean =>
      saved.findings.some(one => findings.some(other => this.#findings.areSameBug(one, other)))
    const known = this.#saved.find(saved => !taken.includes(saved) && hasBugOf(saved))
    if (known && isSameList(known.findings, findings)) return known
    if (known) {
      removeFinding(join(this.#options.runDir, known.dir))
      return Object.assign(known, this.#write(findings, known.dir), {shows: findings[0]})
    }
    this.#saveProvisional([])
    const saved = {...this.#write(findings, this.#newDir(findings[0])), shows: findings[0]}
    this.#saved.push(saved)
    return saved
  }

  #saveProvisional(all: readonly Finding[]): void {
    const known = this.#provisional.map(({findings}) => findings[0])
    if (isSameList(known, all)) return
    for (const {dir} of this.#provisional.splice(0)) removeFinding(join(this.#options.runDir, dir))
    for (const finding of all) this.#provisional.push(this.#write([finding], this.#newDir(finding)))
  }

  #newDir(finding: Finding): string {
    for (let number = this.#saved.length + this.#provisional.length + 1; ; number++) {
      const dir = `${CRASH_STATES_DIR}/${number}-${shownOf(finding).cause?.name ?? 'crash'}`
      // A lab may search more than once.
      if (!existsSync(join(this.#options.runDir, dir))) return dir
    }
  }

  #write(findings: SameFix, dir: string): Saved {
    const test = testOf(basename(dir), findings[0], this.#original)
    const written = this.#reporter.save(dir, filesOf(findings, test, this.#knownAs(findings)))
    const isWhole = written && isWritten(() => writeDisks(findings[0], join(this.#options.runDir, dir)))
    const saved = {findings, dir, written: isWhole ? written : undefined, files: changedFiles(shownOf(findings[0]))}
    return {...saved, verdict: this.#present(saved)}
  }

  #knownAs(findings: SameFix): KnownFinding | undefined {
    return knownAs(signaturesOf(findings), this.#options.known ?? [])
  }

  /** The lab is written again whenever the search has learnt more about the program. */
  #present({findings, dir, written, files}: Omit<Saved, 'verdict'>): TitledJudgement {
    const [finding] = findings
    const original = this.#original
    const path = join(this.#options.runDir, dir)
    const hasLab =
      written && isWritten(() => writeFindingFile(regressionTestOf(path), testOf(basename(dir), finding, original)))
    const saved = hasLab ? written : undefined
    const whyWarning = this.#severity.whyWarning(finding)
    const cells = findings.flatMap(one => this.#findings.cellsOf(one))
    return verdictOf(
      findings,
      {known: this.#knownAs(findings), original, saved, whyWarning, files, cells},
      this.#reporter,
    )
  }
}

function isSameList(one: readonly Finding[], other: readonly Finding[]): boolean {
  return one.length === other.length && one.every((finding, at) => finding === other[at])
}
