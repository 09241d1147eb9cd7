// The entry point of the crash search: traces a subject, runs workers on several instances of it, and reports.
// docs/internals/crash-search.md explains the stages.
import {ChronikError} from '../base/errors.ts'
import {formatDuration} from '../base/units.ts'
import type {Continuation, CrashCoverage, CrashSelector} from '../contracts/crash-search.ts'
import {DEFAULT_FILE_SYSTEM} from '../contracts/power-loss.ts'
import {type Judgement, notApplicable, pass, unknown} from '../judge/verdict.ts'
import {count} from '../judge/words.ts'
import {earlierProgress} from './continuation/earlier-runs.ts'
import type {Identity} from './continuation/progress-file.ts'
import {SearchRecord} from './continuation/search-record.ts'
import {FindingReporter, type ReporterOptions} from './finding/reporter.ts'
import type {TitledJudgement} from './finding/verdict.ts'
import {nameOfSite} from './model/power-loss.ts'
import {occurrencesOf, scriptsFor} from './plan/regression.ts'
import {timeLeft} from './scheduling/time-left.ts'
import {runWorkers} from './scheduling/workers.ts'
import {type SearchOptions, SearchState} from './search-state.ts'
import {weakTestWarning} from './sensitivity/verdict.ts'
import {FailedByItself, isOptional, type Subject, type TraceScript, Untraceable} from './subject.ts'
import {describeCoverage} from './summary/coverage-words.ts'
import {coverageOf, judgeCoverage, notesOf, originalOf} from './summary/summary.ts'
import {MAIN_SCRIPT, type Timeline} from './trace/timeline.ts'

/** The run that a search is part of: the user's choices, and where its results go. */
export interface SearchHost
  extends ReporterOptions,
    Pick<SearchOptions, 'signal' | 'forMs' | 'shard' | 'failFast' | 'accepted'>,
    Partial<Pick<SearchOptions, 'fileSystem'>> {
  /** The number of workers. Default: what fits the CPUs and the memory. */
  jobs?: number
  /** The search is the main part of a command that ends at this time. It replaces `forMs`. */
  endsAtWallMs?: number
  judged(title: string, judgement: Judgement): void
  note(text: string): void
  time(name: string, ms: number): void
  emit(
    line:
      | {say: 'progress' | 'waiting'; text: string}
      | {say: 'extend'; ms: number}
      | {say: 'search'; coverage: CrashCoverage; pending: TitledJudgement[]},
  ): void
}

interface Traced {
  subject: Subject
  timeline: Timeline
}

const TRACED = 'every file operation is traced'
const WORKS = 'a run without faults succeeds'
const RECOVERS = 'the program recovers from each crash state'
const TRACE_MS = 300_000
const PROGRESS_MS = {terminal: 1_000, pipe: 30_000}

export class CrashSearch {
  /** Observations for the report that are no verdicts. */
  readonly notes: string[] = []
  /** What earlier runs have done. `check` adds to it. */
  record: SearchRecord | undefined
  readonly #newSubject: () => Promise<Subject>
  readonly #host: SearchHost
  #first: Promise<Traced | undefined> | undefined
  #traceMs = 0

  constructor(newSubject: () => Promise<Subject>, host: SearchHost) {
    this.#newSubject = newSubject
    this.#host = host
  }

  /** Stores the progress of this search, which continues an earlier one if that is wanted. */
  openRecord(identity: Identity, wanted: Continuation | undefined): void {
    const {progress, note} = earlierProgress(identity, wanted)
    if (note) this.notes.push(note)
    this.record = new SearchRecord(progress, this.#host.runDir)
  }

  /** False: the program cannot be traced, and a verdict says why. */
  async trace(): Promise<boolean> {
    this.#first ??= this.#traceFirst()
    return (await this.#first) !== undefined
  }

  async check(only?: CrashSelector): Promise<void> {
    const [script] = (only && scriptsFor(only)) ?? []
    this.#first ??= this.#traceFirst(script)
    const first = await this.#first
    if (!first) return
    const {signal, endsAtWallMs, shard, failFast, accepted, emit} = this.#host
    const forMs = endsAtWallMs === undefined ? this.#host.forMs : this.#traceMs + Math.max(0, endsAtWallMs - Date.now())
    const timeline = await this.#traceFor(first, only)
    const fileSystem = only?.finding?.fileSystem ?? this.#host.fileSystem ?? DEFAULT_FILE_SYSTEM
    const options = {
      ...first.subject.promise,
      signal,
      forMs,
      shard,
      failFast,
      accepted,
      isRepeatable: accepted !== undefined && !only && first.subject.planner.isCheap,
      only,
      fileSystem,
      scripts: scriptsOf(first.subject, timeline, only),
      events: only ? undefined : first.subject.events,
      record: this.record,
    }
    const search = new SearchState(options, this.#traceMs)
    const reporter = new FindingReporter(search.findings, this.#host)
    emit({say: 'extend', ms: 2 * search.budget.limitMs + TRACE_MS})
    const stopProgress = this.#showProgress(search, reporter)
    // An interrupted lab takes no verdict once its abort listeners have run.
    const reportFindings = (): void => {
      stopProgress()
      const coverage = coverageOf(search)
      const found = reporter.update(originalOf(search))
      this.record?.save(coverage, found)
      this.notes.push(...(this.record?.notes ?? []), ...reporter.notes)
      for (const {title, judgement} of this.#withEarlier(found)) this.#host.judged(title, judgement)
      emit({say: 'search', coverage, pending: []})
    }
    signal.addEventListener('abort', reportFindings, {once: true})
    try {
      await runWorkers(search, {...first, timeline}, this.#newSubject, {jobs: this.#host.jobs, traceMs: this.#traceMs})
    } finally {
      signal.removeEventListener('abort', reportFindings)
      if (!signal.aborted) reportFindings()
    }
    if (!signal.aborted) this.#conclude(search, first.subject)
  }

  async #traceFirst(script?: string): Promise<Traced | undefined> {
    const {judged, note, emit} = this.#host
    emit({say: 'extend', ms: TRACE_MS})
    const beganMs = performance.now()
    try {
      const subject = await this.#newSubject()
      const timeline = await subject.trace(script)
      this.#traceMs = performance.now() - beganMs
      const steps = [...timeline.disks.values()].flatMap(disk => disk.steps)
      const used = new Set(steps.map(step => timeline.phaseOf(step)))
      const phases = new Set(timeline.phases.map(({name}) => name).filter(name => used.has(name)))
      const seen = `${count(steps.length, 'file operation')} at ${count(new Set(steps.map(nameOfSite)).size, 'site')}`
      judged(TRACED, pass({expected: 'the trace rebuilds each disk', seen}))
      note(`${seen}: ${[...phases].join(', ')}`)
      return {subject, timeline}
    } catch (error) {
      if (error instanceof ChronikError && error.code === 'CHRONIK_NOT_APPLICABLE')
        judged(TRACED, notApplicable(error.message))
      else if (error instanceof Untraceable)
        judged(
          error instanceof FailedByItself ? WORKS : TRACED,
          unknown({expected: 'a complete trace', seen: error.message, because: 'no crash state was tried'}),
        )
      else throw error
      return undefined
    }
  }

  /** Background work can be missing from one trace by chance, which must not pass for a fix. */
  async #traceFor({subject, timeline: first}: Traced, only: CrashSelector | undefined): Promise<Timeline> {
    const [script = MAIN_SCRIPT] = (only && scriptsFor(only)) ?? []
    const timeline = first.script === script ? first : await subject.trace(script)
    if (!only?.finding || only.finding.after || occurrencesOf(timeline, only).length > 0) return timeline
    const second = await subject.trace(script)
    if (occurrencesOf(second, only).length === 0) this.notes.push(`Two traces had no ${only.call} of ${only.file}.`)
    return second
  }

  #showProgress(search: SearchState, reporter: FindingReporter): () => void {
    const {emit} = this.#host
    let text = ''
    const update = (): void => {
      const coverage = coverageOf(search)
      const pending = reporter.update(originalOf(search))
      const {ms, isReliable} = timeLeft(search)
      const estimate =
        isReliable && ms >= PROGRESS_MS.terminal ? `, about ${formatDuration(ms)} for the required work` : ''
      text = `${describeCoverage(coverage)}, ${findingWords(pending)}${estimate}`
      emit({say: 'progress', text})
      emit({say: 'search', coverage, pending: this.#withEarlier(pending)})
      this.record?.update(coverage, pending)
    }
    const timers = [
      setInterval(update, PROGRESS_MS.terminal),
      setInterval(() => emit({say: 'waiting', text: `more recoveries; so far ${text}`}), PROGRESS_MS.pipe),
    ]
    return () => timers.forEach(clearInterval)
  }

  #withEarlier(found: TitledJudgement[]): TitledJudgement[] {
    return [...found, ...(this.record?.carriedOver(found, this.#host.accepted) ?? [])]
  }

  #conclude(search: SearchState, {planner}: Subject): void {
    const {judged, note, time} = this.#host
    const {findings, budget, counts, options} = search
    const tookMs = budget.elapsedMs - this.#traceMs
    const summary = `${describeCoverage(coverageOf(search))} in ${Math.round(tookMs / 1_000)} s`
    time('fullCheckMs', budget.checks.averageMs)
    time('crashStateMs', tookMs / counts.states)
    if (budget.requiredDoneMs !== undefined) time('allSitesMs', budget.requiredDoneMs)
    if (budget.requiredDoneMs !== undefined && counts.screenedUntilDone)
      time('screenedStateMs', (budget.requiredDoneMs - this.#traceMs) / counts.screenedUntilDone)
    const hasFailed =
      findings.all.some(finding => !findings.whyWarning(finding)) ||
      this.#withEarlier([]).some(({judgement}) => judgement.result === 'fail')
    const isUndecided = search.ledger.items.some(item => item.result === 'open' && item.reason === 'no verdict')
    if (!hasFailed || isUndecided) judged(RECOVERS, judgeCoverage(search))
    const warning = hasFailed || findings.hasBug ? undefined : weakTestWarning(search.sensitivity, planner.advice)
    if (warning) judged(warning.title, warning.judgement)
    // The line of a step that fails shows no note.
    const stopped = options.failFast ? '; --fail-fast ended the search at the first finding' : ''
    if (hasFailed) this.notes.push(`${summary}${stopped}.`)
    else note(summary)
    if (!options.only && !search.isOver) this.notes.push(...notesOf(search))
  }
}

/** `2 findings (first: TITLE)`. A failure is named before a warning. */
function findingWords(found: readonly TitledJudgement[]): string {
  const first = found.find(({judgement}) => judgement.result === 'fail') ?? found.at(0)
  return count(found.length, 'finding') + (first ? ` (${found.length > 1 ? 'first: ' : ''}${first.title})` : '')
}

/** Those that follow the first trace. A regression test whose operation is not in its script looks in the others. */
function scriptsOf({scripts = []}: Subject, first: Timeline, only: CrashSelector | undefined): readonly TraceScript[] {
  if (!only) return scripts
  const isAbsent = only.finding && !only.finding.after && !first.event && occurrencesOf(first, only).length === 0
  if (scriptsFor(only) && !isAbsent) return []
  return [{name: MAIN_SCRIPT}, ...scripts].filter(one => !isOptional(one) && one.name !== first.script)
}
