import {expect, it} from 'vitest'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {encodeBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

it('a topic that starts with __ is auto-created, written and deleted like any other', async () => {
  const client = new KafkaClient(new FakeBackend())
  const name = '__debezium-heartbeat.x'
  const {topics} = await client.ask('Metadata', {topics: [{name}], allowAutoTopicCreation: true})
  expect(topics).toMatchObject([{errorCode: 0, isInternal: false}])
  const topicData = [{name, partitionData: [{index: 0, records: encodeBatch({records: [{timestamp: 1}]})}]}]
  const {responses} = await client.ask('Produce', {acks: -1, timeoutMs: 1_000, topicData}, 9)
  expect(responses[0].partitionResponses[0].errorCode).toBe(0)
  expect((await client.ask('DeleteTopics', {topicNames: [name]}, 5)).responses[0].errorCode).toBe(0)
})

it.each([
  '__meta',
  '__META',
  '__raft_metadata',
  '__cluster_metadata',
  '__consumer.offsets',
])('%s is reserved', async name => {
  const backend = new FakeBackend()
  const client = new KafkaClient(backend)
  await client.ask('Metadata', {topics: [{name}], allowAutoTopicCreation: true})
  const {topics} = await client.ask('CreateTopics', {topics: [{name, numPartitions: 1, replicationFactor: 1}]})
  expect([topics[0].errorCode, backend.created]).toEqual([E.INVALID_TOPIC, []])
})
