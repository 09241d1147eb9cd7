import {Flags, type Interfaces} from '@oclif/core'
import {BUILT_IN_WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import {type ExitCode, messageOf, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {count} from '../../base/plural.ts'
import {formatAge, formatDuration} from '../../base/units.ts'
import {FAULT_NAMES} from '../../cluster/faults/catalogue.ts'
import {contractOf, DEFAULT_ENGINE} from '../../engines/index.ts'
import {fileSummary} from '../../engines/settings.ts'
import {lastLines} from '../../report/last-line.ts'
import {limitWords, settingWarningWords} from '../../report/limit-words.ts'
import {reachLines} from '../../report/reach.ts'
import {STRICT_WORDS} from '../../report/run-work.ts'
import {openWorkWords, suspectLine} from '../../report/text.ts'
import {claimLines} from '../../report/tty.ts'
import {acceptedList} from '../../run/accepted-file.ts'
import {exploringJobsOf, parseShard} from '../../run/batch/schedule.ts'
import {featureRows} from '../../run/explore/reach.ts'
import {LabRunner, type Subject} from '../../run/explore/runner.ts'
import {Search} from '../../run/explore/search.ts'
import {enabledFaults, RAPID, searchSpaceOf} from '../../run/explore/space.ts'
import {parseWorkloads} from '../../run/explore/workloads.ts'
import {plantNamed} from '../../run/plants.ts'
import {engineOptionsAsTyped} from '../../run/resolved-run.ts'
import {drawSeed} from '../../run/run.ts'
import {BaseCommand, duration, integer} from '../base.ts'
import {chosenEngines, controllersFlag, engineFlags, settingFlags} from '../engine-choice.ts'
import {fileSystemFlag} from '../file-system.ts'
import {findingParagraphs, reduceFlags, reduceOptions} from '../findings.ts'
import {clearLine, showProgress, showRunEvent} from '../progress.ts'
import {rateFlag} from '../rate.ts'
import {seedFlag} from '../seed.ts'
import {exitFlags} from '../strict.ts'
import {painted, terminalColumns} from '../terminal.ts'
import {waiveFlag} from '../waive.ts'

type ExploreFlags = Interfaces.InferredFlags<typeof Explore.flags>

const FOR_MS = 300_000
/** The status line does not replace the report of a long wait for this time. */
const WAIT_SHOWN_MS = 5_000

export default class Explore extends BaseCommand {
  static override summary = 'Search for a sequence of faults that breaks a broker, and shrink it to a short lab.'
  static override usage =
    '[-e ENGINE] [--for DUR] [--faults LIST] [--seed S] [-j N] [--shard I/N] [--fail-fast] [--allow-partial] [--out DIR]'
  static override examples = [
    'chronik explore --engine kafka@3.9.1 --for 15m',
    'chronik explore --plant acks-all-below-min-insync --fail-fast',
    'chronik explore --faults kill,partition --seed 5eed --shard 1/4',
  ]
  static override flags = {
    nodes: integer({char: 'n', min: 1, max: 9, summary: 'number of nodes (default: 1, 3 or 5, drawn for each run)'}),
    controllers: controllersFlag,
    ...engineFlags,
    ...settingFlags,
    plant: Flags.string({helpValue: 'NAME', summary: 'enable a planted bug (see verify ls --plants)'}),
    faults: Flags.string({
      helpValue: 'LIST',
      summary: `any of ${FAULT_NAMES.join(', ')}, ${RAPID}, and default: those that the engine promises to survive`,
    }),
    workloads: Flags.string({
      helpValue: 'LIST',
      summary: `any of ${BUILT_IN_WORKLOAD_NAMES.join(', ')}, or none (default: all that the engine supports)`,
    }),
    'file-system': fileSystemFlag(),
    for: duration({summary: 'start no incident after this time (default: 5m, or no limit with --runs)'}),
    runs: integer({min: 1, summary: 'start at most this many runs'}),
    seed: seedFlag(),
    jobs: integer({
      char: 'j',
      min: 1,
      max: 256,
      summary: 'number of parallel runs (default: based on CPU load and memory)',
    }),
    shard: Flags.string({helpValue: 'I/N', summary: 'run only every Nth schedule of the seed, starting with number I'}),
    rate: rateFlag({helpValue: 'R/s', max: 100_000, summary: 'writes per second (default: 25/s, 100/s or 1000/s)'}),
    'fail-fast': Flags.boolean({summary: 'stop searching at the first finding'}),
    accepted: Flags.string({
      helpValue: 'FILE',
      summary: 'the findings that this file lists with a reason do not fail the search',
    }),
    waive: waiveFlag,
    ...exitFlags,
    'allow-partial': {
      ...exitFlags['allow-partial'],
      summary: 'exit 0, and not 3, if a type of fault never took effect',
    },
    ...reduceFlags,
  }

  protected async execute(flags: ExploreFlags): Promise<ExitCode> {
    const {seed = drawSeed()} = flags
    if (flags.for === 0) throw new UsageError('--for must be longer than 0s.')
    const subject = await this.#subject(flags)
    const space = await searchSpaceOf(subject, flags.faults ?? 'default')
    const workloads = flags.workloads === undefined ? undefined : parseWorkloads(flags.workloads, space)
    const shard = parseShard(flags.shard ?? '1/1')
    const jobs = flags.jobs ? {min: flags.jobs, max: flags.jobs} : exploringJobsOf(contractOf(subject))
    const forMs = flags.for ?? (flags.runs ? Number.POSITIVE_INFINITY : FOR_MS)
    const reduce = reduceOptions(flags)
    const beganMs = performance.now()
    const elapsedMs = (): number => Math.round(performance.now() - beganMs)
    const firstSeen: Array<{run: number; afterMs: number}> = []
    let activity = ''
    let statusFromMs = 0
    const runner = new LabRunner(subject, line => {
      statusFromMs = elapsedMs() + WAIT_SHOWN_MS
      showRunEvent(this.screen, line)
    })
    const search = new Search(runner, {
      ...reduce,
      space,
      workloads,
      seed,
      shard,
      jobs,
      reducesLossFirst: true,
      runsMax: flags.runs ?? Number.POSITIVE_INFINITY,
      failFast: flags['fail-fast'],
      allowsPartial: flags['allow-partial'],
      isStrict: flags.strict,
      waived: flags.waive,
      progress: text => {
        activity = `; ${text}`
      },
      found: (run, {summary}) => {
        firstSeen.push({run, afterMs: elapsedMs()})
        this.#print(
          `run ${run}  ${painted('FAIL', 'bad', this.colour)}  ${oneLine(summary.text)} (after ${formatAge(elapsedMs())})`,
        )
        if (summary.writeError) this.err(summary.writeError)
      },
      warn: text => {
        clearLine(this.screen)
        this.err(text)
      },
      suspected: text => this.#print(suspectLine(text)),
      reduced: finding => {
        activity = ''
        for (const paragraph of findingParagraphs(finding)) this.#print(...paragraph)
      },
    })
    this.onInterrupt(() => runner.interrupt())
    this.#print(
      `exploring ${oneLine(flags.engine ?? DEFAULT_ENGINE)} with seed ${seed}, ${jobs.min < jobs.max ? `${jobs.min} to ` : ''}${count(jobs.max, 'run')} at a time`,
    )
    this.#print(durationText(forMs, reduce))
    const status = (): string => `${formatAge(elapsedMs())}  ${totals(search)}${activity}`
    const timer = setInterval(() => {
      if (elapsedMs() >= statusFromMs) showProgress(this.screen, status())
    }, 1_000)
    await search.run(forMs)
    clearInterval(timer)
    clearLine(this.screen)
    runner.close()
    const {coverage, error, conclusion} = search
    if (error !== undefined && search.findings.length === 0) throw error
    if (error !== undefined) this.err(`The search ended early: ${messageOf(error)}`)
    const findings = search.findings.map(({summary}, at) => ({...summary, ...firstSeen[at]}))
    const states = [...coverage.states].sort()
    const reach = featureRows(search.space, coverage, subject.engineOptions?.file !== undefined)
    if (this.asJson)
      this.json({
        seed,
        tookMs: elapsedMs(),
        ...conclusion,
        limits: search.limits,
        interrupted: runner.isInterrupted,
        findings,
        ...coverage,
        states,
        features: [...coverage.features].sort(),
        reportedFaults: undefined,
        sizes: [...coverage.sizes].sort(),
        reach,
      })
    this.#print(coverageText(search, enabledFaults(space)))
    if (!this.asJson)
      for (const line of reachLines(
        reach.filter(row => !row.isReached),
        terminalColumns(),
      ))
        this.verbatim(line)
    const claims = {...conclusion, claims: search.claims, interrupted: runner.isInterrupted}
    for (const line of claimLines(claims, {columns: terminalColumns()})) this.#print(line)
    const counts = `${totals(search)} in ${formatDuration(elapsedMs())}${runner.isInterrupted ? ' (interrupted)' : ''}`
    const limits = conclusion.result === 'fail' ? undefined : limitWords(search.limits)
    const open = conclusion.result === 'unknown' && conclusion.open.length > 0 && openWorkWords(conclusion)
    const strict = conclusion.result === 'fail' && findings.length === 0 && STRICT_WORDS
    const parts = [counts, strict, open, settingWarningWords(search.warnings), limits]
    for (const line of lastLines(conclusion, parts, terminalColumns())) this.#print(line)
    return conclusion.exitCode
  }

  async #subject(flags: ExploreFlags): Promise<Subject> {
    if (this.placeTyped) throw new UsageError('explore starts a temporary cluster for each run: omit -c and --dir.')
    const [engine, ...more] = await chosenEngines(flags)
    if (more.length > 0) throw new UsageError('explore takes one engine.')
    this.inform(fileSummary(engine))
    const {controllers, nodes, rate, 'file-system': fileSystem} = flags
    const plant = flags.plant === undefined ? undefined : await plantNamed(flags.plant, engine)
    const withinMs = this.typed.has('timeout') ? this.timeoutMs : undefined
    const options = {
      nodes,
      controllers,
      ...engine.layout,
      ...engineOptionsAsTyped(engine, flags),
      plant,
      rate,
      fileSystem,
      waive: flags.waive,
    }
    const scope = {engine: engine.engine, fileSystem}
    const accepted = flags.accepted === undefined ? undefined : acceptedList(flags.accepted, scope, false)
    return {...engine, options, accepted, withinMs, who: this.requester}
  }

  #print(text: string, command?: string): void {
    clearLine(this.screen)
    if (!this.asJson) this.out(text, command)
  }
}

function durationText(forMs: number, {shrinkMs, replays}: {shrinkMs: number; replays: number}): string {
  const search = Number.isFinite(forMs) ? `for ${formatDuration(forMs)}` : 'until --runs have started'
  const total = Number.isFinite(forMs) ? `: ${formatDuration(forMs + shrinkMs)} at most` : ''
  return `searches ${search} and shrinks for up to ${formatDuration(shrinkMs)}${total}, plus the end of the runs in progress and up to ${2 * replays} replays of each finding`
}

function totals({coverage, findings, accepted}: Search): string {
  const lost = coverage.runs.permittedLoss > 0 ? `, ${coverage.runs.permittedLoss} LOST data (permitted)` : ''
  return `${count(coverage.runs.total, 'run')}${lost}, ${count(coverage.incidents, 'incident')}, ${count(coverage.states.size, 'state')}, ${count(findings.length, 'finding')}${accepted > 0 ? `, ${accepted} accepted` : ''}`
}

function coverageText({coverage, findings}: Search, enabled: readonly string[]): string {
  const {faults, reasons, runs, triggers, workloads} = coverage
  const list = (counts: Record<string, number>): string =>
    Object.entries(counts)
      .map(([name, n]) => `${name} ${n}`)
      .join(', ') || 'none'
  const repeated = runs.repeated > 0 ? ` (${runs.repeated} only when repeated)` : ''
  const lost = runs.permittedLoss > 0 ? `; ${runs.permittedLoss} LOST data as the promise permits` : ''
  return [
    `faults     ${list({...Object.fromEntries(enabled.map(kind => [kind, 0])), ...faults})}`,
    ...(coverage.leaderChanges > 0 ? [`leaders    ${count(coverage.leaderChanges, 'change')} under rapid faults`] : []),
    `triggers   ${list(triggers)}`,
    `workloads  ${list(workloads)}`,
    `runs       ${runs.passed} passed${repeated}, ${runs.failed} failed, ${runs.inconclusive} unknown${lost}`,
    ...findings.map(({summary}) => `           ${summary.runs} ${summary.key}`),
    ...Object.entries(reasons).map(([reason, n]) => `           ${n} ${oneLine(reason)}`),
  ].join('\n')
}
