import {utf8} from '../../base/bytes.ts'
import {KafkaError} from '../kafka/errors.ts'
import {encodeBatch} from '../kafka/record-batch.ts'
import {NoResponse} from './connection.ts'
import {findCoordinator} from './coordinator.ts'
import type {KafkaCluster} from './metadata.ts'
import {PRODUCE} from './producer.ts'
import {type ProducerIdentity, TransactionSession} from './transaction-session.ts'

/** Errors after which the same request cannot succeed any more. */
const FATAL_ERRORS: ReadonlySet<number> = new Set([
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
  KafkaError.INVALID_PRODUCER_ID_MAPPING,
  KafkaError.PRODUCER_FENCED,
  KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
])
const RETRY_MS = 20

/** `unknown`: it was either committed or aborted, atomically. */
export type CommitOutcome = 'committed' | 'aborted' | 'unknown'

interface Written {
  partition: number
  key?: string
  value: string
}

/** An offset that a consumer group without members commits in a transaction. */
export interface TransactionalOffset {
  group: string
  topic: string
  partition: number
  offset: number
}

/**
 * Writes a value to each of several partitions in one transaction. Each transaction uses a new producer epoch, which
 * ends the previous transaction.
 */
export class TransactionalProducer {
  readonly #cluster: KafkaCluster
  readonly #id: string
  readonly #times: {requestMs: number; timeoutMs: number}

  constructor(cluster: KafkaCluster, id: string, times: {requestMs: number; timeoutMs: number}) {
    this.#cluster = cluster
    this.#id = id
    this.#times = times
  }

  /** Starts a new epoch, which completes all earlier transactions. Undefined on failure. */
  async begin(): Promise<TransactionSession | undefined> {
    const {requestMs, timeoutMs} = this.#times
    const session = new TransactionSession(this.#id, timeoutMs, (kind, id) => async (call, request) => {
      const coordinator = await findCoordinator(this.#cluster, kind, id, requestMs)
      if (!coordinator) throw new NoResponse('no coordinator')
      return coordinator.connection.ask(call, request, requestMs)
    })
    const until = this.#cluster.clock.monotonicMs() + timeoutMs
    return (await this.#retry(until, () => session.open())) ? session : undefined
  }

  /** `commit`: undefined leaves the transaction open, as a crashed client would. */
  async write(
    topic: string,
    records: readonly Written[],
    commit: boolean | undefined,
    moved?: TransactionalOffset,
  ): Promise<CommitOutcome> {
    const until = this.#cluster.clock.monotonicMs() + this.#times.timeoutMs
    const producer = await this.begin()
    if (!producer) return 'aborted'
    const partitions = records.map(r => r.partition)
    const added = await this.#retry(until, () => producer.addPartitions(topic, partitions))
    const sent = added ? await Promise.all(records.map(r => this.#send(topic, r, producer, until))) : [false]
    const movedToo = !moved || (sent.every(Boolean) && (await this.#commitOffset(moved, producer, until)))
    if (commit === undefined) return 'aborted'
    const committed = commit && movedToo && sent.every(Boolean)
    const ended = await this.#retry(until, () => producer.end(committed))
    return committed ? (ended ? 'committed' : 'unknown') : 'aborted'
  }

  async #commitOffset(
    {group, ...at}: TransactionalOffset,
    producer: TransactionSession,
    until: number,
  ): Promise<boolean> {
    const added = await this.#retry(until, () => producer.addGroup(group))
    return added && this.#retry(until, () => producer.sendOffset(group, at))
  }

  async #send(
    topic: string,
    {key, partition, value}: Written,
    {producerEpoch, producerId}: ProducerIdentity,
    until: number,
  ): Promise<boolean> {
    const records = [
      {key: key === undefined ? key : utf8(key), value: utf8(value), timestamp: this.#cluster.clock.wallMs()},
    ]
    const batch = encodeBatch({records, producerId, producerEpoch, baseSequence: 0, transactional: true})
    const {requestMs} = this.#times
    const topicData = [{name: topic, partitionData: [{index: partition, records: batch}]}]
    const request = {transactionalId: this.#id, acks: -1, timeoutMs: requestMs, topicData}
    return this.#retry(until, async () => {
      const leader = await this.#cluster.leader(topic, partition, requestMs)
      if (!leader) return KafkaError.LEADER_NOT_AVAILABLE
      const code = (await leader.ask(PRODUCE, request, requestMs)).responses[0]?.partitionResponses[0]?.errorCode ?? -1
      if (code) this.#cluster.forget(topic, partition)
      return code
    })
  }

  /** Retries until success. Returns false after a fatal error or the deadline. */
  async #retry(until: number, ask: () => Promise<number>): Promise<boolean> {
    while (this.#cluster.clock.monotonicMs() < until) {
      try {
        const code = await ask()
        if (code === 0) return true
        if (FATAL_ERRORS.has(code)) return false
      } catch (error) {
        if (!(error instanceof NoResponse)) throw error
      }
      await this.#cluster.pause(RETRY_MS)
    }
    return false
  }
}
