// The findings of a search. It decides which failures are new, and divides the time for shrinking among them.
import {type Failure, type FailureGroup, isSevere, workloadOf} from '../../report/failure-groups.ts'
import {candidatesIn, incidentOf, needsRepetition} from './failures.ts'
import {type Feature, meetsNeeds} from './features.ts'
import {type FailedRun, type ReduceOptions, ScheduleFinding} from './finding.ts'
import type {Runner, RunResult} from './runner.ts'
import {asExecuted} from './shrink.ts'
import type {TestCase} from './test-case.ts'

export interface FindingsOptions extends Omit<ReduceOptions, 'jobs'> {
  outDir: string
  /** A loss is shrunk completely as soon as it is found, because it matters more than further findings. */
  reducesLossFirst: boolean
  found(run: number, finding: ScheduleFinding): void
  reduced(finding: ScheduleFinding): void
}

/** A finding is frequent while more than this share of the runs have had it. */
const FREQUENT_SHARE = 0.1
/** Fewer runs seldom show what a finding needs. So if time is short, the first findings get all of it. */
const USEFUL_ATTEMPTS = 20

export class Findings {
  readonly all: ScheduleFinding[] = []
  readonly #runner: Runner
  readonly #o: FindingsOptions
  readonly #jobs: () => number
  readonly #reduced = new Set<ScheduleFinding>()
  readonly #urgent: Array<() => Promise<void>> = []
  #shrinkMsLeft: number

  constructor(runner: Runner, options: FindingsOptions, jobs: () => number) {
    this.#runner = runner
    this.#o = options
    this.#jobs = jobs
    this.#shrinkMsLeft = options.shrinkMs
  }

  /**
   * What the next run should go without. Other bugs may need the same features, so those of a finding stay while it is
   * rare, unless they are known to end a run.
   */
  triggersAfter(runs: number): Feature[][] {
    return this.all.flatMap(({needs, suspects, summary, failures: [first]}) => {
      const endsRun = workloadOf(first) === undefined && first.anomaly.harm !== 'wrong result'
      const isAvoided = summary.runs > FREQUENT_SHARE * runs || (needs !== undefined && endsRun)
      return suspects && isAvoided ? [suspects] : []
    })
  }

  /** Is there shrinking that should come before the next run? */
  get hasUrgentWork(): boolean {
    return this.#urgent.length > 0
  }

  /** The most serious group of a run's failures that no finding has. Timeouts that need a repetition come last. */
  newFailure({failures}: Pick<RunResult, 'failures'>): FailureGroup | undefined {
    const unknown = candidatesIn(failures).filter(([first]) => !this.#findingOf(first))
    return unknown.find(group => !needsRepetition(group)) ?? unknown.at(0)
  }

  /** Counts a failed run for the findings that it repeats, and adds those that are new. */
  record(number: number, testCase: TestCase, result: RunResult): void {
    const confirmed = this.newFailure(result)?.[0]
    for (const failures of candidatesIn(result.failures)) {
      const [first] = failures
      const executed = asExecuted(testCase, result.steps, incidentOf(first, result.report))
      const run = {...result, failures, testCase: executed, number}
      const known = this.#findingOf(first)
      if (known) known.countRun(run)
      else if (!needsRepetition(failures) || first === confirmed) this.#add(run)
    }
  }

  async doUrgentWork(): Promise<void> {
    for (let work = this.#urgent.shift(); work; work = this.#urgent.shift()) await work()
  }

  /** `withinMs` limits the time that is left for it. */
  async reduceAll(withinMs = Number.POSITIVE_INFINITY): Promise<void> {
    this.#shrinkMsLeft = Math.min(this.#shrinkMsLeft, withinMs)
    await this.doUrgentWork()
    for (const finding of this.all) {
      if (this.#reduced.has(finding)) continue
      const share = 1 / (this.all.length - this.#reduced.size)
      const usefulMs = (USEFUL_ATTEMPTS * finding.first.report.tookMs) / this.#jobs()
      const usefulShare = usefulMs < this.#shrinkMsLeft ? usefulMs / this.#shrinkMsLeft : 1
      await this.#reduce(finding, Math.max(usefulShare, finding.hasVariedRuns ? share / 2 : share))
      await this.#separateCauses(finding, share / 2)
    }
    for (const finding of this.all) await this.#separateCauses(finding, 1)
    for (const finding of this.all) if (!this.#reduced.has(finding)) await this.#reduce(finding, 1)
  }

  #add(run: FailedRun): void {
    const finding = new ScheduleFinding(run, this.#runner, this.#o.outDir)
    this.all.push(finding)
    this.#o.found(run.number, finding)
    if (this.#o.reducesLossFirst && isSevere(run.failures[0])) this.#urgent.push(() => this.#reduce(finding, 1))
  }

  async #reduce(finding: ScheduleFinding, share: number): Promise<void> {
    this.#reduced.add(finding)
    await this.#spend(share, options => finding.reduce(options))
    this.#o.reduced(finding)
  }

  /** A run that has the failure without the finding's needs may have another cause. Its own needs show that. */
  async #separateCauses(finding: ScheduleFinding, share: number): Promise<void> {
    const {key} = finding.failures[0]
    const known = this.all.flatMap(({needs, failures}) => (needs && failures[0].key === key ? [needs] : []))
    const run = finding.takeUnexplainedRun(known)
    if (!run || this.#shrinkMsLeft === 0) return
    const other = new ScheduleFinding(run, this.#runner)
    await this.#spend(share, options => other.isolate(options))
    const {needs} = other
    if (!needs || known.some(some => meetsNeeds(some, needs) || meetsNeeds(needs, some))) return
    finding.uncountRun()
    other.writeTo(this.#o.outDir)
    this.all.push(other)
    this.#o.found(run.number, other)
  }

  /** `share`: of the time that is left for shrinking. */
  async #spend(share: number, work: (options: ReduceOptions) => Promise<void>): Promise<void> {
    const beganMs = performance.now()
    await work({...this.#o, jobs: this.#jobs(), shrinkMs: share * this.#shrinkMsLeft})
    this.#shrinkMsLeft = Math.max(0, this.#shrinkMsLeft - (performance.now() - beganMs))
  }

  /** One bug often fails several checks, and not all of them in every run. */
  #findingOf({key}: Failure): ScheduleFinding | undefined {
    return this.all.find(finding => finding.failures.some(failure => failure.key === key))
  }
}
