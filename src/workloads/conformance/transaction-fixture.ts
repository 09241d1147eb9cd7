import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {TransactionSession} from '../../protocol/client/transaction-session.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS, listed} from './calls.ts'
import type {CheckingClient} from './client.ts'
import {coordinatorOf} from './coordinator.ts'
import {batchOf, Log} from './records.ts'

/** Several commits, one after the other. */
const ENDED_MS = 1_000
const RETRY_MS = 20
const RETRIED: readonly unknown[] = [KafkaError.CONCURRENT_TRANSACTIONS, KafkaError.COORDINATOR_LOAD_IN_PROGRESS]
const SLOW_APIS: readonly number[] = [CALLS.InitProducerId.key, CALLS.TxnOffsetCommit.key, CALLS.EndTxn.key]
/** Long enough never to expire in a test case. */
const TIMEOUT_MS = 600_000
/** Of the test case's topic. */
export const PARTITION = 1

/** The client's transaction session with the time limits of the test cases, bound to one partition. */
export class TransactionFixture extends TransactionSession {
  readonly #client: CheckingClient
  readonly #topic: string

  constructor(client: CheckingClient, topic: string, id = `writer-of-${topic}`) {
    super(id, TIMEOUT_MS, (kind, key) => async (call, request) => {
      const {connection} = await coordinatorOf(client, kind, key)
      const isOver = client.deadline(ENDED_MS)
      for (; ; await client.kafka.pause(RETRY_MS)) {
        const response = await client.ask(
          listed(call),
          request,
          connection,
          SLOW_APIS.includes(call.key) ? ENDED_MS : undefined,
        )
        if (!RETRIED.includes((response as {errorCode?: number}).errorCode) || isOver()) return response
      }
    })
    this.#client = client
    this.#topic = topic
  }

  async coordinator(): Promise<KafkaConnection> {
    return (await coordinatorOf(this.#client, 'transactions', this.id)).connection
  }

  /** Its transactional id is new. */
  async begin(): Promise<this> {
    this.#client.expectEqual('a transactional producer', [await this.open(), this.producerEpoch], [0, 0])
    return this
  }

  /** The state of its transaction, then its partitions. */
  async state(): Promise<string[]> {
    const request = {transactionalIds: [this.id]}
    const response = await this.#client.ask(CALLS.DescribeTransactions, request, await this.coordinator())
    const [{topics, transactionState}] = response.transactionStates
    return [transactionState, ...topics.map(t => `${t.topic}/${t.partitions}`)]
  }

  /** Also waits for the markers, which brokers write after they have responded. */
  override async end(committed: boolean): Promise<number> {
    const error = await super.end(committed)
    const complete = [committed ? 'CompleteCommit' : 'CompleteAbort']
    if (!error) await this.#client.expectEventually('the state after EndTxn', () => this.state(), complete, ENDED_MS)
    return error
  }

  addPartition(epoch?: number): Promise<number> {
    return this.addPartitions(this.#topic, [PARTITION], epoch)
  }

  /** One record. Returns the error, or its offset as text. */
  write(baseSequence: number, to?: KafkaConnection): Promise<number | string> {
    const {id, producerEpoch, producerId} = this
    const batch = batchOf([this.#client.kafka.clock.wallMs()], {
      producerId,
      producerEpoch,
      baseSequence,
      transactional: true,
    })
    return new Log(this.#client, this.#topic, PARTITION).write(batch, {to, id})
  }

  commitOffset(groupId: string, offset: number): Promise<number> {
    return this.sendOffset(groupId, {topic: this.#topic, partition: 0, offset})
  }
}
