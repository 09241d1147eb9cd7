import type {Claim, ClaimId} from '../../base/contracts/claims.ts'
import type {Limit} from '../../base/contracts/limits.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import type {WorkloadName} from '../../base/contracts/workload-names.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {distinct} from '../../base/lists.ts'
import {oneLine} from '../../base/one-line.ts'
import {count} from '../../base/plural.ts'
import {chance, type Random, SeededRandom} from '../../base/random.ts'
import {mayBeSlowness} from '../../checks/timeouts.ts'
import {incidentStepId} from '../../lab/schedule/model.ts'
import {openClaims, waivedClaims} from '../../report/claim-table.ts'
import {clockAdvice} from '../../report/clock-words.ts'
import {distinctLimits} from '../../report/limits.ts'
import {type Report, verdictsOf} from '../../report/report.ts'
import {type Concluded, concluded} from '../../report/run-work.ts'
import {WORD} from '../../report/text.ts'
import {ADJUST_EVERY_MS, JobLimit, type Jobs, loadMeter} from '../batch/job-limit.ts'
import type {Shard} from '../batch/schedule.ts'
import {hasPassedChecks, SearchClaims} from './claims.ts'
import {Coverage} from './coverage.ts'
import {describeFailure, needsRepetition} from './failures.ts'
import {isPowerLoss, needsLossyDisks} from './fault-kinds.ts'
import type {Feature} from './features.ts'
import type {ScheduleFinding} from './finding.ts'
import {Findings, type FindingsOptions} from './findings.ts'
import {drawRapidTestCase, drawSize, drawTestCase, leaderChangesTestCase} from './generate.ts'
import {withoutTriggers} from './known-triggers.ts'
import {RareFaults} from './rare-faults.ts'
import {type RunKind, RunKinds} from './run-kinds.ts'
import type {Runner, RunResult} from './runner.ts'
import {enabledFaults, RAPID, type SearchSpace} from './space.ts'
import {losesPower, type TestCase, untilLastStep} from './test-case.ts'
import {drawWorkloads, isSaturated, withRate, withWorkloads} from './workloads.ts'

export interface SearchOptions extends FindingsOptions {
  jobs: Jobs
  space: SearchSpace
  /** Each run has at least one of these. Default: any that the engine supports, or none. */
  workloads?: readonly WorkloadName[]
  seed: string
  /** The first runs have only rapid faults, until they have changed the leader so often or one has not passed. */
  leaderChangesMin?: number
  runsMax: number
  shard: Shard
  failFast: boolean
  waived?: readonly ClaimId[]
  allowsPartial?: boolean
  isStrict?: boolean
  /** A further run has yet to confirm this failure. */
  suspected(text: string): void
  warn(text: string): void
}

/** After this many runs in a row that did not get to their first step, the cause is not chance. */
const FALSE_STARTS_MAX = 3
/** How often a schedule is repeated while its runs give no verdict. */
const REPEATS_MAX = 2
const CHANGES_OF_SLOW_RUN = 20
/** Rapid faults mostly wait for elections, and a cluster that serves further workloads cannot skip that time. */
const RAPID_WITH_WORKLOADS_SHARE = 0.4

/** Runs random test cases, groups their failures into findings, and reduces each new finding. */
export class Search {
  readonly coverage = new Coverage()
  /** Why the search could not continue. */
  error: unknown
  /** The number of runs with an accepted finding. */
  accepted = 0
  readonly #runner: Runner
  readonly #o: SearchOptions
  readonly #findings: Findings
  readonly #limit: JobLimit
  /** The runs of the search that are in progress, and what ends each after its current incident. */
  readonly #running = new Set<AbortController>()
  #space: SearchSpace
  readonly #kinds = new RunKinds()
  readonly #rareFaults = new RareFaults()
  /** What the runs have shown as WARNING about the settings. */
  readonly #warnings = new Set<string>()
  #limits: Limit[] | undefined
  readonly #claims: SearchClaims
  /** Of the runs for `leaderChangesMin`: what those in progress add, and whether all have passed. */
  #plannedChanges = 0
  #changesPass = true
  #falseStarts = 0
  /** By the number of nodes: why a cluster of that size did not get to its first fault. */
  readonly #unstartedSizes = new Map<number, string | undefined>()
  #keptInconclusive = false

  constructor(runner: Runner, options: SearchOptions) {
    this.#runner = runner
    this.#o = options
    this.#space = options.space
    this.#claims = new SearchClaims(options.waived)
    if (options.space.whyNoPowerLoss) this.#claims.obstruct('power-loss', options.space.whyNoPowerLoss)
    this.#limit = new JobLimit(options.jobs)
    this.#findings = new Findings(runner, options, () => this.#limit.fitting)
  }

  /** Starts no incident after `forMs`, and then shrinks the findings. */
  async run(forMs: number): Promise<void> {
    const untilMs = performance.now() + forMs
    await this.search(() => performance.now() >= untilMs)
    await this.reduce()
  }

  /** Shrinks the findings, one after another, with all jobs. */
  async reduce(withinMs?: number): Promise<void> {
    await this.#findings.reduceAll(withinMs).catch(error => {
      this.error ??= error
    })
  }

  get findings(): readonly ScheduleFinding[] {
    return this.#findings.all
  }

  /** Are runs for `leaderChangesMin` in progress, or still to come? */
  get needsLeaderChanges(): boolean {
    return this.#lacksLeaderChanges(0)
  }

  get space(): SearchSpace {
    return this.#space
  }

  get warnings(): string[] {
    return [...this.#warnings]
  }

  /** The claims that are open or waived. */
  get claims(): Claim[] {
    return this.#claims.untested
  }

  /** What the runs have not tested. */
  get limits(): Limit[] | undefined {
    return distinctLimits([...(this.#limits ?? []), ...waivedClaims(this.#claims.untested)])
  }

  /** `--for` and `--runs` both limit the search. A finding exits 1 even after Ctrl-C, which often ends a search. */
  get conclusion(): Concluded {
    return concluded(this.work, {
      hasTimeLimit: true,
      allowsPartial: this.#o.allowsPartial,
      isStrict: this.#o.isStrict,
      hasWarning: this.#warnings.size > 0,
      interrupted: this.#runner.isInterrupted && this.findings.length === 0,
      error: this.error === undefined ? undefined : {exitCode: EXIT.unknown},
    })
  }

  /** Each schedule that has started, as many as `--runs` asks for, each size that was drawn, and each type of fault. */
  get work(): WorkItem[] {
    const {runs, sizes} = this.coverage
    const {runsMax} = this.#o
    const notStarted = Number.isFinite(runsMax) ? runsMax - this.#kinds.started : 0
    const late = this.findings.length > 0 ? 'after a failure' : 'out of time'
    const schedules: WorkItem[] = [
      {kind: 'run', name: 'passed', result: 'pass', count: runs.passed},
      {kind: 'run', name: 'failed', result: 'fail', count: runs.failed},
      {kind: 'run', name: 'inconclusive', result: 'open', reason: 'no verdict', count: runs.inconclusive},
      {kind: 'run', name: 'not started', result: 'open', reason: late, count: notStarted},
    ]
    const unstarted = [...this.#unstartedSizes].filter(([nodes]) => !sizes.has(nodes))
    const notReached = {result: 'open', reason: 'not reached'} as const
    return [
      ...schedules.filter(({count}) => count !== 0),
      ...unstarted.map(
        ([nodes, detail]): WorkItem => ({kind: 'run', name: count(nodes, 'node'), ...notReached, detail}),
      ),
      ...this.missingFaults.map((name): WorkItem => ({kind: 'fault', name, ...notReached})),
      ...openClaims(this.#claims.untested),
    ]
  }

  /** The types of fault that have not taken effect in any run. */
  get missingFaults(): string[] {
    return enabledFaults(this.#space).filter(name => !this.coverage.faults[name])
  }

  /** Starts runs until `hasEnded`. A further call goes on with the next runs of the seed. */
  async search(hasEnded: () => boolean): Promise<void> {
    const {failFast, jobs, runsMax} = this.#o
    const isOver = (): boolean =>
      this.#runner.isInterrupted || this.error !== undefined || hasEnded() || (failFast && this.findings.length > 0)
    const hasRoom = (): boolean => this.#running.size < this.#limit.current && this.#kinds.started < runsMax
    const load = loadMeter()
    let wake = (): void => undefined
    const timer = setInterval(() => {
      if (jobs.min < jobs.max) this.#limit.adjust(this.#running.size, load())
      wake()
    }, ADJUST_EVERY_MS)
    for (;;) {
      if (this.#running.size === 0 && !isOver())
        await this.#findings.doUrgentWork().catch(error => {
          this.error ??= error
        })
      if (isOver() || this.#findings.hasUrgentWork) this.#finishRuns()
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
    const run = (kind: RunKind, earlier: number): Promise<unknown> => {
      const number = index + count * earlier
      const random = new SeededRandom(`${this.#o.seed} ${kind === 'rapid' ? RAPID : 'run'} ${number}`)
      const seed = random.u32().toString(16)
      const draw = (): TestCase => this.#draw(kind, number, random)
      const testCase = kind === 'rapid' ? draw() : this.#rareFaults.draw(this.#space.faults, draw)
      return this.#runOne(testCase, seed, finish.signal)
    }
    const running = this.#lacksLeaderChanges(this.#plannedChanges)
      ? this.#kinds.count('rapid', earlier => this.#runForLeaderChanges(earlier, finish.signal))
      : this.#kinds.next(this.#space, run)
    await running.catch(error => {
      this.error ??= error
    })
    this.#running.delete(finish)
  }

  #lacksLeaderChanges(planned: number): boolean {
    const {leaderChangesMin = 0} = this.#o
    return this.#space.hasRapidRuns && this.#changesPass && this.coverage.rapidWork + planned < leaderChangesMin
  }

  /** Clusters with long timeouts mostly wait, so several share the work. Others need a whole CPU each. */
  async #runForLeaderChanges(earlier: number, finish: AbortSignal): Promise<void> {
    const {leaderChangesMin = 0} = this.#o
    const changes = this.#space.isSlow ? CHANGES_OF_SLOW_RUN : leaderChangesMin
    const seed = new SeededRandom(`${this.#o.seed} leader changes ${earlier}`).u32().toString(16)
    this.#plannedChanges += changes
    const hasPassed = await this.#runOne(leaderChangesTestCase(this.#space, changes), seed, finish)
    this.#plannedChanges -= changes
    this.#changesPass &&= hasPassed
  }

  #draw(kind: RunKind, number: number, random: Random): TestCase {
    const {workloads: requested} = this.#o
    // The first run shows whether the program starts at all.
    const space = number <= 1 ? this.#space : drawSize(this.#space, kind === 'rapid', random)
    const faults =
      kind === 'rapid' ? drawRapidTestCase(space, random) : withRate(drawTestCase(space, random), space, random)
    // Rapid faults use a store through its `kv` workload.
    const own: WorkloadName[] = kind === 'rapid' && space.has('kv') ? ['kv'] : []
    const hasRoom = kind === 'rapid' ? chance(random, RAPID_WITH_WORKLOADS_SHARE) : !isSaturated(faults)
    const hasOthers = hasRoom || requested !== undefined
    const workloads = distinct([...own, ...(hasOthers ? drawWorkloads(space, random, requested) : [])])
    const drawn = withWorkloads(faults, workloads, space, random)
    const fixed = [...own, ...(requested?.length === 1 ? requested : [])].map((name): Feature => `workload ${name}`)
    return withoutTriggers(drawn, this.#findings.triggersAfter(this.coverage.runs.total), fixed, random)
  }

  /** Returns whether it has passed. */
  async #runOne(testCase: TestCase, seed: string, finish: AbortSignal): Promise<boolean> {
    const first = await this.#runner.run(testCase, seed, {keep: result => this.#keeps(result), finish})
    const ofSettings = (first.report.cluster?.warnings ?? []).map(warning => `${WORD.warning}  ${warning}`)
    for (const warning of ofSettings.concat(clockAdvice(first.report) ?? [])) {
      if (!this.#warnings.has(warning)) this.#o.warn(oneLine(warning))
      this.#warnings.add(warning)
    }
    // The step of one schedule may miss its moment. The counts of the triggers show what all of them have hit.
    const limits = (first.report.limits ?? []).filter(({id}) => id !== 'missed-moment')
    this.#limits = distinctLimits([...(this.#limits ?? []), ...limits])
    const isLeftOpen = first.report.interrupted && first.failures.length === 0
    if (isLeftOpen || this.#withdrawsLossyDisks(testCase, first) || this.#withdrawsSize(testCase, first)) return false
    const result = await this.#confirmed(testCase, await this.#decided(testCase, first))
    this.coverage.add(testCase, first, result)
    this.#claims.add(result.report)
    if (verdictsOf(result.report).some(({accepted}) => accepted)) this.accepted++
    this.#findings.record(this.coverage.runs.total, testCase, result)
    return hasPassedChecks(result.report)
  }

  /** Repeats a schedule, with its seed, until a run passes or has a failure. After a finding, that changes nothing. */
  async #decided(testCase: TestCase, first: RunResult): Promise<RunResult> {
    let last = first
    this.#checkStarted(first)
    for (let repeats = 0; repeats < REPEATS_MAX; repeats++) {
      const hasVerdict = this.#claims.isSettled(last.report) || last.failures.length > 0
      if (hasVerdict || this.findings.length > 0 || this.error !== undefined || this.#runner.isInterrupted) break
      const next = await this.#runner.run(untilLastStep(testCase, first.steps), first.report.seed, {
        keep: run => this.#keeps(run),
      })
      if (next.report.interrupted) break
      this.#checkStarted(next)
      last = next
    }
    return last
  }

  /** A new timeout counts only if it is the run's only new failure, and a second run in real time has it too. */
  async #confirmed(testCase: TestCase, first: RunResult): Promise<RunResult> {
    const suspect = this.#findings.newFailure(first)
    if (!suspect || !needsRepetition(suspect)) return first
    this.#o.suspected(describeFailure(suspect[0]))
    const confirms = (run: RunResult): boolean => {
      const again = this.#findings.newFailure(run)
      return again !== undefined && (again[0].key === suspect[0].key || !needsRepetition(again))
    }
    const second = this.#runner.isInterrupted
      ? undefined
      : await this.#runner.run(untilLastStep(testCase, first.steps), first.report.seed, {
          keep: confirms,
          inRealTime: true,
        })
    const failures = first.failures.filter(({anomaly}) => !mayBeSlowness(anomaly))
    const isCleared = second !== undefined && hasPassedChecks(second.report) && failures.length === 0
    return second && (isCleared || confirms(second)) ? second : {...first, failures}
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
    if (this.#space.fsyncs && withdrawn.some(isPowerLoss)) this.#claims.obstruct('power-loss', error.message)
    const otherSizes = this.#space.otherSizes.map(other => ({
      ...other,
      faults: other.faults.filter(kind => !needsLossyDisks(kind, other.has)),
    }))
    this.#space = {...this.#space, faults, otherSizes}
    return true
  }

  /** A size that fails to start twice is not drawn again, and stays open. */
  #withdrawsSize({cluster: {nodes}}: TestCase, {report, steps}: RunResult): boolean {
    const hasBegun = steps.length > 0 || report.steps.some(({id}) => id === incidentStepId(0))
    if (nodes === undefined || hasBegun || report.result !== 'unknown' || this.coverage.sizes.has(nodes)) return false
    const isFirst = !this.#unstartedSizes.has(nodes)
    this.#unstartedSizes.set(nodes, whyNotStarted(report))
    if (isFirst) return true
    const otherSizes = this.#space.otherSizes.filter(({drawnNodes}) => drawnNodes !== nodes)
    if (otherSizes.length < this.#space.otherSizes.length)
      this.#o.warn(
        `Continuing without clusters of ${count(nodes, 'node')}. If the program cannot have that size, set \`minNodes\` or \`maxNodes\` in its engine file, or pass -n. ${whyNotStarted(report)}`,
      )
    this.#space = {...this.#space, otherSizes}
    return true
  }

  /** The first run of each finding is kept, and the first that is inconclusive. */
  #keeps(result: RunResult): boolean {
    const group = this.#findings.newFailure(result)
    if (result.failures.length > 0 && !(group && needsRepetition(group))) return group !== undefined
    if (result.report.result === 'pass' || result.report.interrupted || this.#keptInconclusive) return false
    this.#keptInconclusive = true
    return true
  }

  #checkStarted({report, steps, failures}: RunResult): void {
    this.#falseStarts = steps.length + failures.length > 0 ? 0 : this.#falseStarts + 1
    if (failures.length > 0) return
    const {error} = report
    if (this.#falseStarts < FALSE_STARTS_MAX && error?.exitCode !== EXIT.usage) return
    if (error) throw new ChronikError(error.code, report.exitCode, error.message, {next: error.next})
    throw new ChronikError(
      'CHRONIK_UNUSABLE',
      EXIT.unknown,
      `${FALSE_STARTS_MAX} runs ended before their first fault: ${whyNotStarted(report)}`,
    )
  }
}

function whyNotStarted(report: Report): string | undefined {
  return report.error?.message ?? verdictsOf(report).find(v => v.result !== 'pass')?.seen
}
