import {expect, it} from 'vitest'
import {read} from './read.ts'

const FILE = 'zookeeper.connect=zk:2181\nbroker.rack=a\nmin.insync.replicas=2\n'
const properties = {
  'broker.rack': 'a',
  'min.insync.replicas': '2',
  'num.partitions': '1',
  'replica.lag.time.max.ms': '30000',
}
const stored = {properties, origin: {set: [], file: 'server.properties', notes: [], isLiteral: true as const}}

it('a file that a cluster takes literally gives the stored options', () => {
  const {settings, layout, release} = read(FILE, {stored})
  expect({settings, layout, release}).toEqual({settings: properties, layout: {}, release: undefined})
  expect(read(FILE).settings).not.toEqual(properties)
})

it('a change to that file is still seen', () => {
  const {settings} = read('min.insync.replicas=1\ndefault.replication.factor=2', {stored})
  expect(settings).toMatchObject({'min.insync.replicas': '1', 'default.replication.factor': '2'})
  expect(settings).not.toHaveProperty(['broker.rack'])
})
