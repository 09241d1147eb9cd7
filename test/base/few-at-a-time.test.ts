import {setImmediate} from 'node:timers/promises'
import {expect, it} from 'vitest'
import {fewAtATime} from '../../src/base/few-at-a-time.ts'

it('fewAtATime keeps to its limit, goes on after failures, and throws the first when all have ended', async () => {
  const ended: number[] = []
  const running = {now: 0, most: 0}
  const all = fewAtATime([1, 2, 3, 4, 5], 2, async n => {
    running.most = Math.max(running.most, ++running.now)
    await setImmediate()
    running.now--
    ended.push(n)
    if (n <= 2) throw new Error(`failure ${n}`)
  })
  await expect(all).rejects.toThrow('failure 1')
  expect({ended, running}).toEqual({ended: [1, 2, 3, 4, 5], running: {now: 0, most: 2}})
})
