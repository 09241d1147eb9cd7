import {once} from 'node:events'
import {mkdirSync, readFileSync, utimesSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {dirname, join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../src/base/contracts/node-config.ts'
import {nats} from '../../../src/engines/built-in.ts'
import {LeaderReports} from '../../../src/engines/defined/leader-reports.ts'
import {nodeOf} from '../../../src/engines/defined/node.ts'
import {withCompaction} from '../../../src/engines/nats/compaction.ts'
import {settingsOf} from '../../../src/engines/nats/config.ts'
import {partitionOf, peerId, streamOf, systemUser} from '../../../src/engines/nats/names.ts'
import {readStream, type StreamReader} from '../../../src/engines/nats/read.ts'
import {scanReplica} from '../../../src/engines/nats/removal-client.ts'
import {CHANGE_KEY, streamReplicas} from '../../../src/engines/nats/state.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it.each([
  ['a.b', 0],
  ['a-1', 0],
  ['a', 12],
])('the stream of %s/%i maps back to it', (topic, partition) => {
  expect(streamOf({topic, partition})).not.toContain('.')
  expect(partitionOf(streamOf({topic, partition}))).toEqual({topic, partition})
})

describe('the configuration', () => {
  it('advertises only the proxies, and puts each setting into its block', () => {
    const kafka = {host: '127.0.0.1', port: 100}
    const config = {
      node: 1,
      kafka,
      doors: nats.ports.doors,
      peers: [{node: 2, kafka: {...kafka, port: 200}, raft: {...kafka, port: 201}}],
      dataDir: '/a "b',
      clusterId: 'c',
      settings: DEFAULT_SETTINGS,
    }
    const properties = {sync_interval: '2m', max_payload: '2MB', 'cluster.pool_size': '-1', server_tags: 'a\nport: 1'}
    expect(
      nats.definition!.config!(nodeOf(nats.definition!, config, {dir: '/', options: {properties}})),
    ).toBe(String.raw`server_name: "n1"
listen: "127.0.0.1:103"
client_advertise: "127.0.0.1:100"
http: "127.0.0.1:102"
accounts: {"$SYS":{"users":[{"user":"chronik","password":"${systemUser('c').password}"}]}}
max_payload: 2MB
server_tags: "a\nport: 1"
jetstream {
  store_dir: "/a \"b/data"
  sync_interval: "2m"
}
cluster {
  name: "chronik-c"
  listen: "127.0.0.1:104"
  advertise: "127.0.0.1:101"
  routes: ["nats://127.0.0.1:101","nats://127.0.0.1:201"]
  pool_size: -1
}
`)
    const ownUsers = {dir: '/', options: {properties: {'authorization.token': 'x'}}}
    expect(nats.definition!.config!(nodeOf(nats.definition!, config, ownUsers))).not.toContain('$SYS')
  })

  it.each<[Record<string, string>, number, string]>([
    [{compaction_interval: '1s'}, 30_000, '"1s"'],
    [{compaction_interval: '1s', sync_interval: '2m'}, 30_000, '"1s"'],
    [{compaction_interval: '1s', sync_interval: 'always'}, 30_000, '"always"'],
    [{sync_interval: 'always'}, 100, '"always"'],
    [{sync_interval: '2m'}, 100, '"2m"'],
    [{}, 100, '"100ms"'],
  ])('with %j and a check every %i ms, sync_interval is %s', (properties, ms, value) => {
    const options = withCompaction(settingsOf(properties), {...DEFAULT_SETTINGS, 'log.retention.check.interval.ms': ms})
    expect([...options]).toEqual([['jetstream.sync_interval', value]])
  })

  it.each<Record<string, string>>([
    {host: 'x'},
    {compaction_interval: 'always'},
    {'cluster.routes': '[]'},
    {'websocket.port': '1'},
    {'jetstream.store_dir': 'x'},
    {sync: 'always'},
    {sync_interval: 'Always'},
    {sync_interval: 'always', 'jetstream.sync_interval': '1s'},
  ])('refuses %j', properties => expect(() => settingsOf(properties)).toThrowErrorMatchingSnapshot())
})

it('finds the newest installed release, and refuses one without Raft state', async () => {
  const cache = tempDir()
  vi.stubEnv('XDG_CACHE_HOME', cache).stubEnv('PATH', cache)
  expect(await nats.availability({})).toMatchObject({available: false, next: 'chronik engine install nats'})
  for (const release of ['2.9.10', '2.10.22']) {
    const home = join(cache, 'chronik', `nats-${release}`)
    mkdirSync(home, {recursive: true})
    writeFileSync(join(home, 'nats-server'), `#!/bin/sh\necho nats-server: v${release}`, {mode: 0o700})
  }
  expect((await nats.availability({})).found).toContain('NATS 2.10.22')
  const old = await nats.availability({release: '2.9.10'})
  expect(old.available).toBe(false)
  expect(old.missing).toMatchInlineSnapshot(
    `"NATS 2.9.10 does not report its Raft state. Use 2.10.17 or later, such as --engine nats@2.15.3."`,
  )
  expect((await nats.availability({release: '2.11.0'})).next).toBe('chronik engine install nats@2.11.0')
})

describe('reading a stream', () => {
  const server = (...stored: number[]): StreamReader => ({
    async getMessage(_, query) {
      const seq = 'seq' in query ? stored.find(n => n >= query.seq) : stored.at(-1)
      return seq ? {seq, string: () => `v${seq}`} : null
    },
    info: async () => ({state: {last_seq: stored.at(-1) ?? 0}}),
  })
  const result = (end: number, ...seqs: number[]) => ({end, records: seqs.map(n => ({offset: n - 1, value: `v${n}`}))})

  it('shows a gap of any size', async () => {
    expect(await readStream(server(1, 2, 4, 900), 's', 1)).toEqual(result(900, 2, 4, 900))
    expect(await readStream(server(), 's', 5)).toEqual(result(0))
  })

  it('shows no gap where one request reaches a leader that lags', async () => {
    const flapping: StreamReader = {
      ...server(),
      getMessage: (name, query) =>
        ('seq' in query && query.seq === 2 ? server(1) : server(1, 2, 3)).getMessage(name, query),
    }
    expect(await readStream(flapping, 's', 0)).toEqual(result(3, 1))
    expect(await readStream(flapping, 's', 1)).toEqual(result(1))
  })
})

describe('in-sync replicas', () => {
  /** From the recorded responses of n1, with `edit` applied to those of /raftz. */
  const recorded = (name: string) => readFileSync(join(projectRoot, `test/fixtures/nats/${name}1.json`), 'utf8')
  async function replicas(edit = (text: string) => text, {dir = '', jsz = recorded('jsz'), varz = ''} = {}) {
    const responses: Record<string, string> = {'/jsz': jsz, '/raftz': edit(recorded('raftz')), '/varz': varz}
    const http = createServer(({url = ''}, response) => response.end(responses[url.split('?')[0]]))
    await once(http.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void http.close())
    const address = {host: '127.0.0.1', port: (http.address() as AddressInfo).port}
    const listen = {client: address, peer: address, http: address}
    return streamReplicas(
      {id: peerId('n1'), configFile: join(dir, 'node.conf'), dir, listen},
      new AbortController().signal,
    )
  }
  const inSync = async (edit?: (text: string) => string) =>
    Object.fromEntries((await replicas(edit)).map(({raft, inSync}) => [raft?.role, inSync.length]))

  it('are those that were heard recently', async () => {
    expect(await inSync()).toEqual({leader: 3, follower: 1})
    expect(await inSync(text => text.replace(/"last_seen": *"[^"]+"/g, '"last_seen":"1m0.2s"'))).toEqual({
      leader: 1,
      follower: 0,
    })
  })

  it('are none while a restarted server has not opened the Raft groups', async () => {
    expect(await replicas(() => '{}')).toMatchObject(Array(3).fill({leader: null, inSync: []}))
  })

  it('have a Raft state with the name of their group, except while they are paused', async () => {
    expect(await replicas()).toMatchObject(Array(3).fill({raft: {}, raftId: expect.stringMatching(/^S-R3F-/)}))
    const paused = await replicas(text => text.replaceAll('"state":', '"paused":true,"state":'))
    expect(paused.map(({raft}) => raft)).toEqual([undefined, undefined, undefined])
  })

  it.for<[string, number | undefined, number, boolean]>([
    ['that the start has created for an earlier request', 10, 30, false],
    ['that has kept its directory', 10, 15, true],
    ['that a later request has created', 25, 30, true],
    ['whose stream no request has moved', undefined, 30, true],
  ])('Raft state of a replica %s', async ([, requested, created, hasState]) => {
    const dir = tempDir()
    const at = (second: number) => new Date(second * 1_000)
    const jsz = JSON.parse(recorded('jsz'))
    for (const {config, stream_raft_group: group} of jsz.account_details[0].stream_detail) {
      config.metadata = requested && {[CHANGE_KEY]: at(requested)}
      const file = join(dir, 'jetstream/$SYS/_js_', group, 'meta.inf')
      mkdirSync(dirname(file), {recursive: true})
      writeFileSync(file, '')
      utimesSync(file, at(created), at(created))
    }
    writeFileSync(join(dir, 'node.conf'), '')
    utimesSync(join(dir, 'node.conf'), at(19), at(19))
    const varz = JSON.stringify({start: at(20), system_account: '$SYS'})
    const found = await replicas(undefined, {dir, jsz: JSON.stringify(jsz), varz})
    expect(found.map(({raft}) => raft !== undefined)).toEqual([hasState, hasState, hasState])
  })

  it("come from the leader's report of the same term", () => {
    const reports = new LeaderReports()
    const report = (number: number, epoch: number, isr: number[]) =>
      reports.complete({clusterId: 'c', number}, [
        {topic: 't', partition: 0, leader: 1, replicas: [1, 2, 3], epoch, isr},
      ])[0].isr
    expect(report(1, 4, [1, 2])).toEqual([1, 2])
    expect([report(2, 4, [2]), report(3, 4, [3]), report(2, 4, []), report(2, 5, [2])]).toEqual([
      [1, 2],
      [1, 2],
      [1],
      [],
    ])
  })
})

it.each([
  [[1, 3], 3],
  [[1], 1],
])('a replica with the sequences %j is read up to %i if another reports the end', async (held, end) => {
  const read = await scanReplica(async query => {
    const seq = 'seq' in query ? held.find(one => one >= query.seq) : 3
    return seq === undefined ? null : {seq, string: () => ''}
  })
  expect([read.records.length, read.end]).toEqual([held.length, end])
})
