import {expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import type {MetadataView} from '../../../src/broker/backend.ts'
import {MetadataImage} from '../../../src/broker/metadata/image.ts'
import type {MetadataMachine} from '../../../src/broker/metadata/machine.ts'
import {TopicChanges} from '../../../src/broker/metadata/topic-changes.ts'
import {DEFAULT_SETTINGS} from '../../../src/contracts/node-config.ts'
import {drained} from '../../helpers/memory-disk.ts'

const ORDERS: Record<string, (changes: TopicChanges) => Promise<unknown>> = {
  'more partitions': changes => changes.addPartitions('orders', 2, undefined, true),
  'other configurations': changes => changes.configure('orders', configs => configs),
  'other replicas': changes => changes.reassign('orders', 0, [1]),
}

it.each(
  Object.entries(ORDERS),
)('a node that lags learns of a topic before it judges an order for %s', async (_, order) => {
  const image = new MetadataImage()
  const view = {
    brokers: () => [{node: 1}],
    caughtUp: async () => {
      await drained()
      image.apply({do: 'create-topic', id: '1', topic: 'orders', topicId: 'a'.repeat(32), replicas: [[1]], configs: {}})
    },
  } as unknown as MetadataView
  const node = {random: new SeededRandom(1), settings: DEFAULT_SETTINGS}
  const machine = {image, propose: async () => ({done: true})} as unknown as MetadataMachine
  expect(await order(new TopicChanges(node, machine, view))).toEqual({error: 0})
})
