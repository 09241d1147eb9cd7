// `verify all --for`: does the required work, fills the rest of the time, and sums up what that has reached.

import {EventEmitter, once} from 'node:events'
import {join} from 'node:path'
import type {Requester} from '../../base/contracts/action.ts'
import {lacksOfEngine, lacksOfSize, unmetNeed} from '../../base/contracts/capabilities.ts'
import {FINDINGS_DIR} from '../../base/contracts/finding.ts'
import type {OpenItem} from '../../base/contracts/work.ts'
import {messageOf} from '../../base/errors.ts'
import {formatDuration, parseDuration} from '../../base/units.ts'
import {worstLoss} from '../../checks/verdict.ts'
import {contractOf} from '../../engines/index.ts'
import {optionsOfProgram} from '../../lab/request.ts'
import type {HostLine} from '../../lab/run-events.ts'
import {distinctFailures} from '../../report/distinct-failures.ts'
import {distinctLimits} from '../../report/limits.ts'
import type {Report, SummaryReport} from '../../report/report.ts'
import {Exploration, SHARES} from '../../run/batch/exploration.ts'
import {reachOf, whyNoPowerLossIn} from '../../run/batch/reach.ts'
import {isCutShort, RequiredSuites} from '../../run/batch/required-suites.ts'
import type {FinishedRun} from '../../run/batch/summary.ts'
import {runTimed} from '../../run/batch/timed.ts'
import type {ScheduleFinding} from '../../run/explore/finding.ts'
import type {LabRunner} from '../../run/explore/runner.ts'
import type {Search} from '../../run/explore/search.ts'
import type {ResolvedRun} from '../../run/resolved-run.ts'
import {makeRunDir} from '../../run/runs.ts'
import {isOfMachine, storeSummary} from '../../run/storing.ts'
import {scratchSize} from '../../run/suites.ts'
import {searchOfVerify} from './exploration.ts'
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
  /** Reports an error that does not change the result. */
  warn(text: string): void
  who: Requester
  /** The runs of `explore` begin. The command interrupts them with its others. */
  explores(runner: LabRunner): void
  found(finding: ScheduleFinding): void
  /** Runs one suite and prints it. `stop` ends it early. */
  run(
    run: PlannedRun & Partial<ResolvedRun>,
    options: {beside: boolean; stop: AbortSignal; onEvent?(line: HostLine): void},
  ): Promise<FinishedRun>
}

/** `dir` is undefined if the summary of a failure could not be stored. */
export function verifyWithin(command: TimedCommand): Promise<{dir?: string; summary: SummaryReport}> {
  return new TimedVerification(command).run()
}

class TimedVerification {
  readonly #command: TimedCommand
  readonly #beganWallMs = Date.now()
  readonly #top: string
  readonly #width: number
  readonly #search: PlannedRun | undefined
  readonly #brief: PlannedRun[]
  readonly #whole: PlannedRun[]
  #exploration: Exploration | undefined
  readonly #endsAtMs: number
  /** From then on, `explore` does the only optional work. */
  readonly #optionalEndsAtMs: number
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
    this.#top = makeRunDir('all', {out: flags.out, atWallMs: this.#beganWallMs})
    this.#width = Math.min(2, flags.jobs ?? 2)
    this.#search = applicable.find(({lab}) => lab.isCrashSearch)
    const suites = applicable.filter(one => one !== this.#search)
    this.#brief = suites.flatMap(one => (one.lab.hasBriefForm ? {...one, options: {...one.options, brief: true}} : []))
    this.#whole = suites.map(one => ({...one, options: {...one.options, ...OPTIONAL}}))
    const forMs = parseDuration(flags.for ?? '')
    this.#endsAtMs = this.#beganWallMs + forMs
    this.#optionalEndsAtMs = this.#endsAtMs - SHARES.search * forMs
    this.#required = new RequiredSuites(this.#requiredRuns, {
      allowsPartial: flags['allow-partial'],
      isStrict: flags.strict,
      isInterrupted,
      isEndedByFailure: () => this.#failure.signal.aborted,
    })
  }

  async run(): Promise<{dir?: string; summary: SummaryReport}> {
    const forMs = this.#endsAtMs - this.#beganWallMs
    const timer = setTimeout(() => this.#overtime.abort(), Math.min(2 ** 31 - 1, (1 + OVERTIME_SHARE) * forMs))
    const {runner, search} = await this.#newSearch(forMs)
    const exploration = new Exploration(search, {
      forMs,
      endsAtMs: this.#endsAtMs,
      now: Date.now,
      isStopped: () => this.#isStopped,
      changed: () => this.#noteRequiredWork(),
    })
    this.#exploration = exploration
    await runTimed(
      {search: this.#search, brief: this.#brief, whole: this.#whole, explore: exploration},
      {
        endsAtMs: this.#endsAtMs,
        optionalEndsAtMs: this.#optionalEndsAtMs,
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
    )
      .catch((error: unknown) => {
        const hasFailure =
          search.findings.length > 0 || this.#required.runs.some(({report}) => report.result === 'fail')
        if (!isOfMachine(error) || !hasFailure) throw error
        this.#command.warn(error.message)
      })
      .finally(() => {
        clearTimeout(timer)
        runner.close()
      })
    if (search.error !== undefined) this.#command.note(`explore has ended early: ${messageOf(search.error)}`)
    const summary = this.#summary(exploration, search)
    const whyNotStored = storeSummary(this.#top, summary)
    if (whyNotStored) this.#command.warn(whyNotStored)
    return {dir: whyNotStored ? undefined : this.#top, summary}
  }

  async #newSearch(forMs: number): Promise<{runner: LabRunner; search: Search}> {
    const {explores, flags, found, note, planned, who} = this.#command
    const {lab: _lab, only: _only, options, ...engine} = planned[0]
    const {runner, search} = await searchOfVerify({
      subject: {...engine, options: {...optionsOfProgram(options), nodes: options.nodes, strict: undefined}, who},
      flags,
      forMs,
      outDir: join(this.#top, FINDINGS_DIR),
      note,
      found: finding => {
        found(finding)
        if (flags['fail-fast']) this.#failure.abort()
      },
    })
    explores(runner)
    AbortSignal.any([this.#failure.signal, this.#overtime.signal]).addEventListener('abort', () => runner.stop())
    return {runner, search}
  }

  #summary(exploration: Exploration, search: Search): SummaryReport {
    const ofSuites = this.#required.summary(this.#top, exploration.work)
    const reports = this.#required.runs.map(({report}) => report)
    const failures = distinctFailures(reports, exploration.failures)
    const {passed, failed, inconclusive, permittedLoss} = search.coverage.runs
    return {
      ...ofSuites,
      loss: worstLoss([ofSuites, search.coverage]),
      limits: distinctLimits([...(ofSuites.limits ?? []), ...exploration.limits]),
      failures: failures.length > 0 ? failures : undefined,
      explored: {passed, failed, unknown: inconclusive, accepted: search.accepted, permittedLoss},
      requiredDoneMs: this.#requiredDoneMs,
      reach: this.#reach(exploration, search),
    }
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
    const out = flags.out && join(this.#top, 'runs', `${this.#started.length + 1}-${one.lab.name}`)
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
    const optionalEndsAtWallMs = this.#optionalEndsAtMs
    const {dir, report} = await run(
      {...one, jobs, endsAtWallMs, optionalEndsAtWallMs, whyNoPowerLoss: this.#whyNoPowerLoss, out},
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
    const isExplored = this.#exploration?.work.every(({kind, result}) => kind === 'run' || result !== 'open')
    if (!isExplored || !this.#requiredRuns.every(isDone)) this.#requiredDoneMs = undefined
    else if (this.#requiredDoneMs === undefined) {
      this.#requiredDoneMs = Date.now() - this.#beganWallMs
      const took = formatDuration(this.#requiredDoneMs)
      if (!this.#isStopped) this.#command.note(`The required work is complete after ${took}. The rest is optional.`)
    }
  }

  #reach(exploration: Exploration, search: Search): SummaryReport['reach'] {
    const {planned, applicable} = this.#command
    const contract = contractOf(planned[0])
    const {nodes, controllers} = scratchSize({}, contract, planned[0].options)
    const lacks = {...lacksOfEngine(contract), ...lacksOfSize(nodes, controllers)}
    if (this.#whyNoPowerLoss) lacks['power-loss'] = this.#whyNoPowerLoss
    const hasEngineFile = planned[0].engineOptions?.file !== undefined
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
      hasEngineFile,
      lacks,
      exploreRows: noTime => exploration.rows(noTime, hasEngineFile),
      exploredFaults: [...search.coverage.reportedFaults],
    })
  }
}
