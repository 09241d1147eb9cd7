import {Admin, Consumer, Producer, stringDeserializers, stringSerializers} from '@platformatic/kafka'
import {describe, expect, it} from 'vitest'
import {nodes, WITHIN_MS} from './transactions.setup.ts'

describe('transactions of three node programs', {timeout: 300_000}, () => {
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
