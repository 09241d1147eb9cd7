import {expect, it} from 'vitest'
import {configuredEngine} from '../../src/engines/settings.ts'
import {type ClusterOptions, startCluster} from '../../src/library/index.ts'
import {parseOptions} from '../../src/library/options.ts'
import {thrownBy} from '../helpers/thrown.ts'

it('accepts topics as a list, and settings as strings', async () => {
  const {topics, set} = parseOptions({
    topics: ['orders'],
    settings: {'auto.create.topics.enable': 'false', 'num.partitions': 2},
  })
  expect(topics).toEqual({orders: {}})
  expect(await configuredEngine(undefined, {}, {set})).toEqual({
    settings: {'auto.create.topics.enable': false, 'num.partitions': 2},
  })
})

it.each([
  [null, 'options'],
  [{node: 1}, "'node'"],
  [{nodes: '3'}, 'options.nodes'],
  [{nodes: 0}, 'options.nodes'],
  [{disk: 'ssd'}, 'lossy'],
  [{topics: 'orders'}, 'options.topics'],
  [{topics: ['a b']}, "'a b'"],
  [{topics: {orders: {numPartitions: 3}}}, 'numPartitions'],
  [{settings: {'no.such': 1}}, 'no.such'],
  [{settings: {timing: 'slow'}}, 'calm'],
  [{engine: 'kafak'}, 'kafak'],
  [{engine: './missing.ts'}, 'missing.ts'],
])('rejects %j, and names %s', async (options, name) => {
  const error = await thrownBy(() => startCluster(options as ClusterOptions))
  expect(error.message).toContain(name)
  expect(error.message.replaceAll(process.cwd(), '.')).toMatchSnapshot()
})
