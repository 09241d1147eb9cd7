import {join} from 'node:path'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import type {WorkItem} from '../../contracts/work.ts'
import {contractOf, DEFAULT_ENGINE} from '../../engines/index.ts'
import {fileSummary} from '../../engines/settings.ts'
import {count} from '../../judge/words.ts'
import {failureLines, repeatWords} from '../../report/distinct-failures.ts'
import {writeSummary} from '../../report/json.ts'
import {reachLines} from '../../report/reach.ts'
import type {SummaryReport} from '../../report/report.ts'
import {hasCommand, optionArguments, shellArgument} from '../../report/request.ts'
import type {HostLine} from '../../report/run-events.ts'
import {writeManifest} from '../../runner/batch/manifest.ts'
import {assignShards, defaultJobs, longestFirst, parseShard} from '../../runner/batch/schedule.ts'
import {engineTables, type FinishedRun, summaryOf, totalsLine, workOfFinished} from '../../runner/batch/summary.ts'
import {continuationOf} from '../../runner/continuation.ts'
import {isOfEngine} from '../../runner/promise.ts'
import type {ResolvedRun} from '../../runner/resolved-run.ts'
import {drawSeed, type RunningSuite, startSuite} from '../../runner/run.ts'
import {makeRunDir} from '../../runner/runs.ts'
import {selfTest, selfTestFailed} from '../../runner/self-test.ts'
import {several} from '../../runner/several.ts'
import {CRASH_POINTS, RESTART, whyNotFor} from '../../runner/suites.ts'
import {type ClusterPlace, notUp, readCluster} from '../../supervisor/registry.ts'
import {BaseCommand} from '../base.ts'
import {LiveRun} from '../live-run.ts'
import {clearLine, showRunEvent} from '../progress.ts'
import {interruptedText, selfTestText} from '../render/self-test.ts'
import {tildePath} from '../status-table.ts'
import {columns, terminalColumns} from '../terminal.ts'
import {requireValidCommand} from './command-flags.ts'
import {requireSuitesFor, runOptionsOf, type VerifyFlags} from './flags.ts'
import {type PlannedRun, planRuns} from './plan.ts'
import type {SuiteCall} from './stored-requests.ts'
import {verifyWithin} from './timed.ts'

/** The base of `verify` and its subcommands. It starts runs, prints them, and stops them on an interruption. */
export abstract class VerifyCommand extends BaseCommand {
  readonly #running = new Set<RunningSuite>()
  #interrupts = 0

  /** Runs each call on each of its engines, as often and as parallel as the flags say. */
  protected async runSuites(calls: readonly SuiteCall[], flags: VerifyFlags): Promise<ExitCode> {
    const shard = flags.shard === undefined ? undefined : parseShard(flags.shard)
    if (flags.runs && flags.repeat) throw new UsageError('--repeat is the old name of --runs: use only one.')
    const repeat = flags.runs ?? flags.repeat ?? 1
    requireSuitesFor(
      flags,
      calls.map(call => call.suite),
    )
    for (const call of calls) requireValidCommand(call.flags, call.suite, this.placeTyped)
    if (this.placeTyped) refuseTemporaryFlags(flags)
    const planned = await planRuns(calls)
    this.inform(new Set(planned.flatMap(fileSummary)))
    const cluster = await this.#confirmedCluster()
    if (isOfEngine(flags.promise) && !(cluster && readCluster(cluster).spec?.engineOptions?.attached))
      throw new UsageError(
        '--promise kafka is for an attached cluster (-c NAME) whose brokers chronik does not recognise',
      )
    const many = shard !== undefined || planned.length * repeat > 1
    const applicable = this.#applicable(planned, {bySize: !cluster && calls.length > 1})
    const isOnce = shard === undefined && repeat === 1 && planned.length === calls.length
    if (flags.for !== undefined && this.words.includes('all') && isOnce && !cluster) {
      continuationFor(flags, false)
      return this.#runTimed(planned, applicable, flags)
    }
    const only = repeat === 1 && applicable.length === 1 ? applicable[0].lab.typed : undefined
    const dividesItself = only === CRASH_POINTS
    const continuation = continuationFor(flags, dividesItself)
    const all = dividesItself
      ? Array.from({length: shard?.count ?? 1}, () => ({...applicable[0], jobs: flags.jobs, shard, continuation}))
      : Array.from({length: repeat}, () =>
          only === RESTART ? {...applicable[0], jobs: flags.jobs} : applicable,
        ).flat()
    const shards = assignShards(all, shard?.count ?? 1)
    const plan = all.map((run, at) => ({id: `${at + 1}-${run.lab.name}`, lab: run.lab, shard: shards[at], run}))
    const tasks = plan.filter(task => task.shard === (shard?.index ?? 1))
    const top = many && flags.out !== undefined ? makeRunDir('all', {out: flags.out, atWallMs: Date.now()}) : undefined
    if (top && shard) writeManifest(top, shard, plan, {...runOptionsOf(flags), phase: flags.phase, runs: repeat})
    // A single suite, repeated or on several engines, runs alone by default, so that its timings can be compared.
    const kind = planned.every(run => contractOf(run).bundled) ? 'bundled' : 'other'
    const width = Math.min(tasks.length, flags.jobs ?? (cluster || calls.length === 1 ? 1 : defaultJobs(kind)))
    if (shard) this.note(`Shard ${shard.index}/${shard.count}: ${tasks.length} of ${plan.length} runs.`)
    if (width > 1) this.note(`${tasks.length} runs, ${width} at a time. Each is printed when it ends.`)
    let failed = false
    const stop = (): boolean => this.#interrupts > 0 || (failed && flags['fail-fast'] === true)
    const finished = await several(width > 1 ? longestFirst(tasks) : tasks, width, stop, async ({id, run}) => {
      const out = top ? join(top, 'runs', id) : flags.out
      const done = await this.runOne({...this.#resolved(run, flags), cluster, out}, {several: many, beside: width > 1})
      failed ||= done.report.result === 'fail'
      return {id, ...done}
    })
    const byId = new Map(finished.map(run => [run.id, run]))
    const reports = tasks.flatMap(({id}) => byId.get(id) ?? [])
    const notStarted = tasks.map(({id}) => id).filter(id => !byId.has(id))
    const beside = planned.length > calls.length ? engineTables(reports) : []
    // Each run has its own folder, so the table that compares engines gets another.
    const summed = top ?? (beside.length > 0 ? makeRunDir('side-by-side', {atWallMs: Date.now()}) : undefined)
    const work = plan.flatMap(({id: name, shard: index}): WorkItem[] => {
      const run = byId.get(name)
      if (run) return workOfFinished(run.report)
      const reason = index !== (shard?.index ?? 1) ? 'other shard' : failed ? 'after a failure' : 'no report'
      return [{kind: 'run', name, result: 'open', reason}]
    })
    const summary = summaryOf(summed ?? '.', reports, work, {
      isShard: shard !== undefined,
      isStrict: flags.strict,
      interrupted: this.#interrupts > 0 && notStarted.length > 0,
    })
    if (notStarted.length > 0) summary.missing = notStarted
    if (beside.length > 0) summary.engines = beside
    if (summed) writeSummary(summed, summary)
    if (this.asJson) return summary.exitCode
    for (const table of beside) this.out(`\n${columns([['', ...table.columns], ...table.rows])}`)
    if (summed && beside.length > 0) this.out(`report ${tildePath(summed)}/report.html`)
    if (many) this.#printFailures(summary)
    if (many) this.out(totalsLine(summary, planned.length - applicable.length, terminalColumns()))
    return summary.exitCode
  }

  async #runTimed(planned: PlannedRun[], applicable: PlannedRun[], flags: VerifyFlags): Promise<ExitCode> {
    if (flags.jobs !== 1)
      this.note(
        'Beside the crash search, each kind of fault is tried once, and then in rapid succession. Runs are printed when they end.',
      )
    const {dir, summary} = await verifyWithin({
      planned,
      applicable,
      flags,
      isInterrupted: () => this.#interrupts > 0,
      note: text => {
        clearLine(this.screen)
        this.note(text)
      },
      run: (run, {beside, ...control}) => this.runOne(this.#resolved(run, flags), {several: true, beside}, control),
    })
    if (this.asJson) return summary.exitCode
    for (const line of ['', ...reachLines(summary.reach ?? [], terminalColumns())]) this.verbatim(line)
    this.#printFailures(summary)
    this.out(`report ${tildePath(dir)}/report.html`)
    this.out(totalsLine(summary, planned.length - applicable.length, terminalColumns()))
    return summary.exitCode
  }

  #printFailures({failures = []}: SummaryReport): void {
    for (const failure of failures) {
      for (const line of ['', ...failureLines(failure, terminalColumns())]) this.verbatim(line)
      this.out(`      ${repeatWords(failure)}`, failure.again)
    }
  }

  #resolved({options, ...run}: PlannedRun, flags: VerifyFlags): Omit<ResolvedRun, 'who'> {
    return {
      ...run,
      request: {suite: run.lab.typed, ...this.typedPlace, ...options, seed: options.seed ?? drawSeed()},
      commandEnv: hasCommand(options) || run.lab.foreign ? process.env : undefined,
      failFast: flags['fail-fast'],
      keepAlways: flags.keep === 'always',
    }
  }

  /** Runs one lab and prints it. `stop` ends it early, and with `isSilent` only its progress is shown. */
  protected async runOne(
    run: Omit<ResolvedRun, 'who'>,
    layout = {several: false, beside: false},
    {stop, onEvent, isSilent}: {stop?: AbortSignal; onEvent?(line: HostLine): void; isSilent?: boolean} = {},
  ): Promise<FinishedRun> {
    const screen = isSilent ? {...this.screen, out: () => undefined, json: () => undefined} : this.screen
    const live = new LiveRun(screen, {...run.request, suite: run.lab.name, out: run.out}, layout)
    const withinMs = this.typed.has('timeout') ? this.timeoutMs : undefined
    const running = startSuite({...run, withinMs, who: this.requester}, line => {
      live.report(line)
      onEvent?.(line)
    })
    live.dir = running.dir
    this.#track(running)
    stop?.addEventListener('abort', running.interrupt)
    const report = await running.done.finally(() => stop?.removeEventListener('abort', running.interrupt))
    if (stop?.aborted && report.interrupted && report.result !== 'fail') live.stopped(report)
    else live.end(report)
    if (run.accepted?.isWritten) {
      const {addAccepted} = await import('../../runner/accepted-file.ts')
      this.inform([addAccepted(run.accepted.file, [report])])
    }
    return {dir: running.dir, report}
  }

  /** Checks the directories and logs of a restart that happened somewhere else. */
  protected async checkDirectories(before: string, after: string, flags: VerifyFlags): Promise<ExitCode> {
    if (this.placeTyped) throw new UsageError('--from only reads directories, so -c and --dir do not apply')
    this.ignoreClosedPipe()
    // Imported lazily: for a lab, the suite host process reads the disks and runs the checks.
    const {checkImportedRun, parseLog} = await import('../../runner/imported-run.ts')
    const logs = new Map((flags.log ?? []).map(parseLog))
    const {out} = flags
    const live = new LiveRun(this.screen, {suite: 'recovery', seed: '0', out}, {several: false, beside: false})
    const report = checkImportedRun(
      {before, after, logs, out, keepAlways: flags.keep === 'always'},
      dir => {
        live.dir = dir
      },
      line => live.report(line),
    )
    live.end(report)
    return report.exitCode
  }

  protected async selfTest(): Promise<ExitCode> {
    if (this.placeTyped) throw new UsageError('The self-test starts its own clusters: omit -c and --dir.')
    const result = await selfTest(
      {
        who: this.requester,
        onRun: run => this.#track(run),
        onEvent: (name, line) => showRunEvent(this.screen, line, `${name}  `),
        stopped: () => this.#interrupts > 0,
      },
      text => {
        clearLine(this.screen)
        if (!this.quiet && !this.asJson) this.err(text)
      },
    )
    clearLine(this.screen)
    if (this.asJson) this.json({...result, failed: selfTestFailed(result)})
    else this.out(this.#interrupts > 0 ? interruptedText(result) : selfTestText(result, this.colour))
    if (this.#interrupts > 0) return EXIT.interrupted
    return selfTestFailed(result) ? EXIT.failed : EXIT.ok
  }

  /** The first interruption lets the runs clean up, the second kills them, and the third exits. */
  #track(run: RunningSuite): void {
    this.ignoreClosedPipe()
    this.#running.add(run)
    const forget = (): boolean => this.#running.delete(run)
    run.done.then(forget, forget)
    this.onInterrupt((_signal, times) => {
      this.#interrupts = times
      if (times === 1) {
        clearLine(this.screen)
        this.note('Interrupted: healing faults, stopping nodes and writing the report …')
        for (const one of this.#running) one.interrupt()
      } else if (times === 2) for (const one of this.#running) one.kill()
      else this.leave(EXIT.interrupted, 'Interrupted three times. To find leftover processes:', 'chronik doctor')
    })
  }

  /** The runs that apply to their engine, and with `bySize` to their cluster size. Prints why the others do not. */
  #applicable(runs: readonly PlannedRun[], {bySize}: {bySize: boolean}): PlannedRun[] {
    const reasons = runs.map(run => whyNotFor(run.lab, contractOf(run), bySize ? run.options : undefined))
    const applies = runs.filter((_, at) => reasons[at] === undefined)
    if (applies.length === runs.length) return applies
    const named = (reason: string): string[] =>
      runs.flatMap((run, at) => (reasons[at] === reason ? `${run.lab.name} (${run.engine ?? DEFAULT_ENGINE})` : []))
    const why = [...new Set(reasons)]
      .flatMap(reason => (reason ? `n/a: ${named(reason).join(', ')}: ${reason}.` : []))
      .join('\n')
    if (applies.length === 0)
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, why, {next: 'chronik verify ls'})
    const [engine, ...others] = new Set(runs.map(({options}) => options.engine))
    // A suite that was named gets its reason.
    if (!this.words.includes('all') || others.length > 0) this.inform([why])
    else {
      const {nodes} = runs[0].options
      const ls = ['chronik verify ls', ...optionArguments({engine, nodes}).map(shellArgument)].join(' ')
      this.inform([`n/a: ${count(runs.length - applies.length, 'suite')}. To see why: ${ls}`])
    }
    return applies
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
}

function continuationFor(flags: VerifyFlags, isOneSearch: boolean): ResolvedRun['continuation'] {
  const {continue: word, 'or-start': orStart, out} = flags
  if (word === undefined && orStart) throw new UsageError('--or-start requires --continue.')
  if (word === undefined) return undefined
  if (!isOneSearch) throw new UsageError(`--continue is for one run of verify ${CRASH_POINTS}, on one engine.`)
  return continuationOf(word, {orStart, out})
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
