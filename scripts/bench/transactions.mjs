// What a transaction costs: kafkajs writes the same records with and without one, in turns, one write at a time.
import {Kafka, logLevel, Partitioners} from 'kafkajs'
import {median, row} from './measure.mjs'

const WARM_ROUNDS = 30
const ROUNDS = 100
const value = Buffer.alloc(100)

/** `loads`: topics that exist; each write has `count` records for every partition. */
export async function transactionCosts(brokers, loads) {
  const kafka = new Kafka({brokers, logLevel: logLevel.NOTHING, retry: {initialRetryTime: 10, retries: 30}})
  const options = {idempotent: true, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner}
  const plain = kafka.producer(options)
  const transactional = kafka.producer({...options, transactionalId: 'bench'})
  const inTransaction = async write => {
    const transaction = await transactional.transaction()
    await transaction.send(write)
    await transaction.commit()
  }
  try {
    await Promise.all([plain.connect(), transactional.connect()])
    for (const {topic, partitions, count} of loads) {
      const messages = Array.from({length: partitions * count}, (_, n) => ({partition: n % partitions, value}))
      const rounds = []
      for (let n = 0; n < WARM_ROUNDS + ROUNDS; n++)
        rounds.push([
          await msOf(() => inTransaction({topic, messages})),
          await msOf(() => plain.send({topic, messages})),
        ])
      const [within, without] = [0, 1].map(i => median(rounds.slice(WARM_ROUNDS).map(round => round[i])))
      const what = `${partitions} partition${partitions > 1 ? 's' : ''}, batches of ${count}`
      row(`a transaction of kafkajs, ${what}: p50`, `${within.toFixed(2)} ms`)
      row('  the same write without one', `${without.toFixed(2)} ms`)
      row('  ratio', `${(within / without).toFixed(1)} times`)
    }
  } finally {
    await Promise.all([plain.disconnect(), transactional.disconnect()])
  }
}

async function msOf(run) {
  const begun = performance.now()
  await run()
  return performance.now() - begun
}
