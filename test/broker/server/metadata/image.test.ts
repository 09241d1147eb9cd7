import {expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import {decodeMetadataCommand} from '../../../../src/protocol/wal/metadata-command.ts'
import {FLAGS_OFF} from './flags-off.ts'

const create = (topic: string, alike = false) => ({
  do: 'create-topic' as const,
  ...FLAGS_OFF,
  id: topic,
  topic,
  topicId: topic.padEnd(32, '0'),
  replicas: [[1]],
  configs: {},
  alike,
})

it('metadata: a.b and a_b cannot both exist, as in Kafka; commands of the first version are applied as they were', () => {
  const image = new MetadataImage()
  expect(image.apply(create('a.b', true)).done).toBe(true)
  expect(image.apply(create('a_b', true))).toEqual({done: false, why: 'collides'})
  expect(image.apply(create('a_b')).done).toBe(true)
  expect(image.apply(create('a-b', true)).done).toBe(true)
})

it('metadata: only the later of two topics that differ in case has a folder apart, and a snapshot keeps that', () => {
  const image = new MetadataImage()
  for (const topic of ['orders', 'Orders', 'other']) image.apply(create(topic, true))
  const apart = (of: MetadataImage) => [...of.topics.values()].filter(t => t.apart).map(t => t.name)
  expect(apart(image)).toEqual(['Orders'])
  const again = new MetadataImage()
  again.restore(image.canonical())
  expect(apart(again)).toEqual(['Orders'])
  expect(again.hash()).toBe(image.hash())
})

const NEW = {
  do: 'create-topic' as const,
  ...FLAGS_OFF,
  id: '0',
  topic: 't',
  topicId: 'i',
  replicas: [[1, 2, 3]],
  configs: {a: '1'},
}
const T = {id: '1', topic: 't', topicId: 'i'}

function withTopic(): MetadataImage {
  const image = new MetadataImage([1, 2, 3])
  image.apply(NEW)
  return image
}

/** The same image after a snapshot. */
function snapped(image: MetadataImage): MetadataImage {
  const again = new MetadataImage([1, 2, 3])
  again.restore(image.canonical())
  expect(again.hash()).toBe(image.hash())
  return again
}

it('metadata: partitions are added once, however often the command is applied', () => {
  const image = withTopic()
  const add = {...T, do: 'add-partitions' as const, unlessLeft: false, from: 1, replicas: [[2, 3, 1]]}
  expect(image.apply(add).done).toBe(true)
  expect(image.apply(add)).toEqual({done: false, why: 'changed'})
  expect(image.apply({...add, topicId: 'other'})).toEqual({done: false, why: 'missing'})
  expect(snapped(image).topics.get('t')?.replicas).toEqual([
    [1, 2, 3],
    [2, 3, 1],
  ])
  expect(image.topicsById.get('i')).toBe(image.topics.get('t'))
})

it('metadata: configurations change only from what their proposer knew', () => {
  const image = withTopic()
  const change = {...T, do: 'configure-topic' as const, was: {a: '1'}, configs: {a: '2'}}
  expect(image.apply(change).done).toBe(true)
  expect(image.apply({...change, configs: {a: '3'}})).toEqual({done: false, why: 'changed'})
  expect(image.topics.get('t')?.configs).toEqual({a: '2'})
})

it('metadata: a reassignment remembers the first replicas until it ends', () => {
  const image = withTopic()
  const to = (was: number[], replicas: number[]) => ({
    ...T,
    do: 'reassign' as const,
    unlessLeft: false,
    partition: 0,
    was,
    replicas,
  })
  const end = (replicas: number[]) => ({...T, do: 'end-reassignment' as const, partition: 0, replicas})
  expect(image.apply(to([1, 2, 3], [1, 2, 4])).done).toBe(true)
  expect(image.apply(to([1, 2, 3], [1, 2, 5]))).toEqual({done: false, why: 'changed'})
  expect(image.apply(to([1, 2, 4], [1, 2, 5])).done).toBe(true)
  expect(image.apply(end([1, 2, 4]))).toEqual({done: false, why: 'changed'})
  const later = snapped(image)
  expect(later.topics.get('t')).toMatchObject({replicas: [[1, 2, 5]], born: [[1, 2, 3]], moving: [[0, [1, 2, 3]]]})
  expect(later.apply(end([1, 2, 5])).done).toBe(true)
  expect(snapped(later).topics.get('t')?.moving).toBeUndefined()
})

it('metadata: a node that returns gets back the replicas that a partition has by a reassignment', () => {
  const image = withTopic()
  for (const node of [1, 2, 3, 4])
    image.apply({id: 'a', do: 'register-broker', node, directoryId: `d${node}`, host: 'h', port: node})
  image.apply({...T, do: 'reassign', unlessLeft: false, partition: 0, was: [1, 2, 3], replicas: [1, 2, 3, 4]})
  image.apply({id: 'b', do: 'retire-broker', node: 4, returns: true})
  expect(image.topics.get('t')?.replicas).toEqual([[1, 2, 3]])
  image.apply({id: 'c', do: 'admit-broker', node: 4, directoryId: 'new'})
  expect(snapped(image).topics.get('t')?.replicas).toEqual([[1, 2, 3, 4]])
})

it('metadata: the first users count once, removed ones stay away, and only a snapshot with users needs a newer reader', () => {
  const image = new MetadataImage([1, 2, 3])
  const version = (of: MetadataImage): number => JSON.parse(Buffer.from(of.canonical()).toString()).formatVersion
  expect([version(image), image.hasUsers]).toEqual([1, false])
  const credential = {iterations: 4_096, salt: 's', storedKey: 'k', serverKey: 'v'}
  const [small, large] = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
  const change = (user: string, mechanism: typeof small | typeof large, has = true) => ({
    user,
    mechanism,
    ...(has ? {credential} : {}),
  })
  const command = {do: 'change-credentials' as const, id: '1'}
  const first = {
    ...command,
    first: true as const,
    changes: [change('bob', large), change('alice', large), change('alice', small)],
  }
  expect(image.apply(first).done).toBe(true)
  expect(image.apply(first)).toEqual({done: false, why: 'exists'})
  expect(image.apply({...command, changes: [change('bob', large, false), change('alice', small, false)]}).done).toBe(
    true,
  )
  const again = snapped(image)
  expect([...again.credentials]).toEqual([['alice', {[large]: credential}]])
  expect([version(again), again.hasUsers, again.apply(first).done]).toEqual([2, true, false])
})

it('metadata: no replica is given to a node that has left since it was chosen; earlier commands apply as they did', () => {
  const image = new MetadataImage()
  for (const node of [1, 2]) image.apply({id: 'a', do: 'admit-broker', node, directoryId: `disk ${node}`})
  image.apply({...create('orders'), replicas: [[2]]})
  image.apply({id: 'b', do: 'retire-broker', node: 1, returns: false})
  const of = {id: 'c', topic: 'orders', topicId: create('orders').topicId, unlessLeft: true} as const
  const refused = {done: false, why: 'changed'}
  expect(image.apply({...create('late'), unlessLeft: true})).toEqual(refused)
  expect(image.apply({...of, do: 'add-partitions', from: 1, replicas: [[2, 1]]})).toEqual(refused)
  expect(image.apply({...of, do: 'reassign', partition: 0, was: [2], replicas: [1]})).toEqual(refused)
  expect(image.apply({...of, do: 'add-partitions', from: 1, replicas: [[2]]}).done).toBe(true)
  expect(image.apply(create('late')).done).toBe(true)
})

it('an entry without the later flags is applied without their checks', () => {
  const image = new MetadataImage()
  for (const node of [1, 2]) image.apply({id: 'a', do: 'admit-broker', node, directoryId: `disk ${node}`})
  image.apply({...create('a_b'), replicas: [[2]]})
  image.apply({id: 'b', do: 'retire-broker', node: 1, returns: false})
  const entry = '{"id":"c","do":"create-topic","topic":"a.b","topicId":"i","replicas":[[1,2]],"configs":{}}'
  const command = decodeMetadataCommand(utf8(entry))
  expect(command).toMatchObject(FLAGS_OFF)
  const topic = {name: 'a.b', id: 'i', replicas: [[2]], configs: {}}
  expect(command && image.apply(command)).toEqual({done: true, topic})
})
