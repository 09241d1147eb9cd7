import {Admin, Consumer, Producer, stringDeserializers, stringSerializers} from '@platformatic/kafka'
import {Kafka, logLevel, Partitioners, type Transaction} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {partitionOf} from '../../src/broker/server/kafka/coordinator/shards.ts'
import {Nodes, until} from '../helpers/nodes.ts'

const WITHIN_MS = 60_000

describe('transactions of three node programs', {timeout: 300_000}, () => {
  let nodes: Nodes
  let kafka: Kafka

  beforeAll(async () => {
    nodes = await Nodes.create()
    await nodes.startAll()
    await nodes.leader()
    const retry = {initialRetryTime: 30, maxRetryTime: 500, retries: 60}
    kafka = new Kafka({brokers: nodes.bootstrap, logLevel: logLevel.NOTHING, retry})
  }, 120_000)

  afterAll(() => nodes.remove())

  /** Kills the leader, and starts it again when every node that lives knows the next one. */
  async function killLeaderOf(topic: string, partition: number): Promise<void> {
    const victim = await nodes.leader(`${topic}/${partition}`, WITHIN_MS)
    await nodes.end(victim, 'SIGKILL')
    const others = [1, 2, 3].filter(n => n !== victim)
    const leadersKnown = async (): Promise<true | undefined> => {
      const states = await Promise.all(others.map(n => nodes.state(n)))
      const places = states.flatMap(s => s.partitions)
      return places.every(p => p.leader !== 0 && p.leader !== victim) ? true : undefined
    }
    await until(leadersKnown, {what: `leaders after the death of n${victim}`, withinMs: WITHIN_MS})
    await nodes.start(victim)
  }

  async function read(readUncommitted: boolean, count: number): Promise<string[]> {
    const consumer = kafka.consumer({groupId: `readers-${readUncommitted}`, readUncommitted})
    await consumer.connect()
    await consumer.subscribe({topic: 'out', fromBeginning: true})
    const values: string[] = []
    await consumer.run({eachMessage: async ({message}) => void values.push(String(message.value))})
    await until(async () => values.length >= count, {what: `${count} records, not ${values}`, withinMs: WITHIN_MS})
    await consumer.disconnect()
    return values.sort()
  }

  it('kafkajs: whole or not at all, with the offsets of a group, though coordinators and leaders die between the calls', {
    tags: 'long',
  }, async () => {
    const admin = kafka.admin()
    await admin.connect()
    const topics = [
      {topic: 'out', numPartitions: 3},
      {topic: 'in', numPartitions: 1},
    ]
    await admin.createTopics({topics, waitForLeaders: true})
    const producer = kafka.producer({
      transactionalId: 'mover',
      idempotent: true,
      maxInFlightRequests: 1,
      createPartitioner: Partitioners.DefaultPartitioner,
    })
    await producer.connect()
    // One partition after the other: when one of several brokers refuses, kafkajs repeats what the others have taken.
    const send = async (transaction: Transaction, value: string): Promise<void> => {
      for (const partition of [0, 1, 2])
        await transaction.send({topic: 'out', messages: [{partition, value: `${value}${partition}`}]})
    }
    const move = (transaction: Transaction, offset: string) =>
      transaction.sendOffsets({consumerGroupId: 'g', topics: [{topic: 'in', partitions: [{partition: 0, offset}]}]})
    const offset = async () => (await admin.fetchOffsets({groupId: 'g', topics: ['in']}))[0].partitions[0].offset

    const first = await producer.transaction()
    await send(first, 'a')
    await killLeaderOf('__transaction_state', partitionOf('mover'))
    await move(first, '10')
    await killLeaderOf('out', 0)
    await first.commit()
    // The markers follow the EndTxn response, and this client does not ask for stable offsets.
    await expect.poll(offset, {timeout: WITHIN_MS}).toBe('10')

    const second = await producer.transaction()
    await send(second, 'b')
    await move(second, '20')
    await killLeaderOf('__consumer_offsets', partitionOf('g'))
    await second.abort()
    expect(await offset()).toBe('10')

    const third = await producer.transaction()
    await send(third, 'c')
    await third.commit()
    // The abort markers were written before the third transaction could begin.
    expect(await offset()).toBe('10')
    await producer.disconnect()
    await admin.disconnect()
    expect(await read(false, 6)).toEqual(['a0', 'a1', 'a2', 'c0', 'c1', 'c2'])
    expect(await read(true, 9)).toEqual(['a0', 'a1', 'a2', 'b0', 'b1', 'b2', 'c0', 'c1', 'c2'])
  })

  it('@platformatic/kafka: reads, writes and commits its offsets in one transaction for each record', async () => {
    const client = {bootstrapBrokers: nodes.bootstrap, retries: 20, retryDelay: 100}
    const admin = new Admin({clientId: 'admin', ...client})
    await admin.createTopics({topics: ['from', 'to'], partitions: 1, replicas: 3})
    await admin.close()
    const writer = new Producer({clientId: 'writer', serializers: stringSerializers, ...client})
    await writer.send({messages: ['1', '2', '3'].map(value => ({topic: 'from', value}))})
    await writer.close()
    const reader = (groupId: string) =>
      new Consumer({clientId: groupId, groupId, deserializers: stringDeserializers, maxWaitTime: 200, ...client})

    const mover = reader('movers')
    const producer = new Producer({
      clientId: 'producer',
      transactionalId: 'one-by-one',
      idempotent: true,
      serializers: stringSerializers,
      ...client,
    })
    for await (const message of await mover.consume({topics: ['from'], mode: 'earliest', autocommit: false})) {
      const transaction = await producer.beginTransaction()
      await transaction.addConsumer(mover)
      await transaction.send({messages: [{topic: 'to', value: `moved ${message.value}`}]})
      await transaction.addOffset(message)
      await (message.value === '2' ? transaction.abort() : transaction.commit())
      if (message.value === '3') break
    }
    const committed = async () =>
      (await mover.listCommittedOffsets({topics: [{topic: 'from', partitions: [0]}]})).get('from')
    // This client does not ask for stable offsets either.
    await expect.poll(committed, {timeout: WITHIN_MS}).toEqual([3n])
    await mover.close(true)
    await producer.close()

    const last = reader('last')
    const values: string[] = []
    for await (const {value} of await last.consume({topics: ['to'], mode: 'earliest', autocommit: false}))
      if (values.push(value) === 2) break
    expect(values).toEqual(['moved 1', 'moved 3'])
    await last.close(true)
  })
})
