import {describe, expect, it} from 'vitest'
import {planted, plantOf} from '../../../src/broker/plants/index.ts'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {testCaseNamed} from '../../../src/workloads/conformance/test-cases.ts'

const schedule = generate({seed: 3, scenario: scenarioNamed('keys'), forMs: 1_500})

describe('a cluster at rest', () => {
  it('sim: a broker that appends a repeated batch again is seen (leader-elected)', async () => {
    const plant = plantOf('K12')
    if (!plant) throw new Error('no K12')
    const testCases = [testCaseNamed('batches are repeated')]
    const {violations} = await runSchedule({schedule, testCases, parts: planted(plant)})
    expect(violations).toMatchObject([{check: 'leader-elected', text: expect.stringContaining(testCases[0].name)}])
  }, 120_000)
})
