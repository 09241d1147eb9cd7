import {readdirSync, readFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'
import {CHEAP_WRITES} from '../../src/sim/drills/writes.ts'
import {generate} from '../../src/sim/generate.ts'
import {runSchedule} from '../../src/sim/run.ts'
import type {Schedule} from '../../src/sim/schedule.ts'

const folder = join(dirname(dirname(fileURLToPath(import.meta.url))), 'regressions')

/** Schedules under which the broker once did something wrong, as small as `chronik sim --shrink` made them. */
describe('regressions', () => {
  for (const name of readdirSync(folder).filter(f => f.endsWith('.json')))
    it(`sim: ${name.slice(0, -5)}, no invariant is broken any more`, async () => {
      const schedule = JSON.parse(readFileSync(join(folder, name), 'utf8')) as Schedule
      expect((await runSchedule({schedule})).violations).toEqual([])
    }, 60_000)
})

it('sim: a node that died while it deleted a topic does not lead its first term again (L1)', async () => {
  expect((await runSchedule({schedule: generate({seed: 1_687})})).violations).toEqual([])
}, 60_000)

it('sim: writes at rest are not called late where each of them would begin a new segment (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 1_979})})).violations).toEqual([])
}, 60_000)

it('sim: the first leader of a topic that changed while a stalled disk made its log is not accused (L7q)', async () => {
  expect((await runSchedule({schedule: generate({seed: 1_117})})).violations).toEqual([])
})

it('sim: heartbeats are not called apart when the news of a commit leaves between them (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 3_464}), scenes: [CHEAP_WRITES]})).violations).toEqual([])
}, 60_000)

it('sim: a node that starts from its sidecars after a compaction hides no committed record (H12)', async () => {
  expect((await runSchedule({schedule: generate({seed: 3_916})})).violations).toEqual([])
}, 60_000)

it('sim: two nodes are not measured while they find out that they share no group any more (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 4_241})})).violations).toEqual([])
}, 60_000)

it('sim: a cluster is not at rest while a coordinator waits to send a lost marker again (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 6_347})})).violations).toEqual([])
}, 60_000)

it('sim: a cluster is not at rest until a transaction that its producer left open has timed out (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 7_342})})).violations).toEqual([])
}, 60_000)

it('sim: a follower may answer the heartbeat that its leader sent just before it fell asleep (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 9_006})})).violations).toEqual([])
}, 60_000)

it('sim: a drill does not begin while a slow disk still creates a replica of its topic (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 10_968})})).violations).toEqual([])
}, 60_000)

it('sim: a node with old metadata does not acknowledge a move to where the partition used to be (L9)', async () => {
  expect((await runSchedule({schedule: generate({seed: 16_297})})).violations).toEqual([])
}, 60_000)

it('sim: the news of a commit costs no packet when a message of another group takes it along (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 13_033})})).violations).toEqual([])
}, 60_000)

it('sim: an observer that is removed before it hears of that gives up the partitions that it leads (L8)', async () => {
  expect((await runSchedule({schedule: generate({seed: 2_538})})).violations).toEqual([])
}, 60_000)
