// Tells the host about a search: its progress and each finding while it runs, and then its verdict.

import {everyRealMs} from '../../../base/io/node/real-time.ts'
import {type Entry, FindingEntries} from '../finding/entries.ts'
import type {TitledJudgement} from '../finding/verdict.ts'
import type {SearchHost} from '../host.ts'
import {restartKey} from '../scheduling/ledger.ts'
import type {SearchState} from '../search-state.ts'
import {weakTestWarning} from '../sensitivity/verdict.ts'
import {describeCoverage} from './coverage-words.ts'
import {limitsOfSearch} from './limits.ts'
import {progressOf} from './progress.ts'
import {coverageOf, judgeCoverage, notesOf, notesOnReuse, originalOf} from './summary.ts'

const RECOVERS = 'the program recovers from each crash state'
const PROGRESS_MS = 1_000

export class SearchReport {
  readonly #search: SearchState
  readonly #host: SearchHost
  readonly #notes: string[]
  readonly #entries: FindingEntries
  /** The time of the first trace, which the search's clock includes. */
  readonly #traceMs: number
  /** What has been printed of each entry, and with which number. */
  readonly #shown = new Map<Entry, {finding: Entry['shows']; number?: string}>()
  /** The failures without a diagnosis that have been printed, each as its harm without numbers. */
  readonly #suspected = new Set<string>()
  #hasShownFirstStep = false

  /** The report adds its observations to `notes`. */
  constructor(search: SearchState, host: SearchHost, notes: string[]) {
    this.#search = search
    this.#host = host
    this.#notes = notes
    this.#entries = new FindingEntries(search.findings, search.severity, host)
    this.#traceMs = search.budget.elapsedMs
  }

  /** Shows the progress of the work, and reports the findings however it ends. */
  async follow(work: () => Promise<void>): Promise<void> {
    const {signal} = this.#host
    const stopProgress = everyRealMs(PROGRESS_MS, () => this.#showProgress())
    const end = (): void => {
      stopProgress()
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
    if (search.isOver) return
    this.#notes.push(...limitsOfSearch(search).map(({why}) => why))
    if (search.plan.work.coversProgram) this.#notes.push(...notesOf(search))
  }

  #showProgress(): void {
    const search = this.#search
    const coverage = coverageOf(search)
    const entries = this.#entries.update(originalOf(search))
    const diagnosed = entries.filter(({shows}) => shows)
    const suspects = entries.filter(({shows, verdict}) => !shows && verdict.judgement.result === 'fail')
    this.#host.emit({say: 'progress', text: progressOf(search, diagnosed.length, suspects.length)})
    this.#showFirstStep()
    for (const entry of diagnosed) this.#show(entry)
    for (const entry of suspects) this.#showSuspect(entry)
    const pending = entries.map(entry => this.#numbered(entry))
    this.#host.emit({say: 'search', coverage, pending: this.#withEarlier(pending)})
    search.options.record?.update(coverage, pending)
  }

  /** A finding is printed again if a milder example has replaced it. */
  #show(entry: Entry): void {
    const {verdict, shows} = entry
    const shown = this.#shown.get(entry)
    if (shown?.finding === shows) return
    this.#shown.set(entry, {finding: shows, number: this.#host.show?.(verdict.title, verdict.judgement, shown?.number)})
  }

  /** A diagnosis can take minutes. */
  #showSuspect({verdict: {title, judgement}}: Entry): void {
    const key = judgement.seen.replace(/\d+/g, '#')
    if (!this.#suspected.has(key)) this.#host.emit({say: 'suspect', text: `${title}: ${judgement.seen}`})
    this.#suspected.add(key)
  }

  #showFirstStep(): void {
    const {plan, results, findings} = this.#search
    const {firstStep, firstScript} = plan.work
    if (!firstStep || this.#hasShownFirstStep || findings.suspects.size > 0) return
    // Harm without any fault is reported before the first crash is tried.
    if (!firstStep.isAtOperation && findings.diagnosed.some(({state}) => state.timeline.failure)) return
    const verdict = results.firstStep.verdict(restartKey(firstScript), firstStep.isAtOperation)
    if (!verdict) return
    this.#hasShownFirstStep = true
    this.#host.judged(verdict.title, verdict.judgement, this.#host.show?.(verdict.title, verdict.judgement))
  }

  #numbered(entry: Entry): TitledJudgement {
    return {...entry.verdict, number: this.#shown.get(entry)?.number}
  }

  #reportFindings(): void {
    const {record} = this.#search.options
    const coverage = coverageOf(this.#search)
    const entries = this.#entries.update(originalOf(this.#search), {isLast: true})
    this.#showFirstStep()
    for (const entry of entries) if (this.#shown.has(entry)) this.#show(entry)
    const found = entries.map(entry => this.#numbered(entry))
    record?.save(coverage, found)
    this.#notes.push(...(record?.notes ?? []), ...this.#entries.notes, ...notesOnReuse(this.#search))
    for (const {title, judgement, number} of this.#withEarlier(found)) this.#host.judged(title, judgement, number)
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
