import {TRANSACTIONS_TOPIC} from '../../../../base/ids.ts'
import {pause} from '../../../../base/io/pause.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import {encodeBatch} from '../../../../protocol/kafka/record-batch.ts'
import type {Backend} from '../../backend.ts'
import type {CoordinatorRules} from '../coordinator/rules.ts'
import {partitionOf, Shards} from '../coordinator/shards.ts'
import type {Markers} from './markers.ts'
import {transactionRecord} from './records.ts'
import {type Entry, TransactionShard} from './shard.ts'
import {
  begun,
  ended,
  ending,
  endingWithEpoch,
  type Identity,
  isEnding,
  isUsedUp,
  mayBegin,
  needsId,
  renewed,
  type Transaction,
  withPartitions,
} from './transaction.ts'

/** How long a request waits for a transaction that is ending, before its client is told to retry. */
const WAIT_MS = 2_000
const RETRY_MS = 100
/** Loading takes about as long. */
const LOADED_MS = 10
/** Kafka's `transaction.max.timeout.ms`. */
const TIMEOUT_MS_MAX = 900_000
/** A coordinator epoch is its term followed by three digits that count its marker writes without a response. */
const UNCONFIRMED_MAX = 999

/**
 * The transaction coordinator. A transactional id is coordinated by the leader of its partition of
 * `__transaction_state`. Every step is in that log before it is acknowledged, and the next leader continues from there:
 *
 * - Ongoing: partitions and groups are added. The transaction survives a coordinator failure, until its producer
 *   ends it or it times out.
 * - PrepareCommit, PrepareAbort: the outcome is decided, and the markers are being written. The next coordinator
 *   rewrites them if necessary; duplicates have no effect.
 * - CompleteCommit, CompleteAbort: all partitions have their marker, and the next transaction may begin.
 */
export class TransactionCoordinator {
  readonly #backend: Backend
  readonly #markers: Markers
  readonly #shards: Shards<TransactionShard>
  readonly #rules: CoordinatorRules

  constructor(backend: Backend, markers: Markers, rules: CoordinatorRules) {
    this.#backend = backend
    this.#markers = markers
    this.#rules = rules
    const make = (_partition: number, term: number): TransactionShard =>
      new TransactionShard(term, shard => {
        for (const [id, entry] of shard.entries) this.#schedule(shard, id, entry, true)
      })
    this.#shards = new Shards(backend, TRANSACTIONS_TOPIC, make, rules)
  }

  /** The coordinator of a transactional id. The first call creates the topic for transactions. */
  async find(id: string): ReturnType<Shards<TransactionShard>['find']> {
    if (id === '') return {error: KafkaError.INVALID_REQUEST, message: 'a transactional id needs a name'}
    return this.#shards.find(id)
  }

  /** InitProducerId: gives the producer an epoch that fences its predecessor, whose open transaction is aborted. */
  async begin(id: string, timeoutMs: number, named: Identity | undefined): Promise<Identity | number> {
    if (timeoutMs <= 0 || timeoutMs > TIMEOUT_MS_MAX) return KafkaError.INVALID_TRANSACTION_TIMEOUT
    const until = this.#untilMs()
    for (;;) {
      const found = await this.#idle(id, until)
      if (typeof found === 'number') return found
      const {shard} = found
      const entry = shard.entry(id)
      const before = entry.transaction
      if (entry.busy) continue
      if (before && !mayBegin(before, named)) return KafkaError.PRODUCER_FENCED
      if (before?.state === 'Ongoing') {
        const error = await this.#store(shard, id, entry, before, ending(before, false, true))
        if (error) return error
        continue
      }
      const next = await this.#begun(entry, named, timeoutMs)
      const error =
        typeof next === 'number' ? next : next === before ? 0 : await this.#store(shard, id, entry, before, next)
      if (!entry.transaction && !entry.busy) shard.entries.delete(id)
      if (typeof next === 'number' || error) return error
      return {producerId: next.producerId, producerEpoch: next.producerEpoch}
    }
  }

  async #begun(entry: Entry, named: Identity | undefined, timeoutMs: number): Promise<Transaction | number> {
    const before = entry.transaction
    if (!needsId(before, named)) return begun(before, named, undefined, timeoutMs)
    entry.busy = true
    const {error, producerId} = await this.#backend.allocateProducerId()
    entry.busy = false
    entry.changed()
    return error || begun(before, named, producerId, timeoutMs)
  }

  /** Resolves when these partitions take part in the producer's transaction, which this may begin. */
  async add(id: string, producer: Identity, topicPartitions: readonly string[]): Promise<number> {
    for (;;) {
      const found = await this.#of(id, producer)
      if (typeof found === 'number') return found
      const {entry, shard, transaction} = found
      if (
        transaction.state === 'Ongoing' &&
        topicPartitions.every(topicPartition => transaction.topicPartitions.includes(topicPartition))
      )
        return 0
      // The leaders of several partitions send this concurrently, and another request was first.
      if (entry.busy) continue
      return this.#store(
        shard,
        id,
        entry,
        transaction,
        withPartitions(transaction, topicPartitions, this.#backend.io.clock.wallMs()),
      )
    }
  }

  /** Does this partition take part in the producer's open transaction? */
  async includes(id: string, producer: Identity, topicPartitions: readonly string[]): Promise<number> {
    const found = await this.#of(id, producer)
    if (typeof found === 'number') return found
    const {state, topicPartitions: own} = found.transaction
    return state === 'Ongoing' && topicPartitions.every(topicPartition => own.includes(topicPartition))
      ? 0
      : KafkaError.INVALID_TXN_STATE
  }

  /** Resolves when the outcome is durable. As in Kafka, the markers follow, so consumers see it a moment later. */
  async end(id: string, producer: Identity, committed: boolean): Promise<number> {
    const found = await this.#of(id, producer)
    if (typeof found === 'number') return found
    const {entry, shard, transaction} = found
    // A retry after a lost response.
    if (transaction.state === (committed ? 'CompleteCommit' : 'CompleteAbort')) return 0
    if (transaction.state !== 'Ongoing') return KafkaError.INVALID_TXN_STATE
    return this.#store(shard, id, entry, transaction, ending(transaction, committed, false))
  }

  /** Like `end`, but also ends the producer's epoch and returns the next one (KIP-890). */
  async endWithEpoch(id: string, producer: Identity, committed: boolean): Promise<Identity | number> {
    const found = await this.#idle(id, this.#untilMs())
    if (typeof found === 'number') return found
    const {entry, shard} = found
    const before = entry?.transaction
    if (!entry || !before) return KafkaError.INVALID_PRODUCER_ID_MAPPING
    let next = endingWithEpoch(before, producer, committed)
    if (typeof next === 'number') return next
    if (next !== before) {
      const error = await this.#store(shard, id, entry, before, next)
      if (error) return error
      if (isUsedUp(next)) return this.endWithEpoch(id, producer, committed)
    } else if (isUsedUp(before)) {
      const allocated = await this.#backend.allocateProducerId()
      next = renewed(before, allocated.producerId)
      const error = allocated.error || (await this.#store(shard, id, entry, before, next))
      if (error) return error
    }
    return {producerId: next.producerId, producerEpoch: next.producerEpoch}
  }

  /** Undefined if this transactional id is unknown. */
  async describe(id: string): Promise<Transaction | undefined | number> {
    const shard = await this.#shards.current(partitionOf(id))
    return typeof shard === 'number' ? shard : shard.entries.get(id)?.transaction
  }

  /** All transactions that this node coordinates. */
  async list(): Promise<Array<{id: string; transaction: Transaction}> | number> {
    const shards = await this.#shards.all()
    if (typeof shards === 'number') return shards
    return shards
      .flatMap(({entries}) => [...entries])
      .flatMap(([id, {transaction}]) => (transaction ? [{id, transaction}] : []))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** The node that coordinates this id, as far as is known here. */
  coordinatorOf(id: string): ReturnType<Shards<TransactionShard>['broker']> {
    return this.#shards.broker(id)
  }

  #untilMs(): number {
    return this.#backend.io.clock.monotonicMs() + WAIT_MS
  }

  /** The transaction of this producer, once no change to it is in progress. */
  async #of(
    id: string,
    {producerEpoch, producerId}: Identity,
  ): Promise<{shard: TransactionShard; entry: Entry; transaction: Transaction} | number> {
    const found = await this.#idle(id, this.#untilMs())
    if (typeof found === 'number') return found
    const {entry, shard} = found
    const transaction = entry?.transaction
    if (!entry || transaction?.producerId !== producerId) return KafkaError.INVALID_PRODUCER_ID_MAPPING
    return transaction.producerEpoch === producerEpoch ? {shard, entry, transaction} : KafkaError.PRODUCER_FENCED
  }

  /** Waits while this node loads its transactions, while a change is being written, and while a transaction ends. */
  async #idle(id: string, untilMs: number): Promise<{shard: TransactionShard; entry: Entry | undefined} | number> {
    const {clock} = this.#backend.io
    for (;;) {
      const shard = await this.#shards.current(partitionOf(id))
      if (shard === KafkaError.COORDINATOR_LOAD_IN_PROGRESS && clock.monotonicMs() < untilMs) {
        await pause(clock, LOADED_MS)
        continue
      }
      if (typeof shard === 'number') return shard
      const entry = shard.entries.get(id)
      if (!entry?.busy && !(entry?.transaction && isEnding(entry.transaction))) return {shard, entry}
      const left = untilMs - clock.monotonicMs()
      if (left <= 0) return KafkaError.CONCURRENT_TRANSACTIONS
      await new Promise<void>(resolve => {
        const timer = clock.after(left, resolve)
        entry.whenChanged(() => {
          timer.cancel()
          resolve()
        })
      })
    }
  }

  /**
   * Resolves to 0 when the change is committed in the log; only then does it take effect. `before`: the state that it
   * was derived from, to detect concurrent changes.
   */
  async #store(
    shard: TransactionShard,
    id: string,
    entry: Entry,
    before: Transaction | undefined,
    next: Transaction,
  ): Promise<number> {
    if (shard.dropped) return KafkaError.NOT_COORDINATOR
    if (entry.busy || entry.transaction !== before) return KafkaError.CONCURRENT_TRANSACTIONS
    const timestamp = Math.round(this.#backend.io.clock.wallMs())
    entry.busy = true
    const batch = encodeBatch({records: [{...transactionRecord(id, next, timestamp), timestamp}]})
    const error = await this.#shards.append(partitionOf(id), batch, {epoch: shard.term})
    entry.busy = false
    if (!error) {
      entry.transaction = next
      this.#schedule(shard, id, entry)
    }
    entry.changed()
    return error
  }

  /** Schedules a transaction's background work: its timeout, or its markers. `loaded`: it was found in the log. */
  #schedule(shard: TransactionShard, id: string, entry: Entry, loaded = false): void {
    const {transaction} = entry
    entry.timer?.cancel()
    if (!transaction || shard.dropped) return
    if (isEnding(transaction)) void this.#finish(shard, id, entry, transaction)
    else if (transaction.state === 'Ongoing' && this.#rules.expires(loaded)) {
      const {clock} = this.#backend.io
      const {startedMs, timeoutMs} = transaction
      const left = Math.min(Math.max(0, startedMs + timeoutMs - clock.wallMs()), timeoutMs)
      entry.timer = clock.after(left, () => void this.#expire(shard, id, entry, startedMs))
    }
  }

  async #expire(shard: TransactionShard, id: string, entry: Entry, startedMs: number): Promise<void> {
    const still = (): boolean =>
      !shard.dropped && entry.transaction?.state === 'Ongoing' && entry.transaction.startedMs === startedMs
    while (still()) {
      const {transaction} = entry
      if (!entry.busy && transaction) {
        const error = await this.#store(shard, id, entry, transaction, ending(transaction, false, true))
        if (!error) {
          this.#backend.io.log('INFO', `the transaction of ${id} took too long and is aborted`)
          return
        }
      }
      await pause(this.#backend.io.clock, RETRY_MS)
    }
  }

  async #finish(shard: TransactionShard, id: string, entry: Entry, transaction: Transaction): Promise<void> {
    const {producerEpoch, producerId, state} = transaction
    let {topicPartitions: left} = transaction
    let again = false
    while (left.length > 0) {
      const coordinatorEpoch = shard.term * (UNCONFIRMED_MAX + 1) + Math.min(entry.unconfirmedMarkers, UNCONFIRMED_MAX)
      const marker = {
        producerId,
        producerEpoch,
        committed: this.#rules.outcome(state === 'PrepareCommit', again),
        coordinatorEpoch,
      }
      const written = await this.#markers.write(left, marker)
      if (shard.dropped) return
      left = written.left
      again = true
      if (written.unsure) entry.unconfirmedMarkers++
      if (left.length > 0) await pause(this.#backend.io.clock, RETRY_MS)
    }
    while (!shard.dropped && (await this.#store(shard, id, entry, transaction, ended(transaction))))
      await pause(this.#backend.io.clock, RETRY_MS)
  }
}
