import {expect, it} from 'vitest'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'
import {sampled} from '../../helpers/sized.ts'

/** The replicas that orders/0 is given, one list after the other. */
const ORDERS = {
  'gets more replicas': ['1 2 3 4', '4 3 2 1', '2 1 4 3'],
  'moves to other nodes and back': ['2 3 4', '4 1 3', '1 2 3'],
  'loses all the replicas that it had': ['4', '1 2', '3'],
}

/** orders/0 is reassigned while it is written to, and while nodes die or are cut off. */
function reassigned(seed: number, lists: readonly string[]): Schedule {
  const list: Scheduled[] = []
  const orders = lists.map(nodes => nodes.split(' ').map(Number))
  for (const [n, replicas] of orders.entries()) {
    const atMs = 800 + 2_000 * n
    // An order may get lost with the node that was asked, so it is given twice.
    for (const orderMs of [atMs, atMs + 700])
      list.push({atMs: orderMs, do: 'reassign', client: 'c1', topic: 'orders', partition: 0, replicas})
    const fault = {atMs: atMs + 15 * (seed % 7), who: 1 + ((n + seed) % 4)}
    if (n % 2 === 0) list.push({...fault, do: 'kill', downMs: 400})
    else list.push({...fault, do: 'isolate', forMs: 400})
  }
  list.push({atMs: 2_000, do: 'add-partitions', client: 'c2', topic: 'orders', count: 2})
  for (let atMs = 600; atMs < 7_000; atMs += 40) {
    const at = {atMs, client: `c${1 + (atMs % 3)}`, topic: 'orders', partition: 0}
    list.push(atMs % 200 === 0 ? {...at, do: 'read'} : {...at, do: 'send', acks: -1, idempotent: true})
  }
  return {
    format: 'chronik-schedule-1',
    seed,
    scenario: 'reassign',
    nodes: 4,
    forMs: 7_500,
    segmentBytes: 4_096,
    topics: [{topic: 'orders', partitions: 1, replicationFactor: 1 + (seed % 3)}],
    list: list.sort((a, b) => a.atMs - b.atMs),
  }
}

const CASES = [1, 2, 3].flatMap(seed => Object.entries(ORDERS).map(([what, lists]) => ({what, lists, seed})))

it.each(sampled(CASES))('sim: a partition that $what, among faults, loses nothing (seed $seed)', async ({
  lists,
  seed,
}) => {
  const {acknowledged, violations} = await runSchedule({schedule: reassigned(seed, lists)})
  expect(violations).toEqual([])
  expect(acknowledged).toBeGreaterThan(20)
})

it('sim: writes go on without an election while a partition is taken from its leader', async () => {
  const at = {client: 'c1', topic: 'orders', partition: 0}
  // Each node is taken away once, and another replica stays each time.
  const moves = [
    [1, 2],
    [2, 3],
    [1, 3],
    [1, 2],
  ].map((replicas, n): Scheduled => ({...at, atMs: 1_500 + 600 * n, do: 'reassign', replicas}))
  const writes = Array.from(
    {length: 300},
    (_, n): Scheduled => ({...at, client: 'c2', atMs: 1_000 + 10 * n, do: 'send', acks: -1, idempotent: true}),
  )
  const list = [...moves, ...writes].sort((a, b) => a.atMs - b.atMs)
  const topics = [{topic: 'orders', partitions: 1, replicationFactor: 3}]
  const {history, violations} = await runSchedule({
    schedule: {...reassigned(1, []), nodes: 3, forMs: 4_000, topics, list},
  })
  expect(violations).toEqual([])
  const sent = history.filter(operation => operation.do === 'send')
  expect(sent.map(({result}) => result)).toEqual(writes.map(() => 'ok'))
  const electionTimeoutMs = 150
  expect(Math.max(...sent.map(o => (o.endedAtMs ?? Number.NaN) - o.invokedAtMs))).toBeLessThan(electionTimeoutMs)
}, 120_000)
