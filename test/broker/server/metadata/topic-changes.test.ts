import {describe, expect, it} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../../src/base/contracts/node-config.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import type {MetadataView} from '../../../../src/broker/server/backend.ts'
import {TRIES} from '../../../../src/broker/server/metadata/conflicts.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import type {MetadataMachine} from '../../../../src/broker/server/metadata/machine.ts'
import {TopicChanges} from '../../../../src/broker/server/metadata/topic-changes.ts'
import {KafkaError} from '../../../../src/protocol/kafka/errors.ts'
import {drained} from '../../../helpers/memory-disk.ts'
import {FLAGS_OFF} from './flags-off.ts'

function createTopic(image: MetadataImage): void {
  image.apply({
    do: 'create-topic',
    ...FLAGS_OFF,
    id: '1',
    topic: 'orders',
    topicId: 'a'.repeat(32),
    replicas: [[1]],
    configs: {},
  })
}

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
      createTopic(image)
    },
  } as unknown as MetadataView
  const node = {random: new SeededRandom(1), settings: DEFAULT_SETTINGS}
  const machine = {image, propose: async () => ({done: true})} as unknown as MetadataMachine
  expect(await order(new TopicChanges(node, machine, view))).toEqual({error: 0})
})

it.each([
  ['is acknowledged at once by a node that has caught up', true, 0],
  ['is not acknowledged by a node that reaches no leader: they may have changed', false, KafkaError.REQUEST_TIMED_OUT],
])('a reassignment to the present replicas %s', async (_, isCurrent, error) => {
  const image = new MetadataImage()
  createTopic(image)
  const view = {brokers: () => [{node: 1}], caughtUp: async () => isCurrent} as unknown as MetadataView
  const commitsNothing = {image, propose: async () => undefined} as unknown as MetadataMachine
  const changes = new TopicChanges({random: new SeededRandom(1), settings: DEFAULT_SETTINGS}, commitsNothing, view)
  expect(await changes.reassign('orders', 0, [1])).toMatchObject({error})
})

describe.each<[string, (changes: TopicChanges) => Promise<{error: number}>]>([
  [
    'a new topic',
    changes => changes.create({name: 'new', partitions: 1, replicationFactor: 1, configs: {}, validateOnly: false}),
  ],
  ['more partitions', changes => changes.addPartitions('orders', 2, undefined, false)],
  ['other configurations', changes => changes.configure('orders', configs => configs)],
  ['other replicas', changes => changes.reassign('orders', 0, [2])],
])('an order for %s', (_, order) => {
  /** The error of the order, when the metadata refuses it so often because another change came first. */
  async function overtaken(times: number): Promise<number> {
    const image = new MetadataImage()
    createTopic(image)
    const view = {brokers: () => [{node: 1}, {node: 2}], caughtUp: drained, topic: () => undefined, topics: () => []}
    let proposed = 0
    const machine = {image, propose: async () => (proposed++ < times ? {done: false, why: 'changed'} : {done: true})}
    const node = {random: new SeededRandom(1), settings: DEFAULT_SETTINGS}
    const changes = new TopicChanges(node, machine as unknown as MetadataMachine, view as unknown as MetadataView)
    return (await order(changes)).error
  }

  it('is computed anew when another change came first', async () => {
    expect(await overtaken(TRIES - 1)).toBe(0)
  })

  it('is given up when others come first all the time', async () => {
    expect(await overtaken(TRIES)).toBe(KafkaError.REQUEST_TIMED_OUT)
  })
})
