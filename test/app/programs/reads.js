// Writes each order into a file, which stands for a database.
import {appendFileSync} from 'node:fs'
import {Kafka, logLevel} from 'kafkajs'

const [file] = process.argv.slice(2)
const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING})
const consumer = kafka.consumer({groupId: 'archive'})

await consumer.connect()
await consumer.subscribe({topics: ['orders'], fromBeginning: true})
await consumer.run({
  eachMessage: async ({message}) => {
    appendFileSync(file, `${message.value}\n`)
  },
})
