import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as DescribeTopicPartitions from '../../../../protocol/kafka/generated/apis/describe-topic-partitions.ts'
import type * as responses from '../../../../protocol/kafka/generated/describe-topic-partitions-response.ts'
import {api} from '../api.ts'
import {operationsOf} from '../guards/operations.ts'
import type {AuthorizedDescribe} from '../guards/topics.ts'
import {topicNameError} from '../names.ts'
import {topicMetadata} from './metadata.ts'

/** Kafka's `max.request.partition.size.limit`. */
const PARTITIONS_MAX = 2_000

/** KIP-966: topic metadata, sorted by name and paginated. It creates no topics. */
export const describeTopicPartitions = api(DescribeTopicPartitions.server, {
  async respond({cursor, responsePartitionLimit, sees = () => true, topics: asked}: AuthorizedDescribe, {backend}) {
    const {metadata} = backend
    const named = [...new Set(asked.map(t => t.name))]
    if (cursor && (cursor.partitionIndex < 0 || (named.length > 0 && !named.includes(cursor.topicName))))
      return {topics: named.map(name => ({name, errorCode: KafkaError.INVALID_REQUEST}))}
    await metadata.caughtUp()
    const all = named.length > 0 ? named : [...metadata.topics()].map(t => t.name).filter(name => sees(name))
    const names = all.filter(name => !cursor || name >= cursor.topicName).sort()
    await Promise.all(names.map(name => metadata.led(name)))
    const topics: responses.DescribeTopicPartitionsResponseTopicInit[] = []
    let remaining = Math.max(1, Math.min(responsePartitionLimit, PARTITIONS_MAX))
    for (const name of names) {
      const topic = metadata.topic(name)
      if (!topic || !sees(name)) {
        topics.push({name, errorCode: sees(name) ? whyMissing(name) : KafkaError.TOPIC_AUTHORIZATION_FAILED})
        continue
      }
      if (remaining === 0) return {topics, nextCursor: {topicName: name, partitionIndex: 0}}
      const from = name === cursor?.topicName ? cursor.partitionIndex : 0
      const page = topicMetadata(backend, {...topic, partitions: topic.partitions.slice(from, from + remaining)})
      const partitions = (page.partitions ?? []).map(p => ({...p, eligibleLeaderReplicas: [], lastKnownElr: []}))
      topics.push({...page, partitions, topicAuthorizedOperations: operationsOf('topic', true)})
      if (from + remaining < topic.partitions.length)
        return {topics, nextCursor: {topicName: name, partitionIndex: from + remaining}}
      remaining -= partitions.length
    }
    return {topics}
  },
})

function whyMissing(name: string): number {
  return topicNameError(name) ? KafkaError.INVALID_TOPIC : KafkaError.UNKNOWN_TOPIC_OR_PARTITION
}
