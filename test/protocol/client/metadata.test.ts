import {expect, it, onTestFinished} from 'vitest'
import {nodeNetwork} from '../../../src/base/io/node/network.ts'
import {NoResponse} from '../../../src/protocol/client/connection.ts'
import {KafkaCluster} from '../../../src/protocol/client/metadata.ts'
import {fakeBroker} from '../../helpers/fake-broker.ts'
import {FakeClock} from '../../helpers/fake-clock.ts'
import {FakeNetwork} from '../../helpers/fake-network.ts'

it('a client that is closed opens no connection any more', async () => {
  const network = new FakeNetwork()
  const cluster = new KafkaCluster({clock: new FakeClock(), network}, [{host: '127.0.0.1', port: 9_092}], 'test')
  const asked = expect(cluster.refresh([], 1_000)).rejects.toBeInstanceOf(NoResponse)
  cluster.close()
  await asked
  await expect(cluster.refresh([], 1_000)).rejects.toBeInstanceOf(NoResponse)
  expect(network.dialled.filter(c => c.ended === undefined)).toEqual([])
})

const STALE = {leaderId: 1, leaderEpoch: 4}
const NEWER = {leaderId: 2, leaderEpoch: 5}

it.each([
  ['a majority responds', [STALE, NEWER, undefined], 2],
  ['only a deposed leader responds', [STALE, undefined, undefined], undefined],
  ['no broker responds', [undefined], undefined],
])('the current leader when %s', async (_, views, leader) => {
  const metadata = (view?: typeof STALE) => () => ({topics: [{name: 't', partitions: [{partitionIndex: 0, ...view}]}]})
  // A broker without a view closes the connection at the first request.
  const brokers = await Promise.all(
    views.map(view => fakeBroker({Metadata: metadata(view)}, undefined, view ? 12 : -1)),
  )
  const addresses = brokers.map(({at}) => at)
  const cluster = new KafkaCluster({clock: new FakeClock(), network: nodeNetwork}, addresses, 'test')
  onTestFinished(() => {
    for (const one of [cluster, ...brokers]) one.close()
  })
  expect(await cluster.currentLeader('t', 0, 1_000)).toBe(leader)
})

it('a request without any broker gets no response', async () => {
  const cluster = new KafkaCluster({clock: new FakeClock(), network: new FakeNetwork()}, [], 'test')
  await expect(cluster.refresh([], 1_000)).rejects.toBeInstanceOf(NoResponse)
})
