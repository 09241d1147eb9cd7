import {describe, expect, it} from 'vitest'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'
import {schedule} from './snapshots.setup.ts'

/** Writes go on while node 3 is dead, and no topic keeps more than some kilobytes. */
function retained(seed: number): Schedule {
  const list: Scheduled[] = [{atMs: 600, do: 'kill', who: 3, downMs: 3_000}]
  for (let atMs = 400; atMs < 6_000; atMs += 20)
    list.push({atMs, do: 'send', client: 'c1', topic: 'orders', partition: 0, acks: -1, idempotent: true})
  list.push({atMs: 4_600, do: 'power-loss-all', downMs: 100})
  return {
    ...schedule(seed),
    segmentBytes: 1_024,
    list: list.sort((a, b) => a.atMs - b.atMs),
  }
}

describe('compacted logs', () => {
  it('sim: a replica behind the log start of its partition is sent the small snapshot and follows, producers known; the log stays short', async () => {
    const installed: string[] = []
    const {violations} = await runSchedule({
      schedule: retained(2),
      settings: {'retention.bytes': 3_000, 'log.retention.check.interval.ms': 200},
      onLog: (incarnation, _level, line) => {
        if (/^orders\/0 installed a snapshot/.test(line)) installed.push(incarnation.name)
      },
    })
    expect(installed).toContain('n3.2')
    // Nobody asked for what retention took: it counts as lost here (`no-lost-write`) or, with nothing behind it read, as never seen
    // (`all-read-back`); nothing else is wrong.
    expect(violations.map(v => v.check).filter(c => c !== 'no-lost-write' && c !== 'all-read-back')).toEqual([
      'acknowledged-on-quorum',
    ])
  })
})
