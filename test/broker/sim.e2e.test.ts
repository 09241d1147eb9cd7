import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

describe('chronik sim', () => {
  it('sim: seeds of the sound broker, exit 0 and figures', async () => {
    const typed = await home.run(['sim', '--seeds', '1..2', '--for', '500ms', '--json'])
    expect(typed.code).toBe(0)
    const seeds = typed.stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line) as {seed: number; violations: unknown[]; steps: number})
    expect(seeds.map(s => s.seed)).toEqual([1, 2])
    expect(seeds.every(s => s.violations.length === 0 && s.steps > 500)).toBe(true)
  }, 120_000)
})
