import {expect, it} from 'vitest'
import {isWrite} from '../../src/crash/model/step.ts'
import type {CheckOptions} from '../../src/crash/subject.ts'
import {type CrashState, isCleanStop} from '../../src/crash/trace/timeline.ts'
import {FakeSubject, failedWith, resultOf, searchOn, store} from './fake-program.ts'

/** The program loses its writes only at a second start from these states. */
async function searchWith(isHarmful: (state: CrashState) => boolean) {
  const starts: number[] = []
  const outcome = (state: CrashState, {startsOnce}: CheckOptions) => {
    starts.push(startsOnce ? 1 : 2)
    return !startsOnce && isHarmful(state) ? failedWith({harm: 'loss'}) : undefined
  }
  const subject = new FakeSubject({...store(), outcome}, 3)
  // There is no time for optional work.
  const search = await searchOn([subject], {failFast: true}, () => 10_000 * subject.checked.length)
  return {result: resultOf(search), starts}
}

it('starts most required states once', async () => {
  const {result, starts} = await searchWith(() => false)
  expect(result).toBe('pass')
  expect(starts.filter(count => count === 1).length).toBeGreaterThan(starts.length / 2)
})

it.each([
  ['the restart after a clean stop', isCleanStop],
  ['a kill after a write', ({step, losses}: CrashState) => losses.size === 0 && step !== undefined && isWrite(step)],
])('finds harm that needs a second start: %s', async (_, isHarmful) => {
  expect((await searchWith(isHarmful)).result).toBe('fail')
})
