import {describe, expect, it} from 'vitest'
import {runTask} from '../../../src/broker/sim/task.ts'

async function found(plant: string, seeds: number, text: RegExp): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed++) {
    const {violations} = await runTask({number: seed, seed, forMs: 3_000, plant}, () => {})
    const violation = violations.find(v => text.test(v.text))
    if (violation) return violation.check
  }
  return undefined
}

describe('what is seen before any harm comes of it', () => {
  it('sim: a group that is opened while what it has read is not synced', async () => {
    expect(await found('recovery-without-sync', 5, /\.log\b/)).toBe('synced-before-use')
  }, 120_000)

  it('sim: a group that is opened while the name of its folder is not synced', async () => {
    expect(await found('directory-not-synced', 5, /\bname\b/)).toBe('synced-before-use')
  }, 120_000)

  it('sim: a lease that lasts into the time of the next leader', async () => {
    expect(await found('lease-by-wall-clock', 10, /\blease\b/)).toBe('real-time-order')
  }, 120_000)
})
