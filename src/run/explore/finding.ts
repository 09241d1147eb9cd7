import {lstatSync} from 'node:fs'
import {basename, isAbsolute, join} from 'node:path'
import type {KillTrace} from '../../base/contracts/kill-trace.ts'
import {BUG_REPORT, isWritten, regressionTestOf, writeFinding} from '../../base/finding/folder.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import type {Failure} from '../../report/failure-groups.ts'
import {killsIn} from '../../report/findings.ts'
import type {Report} from '../../report/report.ts'
import {verdictsOf} from '../../report/report.ts'
import {closeInventory} from '../folder/inventory.ts'
import {several} from '../several.ts'
import {failureWriteError} from '../storing.ts'
import {describeSchedule} from './describe.ts'
import {describeFailure} from './failures.ts'
import {type Feature, featuresOf, featureWords, meetsNeeds} from './features.ts'
import {filesOf} from './files.ts'
import type {Runner, RunResult} from './runner.ts'
import {asExecuted, type ShrinkOptions, shrink} from './shrink.ts'
import {faultCount, type TestCase} from './test-case.ts'

export interface ReduceOptions {
  shrinkMs: number
  replays: number
  /** How many runs may be in progress. */
  jobs: number
  progress(text: string): void
}

/** A finding in `--json`. */
export interface FindingSummary {
  key: string
  text: string
  /** How many runs of the search had it. */
  runs: number
  /** The features without which it did not fail. Absent: there was no time to find them. */
  needs?: string[]
  originalFaults: number
  faults: number
  steps: string[]
  replays: {failed: number; total: number}
  lab: string
  markdown: string
  command: string
  /** The folders of the first failed run and of a failed replay. */
  runDirs: string[]
  /** For a loss on tracked disks: the last file operations of the killed nodes. */
  kills?: KillTrace[]
  /** Why `lab` and `markdown` are missing or incomplete, such as a full disk. */
  writeError?: string
}

/** A run whose first failure is that of a finding. */
export interface FailedRun extends Pick<RunResult, 'report' | 'failures' | 'dir'> {
  /** What it did up to its failure. */
  testCase: TestCase
  /** Its number in the search. Unique. */
  number: number
}

/** So many further runs with a finding are remembered, to tell what it needs. */
const RUNS_KEPT = 12
const SUSPECTS_FROM_RUNS = 3

interface StoredRun {
  dir: string
  verdict: NumberedVerdict
}

/** A failure and its smallest known test case. Its files are rewritten at each improvement, so they survive Ctrl-C. */
export class ScheduleFinding {
  /** Those of the first run. The first is the one that shrinking preserves. */
  readonly failures: readonly Failure[]
  readonly first: FailedRun
  /** The number of the latest run that was counted. */
  #lastRun: number
  readonly #runner: Runner
  readonly #seed: string
  /** Its folder. The regression test is beside it. Undefined while it may be another finding's. */
  #dir: string | undefined
  readonly #originalFaults: number
  readonly #runDirs: string[]
  #stored: StoredRun | undefined
  #writeError: string | undefined
  #runs = 1
  #otherRuns: FailedRun[] = []
  #isIsolated = false
  #testCase: TestCase
  #evidence: {report: Report; failures: readonly Failure[]}
  #replays = {failed: 0, total: 0}

  constructor(run: FailedRun, runner: Runner, outDir?: string) {
    this.failures = run.failures
    this.first = run
    this.#lastRun = run.number
    this.#runner = runner
    this.#seed = run.report.seed
    this.#originalFaults = faultCount(run.testCase)
    this.#runDirs = run.dir ? [run.dir] : []
    this.#testCase = run.testCase
    this.#evidence = run
    this.#keep(run)
    if (outDir !== undefined) this.writeTo(outDir)
  }

  writeTo(outDir: string): void {
    this.#dir = unusedFolder(join(outDir, this.failures[0].name))
    this.#write()
  }

  /** The features without which it did not fail. Undefined until each of them has been tried. */
  get needs(): Feature[] | undefined {
    return this.#isIsolated ? featuresOf(this.#testCase) : undefined
  }

  /** Its needs, or else the features that several runs with it have in common. */
  get suspects(): Feature[] | undefined {
    if (this.#isIsolated || this.#otherRuns.length < SUSPECTS_FROM_RUNS - 1) return this.needs
    const others = this.#otherRuns.map(({testCase}) => featuresOf(testCase))
    return featuresOf(this.#testCase).filter(feature => others.every(features => features.includes(feature)))
  }

  get hasVariedRuns(): boolean {
    return this.#otherRuns.length > 0
  }

  get summary(): FindingSummary {
    const failure = this.#failureIn(this.#evidence) ?? this.failures[0]
    const {name: key} = failure
    const dir = this.#dir ?? key
    const lab = regressionTestOf(dir)
    // The steps of a run are not numbered like those of a finding.
    const kills = killsIn(verdictsOf(this.#evidence.report)).map(({step: _, ...kill}) => kill)
    return {
      key,
      text: describeFailure(failure),
      runs: this.#runs,
      needs: this.needs && featureWords(this.needs),
      originalFaults: this.#originalFaults,
      faults: faultCount(this.#testCase),
      steps: describeSchedule(this.#testCase),
      replays: this.#replays,
      lab,
      markdown: join(dir, BUG_REPORT),
      command: this.#runner.command(isAbsolute(lab) ? lab : `./${lab}`),
      runDirs: this.#runDirs,
      ...(kills.length > 0 && {kills}),
      ...(this.#writeError && {writeError: this.#writeError}),
    }
  }

  /** The run whose finding the `finding` commands take for this one. */
  get stored(): StoredRun | undefined {
    return this.#stored
  }

  /** Another run of the search has it too. */
  countRun(run: FailedRun): void {
    if (run.number === this.#lastRun) return
    this.#runs++
    this.#lastRun = run.number
    if (this.#otherRuns.length < RUNS_KEPT && run.failures[0].key === this.failures[0].key) this.#otherRuns.push(run)
  }

  /** Returns a counted run that has none of these lists of needs, and only once. */
  takeUnexplainedRun(known: ReadonlyArray<readonly Feature[]>): FailedRun | undefined {
    const isExplained = ({testCase}: FailedRun): boolean => known.some(needs => meetsNeeds(featuresOf(testCase), needs))
    const at = this.#isIsolated ? this.#otherRuns.findIndex(run => !isExplained(run)) : -1
    return at < 0 ? undefined : this.#otherRuns.splice(at, 1)[0]
  }

  /** A run that it has counted belongs to another finding. */
  uncountRun(): void {
    this.#runs--
  }

  /** Finds the features that it needs. */
  async isolate(o: ReduceOptions): Promise<void> {
    await this.#shrink(o, {onlyFeatures: true})
  }

  async #shrink(o: ReduceOptions, {onlyFeatures}: Pick<ShrinkOptions, 'onlyFeatures'> = {}): Promise<void> {
    const untilMs = performance.now() + o.shrinkMs
    let attempts = 0
    const failures = new Map<string, RunResult>()
    await shrink(this.#testCase, {
      onlyFeatures,
      jobs: o.jobs,
      alsoFailed: this.#otherRuns.map(({testCase}) => featuresOf(testCase)),
      isOver: () => this.#runner.isInterrupted || performance.now() >= untilMs,
      fails: async candidate => {
        o.progress(`shrinking: ${this.#originalFaults} faults -> ${faultCount(this.#testCase)}, attempt ${++attempts}`)
        const result = await this.#runner.run(candidate, this.#seed)
        if (this.#failureIn(result)) failures.set(JSON.stringify(candidate), result)
        return this.#failureIn(result) !== undefined
      },
      improved: testCase => {
        const result = failures.get(JSON.stringify(testCase)) as RunResult
        this.#testCase = asExecuted(testCase, result.steps)
        this.#evidence = result
        this.#write()
      },
      isolated: () => {
        // Attempts that all pass tell nothing, because the failure may just be rare.
        this.#isIsolated ||= failures.size > 0
        this.#write()
      },
    })
  }

  /** Shrinks the test case, and then measures how often it fails in runs that took no part in choosing it. */
  async reduce(o: ReduceOptions): Promise<void> {
    await this.#shrink(o)
    const smallest = this.#testCase
    await this.#replay(smallest, o)
    const {failed, total} = this.#replays
    if (2 * failed >= total || o.shrinkMs === 0 || smallest.incidents.length === 0) return
    // A race that one attempt seldom wins gets several attempts per run.
    const times = 3 * failed >= total ? 2 : 3
    await this.#replay({...smallest, incidents: Array.from({length: times}, () => smallest.incidents).flat()}, o)
  }

  /** Adopts the test case if it is the current one, or fails more often. */
  async #replay(testCase: TestCase, {jobs, progress, replays}: ReduceOptions): Promise<void> {
    let [failed, total, kept] = [0, 0, this.#runDirs.length]
    const keep = (result: RunResult): boolean => this.#failureIn(result) !== undefined && kept++ < 2
    const replay = async (_: unknown, at: number): Promise<void> => {
      progress(`replay ${at + 1} of ${replays}`)
      const result = await this.#runner.run(testCase, this.#seed, {keep})
      if (result.report.interrupted) return
      if (result.dir) this.#runDirs.push(result.dir)
      this.#keep(result)
      total++
      if (this.#failureIn(result)) failed++
      if (testCase !== this.#testCase && failed <= this.#replays.failed) return
      if (this.#failureIn(result)) this.#evidence = result
      this.#testCase = testCase
      this.#replays = {failed, total}
      this.#write()
    }
    await several(Array.from({length: replays}), jobs, () => this.#runner.isInterrupted, replay)
  }

  #failureIn({failures}: {failures: readonly Failure[]}): Failure | undefined {
    return failures.find(failure => failure.key === this.failures[0].key)
  }

  /** A run stands for this finding only if one of its own findings begins with the same failure. */
  #keep({dir, failures}: Pick<RunResult, 'failures' | 'dir'>): void {
    const {verdict} = this.#failureIn({failures}) ?? {}
    if (dir && verdict?.finding) this.#stored = {dir, verdict}
  }

  /** The stored run gets the smallest test case too, for `finding save`. */
  #write(): void {
    if (this.#dir === undefined) return
    const {report} = this.#evidence
    const {verdict: cause} = this.#failureIn(this.#evidence) ?? this.failures[0]
    const inRun = this.#stored?.verdict.finding?.dir
    const writeTo = (dir: string): void => {
      const {needs} = this.summary
      const files = filesOf({
        name: basename(dir),
        testCase: this.#testCase,
        report,
        cause,
        needs,
        replays: this.#replays,
      })
      writeFinding(dir, files, {rerun: lab => this.#runner.command(lab)})
    }
    try {
      writeTo(this.#dir)
      this.#writeError = undefined
    } catch (error) {
      this.#writeError = failureWriteError(this.#dir, error)?.message
      if (this.#writeError === undefined) throw error
    }
    if (!this.#stored || !inRun) return
    const {dir} = this.#stored
    isWritten(() => writeTo(join(dir, inRun)))
    closeInventory(dir)
  }
}

function unusedFolder(wanted: string): string {
  for (let n = 1; ; n++) {
    const dir = n === 1 ? wanted : `${wanted}-${n}`
    if (!isTaken(dir) && !isTaken(regressionTestOf(dir))) return dir
  }
}

/** A dangling link takes its name too. If the path cannot be read, the write that follows reports why. */
function isTaken(path: string): boolean {
  try {
    lstatSync(path)
    return true
  } catch {
    return false
  }
}
