import type {NodeSettings} from '../../../contracts/node-config.ts'
import {Oversized, PLAIN_BYTES_MAX} from '../../../formats/kafka/codecs.ts'
import {KafkaError} from '../../../formats/kafka/errors.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchRefusal,
  type Compression,
  checkRecords,
  readBatchHeader,
  recordsIn,
  repackBatch,
} from '../../../formats/record-batch.ts'
import type {Backend, Partition} from '../backend.ts'
import {compacts} from '../partition/compaction-rule.ts'
import {maxMessageBytes} from './configs/topic-configs.ts'

/** A compressed batch may grow to so many times the size limit of batches, but not beyond the limit of readers. */
const GROWS_MAX = 32

/** So that an answer stays small, however many records were packed into a batch. */
const CULPRITS_MAX = 10_000

/** Kafka's minimum. Smaller segments exist only here, to force frequent rolls, and do not limit the batch size. */
const KAFKA_SEGMENT_BYTES_MIN = 1024 * 1024

interface Refused extends BatchRefusal {
  /** The places in the batch of the records for which it is refused (KIP-467). */
  culprits?: number[]
}

/** What a topic wants of the batches that it takes. */
export interface BatchPolicy {
  bytesMax: number
  /** A batch must also fit into a segment. */
  segmentBytes: number
  /** How its records are to be packed; undefined: as the producer did. */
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

/** Partitions with batches that are being looked into; the promise is that of the last one. */
const busy = new WeakMap<Partition, Promise<unknown>>()

/**
 * Appends a batch whose header is sound, after earlier batches for the same partition. A compressed batch is unpacked
 * and checked first, as Kafka does, because every consumer has to be able to read it; and packed again when the topic
 * wants another codec.
 */
export function afterLookingInside<T>(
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
  const accepted = asItIs ? batch : lookInside(backend, batch, policy)
  // The next batch does not wait for the append to be answered.
  const turn = Promise.all([accepted, before]).then(([ready]) => ({respond: append(ready)}))
  busy.set(partition, turn)
  return turn.then(({respond: answer}) => {
    if (busy.get(partition) === turn) busy.delete(partition)
    return answer
  })
}

async function lookInside(backend: Backend, batch: Uint8Array, policy: BatchPolicy): Promise<Uint8Array | Refused> {
  const header = readBatchHeader(batch)
  const {compression = 'none', recordCount} = header
  const compressed = batch.subarray(BATCH_HEADER_BYTES)
  let records: Uint8Array | undefined = compressed
  if (compression !== 'none') {
    const plainBytesMax = Math.min(PLAIN_BYTES_MAX, GROWS_MAX * policy.bytesMax)
    try {
      records = await backend.io.decompress(compression, compressed, plainBytesMax)
    } catch (error) {
      const {message} = error as Error
      // Producers react to this error by splitting the batch.
      if (error instanceof Oversized) return {error: KafkaError.MESSAGE_TOO_LARGE, message: `unpacked ${message}`}
      return {error: KafkaError.INVALID_RECORD, message: `its records cannot be unpacked (${compression}): ${message}`}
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
  const repacked = wanted === 'none' ? records : await backend.io.compress(wanted, records, policy.level)
  // Without the codec, the batch stays as its producer packed it.
  return repacked ? repackBatch(batch, wanted, repacked) : batch
}

/** Why the first record that the topic does not take is refused, and which others are. */
function refusedRecords(
  records: ReturnType<typeof recordsIn>,
  {keyed, timestamps}: BatchPolicy,
  nowMs: number,
): Refused | undefined {
  let first: BatchRefusal | undefined
  const culprits: number[] = []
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
    if (culprits.push(at) === CULPRITS_MAX) break
  }
  return first && {...first, culprits}
}
