import {expect, it} from 'vitest'
import {configuredEngine} from '../../src/engines/settings.ts'
import {type ClusterOptions, startCluster} from '../../src/library/index.ts'
import {parseOptions} from '../../src/library/options.ts'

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
  [null, /Invalid options: expected an object/],
  [{node: 1}, /unknown option 'node'/],
  [{nodes: '3'}, /options.nodes: expected an integer from 1 to \d+; got '3'/],
  [{nodes: 0}, /options.nodes/],
  [{disk: 'ssd'}, /'plain' or 'lossy'/],
  [{topics: 'orders'}, /options.topics/],
  [{topics: ['a b']}, /Invalid topic name 'a b'/],
  [{topics: {orders: {numPartitions: 3}}}, /topics.orders: .* unknown option 'numPartitions'/],
  [{settings: {'no.such': 1}}, /Unknown setting "no.such"/],
  [{settings: {timing: 'slow'}}, /normal or calm/],
  [{engine: 'kafak'}, /Unknown engine/],
  [{engine: './missing.ts'}, /does not exist/],
])('rejects %j', async (options, message) => {
  await expect(startCluster(options as ClusterOptions)).rejects.toThrow(message)
})
