import {utf8} from '../base/bytes.ts'
import {KafkaError} from '../formats/kafka/errors.ts'
import * as offsetsRequests from '../formats/kafka/generated/add-offsets-to-txn-request.ts'
import * as offsetsResponses from '../formats/kafka/generated/add-offsets-to-txn-response.ts'
import * as addRequests from '../formats/kafka/generated/add-partitions-to-txn-request.ts'
import * as addResponses from '../formats/kafka/generated/add-partitions-to-txn-response.ts'
import * as endRequests from '../formats/kafka/generated/end-txn-request.ts'
import * as endResponses from '../formats/kafka/generated/end-txn-response.ts'
import * as commitRequests from '../formats/kafka/generated/txn-offset-commit-request.ts'
import * as commitResponses from '../formats/kafka/generated/txn-offset-commit-response.ts'
import {encodeBatch} from '../formats/record-batch.ts'
import {type Call, type KafkaConnection, Unanswered} from './connection.ts'
import {findCoordinator} from './coordinator.ts'
import type {KafkaCluster} from './metadata.ts'
import {INIT_PRODUCER_ID, PRODUCE} from './producer.ts'

export const ADD_PARTITIONS: Call<addRequests.AddPartitionsToTxnRequestInit, addResponses.AddPartitionsToTxnResponse> =
  {
    key: 24,
    version: 3,
    flexible: addRequests.addPartitionsToTxnRequestFlexible,
    write: addRequests.writeAddPartitionsToTxnRequest,
    read: addResponses.readAddPartitionsToTxnResponse,
  }

export const ADD_OFFSETS: Call<offsetsRequests.AddOffsetsToTxnRequestInit, offsetsResponses.AddOffsetsToTxnResponse> = {
  key: 25,
  version: 3,
  flexible: offsetsRequests.addOffsetsToTxnRequestFlexible,
  write: offsetsRequests.writeAddOffsetsToTxnRequest,
  read: offsetsResponses.readAddOffsetsToTxnResponse,
}

export const COMMIT_OFFSETS: Call<commitRequests.TxnOffsetCommitRequestInit, commitResponses.TxnOffsetCommitResponse> =
  {
    key: 28,
    version: 3,
    flexible: commitRequests.txnOffsetCommitRequestFlexible,
    write: commitRequests.writeTxnOffsetCommitRequest,
    read: commitResponses.readTxnOffsetCommitResponse,
  }

export const END_TRANSACTION: Call<endRequests.EndTxnRequestInit, endResponses.EndTxnResponse> = {
  key: 26,
  version: 3,
  flexible: endRequests.endTxnRequestFlexible,
  write: endRequests.writeEndTxnRequest,
  read: endResponses.readEndTxnResponse,
}

/** Errors after which the same request cannot succeed any more. */
const FINAL: ReadonlySet<number> = new Set([
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
  KafkaError.INVALID_PRODUCER_ID_MAPPING,
  KafkaError.PRODUCER_FENCED,
  KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
])
const AGAIN_MS = 20

/** `unknown`: it may be committed or not, and as a whole. */
export type Outcome = 'committed' | 'aborted' | 'unknown'

interface Identity {
  producerId: number
  producerEpoch: number
}

interface Written {
  partition: number
  key?: string
  value: string
}

/** An offset that a consumer group without members commits in a transaction. */
export interface MovedOffset {
  group: string
  topic: string
  partition: number
  offset: number
}

/**
 * Writes a value to each of several partitions in one transaction. Every transaction begins as a new producer, which
 * ends the one before.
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

  /** Begins as a new producer: by then its earlier transactions are over everywhere. Undefined: it cannot. */
  async begin(): Promise<Identity | undefined> {
    const {requestMs, timeoutMs} = this.#times
    const begin = {transactionalId: this.#id, transactionTimeoutMs: timeoutMs}
    let producer: Identity | undefined
    await this.#repeat(this.#cluster.clock.monotonicMs() + timeoutMs, async coordinator => {
      const {errorCode, producerEpoch, producerId} = await coordinator.ask(INIT_PRODUCER_ID, begin, requestMs)
      if (errorCode === 0) producer = {producerId, producerEpoch}
      return errorCode
    })
    return producer
  }

  /** `commit`: undefined leaves the transaction open, as a client does that is gone. */
  async write(
    topic: string,
    records: readonly Written[],
    commit: boolean | undefined,
    moved?: MovedOffset,
  ): Promise<Outcome> {
    const {requestMs, timeoutMs} = this.#times
    const until = this.#cluster.clock.monotonicMs() + timeoutMs
    const transactionalId = this.#id
    const producer = await this.begin()
    if (!producer) return 'aborted'
    const added = await this.#repeat(until, async coordinator => {
      const request = {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: [{name: topic, partitions: records.map(r => r.partition)}],
      }
      const answer = await coordinator.ask(ADD_PARTITIONS, request, requestMs)
      return (
        answer.resultsByTopicV3AndBelow[0]?.resultsByPartition.find(p => p.partitionErrorCode)?.partitionErrorCode ?? 0
      )
    })
    const sent = added ? await Promise.all(records.map(r => this.#send(topic, r, producer, until))) : [false]
    const movedToo = !moved || (sent.every(Boolean) && (await this.#move(moved, producer, until)))
    if (commit === undefined) return 'aborted'
    const committed = commit && movedToo && sent.every(Boolean)
    const ended = await this.#repeat(until, async coordinator => {
      const answer = await coordinator.ask(END_TRANSACTION, {transactionalId, ...producer, committed}, requestMs)
      return answer.errorCode
    })
    return committed ? (ended ? 'committed' : 'unknown') : 'aborted'
  }

  async #move({group: groupId, ...at}: MovedOffset, producer: Identity, until: number): Promise<boolean> {
    const {requestMs} = this.#times
    const transactionalId = this.#id
    const added = await this.#repeat(until, async coordinator => {
      const answer = await coordinator.ask(ADD_OFFSETS, {transactionalId, ...producer, groupId}, requestMs)
      return answer.errorCode
    })
    const partitions = [{partitionIndex: at.partition, committedOffset: at.offset}]
    const request = {transactionalId, groupId, ...producer, topics: [{name: at.topic, partitions}]}
    const commit = async (coordinator: KafkaConnection): Promise<number> => {
      const answer = await coordinator.ask(COMMIT_OFFSETS, request, requestMs)
      return answer.topics[0]?.partitions[0]?.errorCode ?? -1
    }
    return added && this.#repeat(until, commit, () => this.#coordinatorOf('group', groupId))
  }

  async #coordinatorOf(kind: 'group' | 'transactions', id: string): Promise<KafkaConnection | undefined> {
    return (await findCoordinator(this.#cluster, kind, id, this.#times.requestMs))?.connection
  }

  async #send(topic: string, {key, partition, value}: Written, producer: Identity, until: number): Promise<boolean> {
    const records = [
      {key: key === undefined ? key : utf8(key), value: utf8(value), timestamp: this.#cluster.clock.wallMs()},
    ]
    const batch = encodeBatch({records, ...producer, baseSequence: 0, transactional: true})
    const {requestMs} = this.#times
    const topicData = [{name: topic, partitionData: [{index: partition, records: batch}]}]
    const request = {transactionalId: this.#id, acks: -1, timeoutMs: requestMs, topicData}
    const find = (): Promise<KafkaConnection | undefined> => this.#cluster.leader(topic, partition, requestMs)
    return this.#repeat(
      until,
      async leader => {
        const code =
          (await leader.ask(PRODUCE, request, requestMs)).responses[0]?.partitionResponses[0]?.errorCode ?? -1
        if (code) this.#cluster.forget(topic, partition)
        return code
      },
      find,
    )
  }

  /** Asks until it succeeds. False: it cannot any more, or the time is over. */
  async #repeat(
    until: number,
    ask: (broker: KafkaConnection) => Promise<number>,
    find = () => this.#coordinatorOf('transactions', this.#id),
  ): Promise<boolean> {
    while (this.#cluster.clock.monotonicMs() < until) {
      try {
        const broker = await find()
        const code = broker ? await ask(broker) : KafkaError.COORDINATOR_NOT_AVAILABLE
        if (code === 0) return true
        if (FINAL.has(code)) return false
      } catch (error) {
        if (!(error instanceof Unanswered)) throw error
      }
      await this.#cluster.pause(AGAIN_MS)
    }
    return false
  }
}
