// The rapid faults of `verify all --for`. Their required work is a number of leader changes, to which several clusters
// contribute at once, because each mostly waits for its timers.

import type {EngineContract} from '../../base/contracts/engine.ts'
import {hasShortTimeouts, type RapidCounts, rapidWorkOf, sumRapidCounts} from '../../base/contracts/rapid-faults.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {type ReachRow, type Report, verdictsOf} from '../../report/report.ts'
import {type Jobs, runWhileWanted} from './job-limit.ts'
import {isCutShort} from './required-suites.ts'
import {jobsOf} from './schedule.ts'
import {wasSkipped} from './summary.ts'

export const REQUIRED_LEADER_CHANGES = 60
/** A repeat or a regression test ends at its first failure, so it can afford to be long. */
export const REPEATED_LEADER_CHANGES = 200
/** The leader changes of one run. Required runs are short, so that several clusters share that work. */
const OF_ONE_RUN = {required: 20, optional: 100}
const REPEATS = 5
/** With elections as quick as this, so many leader changes take about two minutes of one cluster. */
const QUICK = {electionMsMax: 500, leaderChanges: 250}
/** Even a heavy broker mostly waits under rapid faults, so this many times the usual runs may share idle CPUs. */
const RAPID_OVERCOMMIT = 4
const NAME = 'leader changes under rapid faults'

export interface RapidRunsOptions {
  jobs: Jobs
  /** Starting a cluster then takes about as long as its share of the required work, so one cluster does all of it. */
  hasShortTimeouts: boolean
  /** False once the time has ended, or the command has been stopped. */
  mayStart(): boolean
  /** Runs `raft --leader-changes` with a new seed. */
  run(leaderChanges: number): Promise<Report>
  /** Runs it with the seed of a failed run. The result is only counted. */
  repeat(leaderChanges: number, seed: string): Promise<Report>
  /** Called when `work` may have changed. */
  changed(): void
}

/** A cluster with short timeouts hardly waits. Several of them starve each other until no election completes. */
export function rapidJobsOf(contract: EngineContract): Jobs {
  const jobs = jobsOf(contract, RAPID_OVERCOMMIT)
  return hasShortTimeouts(contract.rules.leaderWithinMs) ? {...jobs, min: 1} : jobs
}

export class RapidRuns {
  readonly #options: RapidRunsOptions
  readonly #reports: Report[] = []
  readonly #repeats: Report[] = []
  #repeatsStarted = 0

  constructor(options: RapidRunsOptions) {
    this.#options = options
  }

  async runRequired(): Promise<void> {
    const {jobs} = this.#options
    const ofOneRun = this.#options.hasShortTimeouts ? REQUIRED_LEADER_CHANGES : OF_ONE_RUN.required
    await this.#runWhile(jobs, running => this.#checked + running * ofOneRun < REQUIRED_LEADER_CHANGES, ofOneRun)
  }

  /**
   * The required count is one that a slow program can reach, and misses the rarer mistakes. Where more are cheap, one
   * cluster makes them at once, because a long crash search could leave no time for optional work.
   */
  async runIfQuick(): Promise<void> {
    const isQuick = this.#reports.some(
      ({rapidFaults}) => rapidFaults?.leaderChanges && rapidFaults.electionMs <= QUICK.electionMsMax,
    )
    const isWanted = (): boolean => isQuick && this.#checked < QUICK.leaderChanges
    await this.#runWhile({min: 1, max: 1}, isWanted, OF_ONE_RUN.optional)
  }

  /** Uses the rest of the time. A second cluster starts only while the other work leaves a CPU idle. */
  async runOptional(): Promise<void> {
    await this.#runWhile({min: 1, max: this.#options.jobs.max}, () => true, OF_ONE_RUN.optional)
  }

  /** The required work. A run that fails or is unknown is an item of its own. */
  get work(): WorkItem {
    const item = {kind: 'fault', name: NAME} as const
    const skipped = this.#reports.find(wasSkipped)
    if (skipped) return {...item, result: 'not applicable', detail: verdictsOf(skipped)[0]?.because}
    if (this.#checked >= REQUIRED_LEADER_CHANGES) return {...item, result: 'pass'}
    const detail = `${this.#checked} of ${REQUIRED_LEADER_CHANGES}`
    return {...item, result: 'open', reason: this.#failed ? 'after a failure' : 'out of time', detail}
  }

  /** For the closing table. `noTime` says why open work was not done. */
  rows(noTime: string): ReachRow[] {
    const {work} = this
    const counts = sumRapidCounts(this.#reports.flatMap(({rapidFaults}) => rapidFaults ?? []))
    const rows: ReachRow[] = []
    if (counts?.faults) rows.push({of: 'leaders', isReached: true, what: [this.#describe(counts)]})
    if (work.result === 'not applicable') rows.push({of: 'leaders', isReached: false, what: [NAME], why: work.detail})
    if (work.result === 'open') {
      const why = this.#reports.some(report => endsTheRuns(report) && !isCutShort(report))
        ? 'a run did not pass'
        : noTime
      rows.push({of: 'leaders', isReached: false, what: [`the required ${REQUIRED_LEADER_CHANGES} ${NAME}`], why})
    }
    return rows
  }

  /** The failed run, with the command of its repeats and how often they failed. Undefined before a repeat has ended. */
  get regression(): {of: Report; again: string; failed: number; total: number} | undefined {
    const decided = this.#repeats.filter(({result}) => result === 'fail' || result === 'pass')
    if (!this.#failed || decided.length === 0) return undefined
    const failed = decided.filter(({result}) => result === 'fail').length
    return {of: this.#failed, again: decided[0].again, failed, total: decided.length}
  }

  /** The leader changes of the runs whose checks all have a verdict. */
  get #checked(): number {
    const passed = this.#reports.filter(
      ({interrupted, partial, result}) => !interrupted && (result === 'pass' || partial),
    )
    return passed.reduce((sum, {rapidFaults}) => sum + (rapidFaults ? rapidWorkOf(rapidFaults) : 0), 0)
  }

  get #failed(): Report | undefined {
    return this.#reports.find(({result}) => result === 'fail')
  }

  #describe({faults, leaderChanges}: RapidCounts): string {
    const clusters = count(this.#reports.filter(({rapidFaults}) => rapidFaults?.faults).length, 'cluster')
    const injected = `${formatCount(faults)} rapid faults on ${clusters}`
    return leaderChanges === undefined
      ? `${injected}; no leader is visible`
      : `${count(leaderChanges, 'leader change')} under ${injected}`
  }

  async #runWhile(jobs: Jobs, isWanted: (running: number) => boolean, leaderChanges: number): Promise<void> {
    const {changed, mayStart, run} = this.#options
    await runWhileWanted(jobs, {
      isWanted: running => mayStart() && !this.#reports.some(endsTheRuns) && isWanted(running),
      run: async () => {
        this.#reports.push(await run(leaderChanges))
        changed()
      },
    })
    await this.#repeatFailure()
  }

  /** A seed repeats the faults but not their timing, so a user needs to know how often the failure returns. */
  async #repeatFailure(): Promise<void> {
    const {jobs, mayStart, repeat} = this.#options
    const failed = this.#failed
    if (!failed) return
    await runWhileWanted(jobs, {
      isWanted: () => mayStart() && this.#repeatsStarted < REPEATS && !this.#repeats.some(isCutShort),
      run: async () => {
        this.#repeatsStarted++
        this.#repeats.push(await repeat(REPEATED_LEADER_CHANGES, failed.seed))
      },
    })
  }
}

/** A further run would end in the same way, or has no time. */
function endsTheRuns(report: Report): boolean {
  return report.result !== 'pass'
}
