import {OFFSETS_TOPIC, splitGroupName, TRANSACTIONS_TOPIC} from '../../../../base/ids.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as WriteTxnMarkers from '../../../../protocol/kafka/generated/apis/write-txn-markers.ts'
import type {WriteTxnMarkersRequestInit} from '../../../../protocol/kafka/generated/write-txn-markers-request.ts'
import {encodeMarker, type TransactionMarker} from '../../../../protocol/kafka/transaction-marker.ts'
import type {Backend, BrokerView} from '../../backend.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import {callBroker} from '../forwarding.ts'
import {byTopic} from './records.ts'

const WRITE_MARKERS = {...WriteTxnMarkers.client, version: 1}
const RESPONSE_TIMEOUT_MS = 5_000

/** Is there such a partition, as far as this node knows? */
export function exists(topicPartition: string, {metadata}: Backend): boolean {
  const {partition, topic} = splitGroupName(topicPartition)
  return metadata.topic(topic)?.partitions[partition] !== undefined
}

/** Writes the markers that end a transaction into the logs of its partitions. */
export class Markers {
  readonly #backend: Backend
  readonly #groups: GroupCoordinator

  constructor(backend: Backend, groups: GroupCoordinator) {
    this.#backend = backend
    this.#groups = groups
  }

  /** Writes a marker to a partition that this node leads. Resolves to the error, or to 0 when it is committed. */
  async writeHere(topicPartition: string, marker: TransactionMarker): Promise<number> {
    const {partition, topic} = splitGroupName(topicPartition)
    if (marker.producerId < 0 || marker.producerEpoch < 0 || marker.coordinatorEpoch < -1)
      return KafkaError.INVALID_REQUEST
    // Coordinators do not write there in transactions.
    if (topic === TRANSACTIONS_TOPIC) return KafkaError.INVALID_TOPIC
    const log = this.#backend.partition(topic, partition)
    if (!log) {
      const known = exists(topicPartition, this.#backend)
      return known ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.UNKNOWN_TOPIC_OR_PARTITION
    }
    const batch = encodeMarker(marker, Math.round(this.#backend.io.clock.wallMs()))
    if (topic === OFFSETS_TOPIC) return this.#groups.appendInTransaction(partition, batch)
    const done = await log.append(batch, -1, {internal: true})
    return 'error' in done ? done.error : 0
  }

  /**
   * Writes a marker to each partition through its leader. Returns those not known to have one. `unsure`: a leader did
   * not respond, and may still write the marker at any time.
   */
  async write(
    topicPartitions: readonly string[],
    marker: TransactionMarker,
  ): Promise<{left: string[]; unsure: boolean}> {
    const {metadata} = this.#backend
    const byLeader = new Map<number, string[]>()
    for (const topicPartition of topicPartitions) {
      const {partition, topic} = splitGroupName(topicPartition)
      const leader = metadata.topic(topic)?.partitions[partition]?.leader ?? 0
      byLeader.set(leader, [...(byLeader.get(leader) ?? []), topicPartition])
    }
    const left: string[] = []
    let unsure = false
    const keep = async (topicPartition: string, error: number): Promise<void> => {
      if (!(await this.#isOver(topicPartition, error))) left.push(topicPartition)
      // The leader has seen a newer coordinator epoch, perhaps from an earlier attempt that got no response.
      if (error === KafkaError.TRANSACTION_COORDINATOR_FENCED) unsure = true
    }
    const writes = [...byLeader].map(async ([leader, own]) => {
      if (leader === this.#backend.node) {
        await Promise.all(
          own.map(async topicPartition => keep(topicPartition, await this.writeHere(topicPartition, marker))),
        )
        return
      }
      const broker = metadata.brokers().find(b => b.node === leader)
      const errors = broker && (await this.#ask(broker, own, marker))
      if (broker && !errors) unsure = true
      const missing = broker ? KafkaError.REQUEST_TIMED_OUT : KafkaError.LEADER_NOT_AVAILABLE
      await Promise.all(own.map(topicPartition => keep(topicPartition, errors?.get(topicPartition) ?? missing)))
    })
    await Promise.all(writes)
    return {left, unsure}
  }

  /** Is nothing left to write there? */
  async #isOver(topicPartition: string, error: number): Promise<boolean> {
    // The partition has seen a newer producer epoch, so this transaction has already ended there.
    if (error === 0 || error === KafkaError.INVALID_PRODUCER_EPOCH) return true
    const known = (): boolean => exists(topicPartition, this.#backend)
    // The topic was deleted, unless this node has not heard of it yet.
    return !known() && (await this.#backend.metadata.caughtUp()) && !known()
  }

  async #ask(
    broker: BrokerView,
    topicPartitions: readonly string[],
    marker: TransactionMarker,
  ): Promise<Map<string, number> | undefined> {
    const {committed: transactionResult, coordinatorEpoch, producerEpoch, producerId} = marker
    const topics = byTopic(topicPartitions).map(({partitions, topic}) => ({name: topic, partitionIndexes: partitions}))
    const request: WriteTxnMarkersRequestInit = {
      markers: [{producerId, producerEpoch, transactionResult, topics, coordinatorEpoch}],
    }
    const respond = await callBroker(this.#backend, broker, WRITE_MARKERS, request, RESPONSE_TIMEOUT_MS)
    return (
      respond &&
      new Map(
        respond.markers.flatMap(m =>
          m.topics.flatMap(t => t.partitions.map(p => [`${t.name}/${p.partitionIndex}`, p.errorCode] as const)),
        ),
      )
    )
  }
}
