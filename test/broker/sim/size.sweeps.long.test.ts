import {describe, expect, it} from 'vitest'
import {planted, plantOf} from '../../../src/broker/plants/index.ts'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'
import {MIXED_PERMILLE} from '../../../src/broker/sim/size.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'

/** Six nodes with topics of one, three and five replicas, of which some die while all topics are written to. */
function sixNodes(): Schedule {
  const schedule = generate({seed: 6, nodes: 6, scenario: scenarioNamed('elections'), forMs: 5_000})
  const topics = [
    {topic: 'orders', partitions: 2, replicationFactor: 3},
    {topic: 'few', partitions: 1, replicationFactor: 1},
    {topic: 'many', partitions: 1, replicationFactor: 5},
  ]
  return {...schedule, topics}
}

const slow = sampledTests()
const SEEDS = 600
const drawn = Array.from({length: SEEDS}, (_, n) => generate({seed: n + 1}))
const factors = ({topics}: Schedule): number[] => topics.map(t => t.replicationFactor)
const isMixed = (s: Schedule): boolean => s.topics.length > 1 && !isLarge(s)
const isLarge = (s: Schedule): boolean => s.topics.some(t => t.topic === 'wide')

describe('clusters of three to nine nodes', () => {
  it('sim: one seed in four has topics of several sizes, on three to nine nodes; a large cluster is watched for a shorter time', () => {
    const mixed = drawn.filter(isMixed)
    expect(mixed.length / SEEDS).toBeGreaterThan(MIXED_PERMILLE / 1_000 - 0.07)
    expect(mixed.length / SEEDS).toBeLessThan(MIXED_PERMILLE / 1_000 + 0.07)
    expect([...new Set(mixed.map(s => s.nodes))].sort()).toEqual([3, 4, 5, 6, 7, 8, 9])
    expect([...new Set(mixed.flatMap(factors))].sort()).toEqual([1, 2, 3, 5])
    for (const s of mixed) {
      expect(Math.max(...factors(s))).toBeLessThanOrEqual(s.nodes)
      expect(s.nodes * s.forMs).toBeLessThanOrEqual(60_100)
    }
  })

  it('sim: where disks are damaged or lost, or nodes leave, no partition has a single replica', () => {
    const damages = new Set(['wipe', 'flip', 'bad-sector', 'misdirect', 'members'])
    const struck = drawn.filter(s => isMixed(s) && s.list.some(one => damages.has(one.do)))
    expect(struck.length).toBeGreaterThan(0)
    for (const s of struck) expect(Math.min(...factors(s))).toBe(3)
  })

  slow(
    'sim: six nodes, topics of one, three and five replicas; nothing is lost, and every topic is written to',
    async () => {
      const {history, violations} = await runSchedule({schedule: sixNodes()})
      expect(violations).toEqual([])
      const written = new Set(history.filter(o => o.do === 'send' && o.result === 'ok').map(o => o.topic))
      expect([...written].sort()).toEqual(['few', 'many', 'orders'])
    },
  )

  slow(
    'sim: a leader that acknowledges before its disk has it is caught on six nodes',
    async () => {
      const plant = plantOf('R07')
      if (!plant) throw new Error('no R07')
      let caughtBy: string | undefined
      // The power has to fail between an answer and its sync; any change of the broker moves those moments.
      for (let atMs = 2_500; atMs < 3_500 && caughtBy === undefined; atMs += 70) {
        const list = [{atMs, do: 'power-loss-all', downMs: 100} as const, ...sixNodes().list]
        const schedule = {...sixNodes(), list: list.sort((a, b) => a.atMs - b.atMs)}
        const {violations} = await runSchedule({schedule, parts: planted(plant), eventsMax: 200_000})
        caughtBy = violations[0]?.check
      }
      expect(plant.caughtInSim).toContain(caughtBy)
    },
    240_000,
  )
})

describe('large clusters', () => {
  it('sim: some seeds have hundreds of partitions, and some more than nine nodes', () => {
    const large = drawn.filter(isLarge)
    expect(large.some(s => s.topics.some(t => t.partitions >= 200))).toBe(true)
    expect(large.some(s => s.nodes > 9)).toBe(true)
  })

  slow(
    'sim: after a restart of all, hundreds of partitions hold about one election each, and all are read',
    async () => {
      const schedule = generate({seed: 1, scenario: scenarioNamed('many-partitions'), nodes: 3, faults: []})
      const topics = [{topic: 'orders', partitions: 200, replicationFactor: 3}]
      const list: Schedule['list'] = [{atMs: 2_000, do: 'restart-all', rolling: false, downMs: 100}]
      const run = await runSchedule({schedule: {...schedule, topics, list}, testCases: []})
      expect(run.violations).toEqual([])
      const elections = run.reached.get('candidate') ?? 0
      expect(elections).toBeGreaterThanOrEqual(200)
      expect(elections).toBeLessThan(260)
      expect(new Set(run.history.filter(o => o.final && o.result === 'ok').map(o => o.partition)).size).toBe(200)
    },
  )
})
