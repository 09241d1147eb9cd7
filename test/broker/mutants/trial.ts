import {writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {messageOf} from '../../../src/base/errors.ts'
import {Pool} from '../../../src/broker/sim/pool.ts'
import type {TaskDone} from '../../../src/broker/sim/task.ts'
import type {Outcome} from './results.ts'
import type {Run, SoundRun} from './sound.ts'

/** Runs the simulator on mutants: `program` is the worker that holds all of them. */
export class Trials {
  /** Seeds that say nothing of a mutant, because the sound broker fails them, too. */
  readonly accusations = new Set<string>()
  readonly #program: string
  readonly #pool: Pool

  constructor(program: string, workers = 1) {
    this.#program = program
    // It ends a worker that spins, or takes too much memory.
    this.#pool = new Pool(program, workers)
  }

  /**
   * One seed after the other, until a check fails. `atLoad`: its spot runs while the modules are loaded. `further`: runs
   * for a mutant that has behaved otherwise than the sound broker, and survived.
   */
  async of(number: number, runs: readonly SoundRun[], atLoad = false, further: readonly Run[] = []): Promise<Outcome> {
    const pool = atLoad ? new Pool(this.#loadedWith(number), 1) : this.#pool
    let differed = 0
    try {
      for (const [i, sound] of runs.entries()) {
        const done = await tried(pool, sound, number)
        if ('by' in done) return {end: 'caught', seed: sound.seed, scenario: sound.scenario, seeds: i + 1, ...done}
        if (
          done.steps !== sound.steps ||
          done.simulated !== sound.simulated ||
          done.acknowledged !== sound.acknowledged
        )
          differed++
      }
      if (differed === 0) return {end: 'survived', seeds: runs.length, differed}
      for (const [i, run] of further.entries()) {
        const done = await tried(pool, run, number)
        if (!('by' in done)) continue
        const {scenario, seed} = run
        const sound = await tried(this.#pool, run, 0)
        if (!('by' in sound)) return {end: 'caught', seed, scenario, seeds: runs.length + i + 1, ...done}
        this.accusations.add(`the sound broker fails seed ${seed} of ${scenario}: ${sound.text}`)
      }
      return {end: 'survived', seeds: runs.length + further.length, differed}
    } finally {
      if (pool !== this.#pool) await pool.close()
    }
  }

  close(): Promise<void> {
    return this.#pool.close()
  }

  /** The same worker, in which the mutant is in force from the beginning. */
  #loadedWith(number: number): string {
    const program = join(dirname(this.#program), `loaded-with-${number}.mjs`)
    const switches = `{on: ${number}, reached: new Uint8Array(${number + 1}), differs: new Uint32Array(${number + 1})}`
    writeFileSync(program, `globalThis.$mutants = ${switches}\nawait import('./${basename(this.#program)}')\n`)
    return program
  }
}

/** The run, or the first check that failed in it. */
async function tried(
  pool: Pool,
  {forMs, scenario, scene, seed}: Run,
  mutant: number,
): Promise<TaskDone | {by: string; text: string}> {
  try {
    const done = await pool.run({seed, scenario, scene, forMs, mutant})
    const [first] = done.violations
    return first ? {by: first.check, text: first.text} : done
  } catch (error) {
    return {by: 'exception', text: messageOf(error)}
  }
}
