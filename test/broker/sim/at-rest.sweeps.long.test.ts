import {describe, expect, it} from 'vitest'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Fault, Schedule} from '../../../src/broker/sim/schedule.ts'
import {TEST_CASES} from '../../../src/workloads/conformance/test-cases.ts'

const schedule = generate({seed: 3, scenario: scenarioNamed('keys'), forMs: 1_500})

describe('a cluster at rest', () => {
  const withFaults = (atMs: number, faultOf: (node: number) => Fault): Schedule => {
    const faults = Array.from({length: schedule.nodes}, (_, i) => ({atMs, ...faultOf(i + 1)}))
    return {...schedule, list: [...schedule.list, ...faults].sort((a, b) => a.atMs - b.atMs)}
  }

  it('sim: a new user gets the right answers at once, and when it is gone every group falls asleep', async () => {
    const {reached, violations} = await runSchedule({schedule, testCases: TEST_CASES})
    expect(violations).toEqual([])
    for (const {name} of TEST_CASES) expect(reached.get(`at rest: ${name}`), name).toBe(1)
  }, 120_000)

  it('sim: its records do not expire on nodes whose clocks are a day ahead', async () => {
    const ahead = withFaults(1_000, who => ({do: 'clock-jump', who, byMs: 86_400_000}))
    const settings = {...ahead.settings, 'log.retention.check.interval.ms': 10}
    expect((await runSchedule({schedule: {...ahead, settings}, testCases: TEST_CASES})).violations).toEqual([])
  })
})
