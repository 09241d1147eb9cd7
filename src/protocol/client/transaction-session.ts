import * as offsetsRequests from '../kafka/generated/add-offsets-to-txn-request.ts'
import * as offsetsResponses from '../kafka/generated/add-offsets-to-txn-response.ts'
import * as addRequests from '../kafka/generated/add-partitions-to-txn-request.ts'
import * as addResponses from '../kafka/generated/add-partitions-to-txn-response.ts'
import * as endRequests from '../kafka/generated/end-txn-request.ts'
import * as endResponses from '../kafka/generated/end-txn-response.ts'
import * as commitRequests from '../kafka/generated/txn-offset-commit-request.ts'
import * as commitResponses from '../kafka/generated/txn-offset-commit-response.ts'
import type {Call, Send} from './connection.ts'
import {INIT_PRODUCER_ID} from './producer.ts'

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

/** Sends requests to the coordinator of a consumer group or of a transactional id. */
export type ToCoordinator = (kind: 'group' | 'transactions', id: string) => Send

export interface ProducerIdentity {
  producerId: number
  producerEpoch: number
}

/** The coordinator requests of a transactional producer. Each method sends one request and returns its error code. */
export class TransactionSession implements ProducerIdentity {
  readonly id: string
  producerId = -1
  producerEpoch = -1
  readonly #timeoutMs: number
  readonly #to: ToCoordinator
  readonly #send: Send

  constructor(id: string, timeoutMs: number, to: ToCoordinator) {
    this.id = id
    this.#timeoutMs = timeoutMs
    this.#to = to
    this.#send = to('transactions', id)
  }

  /** Sends InitProducerId, but keeps the session's current identity. */
  async init(
    fields: Partial<ProducerIdentity & {transactionTimeoutMs: number}> = {},
  ): Promise<[error: number, producerId: number, epoch: number]> {
    const request = {transactionalId: this.id, transactionTimeoutMs: this.#timeoutMs, ...fields}
    const {errorCode, producerEpoch, producerId} = await this.#send(INIT_PRODUCER_ID, request)
    return [errorCode, producerId, producerEpoch]
  }

  /** Sends InitProducerId and adopts the new identity. This fences earlier producers with the same id. */
  async open(): Promise<number> {
    const [error, producerId, producerEpoch] = await this.init()
    if (error === 0) Object.assign(this, {producerId, producerEpoch})
    return error
  }

  async addPartitions(topic: string, partitions: number[], epoch = this.producerEpoch): Promise<number> {
    const response = await this.#send(ADD_PARTITIONS, {
      v3AndBelowTransactionalId: this.id,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: epoch,
      v3AndBelowTopics: [{name: topic, partitions}],
    })
    const errors = response.resultsByTopicV3AndBelow[0]?.resultsByPartition.map(p => p.partitionErrorCode)
    return errors?.length ? (errors.find(Boolean) ?? 0) : -1
  }

  async addGroup(groupId: string): Promise<number> {
    return (await this.#send(ADD_OFFSETS, {...this.#identityFields, groupId})).errorCode
  }

  /** Commits without being a member of the group. */
  async sendOffset(groupId: string, at: {topic: string; partition: number; offset: number}): Promise<number> {
    const topics = [{name: at.topic, partitions: [{partitionIndex: at.partition, committedOffset: at.offset}]}]
    const response = await this.#to('group', groupId)(COMMIT_OFFSETS, {...this.#identityFields, groupId, topics})
    return response.topics[0]?.partitions[0]?.errorCode ?? -1
  }

  async end(committed: boolean): Promise<number> {
    return (await this.#send(END_TRANSACTION, {...this.#identityFields, committed})).errorCode
  }

  get #identityFields(): ProducerIdentity & {transactionalId: string} {
    return {transactionalId: this.id, producerId: this.producerId, producerEpoch: this.producerEpoch}
  }
}
