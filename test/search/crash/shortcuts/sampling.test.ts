import {expect, it} from 'vitest'
import {isWrite} from '../../../../src/disk/power-loss/states/step.ts'
import type {CheckOptions} from '../../../../src/search/crash/subject.ts'
import {type CrashState, isCleanStop} from '../../../../src/search/crash/trace/timeline.ts'
import {type FakeProgram, FakeSubject, failedWith, resultOf, searchOn, store} from '../fake-program.ts'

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

it('finds a header without its body, which only a second start shows', async () => {
  const put: FakeProgram['put'] = (disk, value, count) => {
    for (const part of count > 2 ? ['>', value] : [`>${value}`]) disk.write('log', part)
    disk.call('fsync', 'log')
    disk.acknowledge(value)
  }
  const isHeaderAlone = ({step, losses}: CrashState) => losses.size === 0 && step?.operation.length === 1
  const outcome = (state: CrashState, {startsOnce}: CheckOptions) =>
    !startsOnce && isHeaderAlone(state) ? failedWith({harm: 'loss'}) : undefined
  const results = []
  for (const writes of [3, 4, 5]) {
    const subject = new FakeSubject({...store(), put, outcome}, writes)
    results.push(resultOf(await searchOn([subject], {failFast: true}, () => 10_000 * subject.checked.length)))
  }
  expect(results).toEqual(['fail', 'fail', 'fail'])
})
