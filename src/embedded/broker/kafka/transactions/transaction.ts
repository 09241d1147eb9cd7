import {KafkaError} from '../../../../formats/kafka/errors.ts'

/** The states by their names in Kafka's protocol; their places are the numbers in its log. */
export const STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const
export type TransactionState = (typeof STATES)[number]

/** The last epoch of a producer id for its owner; the one after it is left for fencing it. */
const EPOCH_LAST = 32_766

/** A producer as it names itself. */
export interface Identity {
  producerId: number
  producerEpoch: number
}

/** What is known of a transactional id: its producer, and its open transaction or the one before. */
export interface Transaction extends Identity {
  /** The producer id before this one, whose epochs were used up; -1: there was none. */
  previousProducerId: number
  /** The epoch from which its owner came to this one; -1: not known. In the log only where an end raised it. */
  lastEpoch: number
  timeoutMs: number
  state: TransactionState
  /** The partitions that take part, as `orders/0`; while a transaction ends, those of `__consumer_offsets` too. */
  places: readonly string[]
  /** When it began; -1: none is open. */
  startedMs: number
}

/** It ends: nothing is added any more, and the markers are being written. */
export function isEnding({state}: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}

/**
 * May a producer that names itself so begin anew (KIP-360)? One that names nobody always may, and fences its
 * predecessor. One that names an older epoch was itself fenced, unless it missed the answer that gave it the last one.
 */
export function mayBegin(transaction: Transaction, named: Identity | undefined): boolean {
  if (!named) return true
  const {lastEpoch, previousProducerId, producerEpoch, producerId} = transaction
  if (named.producerId !== producerId)
    return named.producerId === previousProducerId && named.producerEpoch === lastEpoch
  return named.producerEpoch === producerEpoch || named.producerEpoch === lastEpoch
}

/** It is new, or its producer id has no epoch left that may be given out. */
export function needsId(before: Transaction | undefined, named: Identity | undefined): boolean {
  if (!before) return true
  return before.producerEpoch >= EPOCH_LAST + (isRepeated(before, named) ? 1 : 0)
}

/** The producer asks again for the epoch that it was given last. */
function isRepeated(before: Transaction, named: Identity | undefined): boolean {
  return named !== undefined && (named.producerId !== before.producerId || named.producerEpoch !== before.producerEpoch)
}

/**
 * The transactional id after a producer has begun. `newId` is for one that is new, or whose epochs are used up. A
 * producer that repeats its request gets what the first one gave.
 */
export function begun(
  before: Transaction | undefined,
  named: Identity | undefined,
  newId: number | undefined,
  timeoutMs: number,
): Transaction {
  const fresh = {timeoutMs, state: 'Empty', places: [], startedMs: -1} as const
  const lastEpoch = named && before ? before.producerEpoch : -1
  if (!before || newId !== undefined) {
    const previousProducerId = before?.producerId ?? -1
    return {...fresh, producerId: newId ?? -1, producerEpoch: 0, previousProducerId, lastEpoch}
  }
  const {producerEpoch, producerId, previousProducerId} = before
  if (isRepeated(before, named)) return before
  return {...fresh, producerId, producerEpoch: producerEpoch + 1, previousProducerId, lastEpoch}
}

/** The transaction with these partitions; it begins when none is open. */
export function withPlaces(transaction: Transaction, places: readonly string[], nowMs: number): Transaction {
  const open = transaction.state === 'Ongoing'
  return {
    ...transaction,
    state: 'Ongoing',
    places: [...new Set([...(open ? transaction.places : []), ...places])].sort(),
    startedMs: open ? transaction.startedMs : nowMs,
    lastEpoch: -1,
  }
}

/**
 * `fence`: its epoch ends with it. Its producer was silent for too long, another one begins, or it takes a new epoch
 * for each transaction.
 */
export function ending(transaction: Transaction, committed: boolean, fence: boolean): Transaction {
  const state = committed ? 'PrepareCommit' : 'PrepareAbort'
  const {producerEpoch} = transaction
  return fence
    ? {...transaction, state, producerEpoch: producerEpoch + 1, lastEpoch: producerEpoch}
    : {...transaction, state}
}

export function ended(transaction: Transaction): Transaction {
  const state = transaction.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort'
  return {...transaction, state, places: [], startedMs: -1}
}

/** The transaction is decided, and its epoch has ended with it. */
export function endedItsEpoch({lastEpoch, state}: Transaction): boolean {
  return lastEpoch >= 0 && state !== 'Empty'
}

/** Who the producer was before the end of a transaction gave it this epoch. */
export function formerIdentity(now: Identity & {previousProducerId: number}): Identity {
  return now.producerEpoch === 0
    ? {producerId: now.previousProducerId, producerEpoch: EPOCH_LAST}
    : {producerId: now.producerId, producerEpoch: now.producerEpoch - 1}
}

/** Its epoch is only good for markers. */
export function isUsedUp({producerEpoch}: Identity): boolean {
  return producerEpoch > EPOCH_LAST
}

/** The same outcome under a producer id that has all its epochs left. */
export function renewed(transaction: Transaction, producerId: number): Transaction {
  return {...transaction, producerId, producerEpoch: 0, previousProducerId: transaction.producerId}
}

/**
 * What becomes of a request to end a transaction together with its epoch (KIP-890): the error, the transaction that
 * ends, or the same one when it has ended so already.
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
  // An abort needs no open transaction: the write that would open it may still be on its way.
  return committed && state !== 'Ongoing' ? KafkaError.INVALID_TXN_STATE : ending(transaction, committed, true)
}
