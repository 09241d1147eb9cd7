// The part of `verify all --for` that `explore` has. Its required work is a share of the time, and a number of leader
// changes under rapid faults.
import type {Limit} from '../../base/contracts/limits.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import {some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {formatDuration} from '../../base/units.ts'
import type {ExploredFailure} from '../../report/distinct-failures.ts'
import type {ReachRow} from '../../report/report.ts'
import {featureRows} from '../explore/reach.ts'
import type {Search} from '../explore/search.ts'

export const REQUIRED_LEADER_CHANGES = 60
/** Of the time of the whole command: what the search gets at least, and what shrinking its findings may add. */
export const SHARES = {search: 0.25, shrinking: 0.15}
const LEADER_CHANGES = 'leader changes under rapid faults'

export interface ExplorationOptions {
  forMs: number
  endsAtMs: number
  now(): number
  /** A failure or the user has ended the command. */
  isStopped(): boolean
  /** Called when `work` may have changed. */
  changed(): void
}

type Searching = Pick<
  Search,
  | 'search'
  | 'reduce'
  | 'coverage'
  | 'findings'
  | 'space'
  | 'work'
  | 'error'
  | 'needsLeaderChanges'
  | 'limits'
  | 'missingFaults'
>

export class Exploration {
  readonly #search: Searching
  readonly #options: ExplorationOptions
  #searchedMs = 0

  constructor(search: Searching, options: ExplorationOptions) {
    this.#search = search
    this.#options = options
  }

  /** The share begins once the leader has changed often enough. */
  async runRequired(): Promise<void> {
    const {forMs, now} = this.#options
    let untilMs: number | undefined
    await this.#searchUntil(() => {
      if (this.#search.needsLeaderChanges) return false
      untilMs ??= now() + SHARES.search * forMs
      return now() >= untilMs
    })
    this.#searchedMs = untilMs === undefined ? 0 : now() - untilMs + SHARES.search * forMs
    this.#options.changed()
  }

  /** Uses the rest of the time. Like any diagnosis, the shrinking of the findings may then exceed it. */
  async runOptional(): Promise<void> {
    const {endsAtMs, forMs, isStopped, now} = this.#options
    await this.#searchUntil(() => false)
    this.#options.changed()
    if (!isStopped()) await this.#search.reduce(Math.max(0, endsAtMs + SHARES.shrinking * forMs - now()))
  }

  /** The required work, the runs that have failed or have no verdict, and the claims that they have left open. */
  get work(): WorkItem[] {
    const {coverage, error, space, work} = this.#search
    const reason = coverage.runs.failed > 0 ? 'after a failure' : 'out of time'
    const item = (kind: 'suite' | 'fault', name: string, isDone: boolean, detail: string): WorkItem =>
      isDone ? {kind, name, result: 'pass'} : {kind, name, result: 'open', reason, detail}
    const requiredMs = SHARES.search * this.#options.forMs
    const hasShare = this.#searchedMs >= requiredMs && coverage.runs.total > 0
    const changes = `${coverage.rapidWork} of ${REQUIRED_LEADER_CHANGES}`
    return [
      item('suite', 'explore', hasShare, `${formatDuration(this.#searchedMs)} of ${formatDuration(requiredMs)}`),
      ...(space.hasRapidRuns ? [item('fault', LEADER_CHANGES, !this.#lacksLeaderChanges, changes)] : []),
      ...work.flatMap(one =>
        one.kind === 'run' && one.result !== 'pass' ? {...one, name: `explore: ${one.name}`} : [],
      ),
      ...work.filter(({kind}) => kind === 'claim'),
      ...(error === undefined ? [] : [{kind: 'run', name: 'explore', result: 'open', reason: 'no verdict'} as const]),
    ]
  }

  /** What its runs have not tested. The share is a time, so a fault that it has not reached is no open work. */
  get limits(): Limit[] {
    const {limits = [], missingFaults} = this.#search
    if (missingFaults.length === 0) return limits
    const why = `No run of explore has injected ${missingFaults.join(', ')}. Raise --for, or run chronik explore.`
    return [...limits, {id: 'undrawn-faults', what: `explore's ${some(missingFaults)}`, why}]
  }

  get failures(): ExploredFailure[] {
    return this.#search.findings.map(({first, summary: {command, needs, runs}, failures: [failure]}) => {
      return {failure, report: first.report, runs, needs, again: command}
    })
  }

  /** For the closing table. `noTime` says why open work was not done. */
  rows(noTime: string, hasEngineFile: boolean): ReachRow[] {
    const {coverage, space} = this.#search
    const rows: ReachRow[] = []
    const {leaderChanges, rapidWork, runs} = coverage
    if (rapidWork > 0) {
      const what = leaderChanges > 0 ? count(leaderChanges, 'leader change') : 'no leader is visible'
      rows.push({
        of: 'leaders',
        isReached: true,
        what: [`${what} under ${count(coverage.faults.rapid ?? 0, 'rapid fault')}`],
      })
    }
    if (this.#lacksLeaderChanges)
      rows.push({
        of: 'leaders',
        isReached: false,
        what: [`the required ${REQUIRED_LEADER_CHANGES} ${LEADER_CHANGES}`],
        why: noTime,
      })
    if (runs.total === 0) return [...rows, {of: 'explore', isReached: false, what: ['any run'], why: noTime}]
    const undecided = Object.keys(coverage.reasons).join('; ')
    const ofRuns: ReachRow[] = [{of: 'explore', isReached: true, what: [count(runs.passed + runs.failed, 'run')]}]
    const withoutVerdict: ReachRow[] =
      runs.inconclusive > 0
        ? [{of: 'explore', isReached: false, what: [`a verdict in ${count(runs.inconclusive, 'run')}`], why: undecided}]
        : []
    return [...rows, ...ofRuns, ...featureRows(space, coverage, hasEngineFile), ...withoutVerdict]
  }

  get #lacksLeaderChanges(): boolean {
    const {coverage, space} = this.#search
    return space.hasRapidRuns && coverage.rapidWork < REQUIRED_LEADER_CHANGES
  }

  async #searchUntil(isDone: () => boolean): Promise<void> {
    const {endsAtMs, isStopped, now} = this.#options
    await this.#search.search(() => isStopped() || now() >= endsAtMs || isDone())
  }
}
