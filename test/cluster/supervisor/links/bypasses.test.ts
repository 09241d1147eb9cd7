import {expect, it} from 'vitest'
import {type Traffic, unaffected} from '../../../../src/cluster/supervisor/links/bypasses.ts'

const ports = [
  {node: 2, name: 'client', port: 2_000, hasProxy: true},
  {node: 2, name: 'election', port: 2_001, hasProxy: true},
  {node: 2, name: 'http', port: 2_002, hasProxy: false},
]
type Socket = Traffic['sockets'][number]
const connection = (owner: Socket['owner'], remote: number): Socket => ({kind: 'connection', owner, local: 1, remote})
const bound = (kind: Socket['kind'], local: number): Socket => ({kind, owner: 2, local, remote: 0})

function of(from: 1 | 2 | 'clients', traffic: Partial<Traffic>, faults: string[] = []): ReturnType<typeof unaffected> {
  const all = {ports, sockets: [], interceptions: new Map(), hasProxiedPeers: true, ...traffic}
  return unaffected({from, to: from === 2 ? 1 : 2, faults}, all)
}

it.for([
  [1, [connection(1, 2_001)], /election \(2001\).*advertise\.election/],
  [2, [connection(1, 2_001)], /election \(2001\)/],
  ['clients', [connection('clients', 2_000)], /client \(2000\).*advertise\.client/],
  [1, [connection(1, 2_002)], /http \(2002\).*portLayout\.direct/],
  [1, [connection(1, 40_000), bound('listener', 40_000)], /40000.*`ports`/],
] as const)('a direct connection from %s is reported with its port and the remedy', ([from, sockets, bypass]) => {
  expect(of(from, {sockets})).toEqual({bypassed: true, bypass: expect.stringMatching(bypass)})
})

it('connections of the supervisor, of other nodes and to foreign ports do not count', () => {
  const sockets = [connection('lab', 2_001), connection(3, 2_001), connection(1, 5_432), connection('clients', 2_002)]
  for (const from of [1, 'clients'] as const) expect(of(from, {sockets})).toEqual({})
})

it('a node that is given a bound port and cannot be intercepted bypasses the proxy without an open connection', () => {
  const given = (peerPorts: number[]) => of(1, {interceptions: new Map([[1, {whyNot: 'forbidden', peerPorts}]])})
  expect(given([2_001])).toEqual({bypassed: true, bypass: expect.stringMatching(/advertise\.election.*forbidden/)})
  expect(given([2_002])).toEqual({})
})

it('UDP is reported by port, and bypasses a link if the nodes use no TCP', () => {
  const sockets = [2_001, 8_301, 50_000].map(port => bound('udp', port))
  expect(of(1, {sockets})).toEqual({udp: ['8301', 'election']})
  expect(of(1, {sockets, hasProxiedPeers: false})).toMatchObject({bypassed: true, udp: ['8301', 'election']})
  expect(of('clients', {sockets, hasProxiedPeers: false})).toEqual({})
})

it('a fault between nodes counts only once they have used a proxy', () => {
  expect(of(1, {hasProxiedPeers: false}, ['f1'])).toMatchObject({bypassed: true})
  expect([of(1, {}, ['f1']), of(1, {hasProxiedPeers: false}), of('clients', {hasProxiedPeers: false}, ['f1'])]).toEqual(
    [{}, {}, {}],
  )
})

type Unix = NonNullable<Traffic['unixSockets']>[number]
const unix = (owner: Unix['owner'], kind: Unix['kind'], name?: string, peer?: Unix['peer']): Unix => ({
  owner,
  kind,
  name,
  peer,
})

it.for<[string, Unix[], boolean]>([
  ['a connection', [unix(2, 'other', '@raft', 1), unix(1, 'other', undefined, 2)], true],
  ['connected datagrams', [unix(2, 'datagram', '@raft'), unix(1, 'other', undefined, 2)], true],
  ['unconnected datagrams', [unix(2, 'datagram', '@raft'), unix(1, 'datagram')], true],
  [
    'datagrams from a socket that the kernel has named',
    [unix(2, 'datagram', '@raft'), unix(1, 'datagram', '@47b10')],
    true,
  ],
  ['a listener', [unix(2, 'listener', '@raft'), unix(1, 'listener', '@admin')], false],
  ['a child or a client', [unix(2, 'other', '@raft', 2), unix(2, 'other', '@raft'), unix(1, 'other')], false],
  ['datagrams to syslog', [unix(2, 'datagram'), unix(1, 'datagram')], false],
  ['datagrams to journald', [unix(2, 'datagram', '@47b10'), unix(1, 'datagram', '@0a3f2')], false],
])('Unix sockets: %s', ([, unixSockets, isBypass]) => {
  const expected = isBypass ? {bypassed: true, bypass: expect.stringContaining('@raft')} : {}
  expect([of(1, {unixSockets}), of(2, {unixSockets}), of('clients', {unixSockets})]).toEqual([expected, expected, {}])
})

it('a connect to ::1 that was not redirected counts if the peer listens with IPv6', () => {
  const listening = (isIpv6: boolean) =>
    of(1, {directConnects: [{from: 1, port: 2_001}], sockets: [{...bound('listener', 2_001), isIpv6}]}).bypassed
  expect([listening(true), listening(false)]).toEqual([true, undefined])
})

it('counts a connection to a Unix socket that the kernel has named', () => {
  const unixSockets = [unix(2, 'datagram', '@47b10'), unix(1, 'other', undefined, 2)]
  expect(of(1, {unixSockets})).toEqual({bypassed: true, bypass: expect.stringContaining('@47b10')})
})
