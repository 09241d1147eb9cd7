// What earlier runs of a search have done, and what this one adds.
import {createHash, randomUUID} from 'node:crypto'
import {rmSync} from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../base/errors.ts'
import {type CrashCoverage, type FaultCoverage, PROGRESS_FILE, type SiteCoverage} from '../../contracts/crash-search.ts'
import {fail, unknown} from '../../judge/verdict.ts'
import {count, some} from '../../judge/words.ts'
import {type Cell, isCovered} from '../check/coverage.ts'
import {statesWords} from '../coverage-words.ts'
import type {TitledJudgement} from '../finding/verdict.ts'
import {siteName} from '../trace/sites.ts'
import {addProgress, failureKey, type Progress, type StoredFailure, writeProgress} from './progress-file.ts'

const SAVE_MS = 20_000

/** The record of one kind of check. A *family* is one kind of crash at one site. */
export interface TaskRecord {
  hasPassed(cell: Cell, task: string): boolean
  addPassed(task: string): void
  runsOf(cell: Cell, family: string): number
  setRuns(family: string, runs: number): void
}

export class SearchRecord {
  readonly #earlier: Progress
  readonly #runDir: string
  readonly #id = randomUUID()
  readonly #earlierSites: ReadonlyMap<string, SiteCoverage>
  readonly #tasks: Set<string>
  readonly #families: Map<string, number>
  #saved = {atMs: 0, findings: 0}
  #writeError: string | undefined

  /** It is saved at once, so that a run which ends during its trace can be continued too. */
  constructor(earlier: Progress, runDir: string) {
    this.#earlier = earlier
    this.#runDir = runDir
    this.#earlierSites = new Map(earlier.sites.map(site => [siteName(site), site]))
    this.#tasks = new Set(earlier.tasks)
    this.#families = new Map(earlier.families)
    this.#write(earlier)
  }

  get earlier(): CrashCoverage['earlier'] {
    const {runs} = this.#earlier
    const sum = (field: 'states' | 'screened'): number => runs.reduce((total, run) => total + run[field], 0)
    return runs.length === 0 ? undefined : {runs: runs.length, states: sum('states'), screened: sum('screened')}
  }

  earlierResult({site, fault}: Cell): FaultCoverage | undefined {
    return this.#earlierSites.get(siteName(site))?.faults[fault]
  }

  /** Where a fault has failed or had no verdict, all its tasks are tried again, and before further contexts. */
  tasksOf(check: 'full' | 'screen'): TaskRecord {
    const digest = (key: string): string => createHash('sha1').update(`${check} ${key}`).digest('base64').slice(0, 12)
    const isGood = (cell: Cell): boolean =>
      this.earlierResult(cell) === 'passed' || (check === 'screen' && this.earlierResult(cell) === 'screened')
    return {
      hasPassed: (cell, task) => isGood(cell) && this.#tasks.has(digest(task)),
      addPassed: task => this.#tasks.add(digest(task)),
      runsOf: (cell, family) => (isGood(cell) ? (this.#families.get(digest(family)) ?? 0) : 0),
      setRuns: (family, runs) => this.#families.set(digest(family), runs),
    }
  }

  /** The failures of earlier runs that are not among these. The program is the same, so it still has them. */
  carriedOver(findings: readonly TitledJudgement[]): TitledJudgement[] {
    const repeated = new Set(this.#failuresOf(findings).map(failureKey))
    return this.#earlier.failures
      .filter(failure => !repeated.has(failureKey(failure)))
      .map(({title, result, harm = 'harm', because, dir, date}) => ({
        title: `in an earlier run: ${title}`,
        judgement: (result === 'fail' ? fail : unknown)({
          expected: 'the program recovers',
          seen: `${harm} on ${date}, with the same program and settings`,
          because,
          lines: [{label: 'files', text: dir}],
        }),
      }))
  }

  /** Observations for the report that are no verdicts. */
  notes({sites}: CrashCoverage): string[] {
    const {earlier} = this
    const names = new Set(sites.map(siteName))
    const covered = this.#earlier.sites.filter(site => names.has(siteName(site)) && isCovered(site))
    const absent = this.#earlier.sites.filter(site => !names.has(siteName(site)) && !isCovered(site)).map(siteName)
    return [
      earlier !== undefined &&
        `${count(earlier.runs, 'earlier run')} had checked ${statesWords(earlier)}, and covered ${covered.length} of this run's ${count(sites.length, 'site')}.`,
      absent.length > 0 &&
        `Earlier runs left ${count(absent.length, 'site')} uncovered that this run does not have: ${some(absent)}.`,
      this.#writeError !== undefined &&
        `${PROGRESS_FILE} could not be written (${this.#writeError}), so this run cannot be continued.`,
    ].filter(note => note !== false)
  }

  /** Saves a new finding at once, and other progress from time to time. */
  update(coverage: CrashCoverage, findings: readonly TitledJudgement[]): void {
    if (this.#failuresOf(findings).length !== this.#saved.findings || performance.now() > this.#saved.atMs + SAVE_MS)
      this.save(coverage, findings)
  }

  save({states, screened = 0, sites}: CrashCoverage, findings: readonly TitledJudgement[]): void {
    const {identity} = this.#earlier
    const failures = this.#failuresOf(findings)
    const runs = [{id: this.#id, states, screened}]
    const own = {identity, runs, sites, failures, tasks: [...this.#tasks], families: [...this.#families]}
    // An earlier `unknown` has been tried again, or is left to another shard. Either way it must not hide a pass.
    const earlier = {...this.#earlier, tasks: [], sites: this.#earlier.sites.map(withoutUnknown)}
    this.#write(addProgress(identity, [earlier, own]))
    this.#saved = {atMs: performance.now(), findings: failures.length}
  }

  #write(progress: Progress): void {
    const path = join(this.#runDir, PROGRESS_FILE)
    try {
      writeProgress(path, progress)
      this.#writeError = undefined
    } catch (error) {
      // A full disk must not cost the verdict. The older file may lack a failure.
      this.#writeError = systemCode(error)
      if (this.#writeError === undefined) throw error
      rmSync(path, {force: true})
    }
  }

  #failuresOf(findings: readonly TitledJudgement[]): StoredFailure[] {
    const [date] = new Date().toISOString().split('T')
    return findings.flatMap(({title, judgement: {result, because, crash}}) =>
      result === 'fail' || result === 'unknown'
        ? {title, result, harm: crash?.harm, because: because || title, dir: join(this.#runDir, crash?.dir ?? ''), date}
        : [],
    )
  }
}

function withoutUnknown(site: SiteCoverage): SiteCoverage {
  const faults = Object.entries(site.faults).map(([fault, result]) => [
    fault,
    result === 'unknown' ? 'not tried' : result,
  ])
  return {...site, faults: Object.fromEntries(faults)}
}
