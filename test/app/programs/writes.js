// Writes an event every 20 ms, one after the other, each until it is acknowledged.
import {Kafka, logLevel} from 'kafkajs'

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING})
const producer = kafka.producer({idempotent: true, maxInFlightRequests: 1})

await producer.connect()
for (let n = 0; ; n++) {
  await producer.send({topic: 'events', messages: [{key: 'a', value: `event ${process.pid} ${n}`}]})
  await new Promise(resolve => setTimeout(resolve, 20))
}
