import {Partitioners, type Transaction} from 'kafkajs'
import {describe, expect, it} from 'vitest'
import {partitionOf} from '../../src/broker/server/kafka/coordinator/shards.ts'
import {until} from '../helpers/nodes.ts'
import {kafka, nodes, WITHIN_MS} from './transactions.setup.ts'

describe('transactions of three node programs', {timeout: 300_000}, () => {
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

  it('kafkajs: whole or not at all, with the offsets of a group, though coordinators and leaders die between the calls', async () => {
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
})
