// What a running broker serves of the partitions that workload.ts writes.
import {crc32} from '../../../../src/base/crc32.ts'
import {nodeClock} from '../../../../src/base/io/node/clock.ts'
import {nodeNetwork} from '../../../../src/base/io/node/network.ts'
import {timeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'
import {KafkaConnection} from '../../../../src/protocol/client/connection.ts'
import {FETCH} from '../../../../src/protocol/client/consumer.ts'
import {READ_COMMITTED} from '../../../../src/protocol/kafka/isolation.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../../../src/protocol/kafka/record-batch.ts'
import type {Outcome} from '../../../helpers/damage-agreement.ts'
import type {RealKafka, WarmBroker} from './broker.ts'

/** The first offset that is compared. The cleaner may change earlier ones at any time. */
const FIRST_OFFSETS = {orders: 0, payments: 0, latest: 20, __consumer_offsets: 0, __transaction_state: 0}
/** The leader epoch precedes the checksum. */
const CRC_AT = 17
const LEADER_MS = 1_500

/** Returns a function that starts Kafka on a directory, and compares what it serves with the intact one. */
export async function trialOn(
  kafka: RealKafka,
  copyOfIntact: () => string,
): Promise<(dir: string) => Promise<Outcome>> {
  // What Kafka writes after its start, such as the marker of a transaction, differs between two starts.
  const once = new Set(await kafka.withWarmBroker(copyOfIntact(), served))
  const expected = (await kafka.withWarmBroker(copyOfIntact(), served)).filter(item => once.has(item))
  const silent = Object.keys(FIRST_OFFSETS).find(topic => !expected.some(item => item.startsWith(topic)))
  if (silent) throw new Error(`Kafka does not serve ${silent} from the intact directory.`)
  return dir =>
    kafka.withWarmBroker(dir, async broker => {
      const found = new Set(broker.isRunning() ? await served(broker) : [])
      if (!broker.isRunning()) {
        const note = broker.problems.findLast(line => /^(Caused by|\S+Exception)/.test(line)) ?? broker.problems.at(-1)
        return {started: false, note: note?.replaceAll(dir, '').slice(0, 120)}
      }
      const lost = expected.find(item => !found.has(item))
      return lost ? {started: true, lostData: true, note: lost} : {started: true}
    })
}

/** One line for each batch and each aborted transaction. Every batch is looked up by its offset. */
async function served({port, isRunning}: WarmBroker): Promise<string[]> {
  const connection = new KafkaConnection({clock: nodeClock, network: nodeNetwork}, {host: '127.0.0.1', port}, 'test')
  const fetch = async (topic: string, fetchOffset: number, isolationLevel = 0) => {
    const topics = [{topic, partitions: [{partition: 0, fetchOffset, partitionMaxBytes: isolationLevel ? 1e6 : 1}]}]
    const request = {maxWaitMs: 0, minBytes: 0, maxBytes: 1e6, sessionEpoch: -1, isolationLevel, topics}
    const response = await connection.ask(FETCH, request, 20_000).catch(() => undefined)
    return response?.responses[0]?.partitions[0]
  }
  const batchAt = async (topic: string, offset: number): Promise<Buffer> =>
    Buffer.concat([(await fetch(topic, offset))?.records ?? []].flat())
  const items: string[] = []
  for (const [topic, first] of Object.entries(FIRST_OFFSETS)) {
    const isLoaded = async (): Promise<boolean> => !isRunning() || (await batchAt(topic, first)).length > 0
    await timeoutClock.until(isLoaded, {withinMs: items.length > 0 ? LEADER_MS : 2 * LEADER_MS, everyMs: 50})
    for (let offset = first; ; ) {
      const bytes = await batchAt(topic, offset)
      const batch = bytes.length >= BATCH_HEADER_BYTES ? readBatchHeader(bytes) : undefined
      if (batch?.magic !== 2 || batch.baseOffset + batch.lastOffsetDelta < offset) break
      items.push(`${topic} offset ${batch.baseOffset} ${crc32(bytes.subarray(CRC_AT, batch.bytes))}`)
      offset = batch.baseOffset + batch.lastOffsetDelta + 1
    }
    for (const {firstOffset} of (await fetch(topic, first, READ_COMMITTED))?.abortedTransactions ?? [])
      items.push(`${topic} aborted from ${firstOffset}`)
  }
  connection.close('done')
  return items
}

/** After a crash, no file tells how long the last segment was above its checkpointed high watermark. */
export const UNSEEN_LOSSES = /^(older|empty) \S+\.log/
