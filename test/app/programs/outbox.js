// Responds to each POST once it is in the outbox file, and publishes it later. A restart republishes the file.
import {appendFileSync, readFileSync} from 'node:fs'
import {createServer} from 'node:http'
import {text} from 'node:stream/consumers'
import {setTimeout as pause} from 'node:timers/promises'
import {Kafka, logLevel} from 'kafkajs'

const {KAFKA_BROKERS, OUTBOX} = process.env
const producer = new Kafka({brokers: KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING}).producer()
const queue = readFileSync(OUTBOX, {encoding: 'utf8', flag: 'a+'}).split('\n').filter(Boolean)

await producer.connect()
createServer(async (request, response) => {
  const value = await text(request)
  appendFileSync(OUTBOX, `${value}\n`)
  queue.push(value)
  response.end()
}).listen(Number(process.argv[2]), '127.0.0.1')

for (;;) {
  if (queue.length > 0) await producer.send({topic: 'events', messages: queue.splice(0).map(value => ({value}))})
  await pause(50)
}
