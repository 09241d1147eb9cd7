import {Kafka, logLevel, Partitioners} from 'kafkajs'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import type {Access} from '../../base/io/node/client-ports.ts'
import {UnreadableBatch} from './codecs.ts'
import {patchKafkajs} from './kafkajs-patches.ts'
import {securedKafkajs} from './secured.ts'

patchKafkajs()

/** A kafkajs client for group consumers, with logging off. */
export function kafkaClient(bootstrap: readonly string[], access: Access): Kafka {
  return new Kafka({
    clientId: 'chronik',
    brokers: [...bootstrap],
    ...securedKafkajs(access),
    logLevel: logLevel.NOTHING,
    connectionTimeout: 2_000,
    requestTimeout: 2_000,
    // Few retries before trying another node, because a partitioned node knows no coordinator.
    retry: {initialRetryTime: 50, maxRetryTime: 200, retries: 3},
  })
}

/** Converts the broker's error to a user-facing one. */
export function toChronikError(error: unknown): ChronikError {
  if (error instanceof ChronikError) return error
  const aggregate = (error as {errors?: unknown[]} | undefined)?.errors
  const first = aggregate?.[0] ?? error
  if (first instanceof UnreadableBatch)
    return new ChronikError('CHRONIK_UNREADABLE', EXIT.labState, `${first.message}.`)
  const type = (first as {type?: string} | undefined)?.type
  if (type !== undefined)
    return new ChronikError('CHRONIK_KAFKA', EXIT.labState, `The broker refuses: ${type} (${messageOf(first)})`)
  return new ChronikError('CHRONIK_KAFKA', EXIT.labState, `The brokers cannot be reached: ${messageOf(first)}`, {
    next: 'chronik status',
  })
}

/** The partition that Kafka's default partitioner chooses for this key. */
export function partitionOfKey(key: string | Buffer, partitions: readonly number[]): number {
  const partitionMetadata = partitions.map(partitionId => ({
    partitionId,
    partitionErrorCode: 0,
    leader: 0,
    replicas: [],
    isr: [],
  }))
  return Partitioners.DefaultPartitioner()({topic: '', partitionMetadata, message: {key, value: null}})
}
