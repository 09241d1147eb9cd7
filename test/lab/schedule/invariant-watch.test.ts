import {expect, it, vi} from 'vitest'
import {InvariantWatch} from '../../../src/lab/schedule/invariant-watch.ts'

it('checks only after a new report, and stays broken until it is asked to check again', async () => {
  const reports: string[] = []
  const check = vi.fn(() => reports.includes('wrong'))
  const watch = new InvariantWatch(reports, check)
  expect([watch.isBroken(), check.mock.calls.length]).toEqual([false, 0])
  reports.push('right')
  expect([watch.isBroken(), watch.isBroken(), check.mock.calls.length]).toEqual([false, false, 1])
  reports.push('wrong')
  await expect.poll(() => watch.isBroken(), {timeout: 20_000}).toBe(true)
  reports.length = 0
  expect([watch.isBroken(), watch.isStillBroken(), watch.isBroken()]).toEqual([true, false, false])
})
