import {expect, it, vi} from 'vitest'
import {Workloads} from '../../src/workloads/workload.ts'

it('does not run a workload whose set-up ends after the close', async () => {
  const workloads = new Workloads()
  const workload = {setup: vi.fn(async () => workloads.close()), run: vi.fn(async () => {}), finalRead: async () => {}}
  await workloads.start(workload)
  expect([workload.setup, workload.run].map(({mock}) => mock.calls.length)).toEqual([1, 0])
  expect(workloads.haveEnded).toBe(true)
})
