// `verify all --for`: does the required work, fills the rest of the time, and sums up what that has reached.
import {EventEmitter, once} from 'node:events'
import {join} from 'node:path'
import {lacksOfEngine, lacksOfSize, unmetNeed} from '../../base/contracts/capabilities.ts'
import {hasShortTimeouts, RAPID_FAULTS_NEED} from '../../base/contracts/rapid-faults.ts'
import type {OpenItem} from '../../base/contracts/work.ts'
import {SeededRandom} from '../../base/random.ts'
import {formatDuration, parseDuration} from '../../base/units.ts'
import {contractOf} from '../../engines/index.ts'
import {runName} from '../../lab/request.ts'
import type {HostLine} from '../../lab/run-events.ts'
import {writeSummary} from '../../report/json.ts'
import type {Report, SummaryReport} from '../../report/report.ts'
import {RapidRuns, rapidJobsOf} from '../../run/batch/rapid-runs.ts'
import {reachOf, whyNoPowerLossIn} from '../../run/batch/reach.ts'
import {isCutShort, RequiredSuites} from '../../run/batch/required-suites.ts'
import type {FinishedRun} from '../../run/batch/summary.ts'
import {runTimed} from '../../run/batch/timed.ts'
import type {ResolvedRun} from '../../run/resolved-run.ts'
import {makeRunDir} from '../../run/runs.ts'
import {RAFT, scratchSize} from '../../run/suites.ts'
import type {VerifyFlags} from './flags.ts'
import type {PlannedRun} from './plan.ts'

/**
 * A step may exceed the time limit by this share of the limit. After that, its suite is stopped. The crash search ends
 * by itself.
 */
const OVERTIME_SHARE = 0.2
/** A brief form is required, so it may plan to use this share of overtime. */
const BRIEF_OVERTIME_SHARE = 0.1

/**
 * An optional run may be cut short. Its warnings count only in the summary, so that a warning does not cause the run to
 * be repeated.
 */
const OPTIONAL = {allowPartial: true, strict: undefined}

export interface TimedCommand {
  planned: readonly PlannedRun[]
  applicable: readonly PlannedRun[]
  flags: VerifyFlags
  isInterrupted(): boolean
  note(text: string): void
  /** Runs one suite and prints it. `stop` ends it early. */
  run(
    run: PlannedRun & Partial<ResolvedRun>,
    options: {beside: boolean; isSilent?: boolean; stop: AbortSignal; onEvent?(line: HostLine): void},
  ): Promise<FinishedRun>
}

export function verifyWithin(command: TimedCommand): Promise<{dir: string; summary: SummaryReport}> {
  return new TimedVerification(command).run()
}

class TimedVerification {
  readonly #command: TimedCommand
  readonly #beganWallMs = Date.now()
  readonly #top: string | undefined
  readonly #width: number
  readonly #search: PlannedRun | undefined
  readonly #brief: PlannedRun[]
  readonly #whole: PlannedRun[]
  /** The suite of the rapid faults, and their runs. Undefined if they do not apply. */
  readonly #rapid: {suite: PlannedRun; runs: RapidRuns} | undefined
  readonly #endsAtMs: number
  readonly #required: RequiredSuites<PlannedRun>
  readonly #failure = new AbortController()
  readonly #overtime = new AbortController()
  readonly #untraceable = new AbortController()
  readonly #events = new EventEmitter()
  readonly #started: PlannedRun[] = []
  readonly #running = new Set<PlannedRun>()
  /** What the search has left open so far. Undefined before its first list, and once it has ended. */
  #openInSearch: OpenItem[] | undefined
  #whyNoPowerLoss: string | undefined
  #requiredDoneMs: number | undefined

  constructor(command: TimedCommand) {
    const {applicable, flags, isInterrupted} = command
    this.#command = command
    this.#top = flags.out === undefined ? undefined : makeRunDir('all', {out: flags.out, atWallMs: this.#beganWallMs})
    this.#width = Math.min(2, flags.jobs ?? 2)
    this.#search = applicable.find(({lab}) => lab.isCrashSearch)
    const suites = applicable.filter(one => one !== this.#search)
    this.#brief = suites.flatMap(one => (one.lab.hasBriefForm ? {...one, options: {...one.options, brief: true}} : []))
    this.#whole = suites.map(one => ({...one, options: {...one.options, ...OPTIONAL}}))
    this.#endsAtMs = this.#beganWallMs + parseDuration(flags.for ?? '')
    const raft = suites.find(({lab}) => lab.typed === RAFT)
    const takesRapid = raft !== undefined && !unmetNeed(lacksOfEngine(contractOf(raft)), RAPID_FAULTS_NEED)
    this.#rapid = takesRapid ? {suite: raft, runs: this.#rapidRuns(raft)} : undefined
    this.#required = new RequiredSuites(this.#requiredRuns, {
      allowsPartial: flags['allow-partial'],
      isStrict: flags.strict,
      isInterrupted,
      isEndedByFailure: () => this.#failure.signal.aborted,
    })
    if (this.#rapid) this.#required.setWork(this.#rapid.suite, this.#rapid.runs.work)
  }

  async run(): Promise<{dir: string; summary: SummaryReport}> {
    const forMs = this.#endsAtMs - this.#beganWallMs
    const timer = setTimeout(() => this.#overtime.abort(), Math.min(2 ** 31 - 1, (1 + OVERTIME_SHARE) * forMs))
    await runTimed(
      {search: this.#search, brief: this.#brief, whole: this.#whole, rapid: this.#rapid?.runs},
      {
        endsAtMs: this.#endsAtMs,
        width: this.#width,
        now: Date.now,
        isStopped: () => this.#isStopped,
        applies: one => this.#applies(one),
        searched: () => this.#searched(),
        run: async (one, untilMs) => {
          const report = await this.#runOne(one, untilMs + (one.options.brief ? BRIEF_OVERTIME_SHARE * forMs : 0))
          return {isCutShort: isCutShort(report) && report.result !== 'fail'}
        },
      },
    ).finally(() => clearTimeout(timer))
    const dir = this.#top ?? makeRunDir('all', {atWallMs: Date.now()})
    const summary = {...this.#required.summary(dir), requiredDoneMs: this.#requiredDoneMs, reach: this.#reach()}
    this.#addRegression(summary)
    writeSummary(dir, summary)
    return {dir, summary}
  }

  #rapidRuns(raft: PlannedRun): RapidRuns {
    const {flags, run} = this.#command
    // Without this, `--seed` would give every cluster the same faults.
    const seeds = flags.seed === undefined ? undefined : new SeededRandom(`${flags.seed} rapid`)
    const planned = (leaderChanges: number, seed: string | undefined): PlannedRun => ({
      ...raft,
      options: {...raft.options, ...OPTIONAL, leaderChanges, seed},
    })
    const stop = AbortSignal.any([this.#failure.signal, this.#overtime.signal])
    const runs: RapidRuns = new RapidRuns({
      jobs: flags.jobs ? {min: 1, max: flags.jobs} : rapidJobsOf(contractOf(raft)),
      hasShortTimeouts: hasShortTimeouts(contractOf(raft).rules.leaderWithinMs),
      mayStart: () => !this.#isStopped && Date.now() < this.#endsAtMs,
      run: leaderChanges => this.#runOne(planned(leaderChanges, seeds?.u32().toString(16)), this.#endsAtMs),
      repeat: async (leaderChanges, seed) => {
        const repeated = {...planned(leaderChanges, seed), endsAtWallMs: this.#endsAtMs}
        return (await run(repeated, {beside: true, isSilent: true, stop})).report
      },
      changed: () => {
        this.#required.setWork(raft, runs.work)
        this.#noteRequiredWork()
      },
    })
    return runs
  }

  /** Adds to each failure of a rapid run the command that repeats the run, and the result of the repetitions. */
  #addRegression({failures = []}: SummaryReport): void {
    const regression = this.#rapid?.runs.regression
    if (!regression) return
    const {again, failed, of, total} = regression
    for (const failure of failures.filter(({runs}) => runs.includes(runName(of))))
      Object.assign(failure, {again, repeats: {failed, total}})
  }

  get #requiredRuns(): PlannedRun[] {
    return this.#search ? [this.#search, ...this.#brief] : this.#brief
  }

  get #isStopped(): boolean {
    return this.#command.isInterrupted() || this.#failure.signal.aborted
  }

  #applies({lab: {requires = [], cluster}}: PlannedRun): boolean {
    const needsPowerLoss = requires.includes('power-loss') || (cluster?.disk && !cluster.powerLossOptional)
    return !needsPowerLoss || this.#whyNoPowerLoss === undefined
  }

  /** Waits until the search has no item left that more time could close. */
  async #searched(): Promise<void> {
    while (this.#openInSearch?.some(item => item.reason === 'out of time' || item.isEssential) ?? true)
      await once(this.#events, 'search')
  }

  async #runOne(one: PlannedRun, endsAtWallMs: number): Promise<Report> {
    const {flags, run} = this.#command
    const isSearch = one === this.#search
    const out = this.#top && join(this.#top, 'runs', `${this.#started.length + 1}-${one.lab.name}`)
    this.#started.push(one)
    this.#running.add(one)
    const jobs = isSearch && flags.jobs ? Math.max(1, flags.jobs - 1) : undefined
    const stop = AbortSignal.any([this.#failure.signal, (isSearch ? this.#untraceable : this.#overtime).signal])
    const onEvent = (line: HostLine): void => {
      if (!isSearch || line.say !== 'search') return
      this.#openInSearch = line.coverage.work.filter(item => item.result === 'open')
      this.#noteRequiredWork()
      this.#events.emit('search')
    }
    const {dir, report} = await run(
      {...one, jobs, endsAtWallMs, whyNoPowerLoss: this.#whyNoPowerLoss, out},
      {beside: this.#width > 1, stop, onEvent},
    )
    this.#running.delete(one)
    this.#required.ended(one, {dir, report})
    if (isSearch) this.#openInSearch = undefined
    if (report.result === 'fail' && flags['fail-fast']) this.#failure.abort()
    this.#whyNoPowerLoss ??= whyNoPowerLossIn(report)
    if (this.#whyNoPowerLoss && !this.#openInSearch) this.#untraceable.abort()
    for (const other of this.#requiredRuns)
      if (this.#whyNoPowerLoss && !this.#applies(other) && !this.#running.has(other))
        this.#required.ruleOut(other, this.#whyNoPowerLoss)
    this.#noteRequiredWork()
    return report
  }

  /** A later trace of the search may add required work. */
  #noteRequiredWork(): void {
    const isDone = (one: PlannedRun): boolean =>
      this.#required.isDone(one) || (one === this.#search && this.#openInSearch?.length === 0)
    const required = this.#rapid ? [...this.#requiredRuns, this.#rapid.suite] : this.#requiredRuns
    if (!required.every(isDone)) this.#requiredDoneMs = undefined
    else if (this.#requiredDoneMs === undefined) {
      this.#requiredDoneMs = Date.now() - this.#beganWallMs
      const took = formatDuration(this.#requiredDoneMs)
      if (!this.#isStopped) this.#command.note(`The required work is complete after ${took}. The rest is optional.`)
    }
  }

  #reach(): SummaryReport['reach'] {
    const {planned, applicable} = this.#command
    const contract = contractOf(planned[0])
    const {nodes, controllers} = scratchSize({}, contract, planned[0].options)
    const lacks = {...lacksOfEngine(contract), ...lacksOfSize(nodes, controllers)}
    if (this.#whyNoPowerLoss) lacks['power-loss'] = this.#whyNoPowerLoss
    const notStarted = [...this.#requiredRuns, ...this.#whole].filter(one => !this.#started.includes(one))
    const ruledOut = [
      ...planned.filter(one => !applicable.includes(one)),
      ...notStarted.filter(one => !this.#applies(one)),
    ]
    return reachOf({
      reports: this.#required.runs.map(({report}) => report),
      late: notStarted.flatMap(one => (this.#applies(one) ? {suite: one.lab.typed, request: one.options} : [])),
      ruledOut: ruledOut.map(one => ({
        suite: one.lab.name,
        unmet: unmetNeed(lacks, notStarted.includes(one) ? ['power-loss'] : one.lab.requires),
      })),
      isStopped: this.#isStopped,
      hasEngineFile: planned[0].engineOptions?.file !== undefined,
      lacks,
      rapidRows: noTime => this.#rapid?.runs.rows(noTime) ?? [],
    })
  }
}
