import {expect, it, vi} from 'vitest'
import {timeoutClock} from '../../../../../src/base/io/node/timeout-clock.ts'
import {whileRunning} from '../../../../../src/search/crash/subjects/cluster/workloads.ts'
import {untilAborted} from '../../../../../src/workloads/workload.ts'

/** Waits for 5 successful calls of a workload whose calls have these results, and take `eachMs` on a simulated clock. */
async function trace(results: string[], eachMs: number) {
  const calls: Array<{result: string}> = []
  const hasNoMore = new AbortController()
  vi.spyOn(timeoutClock, 'until').mockImplementation(async (isDone, {withinMs}) => {
    for (let ms = eachMs; ms <= withinMs && !(await isDone()); ms += eachMs) {
      if (calls.length < results.length) calls.push({result: results[calls.length]})
      else hasNoMore.abort()
      await new Promise(setImmediate)
    }
    return isDone()
  })
  const session = {
    timeline: {calls},
    ended: new AbortController().signal,
    limitMs: 10_000,
    skipper: {withoutSkipping: (work: () => Promise<unknown>) => work()},
    interruptible: (work: Promise<unknown>) => work,
  }
  const workload = {
    setup: async () => undefined,
    close: () => undefined,
    run: (stop: AbortSignal) => untilAborted(AbortSignal.any([stop, hasNoMore.signal])),
  }
  await whileRunning(session as never, [workload as never], awaitCalls => awaitCalls(5))
  return calls.length
}

const many = (result: string): string[] => Array(100).fill(result)

it.each([1, 3_000])('a trace has the same number of calls if each takes %i ms', async eachMs => {
  expect(await trace(many('ok'), eachMs)).toBe(5)
})

it('calls that have failed do not count', async () => {
  expect(await trace([...Array(6).fill('fail'), ...many('ok')], 1)).toBe(11)
})

it('a trace ends with its workload', async () => {
  expect(await trace(['ok', 'ok'], 1)).toBe(2)
})

it('a workload that stalls leaves no trace', async () => {
  await expect(trace(['ok', ...many('info')], 3_000)).rejects.toMatchObject({violation: {harm: 'unavailable'}})
})
