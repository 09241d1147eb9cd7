// Keeps the folders of a search's findings up to date while it runs, so that they outlast a process that dies.

import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import {systemCode} from '../../base/errors.ts'
import {some} from '../../base/lists.ts'
import type {AcceptedList} from '../../contracts/accepted-findings.ts'
import {CRASH_STATES_DIR, type KnownFinding, type OriginalProgram} from '../../contracts/crash-search.ts'
import {describeCause} from '../diagnosis/causes.ts'
import type {Finding} from './finding.ts'
import type {Findings} from './findings.ts'
import {removeFinding, writeFinding, writeLab} from './folder.ts'
import {knownAs} from './known.ts'
import {groupedByEntry, groupedByLine, type SameLine} from './same-line.ts'
import type {Severity} from './severity.ts'
import {type TitledJudgement, verdictOf} from './verdict.ts'

export interface ReporterOptions {
  runDir: string
  known: readonly KnownFinding[]
  accepted?: AcceptedList
  /** The command that runs a lab. */
  rerun(lab: string): string
  /** Removes the run's secrets from a text. Absent: it has none. */
  redact?(text: string): string
}

interface Saved {
  findings: SameLine
  path: string
  /** Absent: its files could not be written. */
  files?: {dir: string; rerun: string}
  verdict?: TitledJudgement
}

export class FindingReporter {
  readonly #findings: Findings
  readonly #severity: Severity
  readonly #options: ReporterOptions
  readonly #saved: Saved[] = []
  #original: OriginalProgram | undefined

  constructor(findings: Findings, severity: Severity, options: ReporterOptions) {
    this.#findings = findings
    this.#severity = severity
    this.#options = options
  }

  /** Writes what has changed, and returns all verdicts. */
  update(original?: OriginalProgram): TitledJudgement[] {
    const all = this.#reported()
    const isCurrent = ({findings}: Saved, at: number): boolean =>
      findings.length === all[at]?.length &&
      findings.every((one, nth) => one.violation === all[at][nth].violation && one.undecided === all[at][nth].undecided)
    const changed = this.#saved.findIndex((saved, at) => !isCurrent(saved, at))
    for (const {path} of changed < 0 ? [] : this.#saved.splice(changed)) removeFinding(path)
    for (const findings of all.slice(this.#saved.length)) this.#saved.push(this.#save(findings, this.#saved.length + 1))
    const isStale = !isDeepStrictEqual(original, this.#original)
    this.#original = original
    return this.#saved.map((saved, at) => {
      saved.verdict = (!isStale && saved.verdict) || this.#present(all[at], saved)
      return saved.verdict
    })
  }

  /** The findings that get one sentence instead of a verdict. */
  get notes(): string[] {
    const causes = this.#findings.all.flatMap(one =>
      one.culprit && this.#severity.isNote(one) ? describeCause(one.culprit) : [],
    )
    return causes.length > 0 ? [`Only --file-system posix would fail because ${some([...new Set(causes)])}.`] : []
  }

  #reported(): SameLine[] {
    const all = this.#findings.all.filter(finding => !this.#severity.isNote(finding))
    const {accepted} = this.#options
    const resultOf = (finding: Finding): unknown => [this.#severity.whyWarning(finding), finding.isUnconfirmed]
    return accepted ? groupedByEntry(all, accepted, resultOf) : groupedByLine(all, resultOf)
  }

  #knownAs(findings: SameLine): KnownFinding | undefined {
    return findings.map(finding => knownAs(finding, this.#options.known)).find(Boolean)
  }

  /** The lab is written again whenever the search has learnt more about the program. */
  #present(findings: SameLine, {path, files}: Saved): TitledJudgement {
    const [finding] = findings
    const original = this.#original
    const known = this.#knownAs(findings)
    const saved = files && isWritten(() => writeLab(finding, path, original)) ? files : undefined
    const whyWarning = this.#severity.whyWarning(finding)
    return verdictOf(findings, {known, original, saved, whyWarning, accepted: this.#options.accepted})
  }

  #save(findings: SameLine, number: number): Saved {
    const dir = `${CRASH_STATES_DIR}/${number}-${findings[0].culprit?.cause ?? 'crash'}`
    const path = join(this.#options.runDir, dir)
    // A lab may search more than once.
    if (existsSync(path)) return this.#save(findings, number + 1)
    const isSaved = isWritten(() => writeFinding(findings, path, {...this.#options, known: this.#knownAs(findings)}))
    return {findings, path, files: isSaved ? {dir, rerun: this.#options.rerun(`${path}.ts`)} : undefined}
  }
}

/** A full disk must not cost the verdict. */
function isWritten(write: () => void): boolean {
  try {
    write()
    return true
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return false
  }
}
