import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import type {runTask as RunTask} from '../../../src/broker/sim/task.ts'
import {bundle, type Changed} from './bundle.ts'
import type {Switches} from './switches.ts'

/** Simulated time a seed, ms. */
const FOR_MS = 8_000
/** How often a mutant decides otherwise in a seed says more than how long the seed is, but not without end. */
const DIFFERS_MAX = 20
/** So many spots before and after that of a mutant are its surroundings. */
const AROUND = 10

/** Each thing that the visitor may do gets so many seeds of its own, in which little happens before he comes. */
const VISITS = {seeds: 4, scenario: 'standard', forMs: 300}

/** The seeds from here on are not among those of the sound runs. */
const FURTHER_SEEDS = 1_000

export interface Run {
  seed: number
  scenario: string
  /** It is a short run for the sake of this scene of the visitor. */
  scene?: string
  forMs: number
}

/** How the sound broker behaves under one seed. */
export interface SoundRun extends Run {
  steps: number
  simulated: number
  acknowledged: number
}

/** What the sound broker met on the way. */
interface Met {
  /** By the number of a mutant: was its spot reached? */
  reached: Uint8Array
  /** And how often would it have decided otherwise there? At most 255. */
  differs: Uint8Array
}

/**
 * What the sound broker does under a seed of each scenario, and in each scene of the visitor. Until a mutant decides
 * otherwise for the first time, its run is the same. So it is only run under seeds in which it would, and when its run
 * is the same even so, no check can tell them apart.
 */
export class SoundRuns {
  readonly runs: Array<SoundRun & Met> = []
  /** Mutants whose spot runs while the modules are loaded. */
  #atLoad: Met = {reached: new Uint8Array(), differs: new Uint8Array()}

  isAtLoad(number: number): boolean {
    return this.#atLoad.differs[number] > 0
  }

  isReached(number: number): boolean {
    return this.#atLoad.reached[number] === 1 || this.runs.some(run => run.reached[number] === 1)
  }

  /**
   * The runs in which the mutant decides otherwise, those first that are likely to show it soon: at most `seedsMax` of
   * the visits, which are short, and then as many of those with faults.
   */
  differing(number: number, seedsMax: number): SoundRun[] {
    if (this.isAtLoad(number)) return [...this.runs].sort((a, b) => a.steps - b.steps).slice(0, seedsMax)
    const worth = (run: SoundRun & Met): number => Math.min(run.differs[number], DIFFERS_MAX) / run.steps
    // Where a mutant decides whether something is done, it shows only in runs that come to do it.
    const around = ({reached}: Met): number =>
      reached.subarray(Math.max(0, number - AROUND), number + AROUND + 1).reduce((sum, is) => sum + is, 0)
    const runs = this.runs
      .filter(run => run.differs[number] > 0)
      .sort((a, b) => around(b) - around(a) || worth(b) - worth(a))
    return [runs.filter(run => run.scene), runs.filter(run => !run.scene)].flatMap(some => some.slice(0, seedsMax))
  }

  /**
   * For a mutant that has survived the runs `tried`: each other scene in which it decides otherwise, and new seeds of
   * the scenarios with faults, until it has had `seedsMax` of those. Some spots are reached by one scenario only.
   */
  further(number: number, tried: readonly Run[], seedsMax: number): Run[] {
    const scenes = new Map<string | undefined, Run>()
    for (const run of this.runs)
      if (
        run.scene &&
        (run.differs[number] > 0 || this.isAtLoad(number)) &&
        !tried.some(({scene}) => scene === run.scene)
      )
        scenes.set(run.scene, run)
    const faulty = tried.filter(run => !run.scene)
    const seeds = Array.from({length: faulty.length > 0 ? seedsMax - faulty.length : 0}, (_, n) => {
      const {forMs, scenario} = faulty[n % faulty.length]
      return {seed: FURTHER_SEEDS + n, scenario, forMs}
    })
    return [...scenes.values(), ...seeds]
  }

  /** `kept`: a file with what an earlier call found with the same sources. */
  static async of(
    root: string,
    scratch: string,
    {
      changed,
      forMs = FOR_MS,
      kept,
      scenarios,
      scenes = [],
      sources,
    }: {
      changed: Changed
      forMs?: number
      kept: string
      scenarios: readonly string[]
      scenes?: readonly string[]
      sources: string
    },
  ): Promise<SoundRuns> {
    const sound = new SoundRuns()
    const visits = scenes.flatMap(scene =>
      Array.from({length: VISITS.seeds}, () => ({scenario: VISITS.scenario, forMs: VISITS.forMs, scene})),
    )
    const planned = [...scenarios.map(scenario => ({scenario, forMs})), ...visits].map((run, i) => ({
      ...run,
      seed: i + 1,
    }))
    const known = existsSync(kept) ? JSON.parse(readFileSync(kept, 'utf8')) : {}
    if (known.sources === sources) {
      sound.#atLoad = unpacked(known.atLoad)
      for (const run of known.runs) sound.runs.push({...run, ...unpacked(run)})
      if (sound.runs.length === planned.length) return sound
    }
    const program = join(scratch, 'sound.mjs')
    await bundle(root, 'src/broker/sim/task.ts', program, changed)
    const {length} = changed.mutants
    const switches: Switches = {on: 0, reached: new Uint8Array(length + 1), differs: new Uint32Array(length + 1)}
    globalThis.$mutants = switches
    const {runTask} = (await import(pathToFileURL(program).href)) as {runTask: typeof RunTask}
    sound.#atLoad = metIn(switches)
    for (const run of planned.slice(sound.runs.length)) {
      const {scenario, seed} = run
      const {acknowledged, simulated, steps, violations} = await runTask({...run, number: seed, mutant: 0}, () => {})
      if (violations[0]) throw new Error(`the sound broker fails seed ${seed} of ${scenario}: ${violations[0].text}`)
      sound.runs.push({...run, steps, simulated, acknowledged, ...metIn(switches)})
      // After each one, so that a command that is ended goes on from there.
      const runs = sound.runs.map(one => ({...one, ...packed(one)}))
      writeFileSync(kept, JSON.stringify({sources, atLoad: packed(sound.#atLoad), runs}))
    }
    return sound
  }
}

/** What was met since the last call. */
function metIn({differs, reached}: Switches): Met {
  const met = {reached: reached.slice(), differs: Uint8Array.from(differs, n => Math.min(n, 255))}
  reached.fill(0)
  differs.fill(0)
  return met
}

function packed({reached, differs}: Met): {reached: string; differs: string} {
  return {reached: Buffer.from(reached).toString('base64'), differs: Buffer.from(differs).toString('base64')}
}

function unpacked({reached, differs}: {reached: string; differs: string}): Met {
  return {
    reached: new Uint8Array(Buffer.from(reached, 'base64')),
    differs: new Uint8Array(Buffer.from(differs, 'base64')),
  }
}
