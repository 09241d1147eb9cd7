import {describe, expect, it} from 'vitest'
import {ClientSettings} from '../../src/app/client-settings.ts'
import {TIMESTAMPS} from '../../src/protocol/client/consumer.ts'
import {relayEvidence} from '../helpers/app.ts'

describe('what requests show of a client', () => {
  it.each([
    ['apache-kafka-java', ['the Java client']],
    ['confluent-kafka-go', ['librdkafka']],
    ['RoundRobinAssigner', ['kafkajs']],
    ['aiokafka-producer-1', ['aiokafka']],
    ['relay@host (github.com/segmentio/kafka-go)', ['kafka-go']],
    ['billing-5f0e-StreamThread-1-consumer', ['Kafka Streams']],
    ['stream', ['Kafka Streams']],
    ['kafka-python-demo', []],
    ['roundrobin', []],
  ])('the name %s: %j', (name, libraries) => {
    const seen = relayEvidence()
    new ClientSettings(seen).named(name)
    expect(seen.libraries).toEqual(libraries)
  })

  it.each([
    [['latest', 'fetch'], ['orders']],
    [['earliest', 'fetch'], []],
    [['earliest', 'latest', 'fetch'], []],
    [['fetch', 'latest', 'fetch'], []],
  ] as const)('after %j, it starts at the end of %j', (requests, topics) => {
    const seen = relayEvidence()
    const settings = new ClientSettings(seen)
    for (const request of requests)
      if (request === 'fetch') settings.fetch({topic: 'orders', partition: 0})
      else
        settings.listOffsets({
          topics: [{name: 'orders', partitions: [{partitionIndex: 0, timestamp: TIMESTAMPS[request]}]}],
        } as never)
    expect(seen.startsAtEnd).toEqual(topics)
  })
})
