import type {KafkaConnection} from '../../client/connection.ts'
import type {Asker} from './asker.ts'
import {CALLS} from './calls.ts'
import {coordinatorOf} from './coordinator.ts'
import {batchOf, Log} from './records.ts'

/** Several commits, one after the other. */
const ENDED_MS = 1_000
/** No scene lets it run out. */
const TIMEOUT_MS = 600_000
/** Of the visitor's topic. */
export const PARTITION = 1

/** A producer with a transactional id, that writes to one partition. Its orders return their errors. */
export class TransactionalProducer {
  readonly id: string
  producerId = -1
  producerEpoch = -1
  readonly #asker: Asker
  readonly #topic: string

  constructor(asker: Asker, topic: string, id = `writer-of-${topic}`) {
    this.id = id
    this.#asker = asker
    this.#topic = topic
  }

  async coordinator(): Promise<KafkaConnection> {
    return (await coordinatorOf(this.#asker, 'transactions', this.id)).connection
  }

  /** InitProducerId, whose answer it does not act on: the error, the producer id and the epoch. */
  async init(differs: object = {}): Promise<[error: number, producerId: number, epoch: number]> {
    const request = {transactionalId: this.id, transactionTimeoutMs: TIMEOUT_MS, ...differs}
    const answer = await this.#asker.ask(CALLS.InitProducerId, request, await this.coordinator(), ENDED_MS)
    return [answer.errorCode, answer.producerId, answer.producerEpoch]
  }

  /** Its transactional id is new. */
  async begin(): Promise<this> {
    const [error, producerId, epoch] = await this.init()
    this.#asker.same('a transactional producer', [error, epoch], [0, 0])
    this.producerId = producerId
    this.producerEpoch = epoch
    return this
  }

  /** The state of its transaction, then its partitions. */
  async state(): Promise<string[]> {
    const request = {transactionalIds: [this.id]}
    const answer = await this.#asker.ask(CALLS.DescribeTransactions, request, await this.coordinator())
    const [{topics, transactionState}] = answer.transactionStates
    return [transactionState, ...topics.map(t => `${t.topic}/${t.partitions}`)]
  }

  async addPartition(epoch = this.producerEpoch): Promise<number> {
    const request = {
      v3AndBelowTransactionalId: this.id,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: epoch,
      v3AndBelowTopics: [{name: this.#topic, partitions: [PARTITION]}],
    }
    const answer = await this.#asker.ask(CALLS.AddPartitionsToTxn, request, await this.coordinator())
    return answer.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode
  }

  /** One record. Returns the error, or its offset as text. */
  write(baseSequence: number, to?: KafkaConnection): Promise<number | string> {
    const {id, producerEpoch, producerId} = this
    const batch = batchOf([this.#asker.kafka.clock.wallMs()], {
      producerId,
      producerEpoch,
      baseSequence,
      transactional: true,
    })
    return new Log(this.#asker, this.#topic, PARTITION).write(batch, {to, id})
  }

  async addGroup(groupId: string): Promise<number> {
    return (await this.#asker.ask(CALLS.AddOffsetsToTxn, {...this.#who, groupId}, await this.coordinator())).errorCode
  }

  /** For partition 0, as nobody who is a member of the group. */
  async commitOffset(groupId: string, committedOffset: number): Promise<number> {
    const topics = [{name: this.#topic, partitions: [{partitionIndex: 0, committedOffset}]}]
    const {connection} = await coordinatorOf(this.#asker, 'group', groupId)
    const answer = await this.#asker.ask(CALLS.TxnOffsetCommit, {...this.#who, groupId, topics}, connection, ENDED_MS)
    return answer.topics[0].partitions[0].errorCode
  }

  async end(committed: boolean): Promise<number> {
    return (await this.#asker.ask(CALLS.EndTxn, {...this.#who, committed}, await this.coordinator(), ENDED_MS))
      .errorCode
  }

  get #who() {
    return {transactionalId: this.id, producerId: this.producerId, producerEpoch: this.producerEpoch}
  }
}
