import {utf8} from '../../base/bytes.ts'
import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {TOPIC} from '../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {READ_COMMITTED} from '../../protocol/kafka/isolation.ts'
import {BATCH_HEADER_BYTES, encodeBatch, readBatchHeader, repackBatch} from '../../protocol/kafka/record-batch.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'

/** How long a fetch waits for a concurrent write. */
const WAIT_MS = 2_000

/** Writes to one partition and reads it, as its only client. */
export class Log {
  readonly #client: CheckingClient
  readonly #topic: string
  readonly #partition: number

  constructor(client: CheckingClient, topic: string, partition: number) {
    this.#client = client
    this.#topic = topic
    this.#partition = partition
  }

  async leader(): Promise<KafkaConnection> {
    return this.#client.to((await this.#client.partition(this.#topic, this.#partition)).leader)
  }

  /** Returns the error, or the offset of the first record as text. */
  async write(records: Uint8Array, {acks = -1, to = undefined as KafkaConnection | undefined, id = ''} = {}) {
    const topicData = [{name: this.#topic, partitionData: [{index: this.#partition, records}]}]
    const request = {acks, timeoutMs: this.#client.limit(WAIT_MS), topicData, transactionalId: id || null}
    const {responses} = await this.#client.ask(CALLS.Produce, request, to ?? (await this.leader()))
    const {errorCode, baseOffset} = responses[0].partitionResponses[0]
    return errorCode || `at ${baseOffset}`
  }

  /** The batches from an offset on, by their first offsets; or the error. */
  async read(
    fetchOffset: number,
    {to = undefined as KafkaConnection | undefined, epoch = -1, bytes = 1 << 20, waitMs = 0, committed = false} = {},
  ) {
    const about = {partition: this.#partition, fetchOffset, partitionMaxBytes: bytes, currentLeaderEpoch: epoch}
    const topics = [{topic: this.#topic, partitions: [about]}]
    const isolationLevel = committed ? READ_COMMITTED : 0
    const maxWaitMs = waitMs && this.#client.limit(waitMs)
    const request = {maxWaitMs, minBytes: 1, maxBytes: 1 << 20, isolationLevel, sessionEpoch: -1, topics}
    const response = await this.#client.ask(CALLS.Fetch, request, to ?? (await this.leader()), waitMs || undefined)
    const [{abortedTransactions, errorCode, records}] = response.responses[0].partitions
    if (errorCode) return errorCode
    const aborted = (abortedTransactions ?? []).map(a => `aborted from ${a.firstOffset}`)
    return [...aborted, ...firstOffsets(records ?? new Uint8Array(0))].join()
  }

  /** ListOffsets: the error, or the offset as text. */
  async offsetOf(timestamp: number, {epoch = -1, committed = false} = {}): Promise<number | string> {
    const partitions = [{partitionIndex: this.#partition, currentLeaderEpoch: epoch, timestamp}]
    const isolationLevel = committed ? READ_COMMITTED : 0
    const request = {replicaId: -1, isolationLevel, topics: [{name: this.#topic, partitions}]}
    const {topics} = await this.#client.ask(CALLS.ListOffsets, request, await this.leader())
    const [{errorCode, offset}] = topics[0].partitions
    return errorCode || `at ${offset}`
  }

  async deleteBefore(offset: number): Promise<number | string> {
    const partitions = [{partitionIndex: this.#partition, offset}]
    const request = {timeoutMs: this.#client.limit(WAIT_MS), topics: [{name: this.#topic, partitions}]}
    const {topics} = await this.#client.ask(CALLS.DeleteRecords, request, await this.leader())
    const [{errorCode, lowWatermark}] = topics[0].partitions
    return errorCode || `at ${lowWatermark}`
  }

  /** Its size on the leader's disk. */
  async bytes(): Promise<number> {
    const request = {topics: [{topic: this.#topic, partitions: [this.#partition]}]}
    const {results} = await this.#client.ask(CALLS.DescribeLogDirs, request, await this.leader())
    return results[0].topics[0]?.partitions[0]?.partitionSize ?? Number.NaN
  }

  async endOfEpoch(leaderEpoch: number): Promise<string> {
    const partitions = [{partition: this.#partition, currentLeaderEpoch: -1, leaderEpoch}]
    const request = {topics: [{topic: this.#topic, partitions}]}
    const {topics} = await this.#client.ask(CALLS.OffsetForLeaderEpoch, request, await this.leader())
    const [{endOffset, errorCode, leaderEpoch: epoch}] = topics[0].partitions
    return `${errorCode}: ${epoch} ends at ${endOffset}`
  }
}

function firstOffsets(records: Uint8Array): number[] {
  const found: number[] = []
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; ) {
    const {baseOffset, bytes} = readBatchHeader(records, at)
    found.push(baseOffset)
    at += bytes
  }
  return found
}

/** A batch with one record per timestamp, each of the given size. */
export function batchOf(timestamps: readonly number[], more: {bytes?: number} & Partial<Producer> = {}): Uint8Array {
  const {bytes = 3, ...producer} = more
  const value = utf8('v'.repeat(bytes))
  return encodeBatch({records: timestamps.map(timestamp => ({value, timestamp})), ...producer})
}

interface Producer {
  producerId: number
  producerEpoch: number
  baseSequence: number
  transactional: boolean
}

/** Six records in a new partition, in batches of 3, 2 and 1. */
export async function writeAndRead(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 0)
  const {epoch, leader} = await client.partition(topic, 0)
  const others = client.nodes.filter(n => n !== leader)
  const now = client.kafka.clock.wallMs()
  const waits = new Log(client.secondary, topic, 0).read(0, {waitMs: WAIT_MS})
  // An earlier failure may end the test case before this is awaited.
  waits.catch(() => undefined)
  // The fetch has to arrive first. An empty response would be wrong.
  await client.kafka.pause(30)
  client.expectEqual('the first batch', await log.write(batchOf([now, now + 10, now + 20])), 'at 0')
  const isLate = client.deadline(50)
  client.expectEqual('what a reader gets that waited for it', await waits, '0')
  if (isLate()) throw new ConformanceFailure('a waiting fetch returns late')
  client.expectEqual('the second batch', await log.write(batchOf([now + 30, now + 40]), {acks: 1}), 'at 3')
  client.expectEqual('the third batch', await log.write(batchOf([now + 5])), 'at 5')
  client.expectEqual(
    'a batch with acks=2',
    await log.write(batchOf([now]), {acks: 2}),
    KafkaError.INVALID_REQUIRED_ACKS,
  )
  const damaged = batchOf([now])
  damaged[damaged.length - 1] ^= 1
  client.expectEqual('a damaged batch', await log.write(damaged), KafkaError.CORRUPT_MESSAGE)
  for (const other of others.slice(0, 1)) {
    const to = client.to(other)
    client.expectEqual(
      'a batch for a follower',
      await log.write(batchOf([now]), {to}),
      KafkaError.NOT_LEADER_OR_FOLLOWER,
    )
    // Kafka serves consumers from followers too (KIP-392).
    if (client.differs('leader-only-reads'))
      client.expectEqual('records of a follower', await log.read(0, {to}), KafkaError.NOT_LEADER_OR_FOLLOWER)
  }
  const reads: Array<[what: string, seen: Promise<number | string>, right: number | string]> = [
    ['all batches', log.read(0), '0,3,5'],
    ['batches from within one', log.read(4), '3,5'],
    ['batches up to a size', log.read(0, {bytes: 1}), '0'],
    ['one batch from its first offset', log.read(3, {bytes: 1}), '3'],
    ['batches at the end', log.read(6), ''],
    ['batches after the end', log.read(7), KafkaError.OFFSET_OUT_OF_RANGE],
    ['batches of this epoch', log.read(5, {epoch}), '5'],
    ['batches of a later epoch', log.read(5, {epoch: epoch + 1}), KafkaError.UNKNOWN_LEADER_EPOCH],
    // Kafka's first epoch is 0, and -1 disables the check.
    ['batches of an earlier epoch', log.read(5, {epoch: epoch - 1}), epoch > 0 ? KafkaError.FENCED_LEADER_EPOCH : '5'],
    ['the end', log.offsetOf(-1), 'at 6'],
    ['the beginning', log.offsetOf(-2), 'at 0'],
    ['the newest record', log.offsetOf(-3), 'at 4'],
    ['the first record from a time on', log.offsetOf(now + 10), 'at 1'],
    ['the first record after a time', log.offsetOf(now + 21), 'at 3'],
    ['no record after the newest', log.offsetOf(now + 41), 'at -1'],
    ['the first record of all times', log.offsetOf(0), 'at 0'],
    ['a time that means nothing', log.offsetOf(-9), KafkaError.UNSUPPORTED_VERSION],
    ['the end for a later epoch', log.offsetOf(-1, {epoch: epoch + 1}), KafkaError.UNKNOWN_LEADER_EPOCH],
    ['the end of this epoch', log.endOfEpoch(epoch), `0: ${epoch} ends at 6`],
    ['the end of a later epoch', log.endOfEpoch(epoch + 1), '0: -1 ends at -1'],
  ]
  // The first failure ends the test case before the others are awaited.
  for (const [, seen] of reads) seen.catch(() => undefined)
  for (const [what, seen, expected] of reads) client.expectEqual(what, await seen, expected)
  const bytesBefore = await log.bytes()
  client.expectEqual('deletion behind the end', await log.deleteBefore(7), KafkaError.OFFSET_OUT_OF_RANGE)
  client.expectEqual('deletion before the beginning', await log.deleteBefore(-2), KafkaError.OFFSET_OUT_OF_RANGE)
  client.expectEqual('deletion of three records', await log.deleteBefore(3), 'at 3')
  client.expectEqual('deletion of what is deleted', await log.deleteBefore(2), 'at 3')
  client.expectEqual('the beginning after a deletion', await log.offsetOf(-2), 'at 3')
  client.expectEqual('deleted records', await log.read(2), KafkaError.OFFSET_OUT_OF_RANGE)
  client.expectEqual('what is left', await log.read(3), '3,5')
  client.expectEqual('a batch after a deletion', await log.write(batchOf([now])), 'at 6')
  client.expectEqual('batches from before and after a deletion', await log.read(5), '5,6')
  client.expectEqual('deletion of all records', await log.deleteBefore(7), 'at 7')
  client.expectEqual('what is left then', await log.read(7), '')
  // Kafka deletes segments at its next retention check.
  if (client.differs('prompt-deletion'))
    await client.expectEventually('the log is smaller then', async () => (await log.bytes()) < bytesBefore, true)
}

/** How many writes are timed. */
const TIMED = 7
/** A write crosses two links and two syncs, and a waiting fetch one link. Each takes about a millisecond. */
const MEDIAN_MS_MAX = 6

/** Writes and waiting fetches complete promptly. An occasional slow disk or link is tolerated. */
export async function writePromptly(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 0)
  const reader = new Log(client.secondary, topic, 0)
  const to = await log.leader()
  const readsFrom = await reader.leader()
  const {clock} = client.kafka
  const written: number[] = []
  const read: number[] = []
  for (let offset = 0; offset < TIMED; offset++) {
    const begunMs = clock.monotonicMs()
    const waits = reader.read(offset, {to: readsFrom, waitMs: WAIT_MS}).then(seen => {
      read.push(clock.monotonicMs() - begunMs)
      return seen
    })
    waits.catch(() => undefined)
    client.expectEqual('one of several writes', await log.write(batchOf([clock.wallMs()]), {to}), `at ${offset}`)
    written.push(clock.monotonicMs() - begunMs)
    client.expectEqual('what its reader gets', await waits, `${offset}`)
  }
  for (const [what, took] of Object.entries({written, read})) {
    const median = took.sort((a, b) => a - b)[TIMED >> 1]
    if (median > client.limit(MEDIAN_MS_MAX))
      throw new ConformanceFailure(`records are ${what} after ${median.toFixed(1)} ms, mostly`)
  }
}

/** A write with acks=0 has no response. A broker signals an error by closing the connection. */
export async function writeWithoutAcks(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 1)
  const records = batchOf([client.kafka.clock.wallMs()])
  const request = {acks: 0, timeoutMs: 0, topicData: [{name: topic, partitionData: [{index: 1, records}]}]}
  const {leader} = await client.partition(topic, 1)
  const toLeader = client.secondary.to(leader)
  toLeader.send(CALLS.Produce, request)
  await client.expectEventually('the end after a write with acks=0', () => log.offsetOf(-1), 'at 1')
  client.expectEqual('a write behind it', await log.write(records, {to: toLeader}), 'at 1')
  for (const other of client.nodes.filter(node => node !== leader).slice(0, 1)) {
    const toOther = client.secondary.to(other)
    toOther.send(CALLS.Produce, request)
    await client.expectEventually(
      'the connection is closed after acks=0 to a follower',
      async () => toOther.lost !== undefined,
      true,
    )
  }
}

/** The topic limits batches to 300 bytes. */
export async function writeOversized(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 1)
  const now = client.kafka.clock.wallMs()
  const more = 300 - batchOf([now], {bytes: 150}).length
  client.expectEqual(
    'a batch of the size that is allowed',
    await log.write(batchOf([now], {bytes: 150 + more})),
    'at 0',
  )
  const tooLarge = await log.write(batchOf([now], {bytes: 151 + more}))
  client.expectEqual('a batch of one byte more', tooLarge, KafkaError.MESSAGE_TOO_LARGE)
}

const YEAR_MS = 365 * 24 * 3_600_000

/** Batches that are rejected for their content. */
export async function writeInvalid(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 2)
  const now = client.kafka.clock.wallMs()
  const junk = await log.write(repackBatch(batchOf([now]), 'gzip', utf8('not packed')))
  client.expectEqual('a batch that cannot be decompressed is rejected', typeof junk, 'number')
  const refuses = async (name: string, value: string, batch: Uint8Array, expected: number): Promise<void> => {
    const resources = [{resourceType: TOPIC, resourceName: topic, configs: [{name, value}]}]
    client.expectEqual(
      `${name}=${value}`,
      (await client.ask(CALLS.AlterConfigs, {resources})).responses[0]?.errorCode,
      0,
    )
    await client.expectEventually(`a batch that does not fit ${name}=${value}`, () => log.write(batch), expected)
  }
  const late = batchOf([now + 2 * YEAR_MS])
  await refuses('message.timestamp.after.max.ms', `${YEAR_MS}`, late, KafkaError.INVALID_TIMESTAMP)
  await refuses('cleanup.policy', 'compact', batchOf([now]), KafkaError.INVALID_RECORD)
}

/** An idempotent producer. A broker that has yet to fetch a block of producer ids asks the client to retry. */
export async function newProducer(client: CheckingClient): Promise<{producerId: number; producerEpoch: number}> {
  const isOver = client.deadline(0)
  for (; ; await client.kafka.pause(10)) {
    const response = await client.ask(CALLS.InitProducerId, {transactionalId: null, transactionTimeoutMs: 1_000})
    if (response.errorCode === KafkaError.COORDINATOR_LOAD_IN_PROGRESS && !isOver()) continue
    client.expectEqual('a producer id', response.errorCode, 0)
    return response
  }
}

/** An idempotent producer's retries are deduplicated. */
export async function retryIdempotently(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, 2)
  const now = client.kafka.clock.wallMs()
  const {producerEpoch, producerId} = await newProducer(client)
  const batch = (baseSequence: number, times = [now, now]): Uint8Array =>
    batchOf(times, {producerId, producerEpoch, baseSequence})
  client.expectEqual('the first batch of a producer', await log.write(batch(0)), 'at 0')
  client.expectEqual('the second one', await log.write(batch(2)), 'at 2')
  client.expectEqual('the first one again', await log.write(batch(0)), 'at 0')
  client.expectEqual('the second one again', await log.write(batch(2)), 'at 2')
  client.expectEqual('one after a gap', await log.write(batch(5)), KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER)
  client.expectEqual('the end', await log.offsetOf(-1), 'at 4')
  const asked = {topics: [{name: topic, partitionIndexes: [2]}]}
  const {topics} = await client.ask(CALLS.DescribeProducers, asked, await log.leader())
  const seen = topics[0].partitions[0].activeProducers.map(p => [p.producerId, p.producerEpoch, p.lastSequence])
  client.expectEqual('the producers of a partition', seen, [[producerId, producerEpoch, 3]])
  const writeInNewEpoch = (baseSequence: number) =>
    log.write(batchOf([now], {producerId, producerEpoch: producerEpoch + 1, baseSequence}))
  client.expectEqual(
    'a new epoch that goes on counting',
    await writeInNewEpoch(4),
    KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
  )
  client.expectEqual('a new epoch that begins with 0', await writeInNewEpoch(0), 'at 4')
}
