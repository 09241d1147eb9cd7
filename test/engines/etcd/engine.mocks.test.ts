import {expect, it, vi} from 'vitest'
import {DEFAULT_SETTINGS, type NodeSettings} from '../../../src/engines/api.ts'
import {etcd} from '../../../src/engines/built-in.ts'
import {nodeOf} from '../../../src/engines/defined/node.ts'
import {connectKv} from '../../../src/engines/etcd/client.ts'
import {checkSettings, flagsOf, variablesOf} from '../../../src/engines/etcd/flags.ts'
import {call, request} from '../../../src/engines/etcd/http.ts'
import {raftState} from '../../../src/engines/etcd/state.ts'

const host = '127.0.0.1'
const options = {signal: new AbortController().signal}
vi.mock('../../../src/engines/etcd/http.ts')

function node(properties: Record<string, string> = {}, settings: Partial<NodeSettings> = {}, release = '3.7.5') {
  const peers = [{node: 2, kafka: {host, port: 2_000}, raft: {host, port: 2_001}}]
  const config = {node: 1, kafka: {host, port: 1_000}, peers, dataDir: 'n1', clusterId: 'c'}
  return nodeOf(
    etcd.definition!,
    {...config, settings: {...DEFAULT_SETTINGS, ...settings}},
    {dir: '.', options: {properties, release}},
  )
}

it.each(['listen-metrics-urls', 'discovery', 'wal-dir', 'config-file', 'consistency', 'a.b'])('refuses %s=x', name => {
  expect(() => checkSettings({properties: {[name]: 'x'}})).toThrow(expect.objectContaining({code: 'CHRONIK_USAGE'}))
})

it("passes the user's flags in place of its own, but not the client's setting", () => {
  const given = {'heartbeat-interval': '200', 'snapshot-count': '5', consistency: 'serializable'}
  const n1 = node(given, {'snapshot.interval.entries': 20})
  expect(flagsOf(n1).filter(flag => /heartbeat|election|consistency/.test(flag))).toEqual(['--heartbeat-interval=200'])
  expect(variablesOf(n1)).toEqual({GOMAXPROCS: 8, ETCD_SNAPSHOT_CATCHUP_ENTRIES: 20})
})

it.each([
  ['3.5.17', 'ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES'],
  ['3.6.0', 'ETCD_SNAPSHOT_CATCHUP_ENTRIES'],
])('limits the entries that %s keeps for followers with %s', (release, variable) => {
  const n1 = node({}, {'snapshot.interval.entries': 20}, release)
  expect(variablesOf(n1)).toEqual({GOMAXPROCS: 8, ETCD_SNAPSHOT_COUNT: 20, [variable]: 20})
})

it("compacts at chronik's retention interval, unless the user has chosen a mode", () => {
  const retention = (given: Record<string, string>) =>
    flagsOf(node(given, {'log.retention.check.interval.ms': 100})).filter(flag => flag.includes('retention'))
  expect(retention({})).toEqual(['--auto-compaction-retention=100ms'])
  expect(retention({'auto-compaction-mode': 'revision'})).toEqual([])
})

it('finds the node of a 64-bit member id, and leaves a vote for an unknown member open', async () => {
  const members = `[{"id":18446744073709551613,"peerURLs":["http://${host}:2001"]}]`
  const status = {id: '1', term: 3, vote: 'fffffffffffffffe', lead: 'fffffffffffffffd', commit: 9, progress: {}}
  const vars = JSON.stringify({'raft.status': {...status, raftState: 'StateFollower'}})
  vi.mocked(request).mockImplementation(async (_at, path) => (path === '/members' ? members : vars))
  expect(await raftState(node(), options)).toMatchObject({role: 'follower', term: 3, leader: 'n2', vote: undefined})
})

it('rejects only a write that was never sent', async () => {
  const put = () => connectKv([{id: 1, host, port: 1_000}], false).put({bucket: 'b', key: 'k', value: 'v'}, options)
  vi.mocked(call).mockRejectedValue({code: 'ECONNREFUSED'})
  expect(await put()).toHaveProperty('rejected')
  vi.mocked(call).mockRejectedValue(new Error('etcdserver: no leader'))
  await expect(put()).rejects.toThrow('no leader')
})
