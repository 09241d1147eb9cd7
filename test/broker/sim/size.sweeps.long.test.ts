import {describe, expect, it} from 'vitest'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'
import {sixNodes} from './size.setup.ts'

describe('clusters of three to nine nodes', () => {
  it('sim: six nodes, topics of one, three and five replicas; nothing is lost, and every topic is written to', async () => {
    const {history, violations} = await runSchedule({schedule: sixNodes()})
    expect(violations).toEqual([])
    const written = new Set(history.filter(o => o.do === 'send' && o.result === 'ok').map(o => o.topic))
    expect([...written].sort()).toEqual(['few', 'many', 'orders'])
  })
})

describe('large clusters', () => {
  it('sim: after a restart of all, hundreds of partitions hold about one election each, and all are read', async () => {
    const schedule = generate({seed: 1, scenario: scenarioNamed('many-partitions'), nodes: 3, faults: []})
    const topics = [{topic: 'orders', partitions: 200, replicationFactor: 3}]
    const list: Schedule['list'] = [{atMs: 2_000, do: 'restart-all', rolling: false, downMs: 100}]
    const run = await runSchedule({schedule: {...schedule, topics, list}, testCases: []})
    expect(run.violations).toEqual([])
    const elections = run.reached.get('candidate') ?? 0
    expect(elections).toBeGreaterThanOrEqual(200)
    expect(elections).toBeLessThan(260)
    expect(new Set(run.history.filter(o => o.final && o.result === 'ok').map(o => o.partition)).size).toBe(200)
  })
})
