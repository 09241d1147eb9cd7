import {join} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {BaseCommand, whole} from '../../cli/base.ts'
import {chosenEngines, controllersFlag, engineFlags, settingFlags} from '../../cli/engine-choice.ts'
import {clearLine, LiveRun} from '../../cli/live-run.ts'
import {rateFlag} from '../../cli/rate.ts'
import {interruptedText, selfTestText} from '../../cli/render/self-test.ts'
import {tildePath} from '../../cli/status-table.ts'
import {requireSuitesFor, type SuiteFlags, suiteFlags, suiteOptions} from '../../cli/suite-options.ts'
import {columns} from '../../cli/terminal.ts'
import {contractOf, DEFAULT_ENGINE, ENGINE_NAMES} from '../../engines/index.ts'
import {plannedSize} from '../../engines/layout.ts'
import {PROMISES} from '../../judge/promise/names.ts'
import {writeSummary} from '../../report/json.ts'
import {writeManifest} from '../../runner/batch/manifest.ts'
import {assignShards, defaultJobs, longestFirst, parseShard} from '../../runner/batch/schedule.ts'
import {engineTables, summaryOf, totalsLine} from '../../runner/batch/summary.ts'
import {failedRuns} from '../../runner/failed-runs.ts'
import {plantNamed} from '../../runner/plants.ts'
import {isOfEngine} from '../../runner/promise.ts'
import {drawSeed, type RunningSuite, type RunRequest, startSuite} from '../../runner/run.ts'
import {makeRunDir} from '../../runner/runs.ts'
import {selfTest, selfTestFailed} from '../../runner/self-test.ts'
import {several} from '../../runner/several.ts'
import {findLab, findRuns, SUITES, TRIALS, UPGRADE, whyNotFor} from '../../runner/suites.ts'
import {notUp, readCluster} from '../../supervisor/registry.ts'

export default class Verify extends BaseCommand {
  static override summary =
    'Run test suites that inject faults and check for data loss. Uses a temporary cluster unless -c NAME is given.'
  static override usage =
    'SUITE|FILE... [-n N] [--controllers N] [-e ENGINE] [--set K=V]... [--config FILE] [--seed S] [--plant NAME] [--power-loss] [--repeat N] [-j N] [--shard I/N] [--rate R/s] [--fail-fast] [--rerun-failed] [--keep failed|always] [--out DIR] | --self-test'
  static override examples = [
    'chronik verify recovery',
    'chronik verify recovery --plant guess-payload-kind',
    'chronik verify recovery --from BEFORE AFTER --log 1=node1.log',
    'chronik verify durability --engine kafka@3.9.1 --config server.properties',
    'chronik verify upgrade --engine kafka@3.9.1 --to kafka@4.3.1',
    'chronik verify ./my-lab.ts',
    'chronik verify all --shard 1/4 --out shard-1',
  ]
  static override strict = false
  static override flags = {
    nodes: whole({char: 'n', min: 1, max: 9, summary: 'number of nodes in the temporary cluster (default: 3)'}),
    controllers: controllersFlag,
    ...engineFlags,
    ...settingFlags,
    engine: Flags.string({
      char: 'e',
      helpValue: 'LIST',
      summary: `broker to test: ${ENGINE_NAMES.join(', ')} or an engine file; several give a report with a column for each`,
    }),
    ...suiteFlags,
    phase: whole({min: 1, max: 99, summary: 'run the suites of this phase'}),
    plant: Flags.string({
      helpValue: 'NAME',
      summary: 'enable a planted bug that the checks should catch (see verify ls --plants)',
    }),
    'power-loss': Flags.boolean({summary: 'simulate a power loss on every kill, which can discard unsynced data'}),
    promise: Flags.option({
      options: PROMISES,
      summary:
        "override the engine's durability guarantee. synced: every acknowledged record is fsynced on a quorum. kafka: Apache Kafka's guarantee, for an attached broker",
    })(),
    seed: Flags.string({helpValue: 'S', summary: 'random seed: 1 to 16 hex digits'}),
    repeat: whole({min: 1, max: 1_000, summary: 'number of runs'}),
    jobs: whole({char: 'j', min: 1, max: 256, summary: 'number of parallel runs (default: based on CPUs and memory)'}),
    shard: Flags.string({helpValue: 'I/N', summary: 'run only part I of N; report merge combines the --out folders'}),
    rate: rateFlag({helpValue: 'R/s', max: 100_000, summary: 'writes per second (default: 600/s)'}),
    'self-test': Flags.boolean({
      summary: 'test that the checks catch every planted bug and report no false positives',
    }),
    'fail-fast': Flags.boolean({summary: 'stop at the first step with a failed check'}),
    'rerun-failed': Flags.boolean({
      summary: 'rerun the suites that did not pass last time, with the same seed, nodes and planted bug',
    }),
    keep: Flags.string({
      helpValue: 'WHEN',
      options: ['failed', 'always'],
      default: 'failed',
      summary: 'when to keep node data and logs: failed or always',
    }),
    from: Flags.string({
      helpValue: 'BEFORE',
      summary:
        "check copies of an external cluster's data directories, taken before and after a restart: verify recovery --from BEFORE AFTER [--log N=PATH]...",
    }),
    log: Flags.string({
      helpValue: 'N=PATH',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'with --from: log of node N since its restart',
    }),
    out: Flags.string({helpValue: 'DIR', summary: 'folder for report.json, report.md, report.xml'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Verify.flags>): Promise<ExitCode> {
    this.goOnUnread()
    if (flags['self-test']) return this.#selfTest(flags)
    if (flags.from !== undefined) return this.#elsewhere(flags.from, flags)
    if (flags.log !== undefined) throw new UsageError('--log requires --from.')
    const jobs: Job[] = flags['rerun-failed']
      ? await rerun(this.words, flags)
      : chosen(this.words, flags, this.#clusterFlag(flags))
    const seed = flags.seed
    if (seed !== undefined && !/^[0-9a-f]{1,16}$/.test(seed))
      throw new UsageError(`--seed ${oneLine(seed)}: expected 1 to 16 hex digits (0-9 a-f)`)
    const {rate} = flags
    const plant = flags.plant === undefined ? undefined : await plantNamed(flags.plant)
    const shard = flags.shard === undefined ? undefined : parseShard(flags.shard)
    if (this.placeTyped && (flags.jobs ?? 1) > 1)
      throw new UsageError('--jobs needs temporary clusters: a named cluster takes one run at a time.')
    const repeat = flags.repeat ?? 1
    if (this.placeTyped && (flags.set ?? flags.config))
      throw new UsageError('--set and --config apply only to temporary clusters; a named one has its own settings')
    const engines = await chosenEngines(flags)
    const many = shard !== undefined || jobs.length * repeat * engines.length > 1
    const {controllers} = flags
    if (controllers !== undefined && this.placeTyped)
      throw new UsageError('--controllers applies only to temporary clusters, not to a named one')
    if (controllers) for (const engine of engines) plannedSize({...engine, nodes: flags.nodes, controllers})
    const cluster = await this.#named({plant, nodes: flags.nodes, engine: flags.engine})
    if (isOfEngine(flags.promise) && !(cluster && readCluster(cluster).spec?.engineOptions?.attached))
      throw new UsageError(
        '--promise kafka is for an attached cluster (-c NAME) whose brokers chronik does not recognise',
      )
    requireSuitesFor(
      flags,
      jobs.map(job => job.lab),
    )
    const applicable = await Promise.all(
      this.#applicable(jobs, engines).map(async ({suiteFlags: stored, ...job}) => ({
        ...job,
        ...(await suiteOptions(job, {...stored, ...flags})),
      })),
    )
    const all = Array.from({length: repeat}, () => applicable).flat()
    const shards = assignShards(all, shard?.count ?? 1)
    const plan = all.map((task, at) => ({id: `${at + 1}-${task.lab.name}`, lab: task.lab, shard: shards[at], task}))
    const tasks = plan.filter(run => run.shard === (shard?.index ?? 1))
    const top = many && flags.out !== undefined ? makeRunDir('all', {out: flags.out, atWallMs: Date.now()}) : undefined
    if (top && shard) writeManifest(top, shard, plan, flags)
    // A single suite, repeated or on several engines, runs alone by default, so that its timings can be compared.
    const kind = engines.every(engine => contractOf(engine).bundled) ? 'bundled' : 'other'
    const width = Math.min(tasks.length, flags.jobs ?? (cluster || jobs.length === 1 ? 1 : defaultJobs(kind)))
    if (shard) this.note(`Shard ${shard.index}/${shard.count}: ${tasks.length} of ${plan.length} runs.`)
    if (width > 1) this.note(`${tasks.length} runs, ${width} at a time. Each is printed when it ends.`)
    const running = new Set<RunningSuite>()
    let failed = false
    let interrupts = 0
    this.onInterrupt((_signal, times) => {
      interrupts = times
      if (times === 1) {
        clearLine(this.screen)
        this.note('Interrupted: healing faults, stopping nodes and writing the report …')
        for (const run of running) run.interrupt()
      } else if (times === 2) for (const run of running) run.kill()
      else this.leave(EXIT.interrupted, 'Interrupted three times. To find leftover processes:', 'chronik doctor')
    })
    const stop = (): boolean => interrupts > 0 || (failed && flags['fail-fast'])
    const ordered = width > 1 ? longestFirst(tasks) : tasks
    const finished = await several(ordered, width, stop, async ({id, task: {engine, engineOptions, lab, ...as}}) => {
      const request: RunRequest = {
        lab,
        seed: seed ?? drawSeed(),
        ...(cluster ? {cluster, here: this.here} : {}),
        ...(flags.nodes === undefined ? {} : {nodes: flags.nodes}),
        controllers,
        ...(engine ? {engine, engineOptions} : {}),
        ...(plant ? {plant} : {}),
        ...(flags['power-loss'] ? {powerLoss: true} : {}),
        ...(rate === undefined ? {} : {rate}),
        promise: flags.promise,
        ...as,
        failFast: flags['fail-fast'],
        keepAlways: flags.keep === 'always',
        ...(top ? {out: join(top, 'runs', id)} : flags.out === undefined ? {} : {out: flags.out}),
        ...(this.typed.has('timeout') ? {withinMs: this.timeoutMs} : {}),
        who: this.asker,
      }
      const live = new LiveRun(this.screen, {...request, suite: lab.name}, {several: many, beside: width > 1})
      const run = startSuite(request, line => live.tell(line))
      running.add(run)
      live.dir = run.dir
      const report = await run.done.finally(() => running.delete(run))
      failed ||= report.result === 'fail'
      live.end(report)
      return {id, dir: run.dir, report}
    })
    const byId = new Map(finished.map(run => [run.id, run]))
    const reports = tasks.flatMap(({id}) => byId.get(id) ?? [])
    const notStarted = tasks.map(({id}) => id).filter(id => !byId.has(id))
    const beside = engines.length > 1 ? engineTables(reports) : []
    // Runs of several engines each have a folder of their own: their table gets one beside them.
    const summed = top ?? (beside.length > 0 ? makeRunDir('side-by-side', {atWallMs: Date.now()}) : undefined)
    const summary = summaryOf(summed ?? '.', reports, notStarted)
    if (beside.length > 0) summary.engines = beside
    if (summed) writeSummary(summed, summary)
    if (!this.asJson) for (const table of beside) this.out(`\n${columns([['', ...table.columns], ...table.rows])}`)
    if (summed && beside.length > 0 && !this.asJson) this.out(`report ${tildePath(summed)}/report.html`)
    if (many && !this.asJson) this.out(totalsLine(summary))
    return summary.exitCode
  }

  /** A flag that says on which cluster the labs are to run. */
  #clusterFlag(flags: Interfaces.InferredFlags<typeof Verify.flags>): string | undefined {
    if (this.placeTyped) return '-c'
    if (flags.nodes !== undefined) return '--nodes'
    if (flags.set) return '--set'
    if (flags['power-loss']) return '--power-loss'
    return (flags.engine ?? DEFAULT_ENGINE) === DEFAULT_ENGINE ? undefined : '--engine'
  }

  /** Every suite on every engine to which it applies; the others are named at once, and not begun. */
  #applicable(jobs: readonly Job[], engines: Engines): Array<Job & Engines[number]> {
    const all = jobs.flatMap(job => engines.map(e => ({...e, ...job})))
    const reasons = all.map(t => whyNotFor(t.lab, contractOf(t)))
    const applies = all.filter((_, i) => reasons[i] === undefined)
    if (applies.length === all.length) return all
    const named = (reason: string): string[] =>
      all.flatMap((t, i) => (reasons[i] === reason ? `${t.lab.name} (${t.engine})` : []))
    const why = [...new Set(reasons)]
      .flatMap(reason => (reason ? `n/a: ${named(reason).join(', ')}: ${reason}.` : []))
      .join('\n')
    if (applies.length === 0)
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, why, {next: 'chronik verify ls'})
    if (!this.quiet && !this.asJson) this.err(why)
    return applies
  }

  /** Directories and logs of a run that happened somewhere else. */
  async #elsewhere(before: string, flags: Interfaces.InferredFlags<typeof Verify.flags>): Promise<ExitCode> {
    const [suite, after, ...more] = this.words
    const other = [
      'nodes',
      'controllers',
      'engine',
      'set',
      'config',
      ...Object.keys(suiteFlags),
      'phase',
      'plant',
      'power-loss',
      'promise',
      'seed',
      'repeat',
      'rate',
      'jobs',
      'shard',
    ].find(name => (flags as Record<string, unknown>)[name] !== undefined)
    if (suite !== 'recovery' || after === undefined || more.length > 0)
      throw new UsageError(
        '--from requires the recovery suite and two folders, each containing node1, node2, …',
        'chronik verify recovery --from BEFORE AFTER --log 1=node1.log',
      )
    if (other !== undefined || flags['rerun-failed'] || this.placeTyped)
      throw new UsageError(`--from only reads directories, so ${other ? `--${other}` : 'that'} does not apply`)
    // Only here does this process read disks and judge; a lab has a process of its own.
    const {judgeElsewhere, parseLog} = await import('../../runner/imported-run.ts')
    const logs = new Map((flags.log ?? []).map(parseLog))
    const live = new LiveRun(
      this.screen,
      {suite, seed: '0', ...(flags.out === undefined ? {} : {out: flags.out})},
      {several: false, beside: false},
    )
    const report = judgeElsewhere(
      {before, after, logs, out: flags.out, keepAlways: flags.keep === 'always'},
      dir => {
        live.dir = dir
      },
      line => live.tell(line),
    )
    live.end(report)
    return report.exitCode
  }

  /** The cluster that was typed on this very command line: nothing else is ever touched. */
  async #named(o: {plant?: string; nodes?: number; engine?: string}) {
    if (!this.placeTyped) return undefined
    if (o.plant || o.nodes !== undefined || o.engine !== undefined)
      throw new UsageError('--plant, --nodes and --engine apply only to temporary clusters, not to a named one')
    const place = this.place()
    const entry = readCluster(place)
    if (entry.state !== 'up') throw notUp(entry)
    const question = `This kills and restarts every node of ${place.name}. Continue?`
    if (
      !(await this.ask(question, `verify kills every node of ${place.name}. Pass --yes to confirm without a terminal.`))
    )
      throw new ChronikError('CHRONIK_NOT_CONFIRMED', EXIT.usage, 'Nothing was done.')
    return place
  }

  /** Runs the matrix on scratch clusters of its own; what it is asked besides would change what is tried. */
  async #selfTest(flags: Record<string, unknown>): Promise<ExitCode> {
    // What is always given, and what changes nothing of the trial.
    const alone = ['self-test', 'json', 'quiet', 'yes', 'no-color', 'timeout', 'keep']
    const other = Object.keys(flags).find(
      name => flags[name] !== undefined && flags[name] !== false && !alone.includes(name),
    )
    if (this.words.length > 0 || other !== undefined)
      throw new UsageError(
        '--self-test selects its own suites, steps and planted bugs; do not specify any',
        'chronik verify --self-test',
      )
    const running = new Set<RunningSuite>()
    let interrupts = 0
    this.onInterrupt((_signal, times) => {
      interrupts = times
      for (const run of running) times === 1 ? run.interrupt() : run.kill()
    })
    const result = await selfTest(
      {
        who: this.asker,
        onRun: run => {
          running.add(run)
          void run.done.finally(() => running.delete(run))
        },
        stopped: () => interrupts > 0,
      },
      text => this.note(text),
    )
    if (this.asJson) this.json({...result, failed: selfTestFailed(result)})
    else if (interrupts > 0) this.out(interruptedText(result))
    else this.out(selfTestText(result, this.colour))
    if (interrupts > 0) return EXIT.interrupted
    return selfTestFailed(result) ? EXIT.failed : EXIT.ok
  }
}

type Engines = Awaited<ReturnType<typeof chosenEngines>>
type Job = Pick<RunRequest, 'lab'> & {suiteFlags?: SuiteFlags} & Partial<
    Pick<
      RunRequest,
      'seed' | 'nodes' | 'controllers' | 'plant' | 'powerLoss' | 'engine' | 'engineOptions' | 'typedSettings'
    >
  >

/**
 * Which labs are meant. `all` is every suite that exists; without any the suites are listed. Trials bring their own
 * clusters, so there are none with a `clusterFlag`.
 */
function chosen(
  words: readonly string[],
  {phase, to}: {phase?: number; to?: string},
  clusterFlag: string | undefined,
): Job[] {
  const built = SUITES.map(s => s.name)
  if (words.length === 0 && phase === undefined)
    throw new UsageError(
      `Specify a suite (${built.join(', ')}) or a file such as ./my-lab.ts`,
      'chronik verify recovery',
    )
  if (clusterFlag !== undefined && words.includes(TRIALS))
    throw new UsageError(
      `${clusterFlag} does not apply to trials: each scenario creates its own cluster.`,
      'chronik verify ls',
    )
  const all = built.filter(
    name => (name !== TRIALS || clusterFlag === undefined) && (name !== UPGRADE || to !== undefined),
  )
  const named = words.flatMap(word => (word === 'all' ? all : [word]))
  const ofPhase = phase === undefined ? [] : SUITES.filter(s => s.phase === phase).map(s => s.name)
  if (phase !== undefined && ofPhase.length === 0)
    throw new UsageError(`Phase ${phase} has no suites.`, 'chronik verify ls')
  if (words.length > 0 && phase !== undefined) {
    const other = named.find(name => !ofPhase.includes(name))
    if (other)
      throw new UsageError(
        `${oneLine(other)} is not in phase ${phase}, which has: ${ofPhase.join(', ')}`,
        'chronik verify ls',
      )
  }
  return [...new Set(named.length > 0 ? named : ofPhase)].flatMap(findRuns)
}

/** What did not pass when it was last run. Everything about it is as it was then. */
async function rerun(words: readonly string[], flags: Record<string, unknown>): Promise<Job[]> {
  const other = ['phase', 'seed', 'plant', 'power-loss', 'nodes', 'controllers', 'set', 'config'].find(
    name => flags[name] !== undefined,
  )
  if (words.length > 0 || other !== undefined)
    throw new UsageError(
      '--rerun-failed reuses the suites, seeds, nodes and planted bugs of the failed runs; do not specify any',
    )
  if (flags.shard !== undefined)
    throw new UsageError('--rerun-failed cannot be sharded: each machine has its own failed runs.')
  const failed = failedRuns()
  if (failed.length === 0)
    throw new ChronikError(
      'CHRONIK_NOTHING_FAILED',
      EXIT.unknown,
      "Nothing to rerun: no suite's latest run failed or was unknown.",
      {
        next: 'chronik report ls',
      },
    )
  return Promise.all(
    failed.map(async ({typed, plant, engineFlags: stored, ...as}) => ({
      ...(stored && flags.engine === undefined ? (await chosenEngines(stored))[0] : {}),
      lab: findLab(typed),
      ...as,
      ...(plant === undefined ? {} : {plant: await plantNamed(plant)}),
    })),
  )
}
