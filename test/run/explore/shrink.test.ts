import {setImmediate} from 'node:timers/promises'
import {describe, expect, it} from 'vitest'
import {scheduleError} from '../../../src/lab/schedule/validate.ts'
import {asExecuted, shrink} from '../../../src/run/explore/shrink.ts'
import type {TestCase} from '../../../src/run/explore/test-case.ts'

const ORIGINAL: TestCase = {
  cluster: {settings: {'segment.bytes': 4_096, 'snapshot.interval.entries': 5}},
  load: {groups: 1, keys: 8},
  incidents: [
    [{on: 'election', do: 'stop', who: 'observed'}],
    [{do: 'partition', who: 'leader'}],
    [
      {do: 'pause', who: 'follower', name: 'a'},
      {do: 'kill', who: 'leader'},
      {do: 'undo', step: 'a'},
    ],
  ],
}
const SMALLEST: TestCase = {
  cluster: {settings: {'segment.bytes': 4_096}},
  load: {keys: 8},
  incidents: [ORIGINAL.incidents[0], [{do: 'kill', who: 'leader'}]],
}

function hasBug(testCase: TestCase): boolean {
  expect(scheduleError(testCase)).toBeUndefined()
  return /segment.*keys.*stop.*kill/.test(JSON.stringify(testCase))
}

function shrunk(fails: (testCase: TestCase) => boolean, isOver = (): boolean => false): Promise<TestCase> {
  return shrink(ORIGINAL, {fails: async testCase => fails(testCase), isOver, improved() {}})
}

describe('shrinking on real processes', () => {
  it('keeps only the incidents, steps, workloads and settings that the failure needs', async () => {
    expect(await shrunk(hasBug)).toEqual(SMALLEST)
  })

  it('runs candidates side by side, within its jobs, with the same result', async () => {
    let [running, most] = [0, 0]
    const fails = async (testCase: TestCase): Promise<boolean> => {
      most = Math.max(most, ++running)
      await setImmediate()
      running--
      return hasBug(testCase)
    }
    expect(await shrink(ORIGINAL, {fails, jobs: 3, isOver: () => false, improved() {}})).toEqual(SMALLEST)
    expect([most, running]).toEqual([3, 0])
  })

  it('removes a workload together with the triggers that wait for it', async () => {
    const incidents: TestCase['incidents'] = [[{on: 'acknowledged', call: 'retries.publish', do: 'kill', who: 'all'}]]
    const fails = async (testCase: TestCase): Promise<boolean> =>
      testCase.incidents.flat().some(step => step.do === 'kill')
    const original: TestCase = {cluster: {}, load: {workloads: 'all'}, incidents}
    expect(await shrink(original, {fails, isOver: () => false, improved() {}})).toEqual({
      cluster: {settings: {}},
      load: {},
      incidents: [[{on: 'acknowledged', do: 'kill', who: 'all'}]],
    })
  })

  it('retries a candidate that passed by chance', async () => {
    const seen = new Set<string>()
    const failsOnRetry = (testCase: TestCase): boolean => {
      const isRetry = seen.has(JSON.stringify(testCase))
      seen.add(JSON.stringify(testCase))
      return isRetry && hasBug(testCase)
    }
    expect(await shrunk(failsOnRetry)).toEqual(SMALLEST)
  })

  it('starts no run after its time, and returns a case that failed', async () => {
    let runs = 0
    const best = await shrunk(
      testCase => ++runs > 0 && hasBug(testCase),
      () => runs >= 5,
    )
    expect([runs, hasBug(best)]).toEqual([5, true])
  })

  it('drops the steps after the one at which an incident has ended', () => {
    const kills: TestCase = {...ORIGINAL, incidents: [[1, 2, 3, 4].map(afterMs => ({do: 'kill', afterMs, who: 'all'}))]}
    const {incidents} = asExecuted(kills, [{incident: 0, step: 0, nodes: [1]}])
    expect(incidents[0].map(({afterMs}) => afterMs)).toEqual([1, 2])
  })

  it('drops incidents that did not run, and claims no trigger that did not fire', () => {
    const {incidents} = asExecuted(ORIGINAL, [{incident: 0, step: 0, nodes: [1], timedOutMs: 2_000}])
    expect(incidents).toEqual([[{afterMs: 2_000, do: 'stop', who: 'leader'}]])
  })
})
