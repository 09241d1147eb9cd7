import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {TransactionState} from '../../../../protocol/kafka/transaction-states.ts'

/** The last epoch that a producer may use; the next one is reserved for fencing it. */
const EPOCH_LAST = 32_766

/** A producer's id and epoch, as it sends them. */
export interface Identity {
  producerId: number
  producerEpoch: number
}

/** The state of a transactional id: its producer, and its open or most recent transaction. */
export interface Transaction extends Identity {
  /** The producer id before this one, whose epochs were used up; -1: there was none. */
  previousProducerId: number
  /** The producer's previous epoch; -1: unknown. It is stored only if ending a transaction bumped the epoch. */
  lastEpoch: number
  timeoutMs: number
  state: TransactionState
  /** The partitions that take part, as `orders/0`; while a transaction ends, those of `__consumer_offsets` too. */
  topicPartitions: readonly string[]
  /** When it began; -1: none is open. */
  startedMs: number
}

/** The transaction is ending: nothing can be added, and the markers are being written. */
export function isEnding({state}: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}

/**
 * May a producer with this identity reinitialise (KIP-360)? One without an identity always may, and fences its
 * predecessor. One with an older epoch is itself fenced, unless it missed the response with the latest epoch.
 */
export function mayBegin(transaction: Transaction, named: Identity | undefined): boolean {
  if (!named) return true
  const {lastEpoch, previousProducerId, producerEpoch, producerId} = transaction
  if (named.producerId !== producerId)
    return named.producerId === previousProducerId && named.producerEpoch === lastEpoch
  return named.producerEpoch === producerEpoch || named.producerEpoch === lastEpoch
}

/** The transactional id is new, or its producer id has run out of epochs. */
export function needsId(before: Transaction | undefined, named: Identity | undefined): boolean {
  if (!before) return true
  return before.producerEpoch >= EPOCH_LAST + (isRepeated(before, named) ? 1 : 0)
}

/** The producer is retrying the request that gave it its latest epoch. */
function isRepeated(before: Transaction, named: Identity | undefined): boolean {
  return named !== undefined && (named.producerId !== before.producerId || named.producerEpoch !== before.producerEpoch)
}

/**
 * The state after InitProducerId. `newId` is used if the id is new or out of epochs. A retry gets the same result as
 * the first request.
 */
export function begun(
  before: Transaction | undefined,
  named: Identity | undefined,
  newId: number | undefined,
  timeoutMs: number,
): Transaction {
  const fresh = {timeoutMs, state: 'Empty', topicPartitions: [], startedMs: -1} as const
  const lastEpoch = named && before ? before.producerEpoch : -1
  if (!before || newId !== undefined) {
    const previousProducerId = before?.producerId ?? -1
    return {...fresh, producerId: newId ?? -1, producerEpoch: 0, previousProducerId, lastEpoch}
  }
  const {producerEpoch, producerId, previousProducerId} = before
  if (isRepeated(before, named)) return before
  return {...fresh, producerId, producerEpoch: producerEpoch + 1, previousProducerId, lastEpoch}
}

/** Adds these partitions, starting a transaction if none is open. */
export function withPartitions(
  transaction: Transaction,
  topicPartitions: readonly string[],
  nowMs: number,
): Transaction {
  const open = transaction.state === 'Ongoing'
  return {
    ...transaction,
    state: 'Ongoing',
    topicPartitions: [...new Set([...(open ? transaction.topicPartitions : []), ...topicPartitions])].sort(),
    startedMs: open ? transaction.startedMs : nowMs,
    lastEpoch: -1,
  }
}

/** `fence` also bumps the epoch: after a timeout, for a new producer, or with one epoch per transaction. */
export function ending(transaction: Transaction, committed: boolean, fence: boolean): Transaction {
  const state = committed ? 'PrepareCommit' : 'PrepareAbort'
  const {producerEpoch} = transaction
  return fence
    ? {...transaction, state, producerEpoch: producerEpoch + 1, lastEpoch: producerEpoch}
    : {...transaction, state}
}

export function ended(transaction: Transaction): Transaction {
  const state = transaction.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort'
  return {...transaction, state, topicPartitions: [], startedMs: -1}
}

/** The transaction is decided, and its epoch has ended with it. */
export function endedItsEpoch({lastEpoch, state}: Transaction): boolean {
  return lastEpoch >= 0 && state !== 'Empty'
}

/** The producer's identity before the end of a transaction bumped its epoch. */
export function formerIdentity(now: Identity & {previousProducerId: number}): Identity {
  return now.producerEpoch === 0
    ? {producerId: now.previousProducerId, producerEpoch: EPOCH_LAST}
    : {producerId: now.producerId, producerEpoch: now.producerEpoch - 1}
}

/** Its epoch can only be used for markers. */
export function isUsedUp({producerEpoch}: Identity): boolean {
  return producerEpoch > EPOCH_LAST
}

/** The same outcome under a fresh producer id. */
export function renewed(transaction: Transaction, producerId: number): Transaction {
  return {...transaction, producerId, producerEpoch: 0, previousProducerId: transaction.producerId}
}

/**
 * Handles an EndTxn that bumps the epoch (KIP-890). Returns the error, the ending transaction, or the same one if it
 * has already ended that way.
 */
export function endingWithEpoch(
  transaction: Transaction,
  producer: Identity,
  committed: boolean,
): Transaction | number {
  const {producerEpoch, producerId, state} = transaction
  const former = endedItsEpoch(transaction) ? formerIdentity(transaction) : undefined
  if (former?.producerId === producer.producerId && former.producerEpoch === producer.producerEpoch) {
    if (committed === (state === 'CompleteCommit')) return transaction
    return committed ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_TXN_STATE
  }
  if (producerId !== producer.producerId) return KafkaError.INVALID_PRODUCER_ID_MAPPING
  if (producerEpoch !== producer.producerEpoch || isUsedUp(producer)) return KafkaError.PRODUCER_FENCED
  // An abort needs no open transaction: the write that would open it may still be in flight.
  return committed && state !== 'Ongoing' ? KafkaError.INVALID_TXN_STATE : ending(transaction, committed, true)
}
