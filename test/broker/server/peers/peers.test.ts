import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {probeFrame, probeResponse} from '../../../../src/base/contracts/peer-probe.ts'
import {type Message, MessageType} from '../../../../src/broker/raft/types.ts'
import {encodeFrame, FRAME_BYTES_MAX, FrameKind, RaftFrame} from '../../../../src/broker/server/peers/frame.ts'
import {readBeat} from '../../../../src/broker/server/peers/heartbeat.ts'
import {Peers} from '../../../../src/broker/server/peers/peers.ts'
import {described} from '../../../helpers/described.ts'
import {FakeClock} from '../../../helpers/fake-clock.ts'
import {type FakeConnection, FakeNetwork} from '../../../helpers/fake-network.ts'

const PORT = 9_192

function configOf(node: number, over: Partial<NodeConfig> = {}): NodeConfig {
  const host = '127.0.0.1'
  return {
    formatVersion: 1,
    clusterId: 'a'.repeat(32),
    node,
    dataDir: '/none',
    kafka: {host, port: 9_092},
    raft: {host, port: PORT},
    secret: '5ec2e7',
    controlPath: '/none',
    peers: [1, 2, 3]
      .filter(n => n !== node)
      .map(n => ({node: n, raft: {host, port: PORT + n}, kafka: {host, port: 0}})),
    voters: [1, 2, 3],
    exitOnStdinEnd: true,
    settings: DEFAULT_SETTINGS,
    ...over,
  }
}

function message(from: number, to: number): Message {
  return {
    type: MessageType.MsgHeartbeat,
    from,
    to,
    term: 1,
    logTerm: 0,
    index: 0,
    entries: [],
    commit: 0,
    vote: 0,
    reject: false,
    rejectHint: 0,
  }
}

describe('the peer port of n1', () => {
  let clock: FakeClock
  let net: FakeNetwork
  let lines: string[]
  let heard: string[]
  let broken: Error | undefined
  let wiped: boolean

  async function peersOf(config: NodeConfig, network: FakeNetwork, incarnation = '1'): Promise<Peers> {
    const peers = new Peers(
      {clock, network, log: (_level, line) => void lines.push(line)},
      config,
      {directoryId: 'd'.repeat(32), incarnation},
      {
        message: (group, m) => {
          if (broken) throw broken
          heard.push(`${group} from ${m.from}`)
        },
        forwarded: from => void heard.push(`forward from ${from}`),
        heartbeat: (from, body) => {
          if (!readBeat(body)) return 'a heartbeat that does not parse'
          heard.push(`heartbeat from ${from}`)
          return undefined
        },
        snapshotSent: () => undefined,
        reached: () => undefined,
        unreachable: () => undefined,
        refused: () => undefined,
        restarted: node => void heard.push(`n${node} is another process`),
        wiped: () => wiped,
      },
    )
    await peers.start()
    return peers
  }

  beforeEach(async () => {
    clock = new FakeClock()
    net = new FakeNetwork()
    lines = []
    heard = []
    broken = undefined
    wiped = false
    await peersOf(configOf(1), net)
  })

  /** What a node of this configuration would say first to n1. */
  async function helloOf(config: NodeConfig, incarnation?: string): Promise<Uint8Array> {
    const outside = new FakeNetwork()
    await peersOf(config, outside, incarnation)
    const toOne = outside.dialled[0]
    toOne.opened()
    return toOne.written()
  }

  it('a node that has left the cluster is dialled no more, and the others still are', async () => {
    const [config, outside] = [configOf(1), new FakeNetwork()]
    const peers = await peersOf(config, outside)
    config.peers = config.peers.filter(({node}) => node !== 3)
    peers.changed()
    expect(outside.dialled.map(({ended}) => ended)).toEqual([undefined, 'reset'])
    for (const connection of outside.dialled.splice(0)) connection.breakOff()
    await clock.advance(5_000)
    expect(outside.dialled).toHaveLength(1)
  })

  async function member(node = 2, incarnation?: string): Promise<FakeConnection> {
    const connection = net.open(PORT)
    connection.send(await helloOf(configOf(node), incarnation))
    return connection
  }

  function raftFrame(...messages: Message[]): Uint8Array {
    const frame = new RaftFrame()
    for (const m of messages) frame.add('t/0', m)
    return Buffer.concat(frame.take())
  }

  it('a member that is back is dialled as soon as it says hello, and not again when the old wait is over', async () => {
    for (let tries = 0; tries < 6; tries++) {
      await clock.advance(200)
      for (const connection of net.dialled.splice(0)) connection.breakOff()
    }
    await member(2, 'restarted')
    expect(net.dialled).toHaveLength(1)
    // The second is n3, which has said nothing.
    await clock.advance(1_000)
    expect(net.dialled).toHaveLength(2)
  })

  it('a hello does not replace a connection to that member that is being opened', async () => {
    await member(2, 'restarted')
    expect(net.dialled).toHaveLength(2)
  })

  it('a member says hello and is heard, in pieces of any size', async () => {
    const connection = net.open(PORT)
    const bytes = Buffer.concat([
      await helloOf(configOf(2)),
      raftFrame(message(2, 1), message(2, 1)),
      encodeFrame(FrameKind.Heartbeat, utf8('{"i":"1","n":1,"e":0,"led":[["t/0",3]]}')),
      encodeFrame(FrameKind.Forward, utf8('{}')),
    ])
    for (let at = 0; at < bytes.length; at += 7) connection.send(bytes.subarray(at, at + 7))
    expect(heard).toEqual(['n2 is another process', 't/0 from 2', 't/0 from 2', 'heartbeat from 2', 'forward from 2'])
    expect(connection.ended).toBeUndefined()
  })

  it('a heartbeat of the node leaves with the messages of the same turn, before them, in one write', async () => {
    const outside = new FakeNetwork()
    const peers = await peersOf(configOf(2), outside)
    const [toOne] = outside.dialled
    toOne.opened()
    const before = toOne.writes
    peers.send('t/0', message(2, 1))
    peers.heartbeat(1, utf8('{"i":"1","n":1,"e":0}'))
    expect(toOne.writes).toBe(before)
    peers.flush()
    expect(toOne.writes).toBe(before + 1)
    net.open(PORT).send(toOne.written())
    expect(heard).toEqual(['n2 is another process', 'heartbeat from 2', 't/0 from 2'])
    peers.flush()
    expect(toOne.writes).toBe(before + 1)
  })

  it('a message that is sent while the connection is being opened follows the hello', async () => {
    const outside = new FakeNetwork()
    const peers = await peersOf(configOf(2), outside)
    peers.send('t/0', message(2, 1))
    peers.flush()
    const [toOne] = outside.dialled
    toOne.opened()
    net.open(PORT).send(toOne.written())
    expect(heard).toEqual(['n2 is another process', 't/0 from 2'])
  })

  it('another process of a member is told once, before its first message; what the one before it still says is not heard', async () => {
    const [before, snapshots, other] = [await member(2, 'a'), await member(2, 'a'), await member(3, 'c')]
    before.send(raftFrame(message(2, 1)))
    expect(heard).toEqual(['n2 is another process', 'n3 is another process', 't/0 from 2'])
    heard = []
    const after = net.open(PORT)
    after.send(Buffer.concat([await helloOf(configOf(2), 'b'), raftFrame(message(2, 1))]))
    expect(heard).toEqual(['n2 is another process', 't/0 from 2'])
    expect([before, snapshots, other, after].map(c => c.ended)).toEqual(['reset', 'reset', undefined, undefined])
    before.send(raftFrame(message(2, 1)))
    await member(2, 'b')
    expect(heard).toHaveLength(2)
  })

  const strangers: Array<[what: string, config: NodeConfig]> = [
    ['another cluster', configOf(2, {clusterId: 'b'.repeat(32)})],
    ['another secret', configOf(2, {secret: '0'})],
    ['a node that is no member', {...configOf(2), node: 9}],
  ]
  for (const [what, config] of strangers)
    it(`${what}, refused with both values and not heard`, async () => {
      const connection = net.open(PORT)
      connection.send(await helloOf(config), raftFrame(message(2, 1)))
      expect(connection.ended).toBe('reset')
      expect(described(lines.at(-1))).toMatchSnapshot()
      expect(heard).toEqual([])
    })

  it('a probe of who knows the secret is answered with its nonce and closed; it is no member, and its connection no way in', () => {
    const connection = net.open(PORT)
    connection.send(probeFrame(configOf(1), 1, 'abc'))
    expect(probeResponse(connection.written())).toEqual({nonce: 'abc', node: 1, incarnation: '1'})
    expect(connection.ended).toBe('close')
    for (const [what, frame] of [
      ['another secret', probeFrame(configOf(1, {secret: '0'}), 1, 'abc')],
      ['meant for another', probeFrame(configOf(1), 2, 'abc')],
      ['no JSON', encodeFrame(FrameKind.Probe, utf8('{'))],
    ] as const) {
      const stranger = net.open(PORT)
      stranger.send(frame)
      expect(stranger.ended, what).toBe('reset')
      expect(stranger.written(), what).toHaveLength(0)
    }
    expect(heard).toEqual([])
  })

  it('a hello meant for another node is refused', async () => {
    const outside = new FakeNetwork()
    await peersOf(configOf(2), outside)
    outside.dialled[1].opened()
    const connection = net.open(PORT)
    connection.send(outside.dialled[1].written())
    expect(connection.ended).toBe('reset')
    expect(described(lines.at(-1))).toMatchInlineSnapshot(
      `"peer connection from 127.0.0.1:40000 closed: meant for n3, this is n1"`,
    )
  })

  it('a known node whose directory is another is refused', async () => {
    wiped = true
    const connection = await member()
    expect(connection.ended).toBe('reset')
    expect(described(lines.at(-1))).toMatchInlineSnapshot(
      `"peer connection from 127.0.0.1:40000 closed: n2 comes with another directory (dddddddddddddddddddddddddddddddd): its disk was replaced"`,
    )
  })

  const firsts: Array<[what: string, bytes: Uint8Array]> = [
    ['no hello', encodeFrame(FrameKind.Heartbeat, utf8('[]'))],
    ['no JSON', encodeFrame(FrameKind.Hello, utf8('{'))],
    ['JSON null', encodeFrame(FrameKind.Hello, utf8('null'))],
    ['another magic', encodeFrame(FrameKind.Hello, utf8('{"magic":"other"}'))],
    ['another version', encodeFrame(FrameKind.Hello, utf8('{"magic":"chronik-peer","version":99}'))],
    ['an empty frame', new Uint8Array(8)],
    ['all bits set', new Uint8Array(8).fill(255)],
    ['HTTP', utf8('GET / HTTP/1.1\r\n\r\n')],
    ['a frame larger than any hello', encodeFrame(FrameKind.Hello, new Uint8Array(5_000))],
  ]
  for (const [what, bytes] of firsts)
    it(`first comes ${what}, closed and said`, async () => {
      const connection = net.open(PORT)
      connection.send(bytes)
      expect(connection.ended).toBe('reset')
      expect(described(lines.at(-1))).toMatchSnapshot()
      expect((await member()).ended).toBeUndefined()
    })

  it('who says nothing for five seconds is closed; a member is not', async () => {
    const silent = net.open(PORT)
    const peer = await member()
    await clock.advance(5_000)
    expect([silent.ended, peer.ended]).toEqual(['reset', undefined])
    expect(lines.filter(line => line.includes(silent.remote))).toMatchInlineSnapshot(`
      [
        "peer connection from 127.0.0.1:40000 closed: no hello",
      ]
    `)
  })

  it('frames of a member: too large, wrong CRC, unknown kind, damaged, in the name of another', async () => {
    const tooLarge = new Uint8Array(8)
    new DataView(tooLarge.buffer).setUint32(0, FRAME_BYTES_MAX + 1)
    const flipped = raftFrame(message(2, 1)).slice()
    flipped[flipped.length - 1] ^= 1
    const bad = [
      tooLarge,
      flipped,
      encodeFrame(77 as FrameKind, utf8('x')),
      encodeFrame(FrameKind.Raft, Uint8Array.of(0x0a, 0x7f, 1)),
      ...[
        '{"a":1}',
        'null',
        '{"i":"1","n":-1,"e":0}',
        '{"i":"1","n":1,"e":0,"led":[["t/0",-1]]}',
        '{"i":"1","n":1,"e":0,"rest":[["t/0",1]]}',
        '{"i":"1","n":1,"e":0,"slept":{}}',
        '{"i":"1","n":1,"e":0,"wake":[7]}',
      ].map(body => encodeFrame(FrameKind.Heartbeat, utf8(body))),
      raftFrame(message(2, 1), message(3, 1)),
      raftFrame(message(2, 3)),
    ]
    const reasons: string[] = []
    for (const bytes of bad) {
      const connection = await member()
      heard = []
      connection.send(bytes)
      expect(connection.ended).toBe('reset')
      reasons.push(described(lines.at(-1)))
      expect(heard).toEqual([])
    }
    expect(reasons).toMatchSnapshot()
  })

  it('connections of strangers are bounded', () => {
    const open = Array.from({length: 100}, () => net.open(PORT))
    expect(open.filter(c => c.ended === undefined)).toHaveLength(32)
  })

  it('a broken belief of this node is not taken for damage of the frame', async () => {
    broken = new Error('an invariant of this node')
    const connection = await member()
    expect(() => connection.send(raftFrame(message(2, 1)))).toThrow('an invariant of this node')
  })
})
