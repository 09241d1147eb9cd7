// Tells the host about a search: its progress while it runs, its findings when it ends, and then its verdict.
import {formatDuration} from '../../base/units.ts'
import {count} from '../../judge/words.ts'
import {FindingReporter} from '../finding/reporter.ts'
import type {TitledJudgement} from '../finding/verdict.ts'
import type {SearchHost} from '../host.ts'
import type {SearchState} from '../search-state.ts'
import {weakTestWarning} from '../sensitivity/verdict.ts'
import {describeCoverage} from './coverage-words.ts'
import {coverageOf, judgeCoverage, notesOf, originalOf} from './summary.ts'

const RECOVERS = 'the program recovers from each crash state'
const PROGRESS_MS = {terminal: 1_000, pipe: 30_000}

export class SearchReport {
  readonly #search: SearchState
  readonly #host: SearchHost
  readonly #notes: string[]
  readonly #reporter: FindingReporter
  /** The time of the first trace, which the search's clock includes. */
  readonly #traceMs: number
  #progressText = ''

  /** The report adds its observations to `notes`. */
  constructor(search: SearchState, host: SearchHost, notes: string[]) {
    this.#search = search
    this.#host = host
    this.#notes = notes
    this.#reporter = new FindingReporter(search.findings, search.severity, host)
    this.#traceMs = search.budget.elapsedMs
  }

  /** Shows the progress of the work, and reports the findings however it ends. */
  async follow(work: () => Promise<void>): Promise<void> {
    const {signal, emit} = this.#host
    const timers = [
      setInterval(() => this.#showProgress(), PROGRESS_MS.terminal),
      setInterval(
        () => emit({say: 'waiting', text: `more recoveries; so far ${this.#progressText}`}),
        PROGRESS_MS.pipe,
      ),
    ]
    const end = (): void => {
      for (const timer of timers) clearInterval(timer)
      this.#reportFindings()
    }
    // An interrupted lab takes no verdict once its abort listeners have run.
    signal.addEventListener('abort', end, {once: true})
    try {
      await work()
    } finally {
      signal.removeEventListener('abort', end)
      if (!signal.aborted) end()
    }
  }

  /** Gives the verdict on the work that had no finding. `advice`: what to strengthen in a test that accepts a loss. */
  conclude(advice: string): void {
    const search = this.#search
    const {findings, severity, ledger, options} = search
    const {judged, note} = this.#host
    const tookMs = search.budget.elapsedMs - this.#traceMs
    this.#reportTimes(tookMs)
    const hasFailed =
      findings.all.some(finding => !severity.isWarning(finding)) ||
      this.#withEarlier([]).some(({judgement}) => judgement.result === 'fail')
    const isUndecided = ledger.items.some(item => item.result === 'open' && item.reason === 'no verdict')
    if (!hasFailed || isUndecided) judged(RECOVERS, judgeCoverage(search))
    const warning =
      hasFailed || findings.hasBug || options.allowsDataLoss
        ? undefined
        : weakTestWarning(search.results.sensitivity, advice)
    if (warning) judged(warning.title, warning.judgement)
    const summary = `${describeCoverage(coverageOf(search))} in ${Math.round(tookMs / 1_000)} s`
    const stopped = options.failFast ? '; --fail-fast ended the search at the first finding' : ''
    // The line of a step that fails shows no note.
    if (hasFailed) this.#notes.push(`${summary}${stopped}.`)
    else note(summary)
    if (search.plan.work.coversProgram && !search.isOver) this.#notes.push(...notesOf(search))
  }

  #showProgress(): void {
    const search = this.#search
    const coverage = coverageOf(search)
    const pending = this.#reporter.update(originalOf(search))
    const {ms, isReliable} = search.timeLeft.ofSearch(search.pool.size)
    const hasEstimate = isReliable && ms >= PROGRESS_MS.terminal
    const estimate = hasEstimate ? `, about ${formatDuration(ms)} for the required work` : ''
    this.#progressText = `${describeCoverage(coverage)}, ${findingWords(pending)}${estimate}`
    this.#host.emit({say: 'progress', text: this.#progressText})
    this.#host.emit({say: 'search', coverage, pending: this.#withEarlier(pending)})
    search.options.record?.update(coverage, pending)
  }

  #reportFindings(): void {
    const {record} = this.#search.options
    const coverage = coverageOf(this.#search)
    const found = this.#reporter.update(originalOf(this.#search))
    record?.save(coverage, found)
    this.#notes.push(...(record?.notes ?? []), ...this.#reporter.notes)
    for (const {title, judgement} of this.#withEarlier(found)) this.#host.judged(title, judgement)
    this.#host.emit({say: 'search', coverage, pending: []})
  }

  #reportTimes(tookMs: number): void {
    const {time} = this.#host
    const {checks, requiredDoneMs} = this.#search.budget
    const {states, screenedUntilDone} = this.#search.results.counts
    time('fullCheckMs', checks.averageMs)
    time('crashStateMs', tookMs / states)
    if (requiredDoneMs === undefined) return
    time('allSitesMs', requiredDoneMs)
    if (screenedUntilDone) time('screenedStateMs', (requiredDoneMs - this.#traceMs) / screenedUntilDone)
  }

  /** Adds the failures of the runs that this one continues. */
  #withEarlier(found: TitledJudgement[]): TitledJudgement[] {
    return [...found, ...(this.#search.options.record?.carriedOver(found, this.#host.accepted) ?? [])]
  }
}

/** `2 findings (first: TITLE)`. A failure is named before a warning. */
function findingWords(found: readonly TitledJudgement[]): string {
  const first = found.find(({judgement}) => judgement.result === 'fail') ?? found.at(0)
  return count(found.length, 'finding') + (first ? ` (${found.length > 1 ? 'first: ' : ''}${first.title})` : '')
}
