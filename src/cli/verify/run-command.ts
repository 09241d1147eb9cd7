import {EXIT} from '../../base/errors.ts'
import {type ClusterPlace, readCluster} from '../../cluster/supervisor/registry.ts'
import {hasCommand, type RunOptions} from '../../lab/request.ts'
import type {HostLine} from '../../lab/run-events.ts'
import type {Report} from '../../report/report.ts'
import type {FinishedRun} from '../../run/batch/summary.ts'
import type {ResolvedRun} from '../../run/resolved-run.ts'
import {drawSeed, type RunningSuite, startSuite} from '../../run/run.ts'
import {BaseCommand} from '../base.ts'
import {LiveRun} from '../live-run.ts'
import {clearLine} from '../progress.ts'
import type {VerifyFlags} from './flags.ts'
import {type FailedRun, FailureList} from './last-failures.ts'

type Interruptible = Pick<RunningSuite, 'interrupt' | 'kill'> & {done: Promise<unknown>}

/** How a run is printed. */
export interface RunLayout {
  /** The command has other runs too. */
  several: boolean
  /** Other runs are in progress at the same time. */
  beside: boolean
}

/** A run as it is planned: with the options that were given, and not yet with a request. */
type UnresolvedRun = Omit<ResolvedRun, 'request' | 'who'> & {options: RunOptions}

/** The base of the commands that start a suite host. It prints each run, and stops it on an interruption. */
export abstract class RunCommand extends BaseCommand {
  /** The failures of the last command, if this one repeats them. They stay stored until they are repeated. */
  protected toRepeat: readonly FailedRun[] = []
  #failures: FailureList | undefined
  readonly #running = new Set<Interruptible>()
  /** The keys of the wider searches that regression tests have passed. */
  readonly #passedSearches: string[] = []
  #interrupts = 0
  #hasCluster = true

  protected get isInterrupted(): boolean {
    return this.#interrupts > 0
  }

  /** Completes a planned run with its request, its seed, and the flags that are no part of a request. */
  protected resolved({options, ...run}: UnresolvedRun, flags: VerifyFlags): Omit<ResolvedRun, 'who'> {
    return {
      ...run,
      request: {suite: run.lab.typed, ...this.typedPlace, ...options, seed: options.seed ?? drawSeed()},
      isSeedDrawn: options.seed === undefined,
      commandEnv: hasCommand(options) || run.lab.foreign ? process.env : undefined,
      failFast: flags['fail-fast'],
      keepAlways: flags.keep === 'always',
    }
  }

  /** Runs one lab and prints it. `stop` ends it early. */
  protected async runOne(
    run: Omit<ResolvedRun, 'who'>,
    layout: RunLayout = {several: false, beside: false},
    {stop, onEvent}: {stop?: AbortSignal; onEvent?(line: HostLine): void} = {},
  ): Promise<FinishedRun> {
    const live = new LiveRun(this.screen, {...run.request, suite: run.lab.name, out: run.out}, layout)
    const withinMs = this.typed.has('timeout') ? this.timeoutMs : undefined
    const widerSearches: string[] = []
    if (hasCommand(run.request) || run.lab.isSession) this.#hasCluster = false
    // A session is often checked between a failure and its rerun.
    if (!run.lab.isSession) this.#failures ??= new FailureList(this.toRepeat)
    const running = startSuite({...run, withinMs, passedSearches: this.#passedSearches, who: this.requester}, line => {
      if (line.say === 'cluster') this.#hasCluster = !line.cluster.command && !run.lab.isSession
      if (line.say === 'widerSearch') widerSearches.push(line.key)
      live.report(line)
      onEvent?.(line)
    })
    live.dir = running.dir
    this.track(running)
    stop?.addEventListener('abort', running.interrupt)
    const report = await running.done.finally(() => stop?.removeEventListener('abort', running.interrupt))
    if (report.result === 'pass') this.#passedSearches.push(...widerSearches)
    await this.writeAccepted(run, [report])
    if (stop?.aborted && report.interrupted && report.result !== 'fail') live.stopped(report)
    else {
      live.end(report, () => run.keepCluster && this.#printIfKept(run.keepCluster))
      this.#failures?.add(report)
    }
    return {dir: running.dir, report}
  }

  /** For `--write-accepted`. */
  protected async writeAccepted({accepted}: Pick<ResolvedRun, 'accepted'>, reports: readonly Report[]): Promise<void> {
    if (!accepted?.isWritten || reports.length === 0) return
    const {addAccepted} = await import('../../run/accepted-file.ts')
    this.inform([addAccepted(accepted.file, reports)])
  }

  /** For `verify rerun-failed`: a run that `runOne` has not made. */
  protected addFailure(report: Report): void {
    this.#failures?.add(report)
  }

  /** Also with --json and --quiet, so that no cluster stays up unnoticed. */
  #printIfKept(place: ClusterPlace): void {
    if (readCluster(place).state !== 'up') return
    this.err(`The cluster stays up as ${place.name}, with the faults that are in force.`)
    this.err('To inspect it:', `chronik dashboard -c ${place.name}`)
    this.err('To remove it:', `chronik cluster purge -c ${place.name}`)
  }

  /** The first interruption lets the runs clean up, the second kills them, and the third exits. */
  protected track(run: Interruptible): void {
    this.#running.add(run)
    const forget = (): boolean => this.#running.delete(run)
    run.done.then(forget, forget)
    this.onInterrupt((_signal, times) => {
      this.#interrupts = times
      if (times === 1) {
        clearLine(this.screen)
        if (this.#hasCluster) this.note('Interrupted: healing faults, stopping nodes and writing the report …')
        for (const one of this.#running) one.interrupt()
      } else if (times === 2) for (const one of this.#running) one.kill()
      else this.leave(EXIT.interrupted, 'Interrupted three times. To find leftover processes:', 'chronik doctor')
    })
  }
}
