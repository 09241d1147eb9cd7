import type {NodeSettings} from '../../../base/contracts/node-config.ts'
import {Oversized, PLAIN_BYTES_MAX} from '../../../protocol/kafka/codecs.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchRefusal,
  type Compression,
  checkRecords,
  readBatchHeader,
  recordsIn,
  repackBatch,
} from '../../../protocol/kafka/record-batch.ts'
import type {Backend, Partition} from '../backend.ts'
import {compacts} from '../partition/compaction-rule.ts'
import {maxMessageBytes} from './configs/topic-configs.ts'

/** A batch may decompress to this multiple of the batch size limit, but not beyond the readers' limit. */
const EXPANSION_MAX = 32

/** Keeps the response small, however many records the batch has. */
const RECORD_ERRORS_MAX = 10_000

/** Kafka's minimum. Smaller segments exist only here, to force frequent rolls, and do not limit the batch size. */
const KAFKA_SEGMENT_BYTES_MIN = 1024 * 1024

interface Refused extends BatchRefusal {
  /** The positions in the batch of the rejected records (KIP-467). */
  invalidRecords?: number[]
}

/** A topic's requirements for its batches. */
export interface BatchPolicy {
  bytesMax: number
  /** A batch must also fit into a segment. */
  segmentBytes: number
  /** The topic's compression; undefined: the producer's. */
  compression: Compression | undefined
  level: number | undefined
  /** Records get the time at which they are appended. */
  appendTime: boolean
  /** How far timestamps may be behind and ahead of this node's clock; undefined: there is no limit. */
  timestamps: {beforeMs: number; afterMs: number} | undefined
  /** The topic is compacted by the keys of its records. */
  keyed: boolean
}

export function batchPolicy(configs: Readonly<Record<string, string>>, settings: NodeSettings): BatchPolicy {
  const type = configs['compression.type'] ?? 'producer'
  const compression = type === 'producer' ? undefined : type === 'uncompressed' ? 'none' : (type as Compression)
  const level = configs[`compression.${type}.level`]
  const before = configs['message.timestamp.before.max.ms']
  const after = configs['message.timestamp.after.max.ms']
  const appendTime = configs['message.timestamp.type'] === 'LogAppendTime'
  const segmentBytes = Number(configs['segment.bytes'] ?? settings['segment.bytes'])
  return {
    bytesMax: maxMessageBytes(configs, settings),
    segmentBytes: segmentBytes < KAFKA_SEGMENT_BYTES_MIN ? Number.POSITIVE_INFINITY : segmentBytes,
    compression,
    level: level === undefined ? undefined : Number(level),
    appendTime,
    keyed: compacts(configs),
    timestamps:
      appendTime || (before ?? after) === undefined
        ? undefined
        : {beforeMs: Number(before ?? Number.POSITIVE_INFINITY), afterMs: Number(after ?? Number.POSITIVE_INFINITY)},
  }
}

/** Partitions with batches under validation, each with the promise of the last one. */
const busy = new WeakMap<Partition, Promise<unknown>>()

/**
 * Appends a batch with a valid header, after earlier batches for the same partition. As in Kafka, a compressed batch is
 * first decompressed and validated, because every consumer must be able to read it. It is recompressed if the topic
 * requires another codec.
 */
export function validateAndAppend<T>(
  backend: Backend,
  partition: Partition,
  batch: Uint8Array,
  policy: BatchPolicy,
  append: (accepted: Uint8Array | Refused) => T | Promise<T>,
): T | Promise<T> {
  const before = busy.get(partition)
  const {compression} = readBatchHeader(batch)
  const asItIs =
    compression === 'none' && !policy.timestamps && !policy.keyed && (policy.compression ?? 'none') === 'none'
  if (!before && asItIs) return append(batch)
  const accepted = asItIs ? batch : validateRecords(backend, batch, policy)
  // The next batch does not wait for this append's acknowledgement.
  const turn = Promise.all([accepted, before]).then(([ready]) => ({respond: append(ready)}))
  busy.set(partition, turn)
  return turn.then(({respond: answer}) => {
    if (busy.get(partition) === turn) busy.delete(partition)
    return answer
  })
}

async function validateRecords(
  backend: Backend,
  batch: Uint8Array,
  policy: BatchPolicy,
): Promise<Uint8Array | Refused> {
  const header = readBatchHeader(batch)
  const {compression = 'none', recordCount} = header
  const compressed = batch.subarray(BATCH_HEADER_BYTES)
  let records: Uint8Array | undefined = compressed
  if (compression !== 'none') {
    const plainBytesMax = Math.min(PLAIN_BYTES_MAX, EXPANSION_MAX * policy.bytesMax)
    try {
      records = await backend.io.decompress(compression, compressed, plainBytesMax)
    } catch (error) {
      const {message} = error as Error
      // Producers react to this error by splitting the batch.
      if (error instanceof Oversized) return {error: KafkaError.MESSAGE_TOO_LARGE, message: `decompressed ${message}`}
      return {
        error: KafkaError.INVALID_RECORD,
        message: `its records cannot be decompressed (${compression}): ${message}`,
      }
    }
    if (!records) return {error: KafkaError.UNSUPPORTED_COMPRESSION_TYPE, message: `this node has no ${compression}`}
    const refused = checkRecords(records, recordCount)
    if (refused) return refused
  }
  if (policy.keyed || policy.timestamps) {
    const refused = refusedRecords(recordsIn(records, header), policy, backend.io.clock.wallMs())
    if (refused) return refused
  }
  const wanted = policy.compression ?? compression
  if (wanted === compression) return batch
  const recompressed = wanted === 'none' ? records : await backend.io.compress(wanted, records, policy.level)
  // Without the codec, the batch keeps the producer's compression.
  return recompressed ? repackBatch(batch, wanted, recompressed) : batch
}

/** The error of the first invalid record, and the positions of all invalid ones. */
function refusedRecords(
  records: ReturnType<typeof recordsIn>,
  {keyed, timestamps}: BatchPolicy,
  nowMs: number,
): Refused | undefined {
  let first: BatchRefusal | undefined
  const invalidRecords: number[] = []
  let at = -1
  for (const {key, timestamp} of records) {
    at++
    if (keyed && !key)
      first ??= {error: KafkaError.INVALID_RECORD, message: `record ${at} has no key, and the topic is compacted`}
    else if (timestamps && (timestamp < nowMs - timestamps.beforeMs || timestamp > nowMs + timestamps.afterMs))
      first ??= {
        error: KafkaError.INVALID_TIMESTAMP,
        message: `timestamp ${timestamp} is too far from ${Math.round(nowMs)}`,
      }
    else continue
    if (invalidRecords.push(at) === RECORD_ERRORS_MAX) break
  }
  return first && {...first, invalidRecords}
}
