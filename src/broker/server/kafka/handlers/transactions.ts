import {groupName, OFFSETS_TOPIC} from '../../../../base/ids.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type * as addRequests from '../../../../protocol/kafka/generated/add-partitions-to-txn-request.ts'
import * as AddOffsetsToTxn from '../../../../protocol/kafka/generated/apis/add-offsets-to-txn.ts'
import * as AddPartitionsToTxn from '../../../../protocol/kafka/generated/apis/add-partitions-to-txn.ts'
import * as EndTxn from '../../../../protocol/kafka/generated/apis/end-txn.ts'
import * as InitProducerId from '../../../../protocol/kafka/generated/apis/init-producer-id.ts'
import * as WriteTxnMarkers from '../../../../protocol/kafka/generated/apis/write-txn-markers.ts'
import type * as initResponses from '../../../../protocol/kafka/generated/init-producer-id-response.ts'
import type * as markerRequests from '../../../../protocol/kafka/generated/write-txn-markers-request.ts'
import type {Backend} from '../../backend.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import {partitionOf} from '../coordinator/shards.ts'
import type {TransactionCoordinator} from '../transactions/coordinator.ts'
import {exists, type Markers} from '../transactions/markers.ts'
import type {Identity} from '../transactions/transaction.ts'

/** From this version of AddPartitionsToTxn on, one request has many transactions. Only brokers use it. */
const MANY = 4
/** From this version of EndTxn on, every transaction has its own epoch (KIP-890). */
const OWN_EPOCH = 5

/** Maps PRODUCER_FENCED to the code that older clients know. */
function forVersion(error: number, version: number, knowsFenced: number): number {
  return error === KafkaError.PRODUCER_FENCED && version < knowsFenced ? KafkaError.INVALID_PRODUCER_EPOCH : error
}

/** The APIs of transactional producers, from InitProducerId to WriteTxnMarkers. */
export function transactionApis(
  coordinator: TransactionCoordinator,
  groups: GroupCoordinator,
  markers: Markers,
): Api[] {
  const init = api(InitProducerId.server, {
    async respond(request, {backend, version}) {
      const {producerEpoch, producerId, transactionalId, transactionTimeoutMs} = request
      const refuse = (errorCode: number): initResponses.InitProducerIdResponseInit => ({
        errorCode,
        producerId: -1,
        producerEpoch: -1,
      })
      if (transactionalId === null) {
        const {error, producerId: given} = await backend.allocateProducerId()
        return error ? refuse(error) : {producerId: given, producerEpoch: 0}
      }
      if (transactionalId === '' || producerId < 0 !== producerEpoch < 0) return refuse(KafkaError.INVALID_REQUEST)
      // KIP-939, which brokers have to be configured for.
      if (request.enable2Pc || request.keepPreparedTxn) return refuse(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
      const named = producerId < 0 ? undefined : {producerId, producerEpoch}
      const begun = await coordinator.begin(transactionalId, transactionTimeoutMs, named)
      return typeof begun === 'number' ? refuse(forVersion(begun, version, 4)) : begun
    },
  })

  /** Resolves to the error of each partition, as `orders/0`. */
  async function add(
    backend: Backend,
    id: string,
    producer: Identity,
    topicPartitions: readonly string[],
    verifyOnly: boolean,
  ): Promise<Map<string, number>> {
    const known = (topicPartition: string): boolean => exists(topicPartition, backend)
    // One unknown partition fails them all.
    if (!verifyOnly && !topicPartitions.every(known))
      return new Map(
        topicPartitions.map(topicPartition => [
          topicPartition,
          known(topicPartition) ? KafkaError.OPERATION_NOT_ATTEMPTED : KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
        ]),
      )
    const error = await (verifyOnly
      ? coordinator.includes(id, producer, topicPartitions)
      : coordinator.add(id, producer, topicPartitions))
    return new Map(topicPartitions.map(topicPartition => [topicPartition, error]))
  }

  const placesOf = (topics: ReadonlyArray<{name: string; partitions: readonly number[]}>): string[] =>
    topics.flatMap(t => t.partitions.map(p => groupName(t.name, p)))

  const addPartitions = api(AddPartitionsToTxn.server, {
    async respond(request, {backend, version}) {
      const one = async (t: addRequests.AddPartitionsToTxnRequest['transactions'][number]) => {
        const errors = await add(backend, t.transactionalId, t, placesOf(t.topics), t.verifyOnly)
        return t.topics.map(({name, partitions}) => ({
          name,
          resultsByPartition: partitions.map(partitionIndex => ({
            partitionIndex,
            partitionErrorCode: forVersion(errors.get(groupName(name, partitionIndex)) ?? 0, version, 2),
          })),
        }))
      }
      if (version >= MANY)
        return {
          resultsByTransaction: await Promise.all(
            request.transactions.map(async t => ({transactionalId: t.transactionalId, topicResults: await one(t)})),
          ),
        }
      return {
        resultsByTopicV3AndBelow: await one({
          transactionalId: request.v3AndBelowTransactionalId,
          producerId: request.v3AndBelowProducerId,
          producerEpoch: request.v3AndBelowProducerEpoch,
          verifyOnly: false,
          topics: request.v3AndBelowTopics,
        }),
      }
    },
  })

  const addOffsets = api(AddOffsetsToTxn.server, {
    async respond(request, {backend, version}) {
      const {groupId, transactionalId} = request
      if (groupId === '') return {errorCode: KafkaError.INVALID_GROUP_ID}
      // Creates the offsets topic, which need not have a leader yet.
      if (!backend.metadata.topic(OFFSETS_TOPIC)) await groups.find(groupId)
      if (!backend.metadata.topic(OFFSETS_TOPIC)) return {errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE}
      const topicPartition = groupName(OFFSETS_TOPIC, partitionOf(groupId))
      return {errorCode: forVersion(await coordinator.add(transactionalId, request, [topicPartition]), version, 2)}
    },
  })

  const end = api(EndTxn.server, {
    async respond(request, {version}) {
      if (version >= OWN_EPOCH) {
        const next = await coordinator.endWithEpoch(request.transactionalId, request, request.committed)
        return typeof next === 'number' ? {errorCode: next} : next
      }
      const error = await coordinator.end(request.transactionalId, request, request.committed)
      return {errorCode: forVersion(error, version, 2)}
    },
  })

  const writeMarkers = api(WriteTxnMarkers.server, {
    async respond(request) {
      const one = async (m: markerRequests.WriteTxnMarkersRequest['markers'][number]) => {
        const {coordinatorEpoch, producerEpoch, producerId, transactionResult: committed} = m
        const marker = {producerId, producerEpoch, committed, coordinatorEpoch}
        const topics = m.topics.map(async ({name, partitionIndexes}) => ({
          name,
          partitions: await Promise.all(
            partitionIndexes.map(async partitionIndex => ({
              partitionIndex,
              errorCode: await markers.writeHere(groupName(name, partitionIndex), marker),
            })),
          ),
        }))
        return {producerId, topics: await Promise.all(topics)}
      }
      return {markers: await Promise.all(request.markers.map(one))}
    },
  })

  return [init, addPartitions, addOffsets, end, writeMarkers]
}
