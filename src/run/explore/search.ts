import type {Limit} from '../../base/contracts/limits.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import type {WorkloadName} from '../../base/contracts/workload-names.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {type Random, SeededRandom} from '../../base/random.ts'
import {distinctLimits} from '../../report/limits.ts'
import {verdictsOf} from '../../report/report.ts'
import {type Concluded, concluded} from '../../report/run-work.ts'
import {ADJUST_EVERY_MS, JobLimit, type Jobs, loadMeter} from '../batch/job-limit.ts'
import type {Shard} from '../batch/schedule.ts'
import {Coverage} from './coverage.ts'
import {needsLossyDisks} from './fault-kinds.ts'
import {type ReduceOptions, ScheduleFinding} from './finding.ts'
import {drawTestCase, rapidTestCase} from './generate.ts'
import {type RunKind, RunKinds} from './run-kinds.ts'
import type {Runner, RunResult} from './runner.ts'
import {asExecuted} from './shrink.ts'
import {enabledFaults, RAPID, type SearchSpace} from './space.ts'
import {byCause, leading, type Symptom} from './symptoms.ts'
import {losesPower, type TestCase, untilLastStep} from './test-case.ts'
import {WorkloadChoice} from './workload-choice.ts'
import {withRate, withWorkloads} from './workloads.ts'

export interface SearchOptions extends Omit<ReduceOptions, 'jobs'> {
  jobs: Jobs
  space: SearchSpace
  /** Each run has at least one of these. Default: any that the engine supports, or none. */
  workloads?: readonly WorkloadName[]
  seed: string
  /** No incident starts after this time. */
  forMs: number
  runsMax: number
  shard: Shard
  failFast: boolean
  allowsPartial?: boolean
  isStrict?: boolean
  outDir: string
  found(run: number, finding: ScheduleFinding): void
  /** A further run has yet to confirm this failure. */
  suspected(text: string): void
  reduced(finding: ScheduleFinding): void
  warn(text: string): void
}

/** After this many runs in a row that did not get to their first step, the cause is not chance. */
const FALSE_STARTS_MAX = 3
/** How often a schedule is repeated while its runs give no verdict. */
const REPEATS_MAX = 2
/** The first runs are short, to report frequent bugs early. Longer ones spend less on their start and final checks. */
const ROUNDS_MAX = 4

/** Runs random test cases, groups their failures into findings, and reduces each new finding. */
export class Search {
  readonly coverage = new Coverage()
  readonly findings: ScheduleFinding[] = []
  /** Why the search could not continue. */
  error: unknown
  /** The number of runs with an accepted finding. */
  accepted = 0
  readonly #runner: Runner
  readonly #o: SearchOptions
  readonly #deferred: ScheduleFinding[] = []
  readonly #workloads: WorkloadChoice
  readonly #limit: JobLimit
  /** The runs of the search that are in progress, and what ends each after its current incident. */
  readonly #running = new Set<AbortController>()
  #space: SearchSpace
  /** Findings are reduced one after another, with all jobs. No run of the search starts meanwhile. */
  #reducing: Promise<void> = Promise.resolve()
  #shrinkMsLeft: number
  readonly #kinds = new RunKinds()
  /** What the runs have shown as WARN about the settings. */
  readonly #warnings = new Set<string>()
  #limits: Limit[] | undefined
  #falseStarts = 0
  #keptInconclusive = false

  constructor(runner: Runner, options: SearchOptions) {
    this.#runner = runner
    this.#o = options
    this.#space = options.space
    this.#limit = new JobLimit(options.jobs)
    this.#workloads = new WorkloadChoice(options.space, options.workloads)
    this.#shrinkMsLeft = options.shrinkMs
  }

  async run(): Promise<void> {
    await this.#search()
    for (const [at, finding] of this.#deferred.entries()) this.#reduce(finding, 1 / (this.#deferred.length - at))
    await this.#reducing
  }

  get warnings(): string[] {
    return [...this.#warnings]
  }

  /** What the runs have not tested. */
  get limits(): Limit[] | undefined {
    return this.#limits
  }

  /** `--for` and `--runs` both limit the search. A finding exits 1 even after Ctrl-C, which often ends a search. */
  get conclusion(): Concluded {
    return concluded(this.#work, {
      hasTimeLimit: true,
      allowsPartial: this.#o.allowsPartial,
      isStrict: this.#o.isStrict,
      hasWarning: this.#warnings.size > 0,
      interrupted: this.#runner.isInterrupted && this.findings.length === 0,
      error: this.error === undefined ? undefined : {exitCode: EXIT.unknown},
    })
  }

  /** Each schedule that has started, as many as `--runs` asks for, and each type of fault. */
  get #work(): WorkItem[] {
    const {faults, runs} = this.coverage
    const {runsMax} = this.#o
    const notStarted = Number.isFinite(runsMax) ? runsMax - this.#kinds.started : 0
    const late = this.findings.length > 0 ? 'after a failure' : 'out of time'
    const schedules: WorkItem[] = [
      {kind: 'run', name: 'passed', result: 'pass', count: runs.passed},
      {kind: 'run', name: 'failed', result: 'fail', count: runs.failed},
      {kind: 'run', name: 'inconclusive', result: 'open', reason: 'no verdict', count: runs.inconclusive},
      {kind: 'run', name: 'not started', result: 'open', reason: late, count: notStarted},
    ]
    // The verdicts of its runs close a fault that took effect.
    const missing = enabledFaults(this.#space).filter(name => !faults[name])
    return [
      ...schedules.filter(({count}) => count !== 0),
      ...missing.map((name): WorkItem => ({kind: 'fault', name, result: 'open', reason: 'not reached'})),
    ]
  }

  async #search(): Promise<void> {
    const {failFast, forMs, jobs, runsMax} = this.#o
    const untilMs = performance.now() + forMs
    const isOver = (): boolean =>
      this.#runner.isInterrupted ||
      this.error !== undefined ||
      performance.now() >= untilMs ||
      (failFast && this.findings.length > 0)
    const hasRoom = (): boolean => this.#running.size < this.#limit.current && this.#kinds.started < runsMax
    const load = loadMeter()
    let wake = (): void => undefined
    const timer = setInterval(() => {
      if (jobs.min < jobs.max) this.#limit.adjust(this.#running.size, load())
      wake()
    }, ADJUST_EVERY_MS)
    for (; ; await this.#reducing) {
      if (isOver()) this.#finishRuns()
      else while (hasRoom()) void this.#runNext().then(() => wake())
      if (this.#running.size === 0) break
      await new Promise<void>(resolve => {
        wake = resolve
      })
    }
    clearInterval(timer)
  }

  #finishRuns(): void {
    for (const finish of this.#running) finish.abort()
  }

  async #runNext(): Promise<void> {
    const {count, index} = this.#o.shard
    const finish = new AbortController()
    this.#running.add(finish)
    const run = (kind: RunKind, earlier: number): Promise<void> =>
      this.#runOne(kind, index + count * earlier, finish.signal)
    await this.#kinds.next(this.#space, run).catch(error => {
      this.error ??= error
    })
    this.#running.delete(finish)
  }

  #drawSchedule(number: number, random: Random): TestCase {
    const drawn = drawTestCase(this.#space, random, Math.min(number, ROUNDS_MAX))
    const paced = withRate(drawn, this.#space, random)
    return withWorkloads(paced, this.#workloads.draw(random), this.#space, random)
  }

  async #runOne(kind: RunKind, number: number, finish: AbortSignal): Promise<void> {
    const random = new SeededRandom(`${this.#o.seed} ${kind === 'rapid' ? RAPID : 'run'} ${number}`)
    const seed = random.u32().toString(16)
    const testCase = kind === 'rapid' ? rapidTestCase(this.#space) : this.#drawSchedule(number, random)
    const first = await this.#runner.run(testCase, seed, result => this.#keeps(result), finish)
    for (const warning of first.report.cluster?.warnings ?? []) {
      if (!this.#warnings.has(warning)) this.#o.warn(`WARN  ${oneLine(warning)}`)
      this.#warnings.add(warning)
    }
    // The step of one schedule may miss its moment. The counts of the triggers show what all of them have hit.
    const limits = (first.report.limits ?? []).filter(({id}) => id !== 'missed-moment')
    this.#limits = distinctLimits([...(this.#limits ?? []), ...limits])
    if (first.report.interrupted || this.#withdrawsLossyDisks(testCase, first)) return
    const result = await this.#confirmed(testCase, await this.#decided(testCase, first))
    this.coverage.add(testCase, first, result)
    if (verdictsOf(result.report).some(({accepted}) => accepted)) this.accepted++
    if (result.symptoms.length === 0) return
    this.#workloads.noteFailures(result.symptoms)
    this.#record(number, testCase, result)
  }

  /** Counts a failed run for the findings that it repeats, and adds those that are new. */
  #record(number: number, testCase: TestCase, result: RunResult): void {
    const confirmed = this.#newSymptom(result)
    for (const symptoms of byCause(result.symptoms)) {
      const part = {...result, symptoms}
      const symptom = this.#newSymptom(part)
      if (symptom === undefined) this.#findingOf(symptoms[0])?.countRun()
      else if (symptom.kind !== 'timeout' || symptom === confirmed) this.#add(number, testCase, part, symptom)
    }
  }

  #add(number: number, testCase: TestCase, result: RunResult, symptom: Symptom): void {
    const o = this.#o
    const symptoms = [symptom, ...result.symptoms.filter(other => other !== symptom)]
    const finding = new ScheduleFinding(
      asExecuted(testCase, result.steps, symptom.incident),
      {...result, symptoms},
      this.#runner,
      o.outDir,
    )
    this.findings.push(finding)
    o.found(number, finding)
    // Lesser findings must not use up the time in which a loss could be found.
    if (symptom.kind === 'loss') this.#reduce(finding, 1)
    else this.#deferred.push(finding)
  }

  /** `share`: of the time for shrinking that is left when its turn comes. */
  #reduce(finding: ScheduleFinding, share: number): void {
    const reduce = async (): Promise<void> => {
      const beganMs = performance.now()
      await finding.reduce({...this.#o, jobs: this.#limit.fitting, shrinkMs: share * this.#shrinkMsLeft})
      this.#shrinkMsLeft = Math.max(0, this.#shrinkMsLeft - (performance.now() - beganMs))
      this.#o.reduced(finding)
    }
    this.#finishRuns()
    this.#reducing = this.#reducing.then(reduce).catch(error => {
      this.error ??= error
    })
  }

  /** Repeats a schedule, with its seed, until a run passes or has a symptom. After a finding, that changes nothing. */
  async #decided(testCase: TestCase, first: RunResult): Promise<RunResult> {
    let last = first
    this.#checkStarted(first)
    for (let repeats = 0; repeats < REPEATS_MAX; repeats++) {
      const hasVerdict = last.report.result === 'pass' || last.symptoms.length > 0
      if (hasVerdict || this.findings.length > 0 || this.error !== undefined || this.#runner.isInterrupted) break
      const next = await this.#runner.run(untilLastStep(testCase, first.steps), first.report.seed, run =>
        this.#keeps(run),
      )
      if (next.report.interrupted) break
      this.#checkStarted(next)
      last = next
    }
    return last
  }

  /** A new timeout counts only if it is the run's only new symptom, and a second run has it too. */
  async #confirmed(testCase: TestCase, first: RunResult): Promise<RunResult> {
    const symptom = this.#newSymptom(first)
    if (symptom?.kind !== 'timeout') return first
    this.#o.suspected(symptom.text)
    const confirms = (run: RunResult): boolean => {
      const again = this.#newSymptom(run)
      return again !== undefined && (again.key === symptom.key || again.kind !== 'timeout')
    }
    const second = this.#runner.isInterrupted
      ? undefined
      : await this.#runner.run(untilLastStep(testCase, first.steps), first.report.seed, confirms)
    const symptoms = first.symptoms.filter(s => s.kind !== 'timeout')
    const isCleared = second?.report.result === 'pass' && symptoms.length === 0
    return second && (isCleared || confirms(second)) ? second : {...first, symptoms}
  }

  /** Whether a program's unsynced writes can be tracked is known only when it is started. */
  #withdrawsLossyDisks(testCase: TestCase, {report: {error}, steps}: RunResult): boolean {
    if (
      error?.code !== 'CHRONIK_NOT_APPLICABLE' ||
      steps.length > 0 ||
      !(losesPower(testCase) || testCase.cluster.testsDiskFaults)
    )
      return false
    const faults = this.#space.faults.filter(kind => !needsLossyDisks(kind, this.#space.has))
    if (faults.length === 0) return false
    const withdrawn = this.#space.faults.filter(kind => !faults.includes(kind))
    if (withdrawn.length > 0) this.#o.warn(`Continuing without ${withdrawn.join(', ')}. ${error.message}`)
    this.#space = {...this.#space, faults}
    return true
  }

  /** The first run of each finding is kept, and the first that is inconclusive. */
  #keeps(result: RunResult): boolean {
    const symptom = this.#newSymptom(result)
    if (result.symptoms.length > 0 && symptom?.kind !== 'timeout') return symptom !== undefined
    if (result.report.result === 'pass' || result.report.interrupted || this.#keptInconclusive) return false
    this.#keptInconclusive = true
    return true
  }

  #newSymptom({symptoms}: RunResult): Symptom | undefined {
    const candidates = byCause(symptoms).flatMap(leading)
    return symptoms.find(symptom => candidates.includes(symptom) && !this.#findingOf(symptom))
  }

  /** One bug often fails several checks, and not all of them in every run. */
  #findingOf({key}: Symptom): ScheduleFinding | undefined {
    return this.findings.find(finding => finding.symptoms.some(symptom => symptom.key === key))
  }

  #checkStarted({report, steps, symptoms}: RunResult): void {
    this.#falseStarts = steps.length + symptoms.length > 0 ? 0 : this.#falseStarts + 1
    if (symptoms.length > 0) return
    const {error} = report
    if (this.#falseStarts < FALSE_STARTS_MAX && error?.exitCode !== EXIT.usage) return
    if (error) throw new ChronikError(error.code, report.exitCode, error.message, {next: error.next})
    const cause = verdictsOf(report).find(v => v.result !== 'pass')?.seen
    throw new ChronikError(
      'CHRONIK_UNUSABLE',
      EXIT.unknown,
      `${FALSE_STARTS_MAX} runs ended before their first fault: ${cause}`,
    )
  }
}
