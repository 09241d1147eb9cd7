// Wrong: after its group has evicted it, it stops consuming but keeps running.
import {Kafka, logLevel} from 'kafkajs'

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR})
const consumer = kafka.consumer({groupId: 'billing', maxWaitTimeInMs: 500})
const producer = kafka.producer()
let memberId

consumer.on(consumer.events.GROUP_JOIN, ({payload}) => {
  memberId ??= payload.memberId
  if (memberId !== payload.memberId) setImmediate(() => consumer.disconnect())
})

await producer.connect()
await consumer.connect()
await consumer.subscribe({topics: ['orders'], fromBeginning: true})
await consumer.run({
  eachMessage: ({message: {key, value}}) => producer.send({topic: 'invoices', messages: [{key, value}]}),
})
