import {once} from 'node:events'
import net from 'node:net'
import {Kafka, logLevel} from 'kafkajs'
import {expect, it, onTestFinished} from 'vitest'
import {
  checkClientHost,
  exposureWarning,
  requestedHost,
  withRequestedHost,
} from '../../../../src/cluster/supervisor/files/client-host.ts'
import {newSpec, nodeConfigs, type SpecRequest} from '../../../../src/cluster/supervisor/files/plan.ts'
import type {Definition} from '../../../../src/engines/defined/definition.ts'
import {nodeOf} from '../../../../src/engines/defined/node.ts'
import {engineOf} from '../../../../src/engines/index.ts'
import {startCluster} from '../../../../src/library/index.ts'
import {messageThrown} from '../../../helpers/described.ts'

const host = '127.0.0.2'
const specOf = async (more: Partial<SpecRequest>) =>
  (await newSpec({name: 'a', nodes: 1, newPorts: true, host, ...more})).spec

it('advertises the host, and opens only the client port there', async ({skip}) => {
  skip(process.platform !== 'linux', `needs ${host}`)
  const cluster = await startCluster({nodes: 1, host, topics: ['orders']})
  onTestFinished(() => cluster.end())
  const admin = new Kafka({brokers: cluster.brokers, logLevel: logLevel.NOTHING}).admin()
  await admin.connect()
  const {brokers} = await admin.describeCluster()
  await admin.disconnect()
  expect(brokers).toMatchObject([{host}])
  const {raft} = await cluster.until(({nodes}) => nodes[0])
  await expect(once(net.connect(raft.port, host), 'connect')).rejects.toThrow('ECONNREFUSED')
})

it("keeps another engine's own listeners and its peer address on 127.0.0.1", async () => {
  const spec = await specOf({engine: 'kafka'})
  const [config] = nodeConfigs('/a', spec, '/a')
  const {advertise, listen} = nodeOf((await engineOf(spec)).definition as Definition, config, {dir: '/a', options: {}})
  expect(advertise.client.host).toBe(host)
  for (const address of [advertise.peer, ...Object.values(listen)]) expect(address.host).toBe('127.0.0.1')
})

it.each([
  {host: ''},
  {host: '0.0.0.0'},
  {advertisedHost: 'localhost:9092'},
  {advertisedHost: 'a\nb=c'},
])('rejects %j', async request => {
  expect(await messageThrown(() => requestedHost(request), {exitCode: 2})).toMatchSnapshot()
})

it('rejects an advertised host that leads elsewhere, and a cluster without proxies', async () => {
  await expect(checkClientHost(await specOf({advertisedHost: 'localhost'}))).rejects.toThrow(host)
  await expect(checkClientHost(await specOf({settings: {links: 'direct'}}))).rejects.toThrow('links=direct')
})

it('moves a TLS cluster only to hosts in its certificate', async () => {
  const closed = withRequestedHost(await specOf({security: 'tls'}), {host: '127.0.0.1'})
  expect(withRequestedHost(closed, {host}).clientHost).toEqual({listen: host, advertised: host})
  expect(() => withRequestedHost(closed, {advertisedHost: 'other'})).toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: The TLS certificate of a is not valid for other. Create a new cluster.]`,
  )
})

it('warns about a host beyond loopback unless clients must log in', () => {
  const levels = [undefined, 'tls', 'sasl', 'acl'] as const
  expect(levels.filter(security => exposureWarning({listenHost: '0.0.0.0', security}))).toEqual([undefined, 'tls'])
  expect(exposureWarning({listenHost: host})).toBeUndefined()
})
