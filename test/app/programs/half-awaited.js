// Wrong: it waits for the audit records of a batch, but commits without waiting for the invoices.
import {setTimeout as work} from 'node:timers/promises'
import {Kafka, logLevel} from 'kafkajs'

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR})
const consumer = kafka.consumer({groupId: 'billing', maxWaitTimeInMs: 500})
const producer = kafka.producer()

await producer.connect()
await consumer.connect()
await consumer.subscribe({topics: ['orders'], fromBeginning: true})
await consumer.run({
  eachBatch: async ({batch}) => {
    const messages = batch.messages.map(({key, value}) => ({key, value}))
    await work(200)
    await producer.send({topic: 'audit', messages})
    void producer.send({topic: 'invoices', messages})
  },
})
