// `verify all --for`: does the required work, fills the rest of the time, and sums up what that has reached.
import {EventEmitter, once} from 'node:events'
import {join} from 'node:path'
import {formatDuration, parseDuration} from '../../base/units.ts'
import {lacksOfEngine, lacksOfSize, unmetNeed} from '../../contracts/capabilities.ts'
import type {OpenItem} from '../../contracts/work.ts'
import {contractOf} from '../../engines/index.ts'
import {writeSummary} from '../../report/json.ts'
import type {SummaryReport} from '../../report/report.ts'
import type {HostLine} from '../../report/run-events.ts'
import {reachOf, whyNoPowerLossIn} from '../../runner/batch/reach.ts'
import {isCutShort, RequiredSuites} from '../../runner/batch/required-suites.ts'
import type {FinishedRun} from '../../runner/batch/summary.ts'
import {runTimed} from '../../runner/batch/timed.ts'
import type {ResolvedRun} from '../../runner/resolved-run.ts'
import {makeRunDir} from '../../runner/runs.ts'
import {CRASH_POINTS, scratchSize} from '../../runner/suites.ts'
import type {VerifyFlags} from './flags.ts'
import type {PlannedRun} from './plan.ts'

/** A step may exceed the time by this share of it, and its suite is then stopped. The search ends by itself. */
const OVERTIME_SHARE = 0.2
/** A brief form is required, so it may plan to use this share of overtime. */
const BRIEF_OVERTIME_SHARE = 0.1

export interface TimedCommand {
  planned: readonly PlannedRun[]
  applicable: readonly PlannedRun[]
  flags: VerifyFlags
  isInterrupted(): boolean
  note(text: string): void
  /** Runs one suite and prints it. `stop` ends it early. */
  run(
    run: PlannedRun & Partial<ResolvedRun>,
    options: {beside: boolean; stop: AbortSignal; onEvent(line: HostLine): void},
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
    this.#search = applicable.find(({lab}) => lab.typed === CRASH_POINTS)
    const suites = applicable.filter(one => one !== this.#search)
    this.#brief = suites.flatMap(one => (one.lab.hasBriefForm ? {...one, options: {...one.options, brief: true}} : []))
    this.#whole = suites.map(one => ({...one, options: {...one.options, strict: undefined}}))
    this.#required = new RequiredSuites(this.#requiredRuns, {
      isStrict: flags.strict,
      isInterrupted,
      isEndedByFailure: () => this.#failure.signal.aborted,
    })
  }

  async run(): Promise<{dir: string; summary: SummaryReport}> {
    const forMs = parseDuration(this.#command.flags.for ?? '')
    const timer = setTimeout(() => this.#overtime.abort(), Math.min(2 ** 31 - 1, (1 + OVERTIME_SHARE) * forMs))
    await runTimed(
      {search: this.#search, brief: this.#brief, whole: this.#whole},
      {
        endsAtMs: this.#beganWallMs + forMs,
        width: this.#width,
        now: Date.now,
        isStopped: () => this.#isStopped,
        applies: one => this.#applies(one),
        searched: () => this.#searched(),
        run: (one, untilMs) => this.#runOne(one, untilMs + (one.options.brief ? BRIEF_OVERTIME_SHARE * forMs : 0)),
      },
    ).finally(() => clearTimeout(timer))
    const dir = this.#top ?? makeRunDir('all', {atWallMs: Date.now()})
    const summary = {...this.#required.summary(dir), requiredDoneMs: this.#requiredDoneMs, reach: this.#reach()}
    writeSummary(dir, summary)
    return {dir, summary}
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

  /** More time does not close an item that is open for another reason. */
  async #searched(): Promise<void> {
    while (this.#openInSearch?.some(item => item.reason === 'out of time' || item.isEssential) ?? true)
      await once(this.#events, 'search')
  }

  async #runOne(one: PlannedRun, endsAtWallMs: number): Promise<{isCutShort: boolean}> {
    const {flags, run} = this.#command
    const isSearch = one === this.#search
    const out = this.#top && join(this.#top, 'runs', `${this.#started.length + 1}-${one.lab.name}`)
    this.#started.push(one)
    this.#running.add(one)
    const jobs = isSearch && flags.jobs ? Math.max(1, flags.jobs - 1) : undefined
    const stop = AbortSignal.any([this.#failure.signal, (isSearch ? this.#untraceable : this.#overtime).signal])
    const onEvent = (line: HostLine): void => {
      if (!isSearch || line.say !== 'search') return
      this.#openInSearch = line.coverage.work?.filter(item => item.result === 'open')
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
    return {isCutShort: isCutShort(report) && report.result !== 'fail'}
  }

  /** A later trace of the search may add required work. */
  #noteRequiredWork(): void {
    const isDone = (one: PlannedRun): boolean =>
      this.#required.isDone(one) || (one === this.#search && this.#openInSearch?.length === 0)
    if (!this.#requiredRuns.every(isDone)) this.#requiredDoneMs = undefined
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
    })
  }
}
