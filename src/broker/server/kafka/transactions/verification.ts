import {groupName} from '../../../../base/ids.ts'
import {pause} from '../../../../base/io/pause.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {AddPartitionsToTxnRequestInit} from '../../../../protocol/kafka/generated/add-partitions-to-txn-request.ts'
import * as AddPartitionsToTxn from '../../../../protocol/kafka/generated/apis/add-partitions-to-txn.ts'
import type {Backend, Partition, PartitionRefusal} from '../../backend.ts'
import type {Permit, PermitRequest} from '../../partition/producers.ts'
import {callBroker} from '../forwarding.ts'
import type {TransactionCoordinator} from './coordinator.ts'

const ADD_PARTITIONS = {...AddPartitionsToTxn.client, version: 4}
const WITHIN_MS = 5_000
const RETRY_MS = 50
/** Transient errors: the coordinator is moving, loading, or ending the previous transaction. */
const RETRIABLE: ReadonlySet<number> = new Set([
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.NOT_COORDINATOR,
  KafkaError.CONCURRENT_TRANSACTIONS,
])

/** A transactional producer, with its transactional id. */
export interface TransactionalProducer extends PermitRequest {
  transactionalId: string
  /** It has added the partition to its transaction itself. Otherwise its first write there does that. */
  verifyOnly: boolean
}

/**
 * Allows a transactional write only if the coordinator knows the partition, so that the transaction's markers will
 * reach it (KIP-890). It takes one request per partition and transaction.
 */
export class Verification {
  readonly #backend: Backend
  readonly #coordinator: TransactionCoordinator
  /** By partition and producer: the batches that wait for verification, which keeps them in order. */
  readonly #turns = new Map<string, Promise<unknown>>()

  constructor(backend: Backend, coordinator: TransactionCoordinator) {
    this.#backend = backend
    this.#coordinator = coordinator
  }

  /** Calls `append`, after the producer's earlier batches, with a permit or the reason for the rejection. */
  async whenKnown<T>(
    partition: Partition,
    producer: TransactionalProducer,
    append: (known: {permit: Permit | undefined} | PartitionRefusal) => T | Promise<T>,
  ): Promise<T> {
    const key = `${groupName(partition.topic, partition.partition)} ${producer.producerId}`
    const turn = this.#after(this.#turns.get(key), partition, producer, append)
    this.#turns.set(key, turn)
    const {respond: answer} = await turn
    if (this.#turns.get(key) === turn) this.#turns.delete(key)
    return answer
  }

  /** Resolves when `append` was called, without waiting for its result. */
  async #after<T>(
    before: Promise<unknown> | undefined,
    partition: Partition,
    producer: TransactionalProducer,
    append: (known: {permit: Permit | undefined} | PartitionRefusal) => T | Promise<T>,
  ): Promise<{respond: T | Promise<T>}> {
    await before
    let permit = partition.permit(producer)
    let error = permit ? await this.#ask(producer, partition) : 0
    // The marker of the producer's previous transaction may have arrived meanwhile, and voided the permit.
    if (permit && !error && partition.permit(producer) !== permit) {
      permit = partition.permit(producer)
      error = await this.#ask(producer, partition)
    }
    return {respond: append(error ? {error} : {permit})}
  }

  async #ask(producer: TransactionalProducer, {partition, topic}: Partition): Promise<number> {
    const {clock} = this.#backend.io
    const until = clock.monotonicMs() + WITHIN_MS
    for (;;) {
      const error = await this.#once(producer, topic, partition, until - clock.monotonicMs())
      if (!RETRIABLE.has(error)) return error
      // Nothing was written: the producer may try again.
      if (clock.monotonicMs() >= until) return KafkaError.NOT_ENOUGH_REPLICAS
      await pause(clock, RETRY_MS)
    }
  }

  async #once(producer: TransactionalProducer, topic: string, partition: number, withinMs: number): Promise<number> {
    const {transactionalId, verifyOnly} = producer
    const broker = this.#coordinator.coordinatorOf(transactionalId)
    if (!broker) return KafkaError.COORDINATOR_NOT_AVAILABLE
    if (broker.node === this.#backend.node)
      return this.#coordinator[verifyOnly ? 'includes' : 'add'](transactionalId, producer, [
        groupName(topic, partition),
      ])
    const request: AddPartitionsToTxnRequestInit = {
      transactions: [{...producer, topics: [{name: topic, partitions: [partition]}]}],
    }
    const respond = await callBroker(this.#backend, broker, ADD_PARTITIONS, request, withinMs)
    const [result] = respond?.resultsByTransaction ?? []
    const known = result?.topicResults[0]?.resultsByPartition[0]?.partitionErrorCode
    return respond?.errorCode || (known ?? KafkaError.COORDINATOR_NOT_AVAILABLE)
  }
}
