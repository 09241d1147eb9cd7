import {utf8} from '../../base/bytes.ts'
import type {TransactionProtocol} from '../../checks/late-request.ts'
import {type KafkaConnection, NoResponse} from '../../protocol/client/connection.ts'
import {findCoordinator} from '../../protocol/client/coordinator.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {INIT_PRODUCER_ID, nameOf, PRODUCE} from '../../protocol/client/producer.ts'
import {ADD_PARTITIONS, END_TRANSACTION, type ProducerIdentity} from '../../protocol/client/transaction-session.ts'
import {API_VERSIONS, CLIENT_SOFTWARE} from '../../protocol/client/versions.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {encodeBatch} from '../../protocol/kafka/record-batch.ts'

/** A producer opts in to KIP-890's protocol by using these versions. */
const CALLS = {
  old: {produce: PRODUCE, end: END_TRANSACTION},
  'KIP-890': {produce: {...PRODUCE, version: 12}, end: {...END_TRANSACTION, version: 5}},
}
const FEATURES = {...API_VERSIONS, version: 3}
const TRANSACTION_TIMEOUT_MS = 60_000
const RETRY_MS = 50

/** Errors that say nothing about the request itself. */
export const RETRIABLE: ReadonlySet<number> = new Set([
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.LEADER_NOT_AVAILABLE,
  KafkaError.NOT_LEADER_OR_FOLLOWER,
  KafkaError.REQUEST_TIMED_OUT,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.NOT_COORDINATOR,
  KafkaError.NOT_ENOUGH_REPLICAS,
  KafkaError.CONCURRENT_TRANSACTIONS,
])

/** Sends one fixed request over the connections of that client. It can be sent any number of times. */
export type Request = (client: KafkaCluster) => Promise<{errorCode: number} & Partial<ProducerIdentity>>

/** Why a client would not use KIP-890's protocol with this broker; undefined if it would. */
export async function whyNoKip890(broker: KafkaConnection, withinMs: number): Promise<string | undefined> {
  const versions = await broker.versions(withinMs)
  const {produce, end} = CALLS['KIP-890']
  for (const [name, {key, version}] of Object.entries({EndTxn: end, Produce: produce, ApiVersions: FEATURES}))
    if ((versions.get(key)?.[1] ?? -1) < version) return `the broker does not support ${name} v${version}`
  const {finalizedFeatures} = await broker.ask(FEATURES, CLIENT_SOFTWARE, withinMs)
  const level = finalizedFeatures.find(({name}) => name === 'transaction.version')?.maxVersionLevel ?? 0
  return level >= 2 ? undefined : `the broker's transaction.version is ${level}, not 2`
}

export interface ScriptedProducerOptions {
  client: KafkaCluster
  protocol: TransactionProtocol
  transactionalId: string
  topic: string
  /** The limit for one request with its retries. */
  withinMs: number
}

/** A transactional producer for either protocol, whose caller decides when each request is sent. */
export class ScriptedProducer {
  readonly #o: ScriptedProducerOptions
  #identity: ProducerIdentity = {producerId: -1, producerEpoch: -1}
  /** By partition, in the current epoch. */
  readonly #sequences = new Map<number, number>()

  constructor(options: ScriptedProducerOptions) {
    this.#o = options
  }

  /** Retries until the result is definite, and adopts the epoch of the response. Rejects with `NoResponse`. */
  async send(request: Request): Promise<number> {
    const {client, withinMs} = this.#o
    const untilMs = client.clock.monotonicMs() + withinMs
    for (; ; await client.pause(RETRY_MS)) {
      const {errorCode, producerId = -1, producerEpoch = -1} = await request(client)
      if (errorCode === 0 && producerId >= 0) {
        this.#identity = {producerId, producerEpoch}
        this.#sequences.clear()
      }
      if (!RETRIABLE.has(errorCode)) return errorCode
      if (client.clock.monotonicMs() > untilMs) throw new NoResponse(`${nameOf(errorCode)} for ${withinMs} ms`)
    }
  }

  /** InitProducerId, which also aborts any transaction that the coordinator knows to be open. */
  init(): Request {
    const {transactionalId, withinMs} = this.#o
    const request = {transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS}
    return this.#toCoordinator(to => to.ask(INIT_PRODUCER_ID, request, withinMs))
  }

  /** With KIP-890, the first write adds the partition, so this sends nothing. */
  addPartition(partition: number): Request {
    const {protocol, topic, transactionalId, withinMs} = this.#o
    if (protocol === 'KIP-890') return async () => ({errorCode: 0})
    const request = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: [{name: topic, partitions: [partition]}],
    }
    return this.#toCoordinator(async to => {
      const [result] = (await to.ask(ADD_PARTITIONS, request, withinMs)).resultsByTopicV3AndBelow
      return {errorCode: result?.resultsByPartition[0]?.partitionErrorCode ?? -1}
    })
  }

  produce(partition: number, value: string): Request {
    const {protocol, topic, transactionalId, withinMs} = this.#o
    const baseSequence = this.#sequences.get(partition) ?? 0
    this.#sequences.set(partition, baseSequence + 1)
    const record = {value: utf8(value), timestamp: this.#o.client.clock.wallMs()}
    const records = encodeBatch({records: [record], ...this.#identity, baseSequence, transactional: true})
    const topicData = [{name: topic, partitionData: [{index: partition, records}]}]
    const request = {transactionalId, acks: -1, timeoutMs: withinMs, topicData}
    return async client => {
      client.forget(topic, partition)
      const leader = await client.leader(topic, partition, withinMs)
      if (!leader) return {errorCode: KafkaError.LEADER_NOT_AVAILABLE}
      const {responses} = await leader.ask(CALLS[protocol].produce, request, withinMs)
      return {errorCode: responses[0]?.partitionResponses[0]?.errorCode ?? -1}
    }
  }

  end(committed: boolean): Request {
    const {protocol, transactionalId, withinMs} = this.#o
    const request = {transactionalId, ...this.#identity, committed}
    return this.#toCoordinator(to => to.ask(CALLS[protocol].end, request, withinMs))
  }

  #toCoordinator(ask: (to: KafkaConnection) => ReturnType<Request>): Request {
    return async client => {
      const found = await findCoordinator(client, 'transactions', this.#o.transactionalId, this.#o.withinMs)
      return found ? ask(found.connection) : {errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE}
    }
  }
}
