// The entry point of the crash search. docs/internals/crash-search.md explains its stages.

import {createHash} from 'node:crypto'
import type {Continuation, CrashSelector} from '../../base/contracts/crash-search.ts'
import {realWallMs} from '../../base/io/node/real-time.ts'
import {earlierProgress} from './continuation/earlier-runs.ts'
import type {Identity} from './continuation/progress-file.ts'
import {SearchRecord} from './continuation/search-record.ts'
import {type FirstTrace, TRACE_MS, traceFirst, traceFor} from './first-trace.ts'
import type {SearchHost} from './host.ts'
import {choosePlan} from './plan/choose-plan.ts'
import {fileSystemOptions} from './plan/file-systems.ts'
import {firstScriptFor} from './plan/selected-sites.ts'
import {checkAndDiagnose} from './scheduling/workers.ts'
import {type SearchOptions, SearchState} from './search-state.ts'
import type {Subject} from './subject.ts'
import {SearchReport} from './summary/search-report.ts'

export type {SearchHost}

export class CrashSearch {
  /** Observations for the report that are no verdicts. */
  readonly notes: string[] = []
  /** What earlier runs have done. `check` adds to it. */
  record: SearchRecord | undefined
  readonly #newSubject: () => Promise<Subject>
  readonly #host: SearchHost
  #first: Promise<FirstTrace | undefined> | undefined

  constructor(newSubject: () => Promise<Subject>, host: SearchHost) {
    this.#newSubject = newSubject
    this.#host = host
  }

  /** Traces the program, plans its crashes, checks them, diagnoses those that fail, and reports the result. */
  async check(selector?: CrashSelector): Promise<void> {
    const first = await this.#traceFirst(firstScriptFor(selector))
    if (!first) return
    const timeline = await traceFor(first, selector, this.notes)
    const hasHadWiderSearch = selector?.finding && this.#hasHadWiderSearch(first.subject, selector)
    const options = {...this.#optionsFor(first, selector), hasHadWiderSearch}

    const plan = choosePlan(first.subject, options, selector, timeline)
    const search = new SearchState(plan, options, first.tookMs)
    this.#host.emit({say: 'extend', ms: 2 * search.budget.limitMs + TRACE_MS})

    const report = new SearchReport(search, this.#host, this.notes)
    await report.follow(() => checkAndDiagnose(search, {...first, timeline}, this.#newSubject, this.#host.jobs))
    if (!options.signal.aborted) report.conclude(first.subject.planner.advice)
  }

  /** Makes the first trace ahead of `check`. Returns false if the program cannot be traced, and a verdict says why. */
  async trace(): Promise<boolean> {
    return (await this.#traceFirst()) !== undefined
  }

  /** Stores the progress of this search, which continues an earlier one if that is wanted. */
  openRecord(identity: Identity, wanted: Continuation | undefined): void {
    // What has passed with a shortcut must not be skipped in a search without any.
    const own = this.#host.noShortcuts ? {...identity, '--no-shortcuts': 'set'} : identity
    const {progress, note} = earlierProgress(own, wanted)
    if (note) this.notes.push(note)
    this.record = new SearchRecord(progress, this.#host.runDir)
  }

  #traceFirst(script?: string): Promise<FirstTrace | undefined> {
    this.#first ??= traceFirst(this.#newSubject, this.#host, script)
    return this.#first
  }

  /** The regression tests of one command have the same wider search, so a folder of them needs it only once. */
  #hasHadWiderSearch({program}: Subject, selector: CrashSelector): boolean {
    if (!program.command || this.#host.noShortcuts) return false
    const parts = [program.command, fileSystemOptions(this.#host.fileSystem, selector)]
    const key = createHash('sha1').update(JSON.stringify(parts)).digest('hex')
    const hasHadIt = this.#host.passedSearches?.includes(key) ?? false
    if (hasHadIt) this.notes.push('The wider search has passed in an earlier test of this command.')
    else this.#host.emit({say: 'widerSearch', key})
    return hasHadIt
  }

  #optionsFor(first: FirstTrace, selector: CrashSelector | undefined): SearchOptions {
    const {signal, endsAtWallMs, optionalEndsAtWallMs, shard, failFast, accepted, allowsDataLoss, noShortcuts} =
      this.#host
    // The time limit includes the first trace.
    const limitUntil = (wallMs: number | undefined): number | undefined =>
      wallMs === undefined ? undefined : first.tookMs + Math.max(0, wallMs - realWallMs())
    return {
      ...first.subject.promise,
      ...fileSystemOptions(this.#host.fileSystem, selector),
      forMs: limitUntil(endsAtWallMs) ?? this.#host.forMs,
      optionalForMs: limitUntil(optionalEndsAtWallMs),
      shard,
      failFast,
      accepted,
      allowsDataLoss,
      noShortcuts,
      signal,
      record: this.record,
    }
  }
}
