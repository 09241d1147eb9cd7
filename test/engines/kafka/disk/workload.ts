import {cpSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {type Kafka, Partitioners, type Transaction} from 'kafkajs'
import {expect, vi} from 'vitest'
import type {RealKafka} from './broker.ts'

const PRODUCER = {createPartitioner: Partitioners.DefaultPartitioner, retry: {retries: 20}}
const FIRST_TIMESTAMP = 1_700_000_000_000

/**
 * Has Kafka write a log directory in two runs. `crashed` is a copy from after the first, which ends with SIGKILL, and
 * `CRASHED-older` one from its middle.
 * - `orders-0`: segments at offsets 0, 10 and 20, in two leader epochs; log end offset 30.
 * - `payments-0`: two aborted transactions, a committed one, and an open one. `latest-0`: compacted.
 * - The metadata log has a snapshot and several segments after it.
 */
export async function writeVolume(kafka: RealKafka, clean: string, crashed: string): Promise<void> {
  await kafka.format(clean)
  const first = await kafka.start(clean, {'metadata.log.max.record.bytes.between.snapshots': 900})
  try {
    await createTopics(first.client)
    await produce(first.client, 'orders', 0, 12)
    await produce(first.client, 'latest', 0, 5)
    // The running broker may rename a temporary file meanwhile.
    await vi.waitFor(() => cpSync(clean, `${crashed}-older`, {recursive: true}))
    await produce(first.client, 'orders', 12, 15)
    await produce(first.client, 'latest', 5, 25)
    await transact(first.client)
    const cleaned = () =>
      expect(readFileSync(join(clean, 'cleaner-offset-checkpoint'), 'utf8')).toContain('latest 0 20')
    await vi.waitFor(cleaned, 60_000)
  } finally {
    await first.stop('SIGKILL')
  }
  cpSync(clean, crashed, {recursive: true})
  const second = await kafka.start(clean, {'metadata.log.segment.ms': 1})
  try {
    await produce(second.client, 'orders', 15, 30)
  } finally {
    await second.stop()
  }
}

async function createTopics(client: Kafka): Promise<void> {
  const rolling = {'segment.ms': '9500', 'index.interval.bytes': '150'}
  const configs = {
    orders: rolling,
    payments: {},
    latest: {...rolling, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01'},
  }
  const topics = Object.entries(configs).map(([topic, config]) => ({
    topic,
    configEntries: Object.entries<string>(config).map(([name, value]) => ({name, value})),
  }))
  const admin = client.admin()
  await admin.connect()
  await admin.createTopics({topics, waitForLeaders: false, timeout: 60_000})
  await admin.disconnect()
}

/** Kafka rolls segments by record timestamps, so one record per second gives ten per segment. */
async function produce(client: Kafka, topic: string, from: number, to: number): Promise<void> {
  const producer = client.producer(PRODUCER)
  await producer.connect()
  for (let n = from; n < to; n++) {
    const value = Buffer.from([0, 0xff, 0xfe, n])
    const timestamp = String(FIRST_TIMESTAMP + n * 1_000)
    await producer.send({topic, messages: [{key: `k${n % 3}`, value, timestamp, headers: {trace: 'abc', id: value}}]})
  }
  await producer.disconnect()
}

async function transact(client: Kafka): Promise<void> {
  const producers = [0, 1, 2, 3].map(n =>
    client.producer({...PRODUCER, transactionalId: `pay-${n}`, transactionTimeout: 86_400_000}),
  )
  const transactions: Transaction[] = []
  for (const producer of producers) {
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({topic: 'payments', messages: [{value: 'payment'}]})
    transactions.push(transaction)
  }
  // In this order, neither the producer IDs nor the first offsets in the transaction index are sorted.
  await transactions[1].abort()
  await transactions[0].abort()
  const offsets = {consumerGroupId: 'billing', topics: [{topic: 'orders', partitions: [{partition: 0, offset: '12'}]}]}
  // kafkajs does not retry this request while the group coordinator is loading.
  await vi.waitFor(() => transactions[2].sendOffsets(offsets), {timeout: 60_000, interval: 500})
  await transactions[2].commit()
  for (const producer of producers) await producer.disconnect()
}
