// What earlier runs of a search have done, and what this run adds. The program may have changed in a way that its
// identity does not show, so an earlier pass closes no required item. An earlier pass only lets the search skip an
// optional task.

import {createHash, randomUUID} from 'node:crypto'
import {rmSync} from 'node:fs'
import {join} from 'node:path'
import type {AcceptedList} from '../../../base/contracts/accepted-findings.ts'
import {type CrashCoverage, PROGRESS_FILE} from '../../../base/contracts/crash-search.ts'
import {systemCode} from '../../../base/errors.ts'
import {realMs} from '../../../base/io/node/real-time.ts'
import {count} from '../../../base/plural.ts'
import {covers, isOfCrash, withAcceptance} from '../../../checks/accepted-findings.ts'
import {crashOf, fail, unknown} from '../../../checks/verdict.ts'
import {anomaliesOf} from '../finding/anomalies.ts'
import type {TitledJudgement} from '../finding/verdict.ts'
import {statesWords} from '../summary/coverage-words.ts'
import {addProgress, failureKey, type Progress, type StoredFailure, writeProgress} from './progress-file.ts'

const SAVE_MS = 20_000

export class SearchRecord {
  readonly #earlier: Progress
  readonly #runDir: string
  readonly #id = randomUUID()
  readonly #earlierTasks: ReadonlySet<string>
  readonly #tasks: Set<string>
  #saved = {atMs: 0, findings: 0}
  #writeError: string | undefined

  /** Saves the record at once, so that a run which ends during its trace can be continued too. */
  constructor(earlier: Progress, runDir: string) {
    this.#earlier = earlier
    this.#runDir = runDir
    this.#earlierTasks = new Set(earlier.tasks)
    this.#tasks = new Set(earlier.tasks)
    this.#write(earlier)
  }

  get earlier(): CrashCoverage['earlier'] {
    const {runs} = this.#earlier
    const sum = (field: 'states' | 'screened'): number => runs.reduce((total, run) => total + run[field], 0)
    return runs.length === 0 ? undefined : {runs: runs.length, states: sum('states'), screened: sum('screened')}
  }

  /** Says whether the task has passed in an earlier run. */
  hasPassed(task: string): boolean {
    return this.#earlierTasks.size > 0 && this.#earlierTasks.has(digestOf(task))
  }

  addPassed(task: string): void {
    this.#tasks.add(digestOf(task))
  }

  /** Takes back every pass, including the passes of earlier runs. */
  forgetPassed(): void {
    this.#tasks.clear()
  }

  /**
   * Returns the failures of earlier runs that this run has not found. The program is the same, so it still has those
   * bugs.
   */
  carriedOver(findings: readonly TitledJudgement[], accepted?: AcceptedList): TitledJudgement[] {
    const repeated = new Set(this.#failuresOf(findings).map(failureKey))
    const signatures = findings.flatMap(({judgement}) => judgement.signature ?? [])
    return this.#earlier.failures
      .filter(failure => !repeated.has(failureKey(failure)))
      .filter(({signature}) => !signature || !signatures.some(other => covers(other, signature)))
      .map(({title, result, harm, because, signature, dir, date}) => {
        const parts = {
          expected: 'the program recovers',
          seen: `${harm ?? 'harm'} on ${date}, with the same program and settings`,
          because,
          lines: [{label: 'files', text: dir}],
        }
        const anomalies = anomaliesOf({harm: harm ?? 'wrong-data'}, parts.seen)
        const judgement =
          result === 'fail'
            ? withAcceptance(fail({...parts, anomalies}), signature, accepted)
            : unknown({reason: 'undecided', ...parts})
        return {title: `in an earlier run: ${title}`, judgement}
      })
  }

  /** Observations for the report that are no verdicts. */
  get notes(): string[] {
    const {earlier} = this
    return [
      earlier !== undefined &&
        `${count(earlier.runs, 'earlier run')} had checked ${statesWords(earlier)}. This one repeats the required states, and skips the others that passed.`,
      this.#writeError !== undefined &&
        `${PROGRESS_FILE} could not be written (${this.#writeError}), so this run cannot be continued.`,
    ].filter(note => note !== false)
  }

  /** Saves a new finding at once, and other progress from time to time. */
  update(coverage: CrashCoverage, findings: readonly TitledJudgement[]): void {
    if (this.#failuresOf(findings).length !== this.#saved.findings || realMs() > this.#saved.atMs + SAVE_MS)
      this.save(coverage, findings)
  }

  save({states, screened = 0}: CrashCoverage, findings: readonly TitledJudgement[]): void {
    const {identity} = this.#earlier
    const failures = this.#failuresOf(findings)
    const own = {identity, runs: [{id: this.#id, states, screened}], failures, tasks: [...this.#tasks]}
    this.#write(addProgress(identity, [{...this.#earlier, tasks: []}, own]))
    this.#saved = {atMs: realMs(), findings: failures.length}
  }

  #write(progress: Progress): void {
    const path = join(this.#runDir, PROGRESS_FILE)
    try {
      writeProgress(path, progress)
      this.#writeError = undefined
    } catch (error) {
      // A full disk must not prevent the verdict. The previous file is removed, because it may lack a failure.
      this.#writeError = systemCode(error)
      if (this.#writeError === undefined) throw error
      rmSync(path, {force: true})
    }
  }

  #failuresOf(findings: readonly TitledJudgement[]): StoredFailure[] {
    const [date] = new Date().toISOString().split('T')
    return findings.flatMap(({title, judgement: {result, because, finding, signature}}) =>
      result === 'fail' || result === 'unknown'
        ? {
            title,
            result,
            harm: crashOf({finding})?.harm,
            because: because || title,
            signature: signature && isOfCrash(signature) ? signature : undefined,
            dir: join(this.#runDir, finding?.dir ?? ''),
            date,
          }
        : [],
    )
  }
}

function digestOf(task: string): string {
  return createHash('sha1').update(task).digest('base64').slice(0, 12)
}
