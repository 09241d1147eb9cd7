import {expect, it} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {groupAddress} from '../../../../src/base/ids.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import {ImageView} from '../../../../src/broker/server/metadata/view.ts'
import type {PartitionReplica} from '../../../../src/broker/server/partition/partition.ts'
import {Leaders} from '../../../../src/broker/server/peers/leaders.ts'
import {FakeClock} from '../../../helpers/fake-clock.ts'
import {FLAGS_OFF} from './flags-off.ts'

const TOPIC_ID = 'f'.repeat(32)

it.each([
  ['knows no leader of that term', {leader: 0, epoch: 5}, {leader: 2, epoch: 5}],
  ['knows no leader of a later term', {leader: 0, epoch: 6}, {leader: 0, epoch: 6}],
  ['knows the leader of an earlier term', {leader: 3, epoch: 4}, {leader: 2, epoch: 5}],
  ['knows the leader of a later term', {leader: 3, epoch: 6}, {leader: 3, epoch: 6}],
])('view: node 2 says that it leads in term 5, the replica here %s: clients are told the newest', (_, here, shown) => {
  const image = new MetadataImage([1, 2, 3])
  image.apply({
    id: 'a',
    do: 'create-topic',
    ...FLAGS_OFF,
    topic: 'orders',
    topicId: TOPIC_ID,
    replicas: [[1, 2, 3]],
    configs: {},
  })
  const leaders = new Leaders(
    () => 0,
    () => 150,
  )
  leaders.observe(2, [[groupAddress('orders/0', TOPIC_ID), 5]])
  const view = new ImageView(
    new FakeClock(),
    {node: 1, peers: []} as unknown as NodeConfig,
    image,
    leaders,
    () => here as PartitionReplica,
    () => undefined,
  )
  expect(view.topic('orders')?.partitions).toMatchObject([shown])
})
