import {
  Admin,
  ConfigResourceTypes,
  Consumer,
  Producer,
  stringDeserializers,
  stringSerializers,
} from '@platformatic/kafka'
import {afterAll, beforeAll, describe, expect, onTestFinished} from 'vitest'
import {statesIn} from '../helpers/logged-states.ts'
import {Nodes, until} from '../helpers/nodes.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'

const WITHIN = {withinMs: 60_000}

const slow = sampledTests()

describe('@platformatic/kafka and three node programs', {timeout: 300_000}, () => {
  let nodes: Nodes

  beforeAll(async () => {
    const settings = {timing: 'calm', 'log.retention.check.interval.ms': 100, 'snapshot.interval.entries': 5} as const
    nodes = await Nodes.create({settings})
    await nodes.startAll()
    await nodes.leader()
  })

  afterAll(() => nodes.remove())

  const client = () => ({clientId: 'test', bootstrapBrokers: nodes.bootstrap, retries: 60, retryDelay: 200})

  function newAdmin(): Admin {
    const admin = new Admin(client())
    onTestFinished(() => admin.close())
    return admin
  }

  /** Each in a batch of its own, all with the same key. */
  async function write(topic: string, partition: number, values: string[]): Promise<void> {
    const producer = new Producer({...client(), idempotent: true, serializers: stringSerializers})
    for (const value of values) await producer.send({messages: [{topic, partition, key: 'k', value}]})
    await producer.close()
  }

  /** What a new group of the topic's name reads, up to the value `last`. */
  async function read(topic: string, groupProtocol: 'classic' | 'consumer'): Promise<string[]> {
    const consumer = new Consumer({
      ...client(),
      groupId: topic,
      groupProtocol,
      deserializers: stringDeserializers,
      maxWaitTime: 200,
    })
    const values: string[] = []
    for await (const {value} of await consumer.consume({topics: [topic], mode: 'earliest', autocommit: false})) {
      values.push(value)
      if (value === 'last') break
    }
    await consumer.close(true)
    return values
  }

  slow('a partition that was added has a log, and is read by a group of the new protocol', async () => {
    const admin = newAdmin()
    await admin.createTopics({topics: ['grows'], partitions: 1, replicas: 1})
    await admin.createPartitions({topics: [{name: 'grows', count: 2, assignments: [{brokerIds: [3]}]}]})
    await write('grows', 1, ['first', 'last'])
    const dirs = await admin.describeLogDirs({topics: [{name: 'grows', partitions: [1]}]})
    expect(dirs.filter(d => d.results[0].topics.length > 0).map(d => d.broker)).toEqual([3])
    expect(await read('grows', 'consumer')).toEqual(['first', 'last'])
  })

  slow('an offset of a group is deleted, and then the group', async () => {
    const admin = newAdmin()
    const groupId = 'gone'
    await admin.createTopics({topics: ['read'], partitions: 2, replicas: 1})
    const partitionOffsets = [0, 1].map(partition => ({partition, offset: 0n}))
    await admin.alterConsumerGroupOffsets({groupId, topics: [{name: 'read', partitionOffsets}]})
    await admin.deleteConsumerGroupOffsets({groupId, topics: [{name: 'read', partitionIndexes: [0]}]})
    const [{topics}] = await admin.listConsumerGroupOffsets({groups: [groupId]})
    expect(topics).toMatchObject([{name: 'read', partitions: [{partitionIndex: 1}]}])
    await admin.deleteGroups({groups: [groupId]})
    expect((await admin.listGroups()).has(groupId)).toBe(false)
  })

  slow('a quota is kept and shown', async () => {
    const admin = newAdmin()
    const rate = {key: 'producer_byte_rate', value: 1_000} as const
    const entities = [{entityType: 'client-id', entityName: 'slow'} as const]
    await admin.alterClientQuotas({entries: [{entities, ops: [{...rate, remove: false}]}]})
    const found = await admin.describeClientQuotas({
      components: [{entityType: 'client-id', matchType: 0, match: 'slow'}],
    })
    expect(found).toMatchObject([{values: [rate]}])
  })

  slow('defaults of the brokers outlive a restart, and compact a topic that was there before them', async () => {
    const admin = newAdmin()
    await admin.createTopics({topics: ['table'], partitions: 1, replicas: 3})
    const defaults = {'log.cleanup.policy': 'compact', 'log.segment.bytes': '4096'}
    const configs = Object.entries(defaults).map(([name, value]) => ({name, value, configOperation: 0 as const}))
    const resources = ['1', '2', '3'].map(resourceName => ({
      resourceType: ConfigResourceTypes.BROKER,
      resourceName,
      configs,
    }))
    await admin.incrementalAlterConfigs({resources})
    await Promise.all([1, 2, 3].map(node => nodes.end(node, 'SIGKILL')))
    await nodes.startAll()
    await nodes.leader('table/0', WITHIN.withinMs)

    const written = [...Array.from({length: 30}, (_, n) => `${n}`.padEnd(500)), 'last']
    await write('table', 0, written)
    const compacted = (node: number): boolean => statesIn(nodes.log(node), 'table/0').includes('compacted by key')
    await until(async () => [1, 2, 3].every(compacted), {what: 'compactions', ...WITHIN})
    const left = await read('table', 'classic')
    expect(left.length).toBeLessThan(written.length)
    expect(left).toEqual(written.slice(-left.length))
  })
})
