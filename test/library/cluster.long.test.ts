import {Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {type Cluster, startCluster} from '../../src/library/index.ts'

const client = (brokers: string[]): Kafka => new Kafka({brokers, logLevel: logLevel.NOTHING})

describe('startCluster', () => {
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await startCluster({nodes: 3, topics: {orders: {partitions: 3}}})
  })
  afterAll(() => cluster.end())

  it('fails about the given share of the writes', async () => {
    const fault = await cluster.request({how: 'fail', api: 'Produce', error: 'MESSAGE_TOO_LARGE', probability: 0.25})
    const producer = client(cluster.brokers).producer()
    await producer.connect()
    let failed = 0
    for (let i = 0; i < 200; i++) await producer.send({topic: 'orders', messages: [{value: 'a'}]}).catch(() => failed++)
    await Promise.all([fault.undo(), producer.disconnect()])
    // More than six standard deviations.
    expect(Math.abs(failed - 50)).toBeLessThan(40)
  })
})
