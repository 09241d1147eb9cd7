import {expect, it} from 'vitest'
import {NoResponse} from '../../src/client/connection.ts'
import {KafkaCluster} from '../../src/client/metadata.ts'
import {FakeClock} from '../helpers/fake-clock.ts'
import {FakeNetwork} from '../helpers/fake-network.ts'

it('a client that is closed opens no connection any more', async () => {
  const network = new FakeNetwork()
  const cluster = new KafkaCluster({clock: new FakeClock(), network}, [{host: '127.0.0.1', port: 9_092}], 'test')
  const asked = expect(cluster.refresh([], 1_000)).rejects.toBeInstanceOf(NoResponse)
  cluster.close()
  await asked
  await expect(cluster.refresh([], 1_000)).rejects.toBeInstanceOf(NoResponse)
  expect(network.dialled.filter(c => c.ended === undefined)).toEqual([])
})
