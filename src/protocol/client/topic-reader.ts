import {readInt64, viewOf} from '../../base/bytes.ts'
import type {NodeId, Offset} from '../../base/ids.ts'
import {KafkaError} from '../kafka/errors.ts'
import type {PartitionData} from '../kafka/generated/fetch-response.ts'
import {READ_COMMITTED} from '../kafka/isolation.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  type KafkaRecord,
  readBatchHeader,
  recordsIn,
} from '../kafka/record-batch.ts'
import {Aborted} from './aborted.ts'
import {NoResponse} from './connection.ts'
import {endOf, FETCH} from './consumer.ts'
import {decompressRecords} from './decompress.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

/** How long a broker may wait for new records. */
const WAIT_MS = 500
/** Limits per partition and per response. */
const PARTITION_BYTES_MAX = 1 << 20
const RESPONSE_BYTES_MAX = 8 << 20
const RETRY_MS = 50
/**
 * All message formats have the length and the magic byte at the same position. The length counts the bytes after
 * `LENGTH_END`.
 */
const LENGTH_END = 12
const MAGIC_AT = 16

/** Non-retriable errors: a missing permission, or an unsupported request. */
const FATAL_ERRORS: ReadonlySet<number> = new Set([29, 30, 31, 35, 58])

/** A batch whose records cannot be read. */
export interface Unreadable {
  partition: number
  firstOffset: Offset
  lastOffset: Offset
  why: string
}

export interface TopicReaderOptions {
  topic: string
  partitions: readonly number[]
  fromBeginning: boolean
  /** The timeout for each response. */
  withinMs: number
  /** Awaited before the records of a batch are passed to `record`. */
  prepare?(records: Iterable<KafkaRecord>): Promise<void>
  record(partition: number, record: KafkaRecord): void
  /** Decodes a message in the format before Kafka 0.11, which old topics still have. A string is an error. */
  oldMessage(message: Uint8Array): Promise<KafkaRecord[] | string>
  unreadable(batch: Unreadable): void
}

/**
 * Reads all partitions of a topic from their leaders until it is stopped, without a consumer group, at read_committed.
 * It retries transient errors, such as those of an election or a restart.
 */
export class TopicReader {
  readonly #cluster: KafkaCluster
  readonly #o: TopicReaderOptions
  /** The next offset of each partition; unknown until its leader was asked for the end of the log. */
  readonly #next = new Map<number, Offset>()
  readonly #reading = new Set<NodeId>()
  #stopped = false
  #refused: string | undefined
  /** The most recent error. */
  lastError: string | undefined

  constructor(cluster: KafkaCluster, options: TopicReaderOptions) {
    this.#cluster = cluster
    this.#o = options
  }

  stop(): void {
    this.#stopped = true
  }

  /** The offset after the last delivered record of a partition; undefined until the start position is known. */
  reached(partition: number): Offset | undefined {
    return this.#next.get(partition)
  }

  /** Resolves when stopped, or to the broker's error if that is not retriable. */
  async run(): Promise<string | undefined> {
    const {topic, partitions, withinMs} = this.#o
    while (!this.#stopped && this.#refused === undefined) {
      const leaders = new Set<NodeId>()
      for (const partition of partitions) {
        const leader = await this.#cluster.leaderNode(topic, partition, withinMs)
        if (leader === undefined) this.lastError = `${topic}/${partition} has no leader`
        else leaders.add(leader)
      }
      for (const leader of leaders) if (!this.#reading.has(leader)) void this.#follow(leader)
      await this.#cluster.pause(RETRY_MS)
    }
    return this.#refused
  }

  /** Fetches in a loop from one broker, for all partitions that it leads. */
  async #follow(leader: NodeId): Promise<void> {
    this.#reading.add(leader)
    try {
      while (!this.#stopped && this.#refused === undefined) {
        const own = this.#o.partitions.filter(p => this.#cluster.knownLeader(this.#o.topic, p) === leader)
        for (const partition of own) if (!this.#next.has(partition)) await this.#begin(partition)
        const ready = own.filter(p => this.#next.has(p))
        if (ready.length === 0) return
        await this.#fetch(leader, ready)
      }
    } finally {
      this.#reading.delete(leader)
    }
  }

  async #begin(partition: number): Promise<void> {
    const {topic, fromBeginning, withinMs} = this.#o
    const at = {topic, partition, withinMs}
    const end = await endOf(this.#cluster, fromBeginning ? 'earliest' : 'latest', at, true)
    if ('error' in end) this.lastError = end.error
    else this.#next.set(partition, end.offset)
  }

  async #fetch(leader: NodeId, partitions: readonly number[]): Promise<void> {
    const {topic, withinMs} = this.#o
    const wanted = partitions.map(partition => ({
      partition,
      fetchOffset: this.#next.get(partition) ?? 0,
      partitionMaxBytes: PARTITION_BYTES_MAX,
    }))
    const sizes = {maxWaitMs: WAIT_MS, minBytes: 1, maxBytes: RESPONSE_BYTES_MAX, sessionEpoch: -1}
    const isolationLevel = READ_COMMITTED
    let results: readonly PartitionData[] = []
    try {
      const response = await this.#cluster
        .broker(leader)
        ?.ask(FETCH, {...sizes, isolationLevel, topics: [{topic, partitions: wanted}]}, WAIT_MS + withinMs)
      results = response?.responses[0]?.partitions ?? []
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      this.lastError = error.message
    }
    for (const partition of partitions) {
      const one = results.find(p => p.partitionIndex === partition)
      if (this.#stopped) return
      if (one?.errorCode === 0) await this.#take(partition, one)
      else if (one?.errorCode === KafkaError.OFFSET_OUT_OF_RANGE) await this.#resetOffset(partition)
      else {
        if (one) this.lastError = nameOf(one.errorCode)
        if (one && FATAL_ERRORS.has(one.errorCode)) this.#refused = this.lastError
        this.#cluster.forget(topic, partition)
      }
    }
  }

  /** The offset is out of range: the next records were deleted, or the log was truncated. */
  async #resetOffset(partition: number): Promise<void> {
    const at = {topic: this.#o.topic, partition, withinMs: this.#o.withinMs}
    const [first, end] = [await endOf(this.#cluster, 'earliest', at), await endOf(this.#cluster, 'latest', at)]
    if ('error' in first || 'error' in end) return
    this.#next.set(partition, Math.min(Math.max(this.#next.get(partition) ?? 0, first.offset), end.offset))
  }

  async #take(partition: number, {abortedTransactions, records}: PartitionData): Promise<void> {
    const aborted = new Aborted(abortedTransactions)
    for (const bytes of records === null ? [] : records instanceof Uint8Array ? [records] : records)
      for (let at = 0; at + MAGIC_AT < bytes.length && !this.#stopped; ) {
        const end = at + LENGTH_END + viewOf(bytes).getInt32(at + LENGTH_END - 4)
        // The last batch of a response may be incomplete.
        if (end <= at + MAGIC_AT || end > bytes.length) break
        const batch = bytes.subarray(at, end)
        if (batch[MAGIC_AT] < 2) await this.#decodeLegacy(partition, batch)
        else if (batch.length < BATCH_HEADER_BYTES) break
        else
          await this.#decode(partition, batch.subarray(BATCH_HEADER_BYTES), readBatchHeader(batch), aborted.has(batch))
        at = end
      }
  }

  /** Its offset is that of its last record. */
  async #decodeLegacy(partition: number, message: Uint8Array): Promise<void> {
    const last = readInt64(viewOf(message), 0, false) ?? 0
    const from = this.#next.get(partition) ?? 0
    if (last < from) return
    this.#deliver(partition, await this.#o.oldMessage(message), {firstOffset: from, lastOffset: last})
  }

  /** `skipped`: its transaction was aborted. */
  async #decode(partition: number, compressed: Uint8Array, header: BatchHeader, skipped: boolean): Promise<void> {
    const next = header.baseOffset + header.lastOffsetDelta + 1
    const from = this.#next.get(partition) ?? 0
    if (next <= from) return
    const records =
      header.control || skipped
        ? []
        : await decompressRecords(header.compression, compressed).then(
            async plain => {
              await this.#o.prepare?.(recordsIn(plain, header))
              return recordsIn(plain, header)
            },
            (error: Error) => error.message,
          )
    this.#deliver(partition, records, {firstOffset: header.baseOffset, lastOffset: next - 1})
  }

  #deliver(
    partition: number,
    records: Iterable<KafkaRecord> | string,
    offsets: {firstOffset: Offset; lastOffset: Offset},
  ): void {
    const from = this.#next.get(partition) ?? 0
    if (typeof records === 'string') this.#o.unreadable({partition, ...offsets, why: records})
    else
      for (const record of records) {
        if (this.#stopped) return
        if (record.offset >= from) this.#o.record(partition, record)
      }
    this.#next.set(partition, offsets.lastOffset + 1)
  }
}
