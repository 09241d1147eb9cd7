import {utf8} from '../../base/bytes.ts'
import type {LogAddress} from '../../base/contracts/log-client.ts'
import type {Offset} from '../../base/ids.ts'
import {endOf, type Fetched, fetchFrom} from '../../protocol/client/consumer.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {Producer, type ProducerOptions, type Sent} from '../../protocol/client/producer.ts'
import {type CheckedClient, TOPIC_MISSING} from '../clients/checked-client.ts'

/** An isolated or paused leader does not respond. After this time the client looks for the new one. */
const REQUEST_MS = 500
/** A write that cannot be retried gets longer. */
const ONLY_REQUEST_MS = 1_500
/** For how long an idempotent write is retried. */
const DELIVERY_MS = 20_000

/**
 * `logStart`: the requested records were deleted. `isAbsent`: the broker responded that the log does not reach the
 * requested offset.
 */
export type PartitionRead = Fetched | {logStart: Offset} | {error: string; isAbsent: boolean}

/** Writes batches to one partition, or reads it. */
export interface PartitionClient {
  readonly batchMax: number
  /** It sends a batch again if the response is missing. */
  readonly isIdempotent?: boolean
  append(values: readonly string[]): Promise<Sent>
  read(from: Offset, waitMs: number): Promise<PartitionRead>
  close(): unknown
}

export function overKafka(
  cluster: KafkaCluster,
  {partition, topic}: LogAddress,
  how: Pick<ProducerOptions, 'acks' | 'idempotent'>,
): PartitionClient {
  const options = {...how, requestMs: how.idempotent ? REQUEST_MS : ONLY_REQUEST_MS, deliveryMs: DELIVERY_MS}
  let producer = new Producer(cluster, options)
  return {
    batchMax: 500,
    isIdempotent: how.idempotent,
    append(values) {
      if (producer.spent) producer = new Producer(cluster, options)
      const records = values.map(value => ({value: utf8(value)}))
      return producer.sendAll(topic, partition, records)
    },
    async read(from, waitMs) {
      const fetched = await fetchFrom(cluster, topic, partition, from, {withinMs: REQUEST_MS, waitMs})
      if (!('error' in fetched)) return fetched
      if (fetched.error !== 'OFFSET_OUT_OF_RANGE') return {...fetched, isAbsent: false}
      const start = await endOf(cluster, 'earliest', {topic, partition, withinMs: REQUEST_MS})
      return 'offset' in start && start.offset > from ? {logStart: start.offset} : {...fetched, isAbsent: true}
    },
    close: () => cluster.close(),
  }
}

export function overLogClient(client: CheckedClient, log: LogAddress): PartitionClient {
  return {
    batchMax: 1,
    append: ([value]) => client.append(log, value),
    async read(from) {
      const fetched = await client.read(log, from)
      return 'error' in fetched ? {...fetched, isAbsent: fetched.error === TOPIC_MISSING} : fetched
    },
    close: () => client.close(),
  }
}
