// Reads orders and writes an invoice for each, at least once: an order counts as done only when its invoice is
// acknowledged by the brokers.
import {Kafka, logLevel} from 'kafkajs'

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR})
// kafkajs can pause for this long after each error or rebalance. Its default is 5 s; Java's is 500 ms.
const consumer = kafka.consumer({groupId: 'billing', maxWaitTimeInMs: 500})
const producer = kafka.producer()

await producer.connect()
await consumer.connect()
await consumer.subscribe({topics: ['orders'], fromBeginning: true})
await consumer.run({
  eachMessage: async ({message}) => {
    const messages = [{key: message.key, value: `invoice for ${message.value}`}]
    // All replicas acknowledge it, or this throws: then kafkajs reads the order again.
    await producer.send({topic: 'invoices', acks: -1, messages})
  },
})
