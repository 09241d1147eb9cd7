import {availableParallelism} from 'node:os'
import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {saveNewFile} from '../../base/io/node/new-file.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import {programPath} from '../../base/package-root.ts'
import {formatCount} from '../../base/units.ts'
import {ALL_SCENARIOS, faultKinds} from '../../broker/sim/aimed-scenarios.ts'
import type {Pool} from '../../broker/sim/pool.ts'
import type {Schedule} from '../../broker/sim/schedule.ts'
import type {Task, TaskDone} from '../../broker/sim/task.ts'
import {FAULTS} from '../../cluster/faults/catalogue.ts'
import {plantNamed} from '../../run/plants.ts'
import {BaseCommand, duration, integer} from '../base.ts'
import {reachedText} from '../render/sim-reached.ts'
import {selfTestFailed, selfTestText} from '../render/sim-self-test.ts'
import {painted} from '../terminal.ts'
import {readUserJson} from '../user-file.ts'

const SEEDS = 20
const SEED_MAX = 4_294_967_295
/** A planted bug must be detected within this many seeds of its scenarios. */
const PLANT_SEEDS = 1_000
/** The number of seeds that each control must pass. */
const CONTROL_SEEDS = 50
const SELF_TEST_MS = 8_000

const NOT_IN_SELF_TEST = ['seeds', 'seed', 'schedule', 'trace', 'shrink', 'faults', 'scenario', 'nodes'] as const

export default class Sim extends BaseCommand {
  static override summary =
    'Run the broker in a simulated cluster with random faults, and check every invariant after every event.'
  static override description = [
    `Faults: ${faultKinds().join(', ')}.`,
    `Scenarios: ${ALL_SCENARIOS.map(scenario => scenario.name).join(', ')}.`,
  ].join('\n\n')
  static override usage =
    '[--seeds A..B | --seed S [--trace] | --schedule FILE] [-n N] [--for DUR] [--faults LIST] [--plant NAME] [--shrink] [--self-test]'
  static override examples = [
    'chronik sim --seeds 1..100',
    'chronik sim --seed 17 --trace',
    'chronik sim --plant ignore-hardstate --shrink',
  ]
  static override flags = {
    seeds: Flags.string({helpValue: 'A..B', summary: `range of seeds to run (default: 1..${SEEDS})`}),
    seed: integer({min: 0, max: SEED_MAX, helpValue: 'S', summary: 'run only this seed'}),
    schedule: Flags.string({helpValue: 'FILE', summary: 'replay a file of faults and operations written by --shrink'}),
    trace: Flags.boolean({summary: 'print every event'}),
    nodes: integer({
      char: 'n',
      min: 1,
      max: 9,
      summary: 'number of nodes (default: 3, and 3 to 9 for every fourth seed)',
    }),
    for: duration({summary: 'simulated time per seed (default: 20s)'}),
    faults: Flags.string({
      helpValue: 'LIST',
      summary: 'comma-separated fault types: those of explore, or of the simulator',
    }),
    scenario: Flags.string({helpValue: 'NAME', summary: 'use this scenario for every seed'}),
    plant: Flags.string({
      helpValue: 'NAME',
      summary: 'enable a planted bug that the checks should catch (see verify ls --plants)',
    }),
    shrink: Flags.boolean({summary: 'write the smallest failing schedule to regressions/'}),
    'self-test': Flags.boolean({
      summary: `test the invariants against planted bugs and harmless changes (${SELF_TEST_MS / 1_000}s per seed)`,
    }),
    jobs: integer({char: 'j', min: 1, max: 64, summary: 'number of threads (default: one per core)'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Sim.flags>): Promise<ExitCode> {
    const chosen = [flags.seeds, flags.seed, flags.schedule].filter(x => x !== undefined)
    if (chosen.length > 1) throw new UsageError('--seeds, --seed and --schedule cannot be combined')
    if (flags.trace && flags.seed === undefined && flags.schedule === undefined)
      throw new UsageError('--trace requires a single run', 'chronik sim --seed 1 --trace')
    if (flags['self-test'])
      for (const other of NOT_IN_SELF_TEST)
        if (flags[other])
          throw new UsageError(`--self-test and --${other} cannot be combined`, 'chronik sim --self-test')
    const plant = flags.plant === undefined ? undefined : await plantNamed(flags.plant)
    const faults = flags.faults === undefined ? undefined : simulatedFaults(flags.faults, faultKinds())
    const scenario = ALL_SCENARIOS.find(s => s.name === flags.scenario)
    if (flags.scenario !== undefined && !scenario)
      throw new UsageError(
        `Unknown scenario "${oneLine(flags.scenario)}". Available: ${ALL_SCENARIOS.map(s => s.name).join(', ')}`,
      )
    const {nodesMin = 1} = scenario ?? {}
    if (flags.nodes !== undefined && flags.nodes < nodesMin)
      throw new UsageError(`--scenario ${flags.scenario} requires at least ${nodesMin} nodes, got ${flags.nodes}`)
    const about: Omit<Task, 'number'> = {
      ...(flags.for === undefined ? {} : {forMs: flags.for}),
      ...(flags.nodes === undefined ? {} : {nodes: flags.nodes}),
      ...(faults ? {faults} : {}),
      ...(flags.scenario === undefined ? {} : {scenario: flags.scenario}),
      ...(plant === undefined ? {} : {plant}),
    }
    const {Pool} = await import('../../broker/sim/pool.ts')
    const pool = new Pool(programPath('sim-worker'), flags.jobs ?? availableParallelism())
    const simulate = async (): Promise<ExitCode> => {
      if (flags['self-test']) return await this.#selfTest(pool, plant, flags.for ?? SELF_TEST_MS)
      if (flags.schedule !== undefined)
        return await this.#one(pool, {...about, schedule: await read(flags.schedule)}, flags)
      if (flags.seed !== undefined) return await this.#one(pool, {...about, seed: flags.seed}, flags)
      const [first, last] = range(flags.seeds ?? `1..${plant === undefined ? SEEDS : PLANT_SEEDS}`)
      return await this.#many(pool, about, first, last, flags)
    }
    try {
      return await (this.typed.has('timeout') ? this.within(simulate(), 'the simulation') : simulate())
    } finally {
      await pool.close()
    }
  }

  async #one(pool: Pool, task: Omit<Task, 'number'>, flags: {trace: boolean; shrink: boolean}): Promise<ExitCode> {
    const begun = performance.now()
    const done = await pool.run(
      {...task, ...(flags.trace ? {trace: true} : {})},
      flags.trace ? lines => this.verbatim(lines.join('\n')) : undefined,
    )
    if (this.asJson) this.json(plain(done))
    else if (!flags.trace || done.violations.length > 0) {
      this.#verdict(done)
      if (done.violations.length === 0) this.#figures([done], performance.now() - begun)
    }
    if (done.violations.length > 0 && flags.shrink) await this.#shrink(pool, task, done)
    return done.violations.length > 0 ? EXIT.failed : EXIT.ok
  }

  async #many(
    pool: Pool,
    about: Omit<Task, 'number'>,
    first: number,
    last: number,
    flags: {shrink: boolean},
  ): Promise<ExitCode> {
    const begun = performance.now()
    const all: TaskDone[] = []
    let failed: TaskDone | undefined
    let reportedMs = begun
    function* tasks(): Generator<Omit<Task, 'number'>> {
      for (let seed = first; seed <= last; seed++) yield {...about, seed}
    }
    await pool.each(tasks(), done => {
      all.push(done)
      if (this.asJson) this.json(plain(done))
      if (performance.now() - reportedMs > 1_000) {
        reportedMs = performance.now()
        this.progress(`${rate(all, reportedMs - begun)}, seed ${done.seed} of ${first}..${last}`)
      }
      // With a planted bug, other checks may fail before the expected one.
      failed = done.violations.length > 0 ? done : undefined
      return failed ? 'stop' : 'go on'
    })
    if (!this.asJson) {
      if (failed) this.#verdict(failed)
      const {faultKinds} = await import('../../broker/sim/aimed-scenarios.ts')
      const {scenario, plant, faults} = about
      this.#figures(all, performance.now() - begun, scenario || plant ? [] : (faults ?? faultKinds()))
    }
    if (failed && flags.shrink) await this.#shrink(pool, {...about, seed: failed.seed}, failed)
    return failed ? EXIT.failed : EXIT.ok
  }

  async #selfTest(pool: Pool, plant: string | undefined, forMs: number): Promise<ExitCode> {
    const {selfTest} = await import('../../broker/sim/self-test.ts')
    const {SIM_CHECKS} = await import('../../broker/sim/checks.ts')
    const about = {forMs, seedsMax: PLANT_SEEDS, controlSeeds: CONTROL_SEEDS, ...(plant === undefined ? {} : {plant})}
    const result = await selfTest(pool, about, text => this.progress(text))
    if (this.asJson) {
      for (const row of result.plants) this.json({plant: row})
      for (const row of result.controls) this.json({control: row})
      this.json({vacuous: result.vacuous, failed: selfTestFailed(result)})
    } else this.out(selfTestText(result, SIM_CHECKS, this.colour))
    return selfTestFailed(result) ? EXIT.failed : EXIT.ok
  }

  #verdict(done: TaskDone): void {
    const {violations, seed, scenario} = done
    if (violations.length === 0) {
      this.out(`${painted('PASS', 'good', this.colour)}  seed ${seed} (${scenario})  ${formatCount(done.steps)} events`)
      return
    }
    for (const {check, text, event, at} of violations)
      this.out(
        `${painted('FAIL', 'bad', this.colour)}  seed ${seed} (${scenario})  ${check} at event ${event}, ${(at / 1e6).toFixed(6)} s\n  ${oneLine(text)}`,
      )
    this.out('  Rerun:', again(this.argv, seed))
  }

  /** `kinds` lists the faults that were enabled. */
  #figures(all: readonly TaskDone[], tookMs: number, kinds: readonly string[] = []): void {
    if (this.quiet) return
    const sum = (of: (d: TaskDone) => number): number => all.reduce((n, d) => n + of(d), 0)
    this.out(
      `${rate(all, tookMs)}; ${(sum(d => d.simulated) / 1_000 / tookMs).toFixed(1)} × real time, ${formatCount(sum(d => d.acknowledged))} writes acknowledged`,
    )
    const reached = new Map<string, number>()
    for (const {reached: one} of all) for (const [what, n] of one) reached.set(what, (reached.get(what) ?? 0) + n)
    this.out(reachedText(reached, kinds))
  }

  async #shrink(pool: Pool, task: Omit<Task, 'number'>, done: TaskDone): Promise<void> {
    const {shrink} = await import('../../broker/sim/shrink.ts')
    const check = done.violations.at(-1)?.check as string
    let runs = 0
    const fails = async (schedule: Schedule): Promise<boolean> => {
      runs++
      const {violations} = await pool.run({...task, schedule})
      return violations.some(v => v.check === check)
    }
    const smallest = await shrink(done.schedule, fails, text => this.progress(`shrinking: ${text}`))
    const name = `${task.plant ?? 'seed'}-${done.seed}-${check}`.toLowerCase()
    const text = `${JSON.stringify(smallest, undefined, 1)}\n`
    const {file: path} = saveNewFile({folder: 'regressions', name, extension: 'json'}, () => text)
    if (this.asJson) this.json({shrunk: path, entries: smallest.list.length, runs})
    else
      this.out(
        `Shrunk to ${smallest.list.length} of ${done.schedule.list.length} entries in ${runs} runs: ${path}\n  Rerun:`,
        `chronik sim --schedule ${path}${task.plant === undefined ? '' : ` --plant ${task.plant}`}`,
      )
  }
}

function rate(all: readonly TaskDone[], tookMs: number): string {
  const steps = all.reduce((n, d) => n + d.steps, 0)
  const seeds = all.length === 1 ? '1 seed' : `${all.length} seeds`
  return `${seeds}, ${((all.length * 1_000) / tookMs).toFixed(1)} seeds/s, ${formatCount(Math.round((steps * 1_000) / tookMs))} events/s`
}

function plain({schedule: _schedule, reached, ...done}: TaskDone): unknown {
  return {...done, reached: Object.fromEntries(reached)}
}

/** The command that repeats one seed of this run. */
function again(typed: readonly string[], seed: number): string {
  const kept: string[] = []
  for (let i = 0; i < typed.length; i++) {
    const word = typed[i]
    if (/^(--(seeds|seed|jobs)|-j)$/.test(word)) i++
    else if (!/^(--(seeds|seed|jobs)=|-j\d)/.test(word) && !/^--(shrink|trace)$/.test(word)) kept.push(word)
  }
  const own = kept.some(word => word.startsWith('--schedule')) ? [] : ['--seed', String(seed)]
  return ['chronik sim', ...own, '--trace', ...kept].join(' ')
}

function range(text: string): [number, number] {
  const match = /^(\d{1,10})\.\.(\d{1,10})$/.exec(text)
  const [first, last] = match ? [Number(match[1]), Number(match[2])] : [1, 0]
  if (first > last || last > SEED_MAX)
    throw new UsageError(`--seeds ${oneLine(text)}: expected a range A..B within 0 to ${SEED_MAX}`)
  return [first, last]
}

async function read(path: string): Promise<Schedule> {
  const found = readUserJson(path)
  const {checkedSchedule} = await import('../../broker/sim/schedule-file.ts')
  const schedule = checkedSchedule(found)
  if ('format' in schedule) return schedule
  const {known = [], text, typed} = schedule
  const like = typed === undefined ? undefined : nearest(typed, known)
  throw new UsageError(`${oneLine(path)}: ${oneLine(text)}.${like === undefined ? '' : ` Did you mean: ${like}`}`)
}

/** The simulator has finer fault types than the catalogue. A name that both have keeps the simulator's meaning. */
function simulatedFaults(list: string, kinds: readonly string[]): string[] {
  return list.split(',').flatMap(name => {
    if (kinds.includes(name)) return name
    const simulated = name === 'default' ? kinds : FAULTS.find(fault => fault.name === name)?.simulated
    if (simulated) return simulated
    const names = new Set([...FAULTS.flatMap(fault => (fault.simulated ? fault.name : [])), ...kinds])
    throw new UsageError(`Unknown fault "${oneLine(name)}". Available: ${[...names].sort().join(', ')}`)
  })
}
