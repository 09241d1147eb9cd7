import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {hanging} from '../../base/wrap.ts'
import {type ClusterPlace, notUp, readCluster} from '../../cluster/supervisor/registry.ts'
import {fileSummary} from '../../engines/settings.ts'
import {failureLines} from '../../report/distinct-failures.ts'
import {reachLines} from '../../report/reach.ts'
import type {Report, SummaryReport} from '../../report/report.ts'
import {storedForm} from '../../report/stored-form.ts'
import {totalsLine} from '../../run/batch/summary.ts'
import type {ScheduleFinding} from '../../run/explore/finding.ts'
import {isOfEngine} from '../../run/promise.ts'
import {clearLine} from '../progress.ts'
import {tildePath} from '../status-table.ts'
import {columns, terminalColumns} from '../terminal.ts'
import {applicableRuns} from './applicable.ts'
import {type BatchResult, batchSizeOf, runBatch} from './batch.ts'
import {requireValidCommand} from './command-flags.ts'
import {continuationFor} from './continue-flags.ts'
import {requireSuitesFor, type VerifyFlags} from './flags.ts'
import {canKeepCluster, placeToKeep} from './keep-cluster.ts'
import {type PlannedRun, planRuns} from './plan.ts'
import {RunCommand} from './run-command.ts'
import type {SuiteCall} from './stored-requests.ts'
import {verifyWithin} from './timed.ts'

/** The base of `verify` and `verify rerun-failed`. It chooses how their runs are scheduled, and prints the totals. */
export abstract class VerifyCommand extends RunCommand {
  /** Runs each call on each of its engines, as often and as parallel as the flags say. */
  protected async runSuites(
    calls: readonly SuiteCall[],
    given: VerifyFlags,
    {isSequential = false} = {},
  ): Promise<ExitCode> {
    const flags = given['keep-cluster'] === undefined ? given : {...given, 'fail-fast': true}
    const {repeats, shard} = batchSizeOf(flags)
    this.#requireValidFlags(calls, flags)
    const planned = await planRuns(calls)
    this.inform(new Set(planned.flatMap(fileSummary)))
    const keepCluster = placeToKeep(flags, planned, this.placeTyped)
    const cluster = await this.#confirmedCluster()
    requireAttachedForPromise(flags, cluster)
    const isAll = this.words.includes('all')
    const {applicable, notices} = applicableRuns(planned, {bySize: !cluster && calls.length > 1, isAll})
    this.inform(notices)

    const isEachOnce = shard === undefined && repeats === 1 && planned.length === calls.length
    if (flags.for !== undefined && isAll && isEachOnce && !cluster) return this.#runTimed(planned, applicable, flags)
    const batch = await runBatch({
      planned,
      applicable,
      suiteCount: calls.length,
      repeats,
      shard,
      isSequential: isSequential || cluster !== undefined || keepCluster !== undefined,
      flags,
      isInterrupted: () => this.isInterrupted,
      note: text => this.note(text),
      warn: text => this.err(text),
      run: (run, layout) => {
        const places = {cluster, keepCluster: canKeepCluster(run) ? keepCluster : undefined}
        return this.runOne(this.resolved({...run, ...places}, flags), layout)
      },
    })
    if (!this.asJson) this.#printBatch(batch, planned.length - applicable.length)
    return batch.summary.exitCode
  }

  #requireValidFlags(calls: readonly SuiteCall[], flags: VerifyFlags): void {
    const suites = calls.map(call => call.suite)
    requireSuitesFor(flags, suites)
    for (const call of calls) requireValidCommand(call.flags, call.suite, this.placeTyped)
    if (this.placeTyped) refuseTemporaryFlags(flags)
  }

  /** Only a cluster that is named on the command line is used, never the default or CHRONIK_CLUSTER. */
  async #confirmedCluster(): Promise<ClusterPlace | undefined> {
    if (!this.placeTyped) return undefined
    const place = this.place()
    const entry = readCluster(place)
    if (entry.state !== 'up') throw notUp(entry)
    const question = `This kills and restarts every node of ${place.name}. Continue?`
    const refusal = `verify kills every node of ${place.name}. Pass --yes to confirm without a terminal.`
    if (!(await this.ask(question, refusal)))
      throw new ChronikError('CHRONIK_NOT_CONFIRMED', EXIT.usage, 'Nothing was done.')
    return place
  }

  /** Runs `verify all --for`. */
  async #runTimed(planned: PlannedRun[], applicable: PlannedRun[], flags: VerifyFlags): Promise<ExitCode> {
    // This only rejects `--continue` and `--or-start`.
    continuationFor(flags, {isOneSearch: false})
    if (flags.jobs !== 1)
      this.note(
        'Beside the crash search, each kind of fault is tried once, and then explore draws many short runs. Suites are printed when they end.',
      )
    const explored = new Set<Report>()
    const {dir, summary} = await verifyWithin({
      planned,
      applicable,
      flags,
      isInterrupted: () => this.isInterrupted,
      note: text => {
        clearLine(this.screen)
        this.note(text)
      },
      warn: text => this.err(text),
      who: this.requester,
      explores: runner =>
        this.track({done: runner.closed, interrupt: () => runner.stop(), kill: () => runner.interrupt()}),
      found: finding => {
        const {report} = finding.first
        if (!this.asJson) this.#printFinding(finding)
        else if (!explored.has(report)) this.json(storedForm(report))
        explored.add(report)
        this.addFailure(report)
      },
      run: (run, {beside, ...control}) => this.runOne(this.resolved(run, flags), {several: true, beside}, control),
    })
    await this.writeAccepted(planned[0], [...explored])
    if (this.asJson) return summary.exitCode
    for (const line of ['', ...reachLines(summary.reach ?? [], terminalColumns())]) this.verbatim(line)
    this.#printFailures(summary)
    if (dir) this.out(`report ${tildePath(dir)}/report.html`)
    this.out(totalsLine(summary, planned.length - applicable.length, terminalColumns()))
    return summary.exitCode
  }

  #printFinding({summary}: ScheduleFinding): void {
    clearLine(this.screen)
    for (const line of hanging('FAIL  ', oneLine(`explore: ${summary.text}`), terminalColumns())) this.verbatim(line)
    if (summary.writeError) this.err(summary.writeError)
    else this.out(`      Its bug report is ${tildePath(summary.markdown)}. To repeat it:`, summary.command)
  }

  /** `ruledOut` is the number of planned runs that did not apply. */
  #printBatch({summary, dir, hasSeveralRuns}: BatchResult, ruledOut: number): void {
    for (const table of summary.engines ?? []) this.out(`\n${columns([['', ...table.columns], ...table.rows])}`)
    if (dir && summary.engines) this.out(`report ${tildePath(dir)}/report.html`)
    if (!hasSeveralRuns) return
    this.#printFailures(summary)
    this.out(totalsLine(summary, ruledOut, terminalColumns()))
  }

  #printFailures({failures = []}: SummaryReport): void {
    for (const failure of failures) {
      for (const line of ['', ...failureLines(failure, terminalColumns())]) this.verbatim(line)
      this.out('      To repeat it:', failure.again)
    }
  }
}

export function requireAttachedForPromise(
  flags: Pick<VerifyFlags, 'promise'>,
  cluster: ClusterPlace | undefined,
): void {
  if (isOfEngine(flags.promise) && !(cluster && readCluster(cluster).spec?.engineOptions?.attached))
    throw new UsageError(
      '--promise kafka is for an attached cluster (-c NAME) whose brokers chronik does not recognise',
    )
}

function refuseTemporaryFlags(flags: VerifyFlags): void {
  if ((flags.jobs ?? 1) > 1)
    throw new UsageError('--jobs needs temporary clusters: a named cluster takes one run at a time.')
  if (flags.set ?? flags.config)
    throw new UsageError('--set and --config apply only to temporary clusters; a named one has its own settings')
  if (flags.controllers !== undefined)
    throw new UsageError('--controllers applies only to temporary clusters, not to a named one')
  if (flags.plant !== undefined || flags.nodes !== undefined || flags.engine !== undefined)
    throw new UsageError('--plant, --nodes and --engine apply only to temporary clusters, not to a named one')
}
