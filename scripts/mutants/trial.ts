import {writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {messageOf} from '../../src/base/errors.ts'
import {Pool} from '../../src/sim/pool.ts'
import type {Outcome} from './results.ts'
import type {SoundRun} from './sound.ts'

/** Runs the simulator on mutants: `program` is the worker that holds all of them. */
export class Trials {
  readonly #program: string
  readonly #pool: Pool

  constructor(program: string, workers = 1) {
    this.#program = program
    // It ends a worker that spins, or takes too much memory.
    this.#pool = new Pool(program, workers)
  }

  /** One seed after the other, until a check fails. `atLoad`: its spot runs while the modules are loaded. */
  async of(number: number, runs: readonly SoundRun[], atLoad = false): Promise<Outcome> {
    const pool = atLoad ? new Pool(this.#loadedWith(number), 1) : this.#pool
    let differed = 0
    try {
      for (const [i, {acknowledged, forMs, scenario, scene, seed, simulated, steps}] of runs.entries()) {
        const caught = {end: 'caught', seed, scenario, seeds: i + 1} as const
        try {
          const done = await pool.run({seed, scenario, scene, forMs, mutant: number})
          const [first] = done.violations
          if (first) return {...caught, by: first.check, text: first.text}
          if (done.steps !== steps || done.simulated !== simulated || done.acknowledged !== acknowledged) differed++
        } catch (error) {
          return {...caught, by: 'exception', text: messageOf(error)}
        }
      }
    } finally {
      if (pool !== this.#pool) await pool.close()
    }
    return {end: 'survived', seeds: runs.length, differed}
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
