import {expect, test} from 'vitest'
import type {NodeId} from '../../../../src/base/ids.ts'
import {Quiescence, type QuiescentGroup} from '../../../../src/broker/server/group/quiescence.ts'
import {encodeBeat, type NodeHeartbeat, readBeat} from '../../../../src/broker/server/peers/heartbeat.ts'

const TICK_MS = 10
const BEAT_TICKS = 4

/** A group as the leader or a follower has it; what Raft would do is set by the test. */
class FakeGroup implements QuiescentGroup {
  readonly address = 'a/0'
  voters = [1, 2, 3]
  asleep = false
  hasWriters = true
  term = 1
  leader: NodeId = 1
  quiescentIndex: number | undefined = 5
  ticked = 0
  heard = 0
  unmatched = new Set<NodeId>()
  sleepers: NodeId[] = []
  readonly #node: NodeId

  constructor(node: NodeId) {
    this.#node = node
  }

  get leading(): boolean {
    return this.leader === this.#node
  }

  matched(node: NodeId): boolean {
    return !this.unmatched.has(node)
  }

  heardLeader(): void {
    this.heard++
  }

  fallAsleep(sleepers: ReadonlySet<NodeId>): void {
    this.asleep = true
    this.sleepers = [...sleepers].sort()
  }

  wake(ticks: number): void {
    this.asleep = false
    this.ticked = ticks
  }
}

/** Nodes that share a clock; beats arrive at once unless the link is cut. */
class Net {
  now = 0
  readonly groups = new Map<NodeId, FakeGroup>()
  readonly nodes = new Map<NodeId, Quiescence<FakeGroup>>()
  readonly cut = new Set<string>()
  sent = 0
  /** What each node was told last of the groups that another leads. */
  readonly told = new Map<string, string[]>()
  /** The number of each node's newest beat. */
  readonly numbers = new Map<NodeId, number>()
  #ticks = 0

  constructor() {
    for (const node of [1, 2, 3]) {
      this.groups.set(node, new FakeGroup(node))
      this.start(node, `first ${node}`)
    }
  }

  start(node: NodeId, incarnation: string): void {
    const group = this.group(node)
    const quiescence = new Quiescence<FakeGroup>(
      {
        now: () => this.now,
        groups: () => [group],
        group: address => (address === group.address ? group : undefined),
        send: (to, body) => {
          this.sent++
          this.numbers.set(node, readBeat(body)?.n ?? 0)
          if (!this.cut.has(`${node}>${to}`)) this.nodes.get(to)?.heard(node, body)
        },
        heard: (from, led) => {
          if (led)
            this.told.set(
              `${from}>${node}`,
              led.map(([group]) => group),
            )
        },
        recordRoundTrip: () => {},
        lateMs: () => 0,
      },
      {
        node,
        incarnation,
        peers: [1, 2, 3].filter(n => n !== node),
        tickMs: TICK_MS,
        beatTicks: BEAT_TICKS,
        staleMs: 10 * TICK_MS,
      },
    )
    this.nodes.set(node, quiescence)
    quiescence.opened(group)
    quiescence.changed(group)
  }

  group(node: NodeId): FakeGroup {
    return this.groups.get(node) as FakeGroup
  }

  node(node: NodeId): Quiescence<FakeGroup> {
    return this.nodes.get(node) as Quiescence<FakeGroup>
  }

  run(ticks: number): void {
    for (let i = 0; i < ticks; i++) {
      this.now += TICK_MS
      this.#ticks++
      for (const node of this.nodes.values()) {
        node.tick()
        if (this.#ticks % BEAT_TICKS === 0) node.beat()
      }
    }
  }

  /** On a busy machine: the nodes run one after the other, each for one tick and its heartbeat, after a stall. */
  runInTurns(rounds: number, stallMs: number, slackMs: number): void {
    for (let i = 0; i < rounds; i++)
      for (const node of this.nodes.values()) {
        this.now += stallMs / this.nodes.size
        node.tick(slackMs)
        node.beat()
      }
  }

  get asleep(): NodeId[] {
    return [...this.groups].filter(([, g]) => g.asleep).map(([node]) => node)
  }
}

function asleep(): Net {
  const net = new Net()
  net.run(60)
  expect(net.asleep).toEqual([1, 2, 3])
  return net
}

test('quiescence: a group at rest, leader and followers sleep and stay so; nobody ticks', () => {
  const net = asleep()
  net.run(1_000)
  expect(net.asleep).toEqual([1, 2, 3])
  for (const node of net.nodes.values()) expect([...node.awake]).toEqual([])
})

test('quiescence: a group that nobody has written to sleeps sooner than one with writers', () => {
  const [written, elected] = [new Net(), new Net()]
  elected.group(1).hasWriters = false
  for (const net of [written, elected]) net.run(4 * BEAT_TICKS)
  expect([written.asleep, elected.asleep]).toEqual([[], [1, 2, 3]])
})

test('quiescence: on a busy machine groups fall asleep and stay so, as far as stalls explain late heartbeats', () => {
  const [patient, strict] = [new Net(), new Net()]
  patient.runInTurns(20, 300, 4 * 300)
  strict.runInTurns(20, 300, 0)
  expect([patient.asleep, strict.asleep]).toEqual([[1, 2, 3], []])
  const {heard} = patient.group(2)
  patient.runInTurns(100, 300, 4 * 300)
  expect([patient.asleep, patient.group(2).heard]).toEqual([[1, 2, 3], heard])
})

test('quiescence: on a busy machine the followers of a silent leader wake all the same, after the slack', () => {
  const net = new Net()
  net.runInTurns(20, 300, 4 * 300)
  net.nodes.delete(1)
  net.runInTurns(2, 300, 4 * 300)
  expect(net.asleep).toEqual([1, 2, 3])
  net.runInTurns(3, 300, 4 * 300)
  expect(net.asleep).toEqual([1])
})

test('quiescence: entries not yet applied, or a live follower behind: nobody sleeps', () => {
  const busy = new Net()
  busy.group(1).quiescentIndex = undefined
  const behind = new Net()
  behind.group(1).unmatched.add(3)
  for (const net of [busy, behind]) {
    net.run(100)
    expect(net.asleep).toEqual([])
  }
})

test('quiescence: a follower at another index, its leader stays awake for it', () => {
  const net = new Net()
  net.group(3).quiescentIndex = 4
  net.run(100)
  expect(net.asleep).toEqual([2])
})

test('quiescence: a group that only just came to rest is not sent to sleep', () => {
  const net = new Net()
  for (let index = 6; index < 40; index++) {
    net.run(3 * BEAT_TICKS)
    for (const group of net.groups.values()) group.quiescentIndex = index
  }
  expect(net.asleep).toEqual([])
})

test('quiescence: each offer taken is a sign of life of the leader: the election timeout begins anew', () => {
  const net = asleep()
  expect(net.group(2).heard).toBeGreaterThan(0)
  expect(net.group(1).heard).toBe(0)
})

test('quiescence: the leader is silent, its followers wake after a missed beat with the silence counted', () => {
  const net = asleep()
  net.nodes.delete(1)
  net.run(2 * BEAT_TICKS - 2)
  expect(net.asleep).toEqual([1, 2, 3])
  net.run(BEAT_TICKS)
  expect(net.asleep).toEqual([1])
  expect(net.group(2).ticked).toBe(BEAT_TICKS)
})

test('quiescence: a group that is awake is not woken again, so its silence is counted once', () => {
  const net = asleep()
  net.node(2).wake(net.group(2), 3)
  net.node(2).wake(net.group(2), 1)
  expect([net.asleep, net.group(2).ticked]).toEqual([[1, 3], 3])
})

test('quiescence: a follower dies, the leader wakes, sees its quorum and sleeps without it; it wakes when the follower is back', () => {
  const net = asleep()
  const old = net.node(3)
  net.nodes.delete(3)
  net.run(3 * BEAT_TICKS)
  expect(net.group(1).asleep).toBe(false)
  net.run(100)
  expect(net.group(1).asleep).toBe(true)
  net.nodes.set(3, old)
  net.run(2 * BEAT_TICKS)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: both followers gone, the leader wakes and never sleeps: it must lose its quorum', () => {
  const net = asleep()
  net.nodes.delete(2)
  net.nodes.delete(3)
  net.run(100)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: only the way to the followers is cut, the leader wakes before the lease that their echoes prove is over', () => {
  const net = asleep()
  net.cut.add('1>2').add('1>3')
  while (net.group(1).asleep && net.now < 5_000) net.run(1)
  expect(net.now - net.node(1).provenMs(2)).toBeLessThan(15 * TICK_MS)
  net.run(2 * BEAT_TICKS)
  expect(net.asleep).toEqual([])
})

test('quiescence: followers that do not notice that they hear nothing, the leader wakes by their echoes alone', () => {
  const net = asleep()
  net.cut.add('1>2').add('1>3')
  for (let tick = 1; net.group(1).asleep && tick < 100; tick++) {
    net.now += TICK_MS
    net.node(1).tick()
    if (tick % BEAT_TICKS === 0) for (const node of net.nodes.values()) node.beat()
  }
  expect(net.group(1).asleep).toBe(false)
  expect(net.now - net.node(1).provenMs(2)).toBeLessThan(15 * TICK_MS)
})

test('quiescence: a follower that was paused while it was behind comes back, the leader that slept without it wakes', () => {
  const net = new Net()
  net.group(3).quiescentIndex = 4
  net.run(60)
  const paused = net.node(3)
  net.nodes.delete(3)
  net.run(100)
  expect(net.asleep).toEqual([1, 2])
  net.nodes.set(3, paused)
  net.run(2 * BEAT_TICKS)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: a follower woke, its leader hears of it with the next beat', () => {
  const net = asleep()
  net.node(2).wake(net.group(2))
  net.run(BEAT_TICKS)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: a leader sleeps with those that took its offer; who was away then is none of them, though it is back', () => {
  expect(asleep().group(1).sleepers).toEqual([2, 3])
  const net = new Net()
  const away = net.node(3)
  net.nodes.delete(3)
  net.run(100)
  expect([net.group(1).asleep, net.group(1).sleepers]).toEqual([true, [2]])
  net.nodes.set(3, away)
  net.run(1)
  expect(net.group(1).sleepers).toEqual([2])
})

test('quiescence: what a follower echoes in the beat that says that it woke does not count for a leader that slept', () => {
  const net = asleep()
  let provenMs = Number.NaN
  const before = net.node(1).provenMs(2)
  net.group(1).wake = () => {
    provenMs = net.node(1).provenMs(2)
    net.group(1).asleep = false
  }
  net.run(1)
  net.node(1).beat()
  net.node(2).wake(net.group(2))
  net.node(2).beat()
  expect([provenMs, net.node(1).provenMs(2) > before]).toEqual([before, true])
})

test('quiescence: a follower that woke before its leader slept is not slept with', () => {
  const net = new Net()
  net.run(BEAT_TICKS * 6)
  net.cut.add('3>1')
  while (!net.group(2).asleep && net.now < 2_000) net.run(1)
  net.node(2).wake(net.group(2))
  net.node(2).beat()
  net.cut.clear()
  net.group(2).quiescentIndex = undefined
  net.run(3 * BEAT_TICKS)
  expect(net.group(1).asleep && net.group(1).sleepers.includes(2)).toBe(false)
})

/** A beat of that node, as it would send it; `ahead`: how far behind the newest that node 1 heard its number is. */
function beatOf(net: Net, node: NodeId, ahead: number, more: Partial<NodeHeartbeat> = {}): void {
  const newest = net.numbers.get(node) ?? 0
  net.numbers.set(node, Math.max(newest, newest + ahead))
  net.node(1).heard(node, encodeBeat({i: `first ${node}`, n: newest + ahead, e: net.numbers.get(1) ?? 0, ...more}))
}

const SLEPT: Partial<NodeHeartbeat> = {slept: [['a/0', 1, 5]]}

test('quiescence: an older beat that comes late, or twice, says nothing: nobody wakes for it', () => {
  const net = asleep()
  for (const ahead of [0, -3]) beatOf(net, 2, ahead, {awoke: ['a/0']})
  expect(net.group(1).asleep).toBe(true)
  beatOf(net, 2, 1)
  expect(net.group(1).asleep).toBe(true)
  beatOf(net, 2, 2)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: an offer that was taken long ago does not count for a leader that has just come to rest again', () => {
  const net = new Net()
  net.run(3 * BEAT_TICKS)
  for (const node of [2, 3]) beatOf(net, node, 1, SLEPT)
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: who took the offer and may have woken since, in a beat that was lost, is not slept with', () => {
  const net = new Net()
  net.cut.add('2>1').add('3>1')
  net.run(BEAT_TICKS)
  for (let beat = 1; beat <= 8; beat++) {
    for (const node of [2, 3]) beatOf(net, node, 1)
    net.run(BEAT_TICKS)
  }
  beatOf(net, 2, 1, SLEPT)
  expect(net.group(1).asleep).toBe(false)
  beatOf(net, 2, 2)
  beatOf(net, 3, 1, SLEPT)
  expect(net.group(1).asleep).toBe(false)
  beatOf(net, 2, 1, SLEPT)
  expect([net.group(1).asleep, net.group(1).sleepers]).toEqual([true, [2, 3]])
})

test('quiescence: a follower that woke because it lost its leader tells that leader', () => {
  const net = asleep()
  net.group(2).leader = 0
  net.node(2).wake(net.group(2))
  net.node(2).beat()
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: the beat in which a follower says that it woke is lost, the gap in the numbers wakes the leader at once', () => {
  const net = asleep()
  net.node(2).wake(net.group(2))
  net.cut.add('2>1')
  net.node(2).beat()
  expect(net.group(1).asleep).toBe(true)
  net.cut.clear()
  net.node(2).beat()
  expect(net.group(1).asleep).toBe(false)
})

test('quiescence: a follower with a new incarnation has forgotten its promise, the leader wakes and counts on nothing it proved', () => {
  const net = asleep()
  net.group(2).asleep = false
  net.start(2, 'second 2')
  net.node(2).beat()
  expect(net.group(1).asleep).toBe(false)
  expect(net.node(1).provenMs(2)).toBe(Number.NEGATIVE_INFINITY)
})

test('quiescence: a leader that stepped down wakes those that sleep under it', () => {
  const net = asleep()
  net.node(1).wake(net.group(1))
  net.group(1).leader = 0
  net.node(1).changed(net.group(1))
  net.run(2 * BEAT_TICKS)
  expect(net.asleep).toEqual([])
})

test('quiescence: echoes of an earlier incarnation prove nothing', () => {
  const net = asleep()
  const beatsOfTwo = net.node(2)
  net.start(1, 'second 1')
  expect(net.node(1).provenMs(2)).toBe(Number.NEGATIVE_INFINITY)
  beatsOfTwo.beat()
  expect(net.node(1).provenMs(2)).toBe(Number.NEGATIVE_INFINITY)
})

test('quiescence: a group of one voter sleeps by itself', () => {
  const net = new Net()
  const {groups} = net
  Object.assign(groups.get(1) as FakeGroup, {voters: [1]})
  net.run(100)
  expect(net.asleep).toEqual([1])
})

test('a node that can be reached again is told at once who leads', () => {
  const net = new Net()
  net.run(20)
  // The next process of n3 hears of n1 by what it sends itself, before n1 has a connection to it.
  net.cut.add('1>3')
  net.told.clear()
  net.start(3, 'second 3')
  net.run(2 * BEAT_TICKS)
  net.cut.clear()
  expect(net.told.get('1>3')).toBeUndefined()
  net.run(3 * BEAT_TICKS)
  expect(net.told.get('1>3')).toEqual(['a/0'])
})

test.each([
  ['sleeps without a follower that is gone, whatever that one lacks', [1, 2, 3], [1, 2]],
  ['stays awake when only half of its voters are there', [1, 2, 3, 4], []],
])('quiescence: a group %s', (_, voters, sleepers) => {
  const net = new Net()
  for (const link of ['1>3', '3>1']) net.cut.add(link)
  for (const group of net.groups.values()) group.voters = voters
  net.group(1).unmatched.add(3)
  net.run(60)
  expect(net.asleep).toEqual(sleepers)
})

/** Nobody writes, and the leader offers to sleep. n3 lacks something, and declines. */
function offering(): Net {
  const net = new Net()
  net.group(1).hasWriters = false
  net.group(3).quiescentIndex = undefined
  net.run(4 * BEAT_TICKS)
  expect(net.asleep).toEqual([2])
  return net
}

test('quiescence: an offer counts as a heartbeat even if it is declined, and is repeated only after its echo', () => {
  const net = offering()
  const before = net.group(3).heard
  for (let n = 0; n < 3; n++) {
    net.now++
    net.node(1).beat()
  }
  expect(net.group(3).heard).toBe(before + 1)
  net.run(2 * BEAT_TICKS)
  expect(net.group(3).heard).toBe(before + 2)
})

test('quiescence: a leader whose offers are declined does not count as about to sleep for long', () => {
  const net = offering()
  expect(net.node(1).isAboutToSleep(net.group(1))).toBe(true)
  net.run(12 * BEAT_TICKS)
  expect(net.node(1).isAboutToSleep(net.group(1))).toBe(false)
})

test('quiescence: a leader that was busy when the last follower accepted sleeps without another offer', () => {
  const net = offering()
  net.group(3).quiescentIndex = 5
  net.node(1).beat()
  net.group(1).quiescentIndex = undefined
  net.node(3).beat()
  expect(net.asleep).toEqual([2, 3])
  net.group(1).quiescentIndex = 5
  net.node(1).beat()
  expect(net.asleep).toEqual([1, 2, 3])
})
