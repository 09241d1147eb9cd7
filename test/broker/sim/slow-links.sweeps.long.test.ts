import {expect, it} from 'vitest'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {DRAWN} from '../../../src/broker/sim/scenarios.ts'
import type {Scheduled} from '../../../src/broker/sim/schedule.ts'

const SLOW_MS = 200

it('sim: over links on which an answer takes longer than an election timeout, leaders are elected', async () => {
  const drawn = generate({seed: 3, scenario: DRAWN[0], forMs: 12_000, nodes: 3})
  const slow = [1, 2, 3].flatMap(from =>
    [1, 2, 3]
      .filter(to => to !== from)
      .map(to => {
        const shape = {from, to, delayMs: SLOW_MS, drop: 0, double: 0, reorder: 0, forMs: 11_000}
        return {atMs: 1_000, do: 'shape', ...shape} as Scheduled
      }),
  )
  const restart: Scheduled = {atMs: 2_000, do: 'restart-all', rolling: false, downMs: 300}
  const writes = drawn.list.filter(o => o.do === 'send' || o.do === 'create-topic')
  const list = [...writes, ...slow, restart].sort((a, b) => a.atMs - b.atMs)
  const {history, violations} = await runSchedule({schedule: {...drawn, list}})
  expect(violations).toEqual([])
  const ended = history.flatMap(o => (o.do === 'send' && o.result === 'ok' ? (o.endedAtMs ?? []) : []))
  expect(ended.filter(atMs => atMs > 3_000 && atMs < 11_900)).not.toEqual([])
})
