import type {Offset} from '../../../base/ids.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import type {TransactionMarker} from '../../../protocol/kafka/transaction-marker.ts'
import type {ProducerState} from '../../../protocol/wal/partition-state.ts'

/** How many batches are remembered per producer: as many as a Kafka producer may have in flight (KIP-98). */
const BATCHES_KEPT = 5
const SEQUENCES = 2 ** 31

/** The producer fields of a record batch; `producerId` -1: not idempotent. */
export interface ProducerBatch {
  producerId: number
  producerEpoch: number
  baseSequence: number
  /** How many offsets the batch takes. */
  count: number
  transactional?: boolean
  maxTimestamp?: number
}

/** Field by field: V8 is slow at spreading a header, and every replica does this for every batch. */
export function producerBatchOf(header: Omit<ProducerBatch, 'count'> & {lastOffsetDelta: number}): ProducerBatch {
  const {producerId, producerEpoch, baseSequence, lastOffsetDelta, transactional, maxTimestamp} = header
  return {producerId, producerEpoch, baseSequence, count: lastOffsetDelta + 1, transactional, maxTimestamp}
}

export interface KnownBatch {
  firstSequence: number
  lastSequence: number
  baseOffset: Offset
}

interface Producer {
  epoch: number
  batches: KnownBatch[]
  openFrom?: Offset
  coordinatorEpoch?: number
  lastTimestampMs?: number
}

/**
 * Lets a producer begin a transaction in one partition. It is issued before the coordinator is asked whether the
 * partition belongs to the transaction, and voided if that transaction ends meanwhile. Otherwise a late batch would
 * start a hanging transaction (KIP-890).
 */
export interface Permit {
  readonly producerEpoch: number
  /** The lowest sequence that asked for it. If that batch was rejected, a later one must not overtake its retry. */
  firstSequence: number
}

export interface PermitRequest {
  producerId: number
  producerEpoch: number
  /** Absent for offset commits, which have no sequence. */
  firstSequence?: number
}

/** `fresh`: append it. A known batch is in the log at this offset. Otherwise the error code. */
export type SequenceCheck = 'fresh' | KnownBatch | {error: number}

/**
 * The producer table of one partition: each idempotent producer's last batches and open transaction. A retry of a known
 * batch is acknowledged without being appended again.
 */
export class Producers {
  readonly #producers = new Map<number, Producer>()

  /** A copy for the leader, which also contains what is proposed and not committed yet. */
  overlay(): ProducersOverlay {
    return new ProducersOverlay(this)
  }

  get(producerId: number): Producer | undefined {
    return this.#producers.get(producerId)
  }

  add(batch: ProducerBatch, baseOffset: Offset): void {
    if (isAnonymous(batch)) return
    this.#producers.set(batch.producerId, appended(this.#producers.get(batch.producerId), batch, baseOffset))
  }

  end(marker: TransactionMarker): void {
    this.#producers.set(marker.producerId, ended(this.#producers.get(marker.producerId), marker))
  }

  /** Sorted by producer id. */
  all(): ProducerState[] {
    return [...this.#producers].sort(([a], [b]) => a - b).map(([id, producer]) => ({id, ...producer}))
  }

  restore(producers: Iterable<ProducerState>): void {
    this.#producers.clear()
    for (const {id, ...producer} of producers) this.#producers.set(id, {...producer, batches: [...producer.batches]})
  }
}

/** The table as it will be when everything proposed is committed. It is dropped when this node stops leading. */
export class ProducersOverlay {
  readonly #below: Producers
  readonly #ahead = new Map<number, Producer>()
  readonly #permits = new Map<number, Permit>()

  constructor(below: Producers) {
    this.#below = below
  }

  get(producerId: number): Producer | undefined {
    return this.#ahead.get(producerId) ?? this.#below.get(producerId)
  }

  check(batch: ProducerBatch): SequenceCheck {
    if (isAnonymous(batch)) return 'fresh'
    const known = this.get(batch.producerId)
    if (!known) {
      const permit = this.#permits.get(batch.producerId)
      const overtakes = permit !== undefined && batch.baseSequence > permit.firstSequence
      return overtakes ? {error: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER} : 'fresh'
    }
    if (batch.producerEpoch < known.epoch) return {error: KafkaError.INVALID_PRODUCER_EPOCH}
    // A new epoch may start only after the previous epoch's transaction has ended here, or its marker would be
    // rejected.
    if (known.openFrom !== undefined && (!batch.transactional || batch.producerEpoch > known.epoch))
      return {error: KafkaError.INVALID_TXN_STATE}
    // Offsets of a consumer group that are committed in a transaction have no sequence.
    if (batch.baseSequence < 0) return 'fresh'
    if (batch.producerEpoch > known.epoch)
      return batch.baseSequence === 0 ? 'fresh' : {error: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER}
    const last = lastSequenceOf(batch)
    const same = known.batches.find(b => b.firstSequence === batch.baseSequence && b.lastSequence === last)
    if (same) return same
    const newest = known.batches[known.batches.length - 1]
    if (batch.baseSequence === (newest ? (newest.lastSequence + 1) % SEQUENCES : 0)) return 'fresh'
    return {error: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER}
  }

  /** Undefined if its transaction is open and needs no permit. A newer epoch starts the next transaction. */
  permit({producerId, producerEpoch, firstSequence = 0}: PermitRequest): Permit | undefined {
    const known = this.get(producerId)
    if (known?.openFrom !== undefined && producerEpoch <= known.epoch) return undefined
    const earlier = this.#permits.get(producerId)
    const permit = earlier && earlier.producerEpoch >= producerEpoch ? earlier : {producerEpoch, firstSequence}
    if (permit.producerEpoch === producerEpoch) permit.firstSequence = Math.min(permit.firstSequence, firstSequence)
    this.#permits.set(producerId, permit)
    return permit
  }

  /** May this producer write in a transaction? */
  permits(producerId: number, permit: Permit | undefined): boolean {
    if (this.get(producerId)?.openFrom !== undefined) return true
    return permit !== undefined && this.#permits.get(producerId) === permit
  }

  add(batch: ProducerBatch, baseOffset: Offset): void {
    if (isAnonymous(batch)) return
    if (batch.transactional) this.#permits.delete(batch.producerId)
    this.#ahead.set(batch.producerId, appended(this.get(batch.producerId), batch, baseOffset))
  }

  /** A marker is rejected if the partition has seen a newer producer epoch or coordinator epoch. */
  checkEnd({coordinatorEpoch, producerEpoch, producerId}: TransactionMarker): 'fresh' | {error: number} {
    const known = this.get(producerId)
    if (!known) return 'fresh'
    if (producerEpoch < known.epoch) return {error: KafkaError.INVALID_PRODUCER_EPOCH}
    const fenced = coordinatorEpoch < (known.coordinatorEpoch ?? -1)
    return fenced ? {error: KafkaError.TRANSACTION_COORDINATOR_FENCED} : 'fresh'
  }

  end(marker: TransactionMarker): void {
    this.#permits.delete(marker.producerId)
    this.#ahead.set(marker.producerId, ended(this.get(marker.producerId), marker))
  }
}

/** Such a batch leaves no producer state. */
function isAnonymous({baseSequence, producerId, transactional}: ProducerBatch): boolean {
  return producerId < 0 || (baseSequence < 0 && !transactional)
}

function lastSequenceOf(batch: ProducerBatch): number {
  return (batch.baseSequence + batch.count - 1) % SEQUENCES
}

function appended(known: Producer | undefined, batch: ProducerBatch, baseOffset: Offset): Producer {
  const {baseSequence, maxTimestamp, producerEpoch: epoch, transactional} = batch
  const kept = known && known.epoch === epoch ? known.batches : []
  const batches =
    baseSequence < 0
      ? kept
      : [
          ...kept.slice(1 - BATCHES_KEPT),
          {firstSequence: baseSequence, lastSequence: lastSequenceOf(batch), baseOffset},
        ]
  return {
    epoch,
    batches,
    openFrom: transactional ? (known?.openFrom ?? baseOffset) : undefined,
    coordinatorEpoch: known?.coordinatorEpoch,
    lastTimestampMs: maxTimestamp !== undefined && maxTimestamp > 0 ? maxTimestamp : undefined,
  }
}

/** Sequence numbers restart if the marker has a newer epoch (KIP-360). */
function ended(known: Producer | undefined, {coordinatorEpoch, producerEpoch: epoch}: TransactionMarker): Producer {
  const batches = known && known.epoch === epoch ? known.batches : []
  return {epoch, batches, coordinatorEpoch, lastTimestampMs: known?.lastTimestampMs}
}
