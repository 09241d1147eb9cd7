// A program as people write it against a cluster that has just come up: `first-consumer.mjs BOOTSTRAP GROUP [write]` reads every topic as a new group.
import {Kafka, logLevel} from 'kafkajs'

const TOPICS = ['orders', 'payments', 'parcels']
const RECORDS = 10
const WITHIN_MS = 60_000

const [brokers, groupId, write] = process.argv.slice(2)
const kafka = new Kafka({brokers: brokers.split(','), clientId: groupId, logLevel: logLevel.ERROR})

if (write) {
  const producer = kafka.producer()
  await producer.connect()
  const messages = Array.from({length: RECORDS}, (_, n) => ({value: `${n}`}))
  for (const topic of TOPICS) await producer.send({topic, messages})
  await producer.disconnect()
}

const consumer = kafka.consumer({groupId})
await consumer.connect()
await consumer.subscribe({topics: [/^[a-z]/], fromBeginning: true})
const seen = new Set()
const wanted = TOPICS.length * RECORDS
await new Promise((resolve, reject) => {
  const late = setTimeout(
    () => reject(new Error(`${seen.size} of ${wanted} records after ${WITHIN_MS / 1_000} s`)),
    WITHIN_MS,
  )
  consumer.on('consumer.crash', ({payload}) => {
    if (!payload.restart) reject(payload.error)
  })
  consumer
    .run({
      eachMessage: async ({topic, partition, message}) => {
        seen.add(`${topic}/${partition}@${message.offset}`)
        if (seen.size < wanted) return
        clearTimeout(late)
        resolve()
      },
    })
    .catch(reject)
})
await consumer.disconnect()
