// Counts the orders of each key in memory, so a crash resets the counts.
import {Kafka, logLevel} from 'kafkajs'

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING})
const consumer = kafka.consumer({groupId: 'counts', heartbeatInterval: 300, maxWaitTimeInMs: 300})
const producer = kafka.producer()
const counts = new Map()

await producer.connect()
await consumer.connect()
await consumer.subscribe({topics: ['orders'], fromBeginning: true})
await consumer.run({
  eachBatch: async ({batch}) => {
    const messages = batch.messages.map(message => {
      const key = String(message.key)
      counts.set(key, (counts.get(key) ?? 0) + 1)
      return {key, value: JSON.stringify({count: counts.get(key), at: Date.now()})}
    })
    await producer.send({topic: 'invoices', messages})
  },
})
