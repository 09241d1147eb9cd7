import {createHash} from 'node:crypto'
import {availableParallelism} from 'node:os'
import {afterAll, describe, expect, it} from 'vitest'
import {programPath} from '../../../src/base/package-root.ts'
import {Pool} from '../../../src/broker/sim/pool.ts'
import {runTask} from '../../../src/broker/sim/task.ts'
import {sampled, sized} from '../../helpers/sized.ts'

/** Each seed simulates 20 s. */
const SEEDS = sampled(Array.from({length: sized({long: 30, large: 20_000})}, (_, i) => i + 1))
/** Seeds that are run twice, once here and once in a worker. */
const TWICE = SEEDS.slice(0, Math.min(20, SEEDS.length / 5))

const pool = new Pool(programPath('sim-worker'), availableParallelism())
afterAll(() => pool.close())

/** A digest of the lines of a trace. */
function digest(): {take(lines: readonly string[]): void; sum(): string; lines: number} {
  const hash = createHash('sha256')
  return {
    lines: 0,
    take(lines) {
      this.lines += lines.length
      for (const line of lines) hash.update(`${line}\n`)
    },
    sum: () => hash.digest('hex'),
  }
}

describe('many seeds', () => {
  it(`sim: ${SEEDS.length} seeds of 20 s over all scenarios, no invariant is broken and writes are acknowledged`, async () => {
    let acknowledged = 0
    const scenarios = new Set<string>()
    const tasks = SEEDS.map(seed => ({seed}))
    await pool.each(tasks, done => {
      expect(done.violations, `chronik sim --seed ${done.seed} --trace`).toEqual([])
      acknowledged += done.acknowledged
      scenarios.add(done.scenario)
      return 'go on'
    })
    expect(acknowledged).toBeGreaterThan(SEEDS.length * 50)
    expect(scenarios.size).toBeGreaterThan(Math.min(SEEDS.length / 5, 10))
  })

  it(`sim: ${TWICE.length} seeds here and in workers, their traces are equal byte for byte`, async () => {
    for (const seed of TWICE) {
      const task = {seed, forMs: 1_500, trace: true}
      const [here, there] = [digest(), digest()]
      await Promise.all([
        runTask({...task, number: seed}, line => here.take([line])),
        pool.run(task, lines => there.take(lines)),
      ])
      expect(here.lines, `seed ${seed}`).toBeGreaterThan(1_000)
      expect(there.sum(), `seed ${seed}`).toBe(here.sum())
    }
  })
})
