import {expect, it, onTestFinished} from 'vitest'
import {clientPorts} from '../../src/base/io/node/client-ports.ts'
import {GroupOffsets} from '../../src/protocol/client/group-offsets.ts'
import {KafkaCluster} from '../../src/protocol/client/metadata.ts'
import {KafkaError} from '../../src/protocol/kafka/errors.ts'
import {fakeBroker} from '../helpers/fake-broker.ts'

it.each([
  ['GROUP_ID_NOT_FOUND', {offset: -1}],
  ['COORDINATOR_LOAD_IN_PROGRESS', {error: 'COORDINATOR_LOAD_IN_PROGRESS'}],
] as const)('OffsetFetch with %s reads as %j', async (error, expected) => {
  const broker = await fakeBroker({
    FindCoordinator: at => ({nodeId: 1, ...at}),
    OffsetFetch: () => ({errorCode: KafkaError[error]}),
  })
  const cluster = new KafkaCluster(clientPorts({}), [broker.at], 'test')
  onTestFinished(() => {
    cluster.close()
    broker.close()
  })
  expect(await new GroupOffsets(cluster, 'g', 30_000).read('t', 0)).toEqual(expected)
})
