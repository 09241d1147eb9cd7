import {groupName, splitGroupName} from '../../../../base/ids.ts'
import {
  readTransactionLogKey,
  writeTransactionLogKey,
} from '../../../../protocol/kafka/generated/transaction-log-key.ts'
import {
  readTransactionLogValue,
  writeTransactionLogValue,
} from '../../../../protocol/kafka/generated/transaction-log-value.ts'
import {TRANSACTION_STATES} from '../../../../protocol/kafka/transaction-states.ts'
import {WireReader, WireWriter} from '../../../../protocol/kafka/wire.ts'
import type {KeyAndValue} from '../coordinator/key-and-value.ts'
import {endedItsEpoch, formerIdentity, type Transaction} from './transaction.ts'

/** Records of `__transaction_state`, in Kafka's own formats. */
const KEY = 0
/** The first version with the previous producer id. */
const VALUE = 1
/** The version of a transaction whose epoch ends with it. */
const OWN_EPOCH = 2

export function transactionRecord(id: string, transaction: Transaction, nowMs: number): KeyAndValue {
  const key = new WireWriter(64)
  key.int16(KEY)
  writeTransactionLogKey(key, {transactionalId: id}, KEY)
  const {topicPartitions, previousProducerId, producerEpoch, producerId, startedMs, state, timeoutMs} = transaction
  const w = new WireWriter(128)
  w.int16(VALUE)
  const fields = {
    producerId,
    previousProducerId,
    producerEpoch,
    transactionTimeoutMs: timeoutMs,
    transactionStatus: TRANSACTION_STATES.indexOf(state),
    transactionPartitions: byTopic(topicPartitions).map(({topic, partitions}) => ({topic, partitionIds: partitions})),
    transactionLastUpdateTimestampMs: Math.round(nowMs),
    transactionStartTimestampMs: Math.round(startedMs),
    clientTransactionVersion: endedItsEpoch(transaction) ? OWN_EPOCH : 0,
  }
  writeTransactionLogValue(w, fields, VALUE)
  return {key: key.written(), value: w.written()}
}

/** Undefined for other kinds of record. Without a transaction, it is a tombstone. */
export function readTransactionRecord(
  key: Uint8Array,
  value: Uint8Array | undefined,
): {id: string; transaction: Transaction | undefined} | undefined {
  const k = new WireReader(key)
  if (k.int16() !== KEY) return undefined
  const id = readTransactionLogKey(k, KEY).transactionalId
  if (!value) return {id, transaction: undefined}
  const r = new WireReader(value)
  const v = readTransactionLogValue(r, r.int16())
  const transaction = {
    producerId: v.producerId,
    producerEpoch: v.producerEpoch,
    previousProducerId: v.previousProducerId,
    lastEpoch: v.clientTransactionVersion === OWN_EPOCH ? formerIdentity(v).producerEpoch : -1,
    timeoutMs: v.transactionTimeoutMs,
    state: TRANSACTION_STATES[v.transactionStatus] ?? 'Dead',
    topicPartitions: (v.transactionPartitions ?? []).flatMap(t => t.partitionIds.map(p => groupName(t.topic, p))),
    startedMs: v.transactionStartTimestampMs,
  }
  return {id, transaction}
}

export function byTopic(topicPartitions: readonly string[]): Array<{topic: string; partitions: number[]}> {
  const topics = new Map<string, number[]>()
  for (const topicPartition of topicPartitions) {
    const {partition, topic} = splitGroupName(topicPartition)
    topics.set(topic, [...(topics.get(topic) ?? []), partition])
  }
  return [...topics].map(([topic, partitions]) => ({topic, partitions}))
}
