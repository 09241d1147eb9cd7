import {type Admin, ConfigResourceTypes, Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect} from 'vitest'
import {Nodes, until} from '../helpers/nodes.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'

const WITHIN = {withinMs: 20_000}

const slow = sampledTests()

describe('kafkajs administers three node programs', {timeout: 90_000}, () => {
  let nodes: Nodes
  let kafka: Kafka
  let admin: Admin

  beforeAll(async () => {
    nodes = await Nodes.create()
    await nodes.startAll()
    await nodes.leader()
    kafka = new Kafka({
      brokers: nodes.bootstrap,
      logLevel: logLevel.NOTHING,
      retry: {initialRetryTime: 30, retries: 20},
    })
    admin = kafka.admin()
    await admin.connect()
  })

  afterAll(async () => {
    await admin?.disconnect()
    await nodes?.remove()
  })

  async function send(topic: string, partition: number, values: string[]): Promise<void> {
    const producer = kafka.producer({retry: {initialRetryTime: 30, retries: 30}})
    await producer.connect()
    await producer.send({topic, messages: values.map(value => ({partition, value}))})
    await producer.disconnect()
  }

  const partitionOf = async (topic: string, partition: number) =>
    (await admin.fetchTopicMetadata({topics: [topic]})).topics[0].partitions.find(p => p.partitionId === partition)

  slow('new partitions have leaders when they are answered, and take records', async () => {
    await admin.createTopics({topics: [{topic: 'grows', numPartitions: 1}]})
    await admin.createPartitions({topicPartitions: [{topic: 'grows', count: 3}]})
    for (const partition of [0, 1, 2]) expect((await partitionOf('grows', partition))?.leader).toBeGreaterThan(0)
    await send('grows', 2, ['one'])
    const [, , last] = (await admin.fetchTopicOffsets('grows')).sort((a, b) => a.partition - b.partition)
    expect(last.high).toBe('1')
  })

  slow('a partition gets more replicas with all records, and that outlives a restart of all nodes', async () => {
    await admin.createTopics({topics: [{topic: 'grows-too', replicaAssignment: [{partition: 0, replicas: [1]}]}]})
    await send('grows-too', 0, ['one', 'two'])
    await admin.alterConfigs({
      validateOnly: false,
      resources: [
        {type: ConfigResourceTypes.TOPIC, name: 'grows-too', configEntries: [{name: 'segment.ms', value: '77'}]},
      ],
    })
    await admin.alterPartitionReassignments({
      topics: [{topic: 'grows-too', partitionAssignment: [{partition: 0, replicas: [2, 3, 1]}]}],
    })
    const moved = async () => {
      const {topics} = await admin.listPartitionReassignments({})
      const now = await partitionOf('grows-too', 0)
      return topics.length === 0 && now?.replicas.join() === '2,3,1' && now.leader > 0 ? true : undefined
    }
    await until(moved, {what: 'grows-too/0 on all nodes', ...WITHIN})
    expect((await admin.fetchTopicOffsets('grows-too'))[0].high).toBe('2')
    const {voters} = (await nodes.group(2, 'grows-too/0')) ?? {}
    expect(voters).toEqual([1, 2, 3])

    await Promise.all([1, 2, 3].map(node => nodes.end(node, 'SIGKILL')))
    await nodes.startAll()
    await until(() => moved().catch(() => undefined), {what: 'grows-too/0 after the restart', ...WITHIN})
    await send('grows-too', 0, ['three'])
    expect((await admin.fetchTopicOffsets('grows-too'))[0].high).toBe('3')
    const resources = [{type: ConfigResourceTypes.TOPIC, name: 'grows-too', configNames: ['segment.ms']}]
    const {configEntries} = (await admin.describeConfigs({includeSynonyms: false, resources})).resources[0]
    expect(configEntries.map(c => c.configValue)).toEqual(['77'])
  })

  slow('a group is deleted', async () => {
    await admin.createTopics({topics: [{topic: 'read', numPartitions: 1}]})
    await admin.setOffsets({groupId: 'readers', topic: 'read', partitions: [{partition: 0, offset: '0'}]})
    await admin.deleteGroups(['readers'])
    expect((await admin.listGroups()).groups.map(g => g.groupId)).not.toContain('readers')
  })
})
