import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {generate} from '../../src/broker/sim/generate.ts'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

describe('chronik sim', () => {
  it('sim: seeds of the sound broker, exit 0 and figures', async () => {
    const typed = await home.run(['sim', '--seeds', '1..3', '--for', '1s', '--json'])
    expect(typed.code).toBe(0)
    const seeds = typed.stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line) as {seed: number; violations: unknown[]; steps: number})
    expect(seeds.map(s => s.seed)).toEqual([1, 2, 3])
    expect(seeds.every(s => s.violations.length === 0 && s.steps > 500)).toBe(true)
  }, 120_000)

  it('sim: what is no seed, fault, plant or schedule is refused with 2', async () => {
    for (const words of [
      ['--seeds', '5..1'],
      ['--seed', '-1'],
      ['--faults', 'flood'],
      ['--plant', 'none'],
      ['--schedule', 'nowhere.json'],
      ['--trace'],
    ])
      expect((await home.run(['sim', ...words])).code, words.join(' ')).toBe(2)
  }, 120_000)

  it('sim reads over a byte order mark, and refuses a schedule with a typo by entry and key', async () => {
    const path = join(home.dir, 'schedule.json')
    const run = (list: unknown[]) => {
      const schedule = {...generate({seed: 1, forMs: 500}), list}
      writeFileSync(path, `\ufeff${JSON.stringify(schedule)}`, 'utf16le')
      return home.run(['sim', '--schedule', path])
    }
    expect((await run([{atMs: 100, do: 'power-loss-all', downMs: 1}])).code).toBe(0)
    const typo = await run([{atMs: 100, do: 'pwoer-loss-all', downMs: 1}])
    expect(typo.code).toBe(2)
    expect(typo.stderr).toMatch(/list\[0\]\.do: unknown fault .*"pwoer-loss-all"\. Did you mean: power-loss-all/)
  }, 60_000)
})
