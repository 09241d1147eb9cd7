import {describe, expect, it} from 'vitest'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'

/**
 * The topic is made, written to, deleted and made again, also while node 3 is cut off: when it is back it has the log
 * of one before.
 */
function renewed(): Schedule {
  const list: Scheduled[] = []
  for (let n = 0; n < 3; n++) {
    const atMs = 600 + 2_000 * n
    const topic = 'again-0'
    list.push({atMs, do: 'create-topic', client: 'c1', topic, partitions: 1, replicationFactor: 3})
    list.push({atMs: atMs + 1_000, do: 'create-topic', client: 'c1', topic, partitions: 1, replicationFactor: 3})
    for (let ms = 100; ms < 1_900; ms += 50)
      list.push({atMs: atMs + ms, do: 'send', client: 'c1', topic, partition: 0, acks: -1, idempotent: false})
    list.push({atMs: atMs + 1_800, do: 'read', client: 'c3', topic, partition: 0})
    if (n === 2) continue
    // An order that was given to the node that is cut off is carried out when it is back, or never.
    list.push({atMs: atMs + 600, do: 'isolate', who: 3, forMs: 1_000})
    list.push({atMs: atMs + 900, do: 'delete-topic', client: 'c2', topic})
    list.push({atMs: atMs + 1_900, do: 'delete-topic', client: 'c2', topic})
  }
  return {
    format: 'chronik-schedule-1',
    seed: 1,
    scenario: 'topics',
    nodes: 3,
    forMs: 7_000,
    segmentBytes: 4_096,
    topics: [{topic: 'orders', partitions: 1, replicationFactor: 3}],
    list: list.sort((a, b) => a.atMs - b.atMs),
  }
}

describe('topics that are deleted and made again', () => {
  it('sim: a node that was cut off from each deletion has no part in the next topic; what was acknowledged there is read', async () => {
    const {history, reached, violations} = await runSchedule({schedule: renewed()})
    expect(violations).toEqual([])
    expect(reached.get('topic deleted')).toBeGreaterThan(1)
    const drained = history.filter(o => o.final && o.topic.startsWith('again-0@')).flatMap(o => o.records ?? [])
    expect(drained.length).toBeGreaterThan(5)
  }, 60_000)

  it('sim: one seed in 19 has them, and they are in no other', () => {
    const schedules = Array.from({length: 200}, (_, n) => generate({seed: n + 1}))
    const those = schedules.filter(s => s.scenario === 'topics')
    expect(those.length).toBeGreaterThan(5)
    for (const s of schedules) expect(s.list.some(o => o.do === 'delete-topic')).toBe(s.scenario === 'topics')
  })
})
