// A message id is the producer id, epoch and sequence number of an idempotent producer.
import {utf8} from '../../base/bytes.ts'
import {INIT_PRODUCER_ID, isDefiniteFailure, nameOf, PRODUCE} from '../../protocol/client/producer.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {encodeBatch} from '../../protocol/kafka/record-batch.ts'
import type {KafkaApis} from '../calls/built-in-workload.ts'
import {KafkaWorkloadClient} from '../clients/kafka-workload-client.ts'
import type {RetriesClient} from './client.ts'

const REQUEST_MS = 900

export const KAFKA_APIS: KafkaApis = {Produce: [3, 9], Fetch: [4, 11], InitProducerId: [0, 4]}

export class KafkaRetriesClient extends KafkaWorkloadClient implements RetriesClient {
  create: RetriesClient['create'] = ({topic, replicas}, {signal}) =>
    this.logClient.create(topic, {partitions: 1, replicas, signal})

  read: RetriesClient['read'] = ({topic, from}, options) => this.logClient.read({topic, partition: 0}, from, options)

  openSession: RetriesClient['openSession'] = async () => {
    const request = {transactionalId: null, transactionTimeoutMs: 60_000}
    const {errorCode, producerId, producerEpoch} = await this.cluster.any().ask(INIT_PRODUCER_ID, request, REQUEST_MS)
    return errorCode === 0 ? `${producerId}-${producerEpoch}` : {rejected: nameOf(errorCode)}
  }

  publish: RetriesClient['publish'] = async ({topic, session, sequence: baseSequence, value}) => {
    const leader = await this.cluster.leader(topic, 0, REQUEST_MS)
    if (!leader) throw new Error('no leader is known')
    const [producerId, producerEpoch] = session.split('-').map(Number)
    const record = {timestamp: Date.now(), value: utf8(value)}
    const records = encodeBatch({records: [record], producerId, producerEpoch, baseSequence})
    const request = {acks: -1, timeoutMs: REQUEST_MS, topicData: [{name: topic, partitionData: [{index: 0, records}]}]}
    const {errorCode, baseOffset} = (await leader.ask(PRODUCE, request, REQUEST_MS)).responses[0].partitionResponses[0]
    if (errorCode === 0) return {offset: baseOffset}
    if (errorCode === KafkaError.DUPLICATE_SEQUENCE_NUMBER) return {}
    if (isDefiniteFailure(errorCode)) return {rejected: nameOf(errorCode)}
    throw new Error(nameOf(errorCode))
  }
}
