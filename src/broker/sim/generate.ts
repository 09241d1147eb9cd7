import {METADATA_GROUP, OFFSETS_TOPIC, TRANSACTIONS_TOPIC} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import {AIMED} from './aimed-scenarios.ts'
import type {Make, Random} from './fault-makers.ts'
import {LARGE} from './large-scenarios.ts'
import {MOVED, placements} from './placements.ts'
import {
  DELETIONS,
  DRAWN,
  KEYS,
  MEMBERS,
  NARROW,
  PLACEMENTS,
  type Scenario,
  SNAPSHOTS,
  STARVED,
  TOPICS,
  TRANSACTIONS,
} from './scenarios.ts'
import type {FaultKind, Schedule, Scheduled} from './schedule.ts'
import {drawNodes, mixedSize, plainSize, type Size} from './size.ts'
import {between, chance, Streams} from './streams.ts'

/**
 * Faults after which a replica may have lost everything. `members` is one of them: a node that is down when it is
 * removed never learns of that, and keeps its copy alone.
 */
const LOSES_COPIES: ReadonlySet<FaultKind> = new Set(['wipe', 'flip', 'bad-sector', 'misdirect', 'members'])

/** Faults after which a disk may return wrong data or none. */
const BAD_READS: ReadonlySet<FaultKind> = new Set([...LOSES_COPIES, 'read-error'])

function byWeight(kinds: Scenario['faults'], drawn: number): Make {
  let left = drawn
  for (const [weight, make] of kinds) {
    if (left < weight) return make
    left -= weight
  }
  throw new Error('a draw is below the sum of the weights')
}

/**
 * A topic that is created, written to, deleted and created again under the same name. Clients write to it all the time,
 * some of them still to the old one.
 */
function* renewals(r: Random, topic: string, forMs: number, replicationFactor: number): Generator<Scheduled> {
  const client = (): string => `c${between(r, 1, 3)}`
  for (let atMs = between(r, 300, 900); atMs < forMs; ) {
    const endsMs = atMs + (chance(r, 300) ? between(r, 5, 100) : between(r, 100, 1_500))
    const nextMs = endsMs + (chance(r, 600) ? between(r, 0, 40) : between(r, 40, 700))
    for (const requestMs of [atMs, atMs + between(r, 20, 200)])
      if (requestMs < endsMs)
        yield {atMs: requestMs, do: 'create-topic', client: client(), topic, partitions: 1, replicationFactor}
    for (let ms = atMs + between(r, 1, 40); ms < nextMs && ms < forMs; ms += between(r, 1, 90)) {
      const about = {client: client(), topic, partition: 0}
      // A send without a sequence number is not repeated, because a repeated record could be in both topics.
      if (chance(r, 700)) yield {atMs: ms, do: 'send', ...about, acks: -1, idempotent: false}
      else yield {atMs: ms, do: 'read', ...about}
    }
    if (endsMs < forMs) yield {atMs: endsMs, do: 'delete-topic', client: client(), topic}
    atMs = nextMs
  }
}

/** The topic that is compacted. */
function tableOf(replicationFactor: number): Schedule['topics'][number] {
  const configs = {'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.1', 'delete.retention.ms': '500'}
  return {topic: 'table', partitions: 1, replicationFactor, configs}
}

function* puts(r: Random, forMs: number): Generator<Scheduled> {
  for (let atMs = between(r, 300, 900); atMs < forMs; atMs += between(r, 1, 60)) {
    const how = oneOf(r, ['write', 'write', 'write', 'write', 'write', 'remove', 'commit', 'abort'] as const)
    const about = {client: `k${between(r, 1, 3)}`, topic: 'table', partition: 0, key: `key${r.below(8)}`}
    yield {atMs, do: 'put', ...about, how}
  }
}

/** The topic that is written in transactions. */
const LEDGER = 'ledger'

/** Each client has its own group, whose committed offsets are polled. */
function* transactions(r: Random, forMs: number): Generator<Scheduled> {
  for (let atMs = between(r, 300, 900); atMs < forMs; atMs += between(r, 1, 150)) {
    const client = between(r, 1, 3)
    const group = `t${client}`
    const drawn = r.below(100)
    const about = {topic: LEDGER, partitions: [0, 1]}
    if (drawn < 40) yield {atMs, do: 'read-offset', client: 'asker', group, topic: LEDGER, partition: 0}
    else if (drawn < 44) yield {atMs, do: 'transact', client: `gone-${atMs}`, ...about}
    else yield {atMs, do: 'transact', client: group, ...about, commit: drawn < 85, group}
  }
}

/** The share of seeds with CPU starvation. */
const STARVED_PERMILLE = 100

/** The share of seeds with hundreds of partitions, or more than nine nodes. */
const LARGE_PERMILLE = 12

/** These names are in three different partitions of `__consumer_offsets`, so each has its own coordinator. */
const CONSUMER_GROUPS = ['p', 'q', 'r']

/** Group members that join and leave, and fetches of their offsets. All have left when the faults end. */
function* memberships(r: Random, forMs: number, places: ReadonlyArray<{topic: string; partition: number}>) {
  for (let atMs = between(r, 300, 1_000); atMs < forMs; atMs += between(r, 50, 900)) {
    const about = {client: `m${between(r, 1, 4)}`, group: oneOf(r, CONSUMER_GROUPS), ...oneOf(r, places)}
    const stays = Math.min(between(r, 200, 4_000), forMs - atMs)
    if (chance(r, 300)) yield {atMs, do: 'read-offset', ...about} as const
    else yield {atMs, do: 'join-group', ...about, forMs: stays, vanishes: chance(r, 300)} as const
  }
}

export interface GenerateOptions {
  seed: number
  /** Simulated time with faults, ms. */
  forMs?: number
  /** Only faults of these kinds. */
  faults?: readonly string[]
  scenario?: Scenario
  nodes?: number
}

/** With intact disks, startup may also skip almost all sealed segments, which are then checked afterwards. */
const READ_AT_START = [0, 2_000, undefined, undefined]

/** The kind of fault that this function makes. */
function kindOf(make: Make): FaultKind {
  return make(new Streams(0).of('kind'), [METADATA_GROUP, METADATA_GROUP], 3).do
}

/** A scenario that is named looks for one kind of bug, so it runs with three nodes unless another number is given. */
function sizeOf({nodes, scenario: asked}: GenerateOptions, scenario: Scenario, r: Random, z: Random): Size {
  const mixed = nodes === undefined && !asked && !scenario.nodes ? drawNodes(z) : undefined
  if (mixed === undefined && (nodes ?? 0) <= 3)
    return plainSize(nodes ?? (scenario.nodes ? oneOf(r, scenario.nodes) : 3))
  return mixedSize(z, nodes ?? mixed ?? 3, !has(scenario, LOSES_COPIES))
}

function has({faults}: Scenario, kinds: ReadonlySet<FaultKind>): boolean {
  return faults.some(([, make]) => kinds.has(kindOf(make)))
}

/** Makes the schedule of a seed. Delays and the random numbers of nodes have their own streams. */
export function generate(options: GenerateOptions): Schedule {
  const {seed} = options
  const streams = new Streams(seed)
  const r = streams.of('schedule')
  // Most seeds have every kind of fault, and the others mainly one kind.
  const drawn = options.scenario ?? (chance(r, 400) ? DRAWN[0] : oneOf(r, DRAWN.slice(1)))
  const s = streams.of('snapshots')
  const d = streams.of('deletions')
  const byItself = chance(s, 100) ? SNAPSHOTS : chance(d, 80) ? DELETIONS : undefined
  const changes = chance(streams.of('members'), 60) && (options.nodes ?? 3) >= (MEMBERS.nodesMin ?? 1)
  const narrow = chance(streams.of('narrow'), 80) ? NARROW : undefined
  const t = streams.of('topics')
  const renewed = chance(t, 95) ? TOPICS : undefined
  const starved = chance(streams.of('starved'), STARVED_PERMILLE) ? STARVED : undefined
  const a = streams.of('aimed')
  const aimed = chance(a, 150) ? oneOf(a, AIMED) : undefined
  const others = starved ?? narrow ?? renewed ?? (options.nodes && aimed?.nodes ? undefined : aimed)
  const compacts = chance(streams.of('keys'), 80) ? KEYS : undefined
  const transacts = chance(streams.of('transactions'), 60) ? TRANSACTIONS : undefined
  const moves = chance(streams.of('placements'), 70) ? PLACEMENTS : undefined
  const ofTopics = compacts ?? transacts ?? moves
  const l = streams.of('large')
  const large = options.nodes === undefined && chance(l, LARGE_PERMILLE) ? oneOf(l, LARGE) : undefined
  const scenario = options.scenario ?? large ?? byItself ?? (changes ? MEMBERS : (others ?? ofTopics ?? drawn))
  const z = streams.of('size')
  const {nodes, topics, timePermille} = sizeOf(options, scenario, r, z)
  if (scenario.partitions)
    topics.push({topic: 'wide', partitions: between(l, ...scenario.partitions), replicationFactor: Math.min(3, nodes)})
  const forMs = options.forMs ?? Math.round(((scenario.forMs ?? 20_000) * timePermille) / 1_000)
  const again = Array.from({length: scenario.renews ?? 0}, (_, n) => `again-${n}`)
  const places = topics.flatMap(({topic, partitions}) =>
    Array.from({length: partitions}, (_, partition) => ({topic, partition})),
  )
  const groups = [
    METADATA_GROUP,
    ...places.map(({topic, partition}) => `${topic}/${partition}`),
    ...again.map(topic => `${topic}/0`),
    // Most faults target it.
    ...(scenario.compacts ? ['table/0', 'table/0', 'table/0'] : []),
    ...(scenario.moves ? [`${MOVED}/0`, `${MOVED}/0`, `${MOVED}/1`] : []),
    ...(scenario.transacts
      ? [0, 1, 2].flatMap(p => [`${TRANSACTIONS_TOPIC}/${p}`, `${OFFSETS_TOPIC}/${p}`, `${LEDGER}/${p % 2}`])
      : []),
  ]
  const list: Scheduled[] = []
  const kinds = scenario.faults.filter(([, make]) => !options.faults || options.faults.includes(kindOf(make)))
  const total = kinds.reduce((sum, [weight]) => sum + weight, 0)
  for (let atMs = between(r, 1, 2 * scenario.everyMs); total > 0 && atMs < forMs; ) {
    list.push({atMs, ...byWeight(kinds, r.below(total))(r, groups, nodes)})
    atMs += between(r, 1, 2 * scenario.everyMs)
  }
  const o = streams.of('operations')
  const f = streams.of('readers')
  for (let atMs = between(o, 100, 600); atMs < forMs; atMs += between(o, 1, 100)) {
    const drawnPlace = places[o.below(2)]
    // With more than the usual two partitions, all are used.
    const {topic, partition} = places.length > 2 ? oneOf(z, places) : drawnPlace
    const client = `c${between(o, 1, 3)}`
    if (scenario.deletes && chance(d, 60))
      list.push({atMs, do: 'delete-records', client, topic, partition, keep: d.below(12)})
    const drawn = scenario.creates && chance(o, scenario.creates) ? 99 : o.below(scenario.plain ? 92 : 100)
    if (drawn < 60)
      for (let n = 0; n < (scenario.burst ?? 1); n++)
        list.push({
          atMs,
          do: 'send',
          client,
          topic,
          partition,
          acks: drawn < 52 ? -1 : drawn < 58 ? 1 : 0,
          idempotent: drawn < 25,
          bytes: scenario.valueBytes && between(o, 1, scenario.valueBytes),
        })
    else if (drawn < 88) {
      const reader = scenario.rereads && chance(f, 300) ? `reader-${list.length}` : client
      list.push({atMs, do: 'read', client: reader, topic, partition})
    } else if (drawn < 92) list.push({atMs, do: 'list-end', client, topic, partition})
    else if (drawn < 96) list.push({atMs, do: 'commit-offset', client, group: 'g', topic, partition})
    else if (drawn < 99) list.push({atMs, do: 'read-offset', client, group: 'g', topic, partition})
    else {
      const created = `extra-${list.length}`
      for (let n = 0; n < (scenario.burst ?? 1); n++) {
        const name = n === 0 ? created : `${created}-${n}`
        list.push({atMs, do: 'create-topic', client, topic: name, partitions: 1, replicationFactor: 3})
      }
      if (scenario.writesToNew)
        for (const after of [15, 30, 45])
          list.push({atMs: atMs + after, do: 'send', client, topic: created, partition: 0, acks: -1, idempotent: false})
    }
  }
  for (const topic of again) list.push(...renewals(t, topic, forMs, Math.min(3, nodes)))
  if (scenario.joins) list.push(...memberships(streams.of('memberships'), forMs, places))
  if (scenario.compacts) list.push(...puts(streams.of('puts'), forMs))
  if (scenario.transacts) list.push(...transactions(streams.of('transacts'), forMs))
  if (scenario.moves) list.push(...placements(streams.of('moves'), nodes, forMs))
  list.sort((a, b) => a.atMs - b.atMs)
  return {
    format: 'chronik-schedule-1',
    seed,
    scenario: scenario.name,
    nodes,
    spares: scenario.spares,
    forMs,
    tornSectors: scenario.tornSectors,
    readAtStart: has(scenario, BAD_READS) ? undefined : oneOf(streams.of('read at start'), READ_AT_START),
    settings: scenario.settings,
    core: scenario.core,
    segmentBytes: scenario.segmentBytes ?? oneOf(r, [4_096, 8_192, 32_768, 1_000_000]),
    snapshotEntries: scenario.snapshotEntries ?? oneOf(s, [4, 10, 30, 1_000]),
    topics: [
      ...topics,
      ...(scenario.compacts ? [tableOf(Math.min(3, nodes))] : []),
      ...(scenario.transacts ? [{topic: LEDGER, partitions: 2, replicationFactor: Math.min(3, nodes)}] : []),
      ...(scenario.moves ? [{topic: MOVED, partitions: 1, replicationFactor: between(z, 1, Math.min(3, nodes))}] : []),
    ],
    list,
  }
}
