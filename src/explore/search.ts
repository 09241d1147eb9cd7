import {ChronikError, EXIT, type ExitCode} from '../base/errors.ts'
import {SeededRandom} from '../base/random.ts'
import type {Shard} from '../verify/batch/schedule.ts'
import {verdictsOf} from '../verify/report/report.ts'
import {Corpus} from './corpus.ts'
import {Coverage} from './coverage.ts'
import {Finding, type ReduceOptions} from './finding.ts'
import {drawTestCase} from './generate.ts'
import type {Runner, RunResult} from './runner.ts'
import {asExecuted} from './shrink.ts'
import type {SearchSpace} from './space.ts'
import type {Symptom} from './symptoms.ts'

export interface SearchOptions extends ReduceOptions {
  space: SearchSpace
  seed: string
  /** No run starts after this time, or after this many runs. */
  forMs: number
  runsMax: number
  jobs: number
  shard: Shard
  failFast: boolean
  guided: boolean
  outDir: string
  found(run: number, finding: Finding): void
  reduced(finding: Finding): void
}

/** After this many runs in a row that did not get to their first step, the cause is not chance. */
const FALSE_STARTS_MAX = 3

/** Runs random test cases, groups their failures into findings, and reduces each new finding. */
export class Search {
  readonly coverage = new Coverage()
  readonly findings: Finding[] = []
  /** Why the search could not continue. */
  error: unknown
  readonly #runner: Runner
  readonly #o: SearchOptions
  readonly #corpus = new Corpus()
  #started = 0
  #falseStarts = 0
  #keptInconclusive = false

  constructor(runner: Runner, options: SearchOptions) {
    this.#runner = runner
    this.#o = options
  }

  async run(): Promise<void> {
    const {failFast, forMs, jobs, runsMax, shard} = this.#o
    const untilMs = performance.now() + forMs
    const isOver = (): boolean =>
      this.#runner.isInterrupted ||
      this.error !== undefined ||
      performance.now() >= untilMs ||
      this.#started >= runsMax ||
      (failFast && this.findings.length > 0)
    const job = async (): Promise<void> => {
      try {
        while (!isOver()) await this.#runOne(shard.index + shard.count * this.#started++)
      } catch (error) {
        this.error ??= error
      }
    }
    await Promise.all(Array.from({length: jobs}, job))
  }

  /** Without a finding, it passes only if most runs reached a verdict. */
  get exitCode(): ExitCode {
    const {inconclusive, passed} = this.coverage.runs
    if (this.findings.length > 0) return EXIT.failed
    if (this.#runner.isInterrupted) return EXIT.interrupted
    return passed > inconclusive ? EXIT.ok : EXIT.unknown
  }

  async #runOne(number: number): Promise<void> {
    const o = this.#o
    const random = new SeededRandom(`${o.seed} run ${number}`)
    const seed = random.u32().toString(16)
    const fresh = drawTestCase(o.space, random)
    const testCase = o.guided ? this.#corpus.guide(fresh, random) : fresh
    const first = await this.#runner.run(testCase, seed, result => this.#keeps(result))
    if (first.report.interrupted) return
    const executed = asExecuted(testCase, first.steps)
    let result: RunResult | undefined = first.symptoms.length > 0 ? first : undefined
    const [symptom] = first.symptoms
    if (symptom?.isTimeout && !this.#findingOf(symptom)) {
      const confirms = ({symptoms: [again]}: RunResult): boolean =>
        again !== undefined && (again.key === symptom.key || !again.isTimeout)
      const keep = (second: RunResult): boolean => confirms(second) && !this.#findingOf(second.symptoms[0])
      const second = this.#runner.isInterrupted ? undefined : await this.#runner.run(executed, seed, keep)
      result = second && confirms(second) ? second : undefined
    }
    for (const [at, incident] of executed.incidents.entries())
      this.#corpus.add(
        incident,
        first.states.filter(s => s.incident === at && !this.coverage.states.has(s.state)).length,
      )
    this.coverage.add(testCase, first, result !== undefined)
    if (!result) return this.#checkStarted(first)
    const known = this.#findingOf(result.symptoms[0])
    if (known) return void known.runs++
    const finding = new Finding(executed, result, this.#runner, o.outDir)
    this.findings.push(finding)
    o.found(number, finding)
    await finding.reduce(o)
    o.reduced(finding)
  }

  /** The first run of each finding is kept, and the first that is inconclusive. */
  #keeps({report, symptoms: [symptom]}: RunResult): boolean {
    if (symptom && (!symptom.isTimeout || this.#findingOf(symptom))) return !this.#findingOf(symptom)
    if (report.result === 'pass' || report.interrupted || this.#keptInconclusive) return false
    this.#keptInconclusive = true
    return true
  }

  /** One bug often fails several checks, and not all of them in every run. */
  #findingOf({key}: Symptom): Finding | undefined {
    return this.findings.find(finding => finding.symptoms.some(symptom => symptom.key === key))
  }

  #checkStarted({report, steps}: RunResult): void {
    this.#falseStarts = steps.length > 0 ? 0 : this.#falseStarts + 1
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
