import {expect, it, vi} from 'vitest'
import type {Fact} from '../../../src/base/contracts/fact.ts'
import {Waits} from '../../../src/cluster/supervisor/waits.ts'

it('a slow action reports its current wait every ten seconds, until it ends', async () => {
  vi.useFakeTimers()
  const waits = new Waits()
  const sleep = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms))
  const facts: Fact[] = []
  const action = waits.track('n1 to start', sleep(15_000)).then(() => sleep(10_000))
  void waits.report(action, 'the action', fact => facts.push(fact))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(facts).toEqual([
    {fact: 'waiting', for: 'n1 to start', afterMs: 10_000},
    {fact: 'waiting', for: 'the action', afterMs: 20_000},
  ])
})
