import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'

/** Node 3 is dead while topics are created and offsets are committed; then everything dies at once, and comes back. */
export function schedule(seed: number): Schedule {
  const list: Scheduled[] = [{atMs: 600, do: 'kill', who: 3, downMs: 3_000}]
  for (let n = 0; n < 40; n++) {
    const atMs = 700 + 60 * n
    const client = `c${(n % 3) + 1}`
    list.push({atMs, do: 'create-topic', client, topic: `t${n}`, partitions: 1, replicationFactor: 3})
    list.push({atMs: atMs + 20, do: 'commit-offset', client, group: 'g', topic: 'orders', partition: 0})
  }
  list.push({atMs: 6_000, do: 'power-loss-all', downMs: 100})
  list.push({atMs: 6_900, do: 'read-offset', client: 'c1', group: 'g', topic: 'orders', partition: 0})
  return {
    format: 'chronik-schedule-1',
    seed,
    scenario: 'snapshots',
    nodes: 3,
    forMs: 7_000,
    segmentBytes: 4_096,
    snapshotEntries: 8,
    topics: [{topic: 'orders', partitions: 1, replicationFactor: 3}],
    list: list.sort((a, b) => a.atMs - b.atMs),
  }
}
