import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {Asker} from './client.ts'
import {committedOffset} from './groups.ts'
import {Log} from './records.ts'
import {PARTITION, TransactionFixture} from './transaction-fixture.ts'

/** The timeout of a transaction that nobody ends. */
const EXPIRES_MS = 700

/** In an empty partition: a transaction that is committed, one that is aborted, and one whose producer is fenced. */
export async function transact(asker: Asker, topic: string): Promise<void> {
  const log = new Log(asker, topic, PARTITION)
  for (const [transactionTimeoutMs, right] of [
    [0, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_001, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_000, 0],
  ]) {
    const [error] = await new TransactionFixture(asker, topic, `idler-of-${topic}`).init({transactionTimeoutMs})
    asker.same(`a timeout of ${transactionTimeoutMs} ms`, error, right)
  }
  const producer = await new TransactionFixture(asker, topic).begin()
  const {producerEpoch, producerId} = producer
  asker.same('before the first transaction', await producer.state(), ['Empty'])
  asker.same('the end of no transaction', await producer.end(true), KafkaError.INVALID_TXN_STATE)
  asker.same('a record in no transaction', await producer.write(0), KafkaError.INVALID_TXN_STATE)
  asker.same('a partition of another epoch', await producer.addPartition(producerEpoch + 1), KafkaError.PRODUCER_FENCED)
  for (const [committed, first] of [
    [true, 0],
    [false, 2],
  ] as const) {
    const sequence = committed ? 0 : 1
    asker.same('a partition of a transaction', await producer.addPartition(), 0)
    asker.same('a transaction', await producer.state(), ['Ongoing', `${topic}/${PARTITION}`])
    asker.same('a record of a transaction', await producer.write(sequence), `at ${first}`)
    asker.same('the end while it is open', await log.offsetOf(-1, {committed: true}), `at ${first}`)
    asker.same('what is committed while it is open', await log.read(first, {committed: true}), '')
    asker.same('the end of a transaction', await producer.end(committed), 0)
    asker.same('its end once more', await producer.end(committed), 0)
    asker.same('the other end', await producer.end(!committed), KafkaError.INVALID_TXN_STATE)
    asker.same('an ended transaction', await producer.state(), [committed ? 'CompleteCommit' : 'CompleteAbort'])
    asker.same('the end after it', await log.offsetOf(-1, {committed: true}), `at ${first + 2}`)
    const seen = `${committed ? '' : `aborted from ${first},`}${first},${first + 1}`
    asker.same('what is committed after it', await log.read(first, {committed: true}), seen)
  }
  const alone = await log.read(2, {committed: true, bytes: 1})
  asker.same('the aborted record by itself', alone, 'aborted from 2,2')
  const listed = await asker.ask(
    CALLS.ListTransactions,
    {producerIdFilters: [producerId]},
    await producer.coordinator(),
  )
  const ids = listed.transactionStates.map(t => t.transactionalId)
  asker.same('transactions of this producer', ids, [producer.id])

  asker.same('a partition of a transaction that stays open', await producer.addPartition(), 0)
  asker.same('a record of it', await producer.write(2), 'at 4')
  // The abort takes one epoch.
  asker.same('the successor of a producer', await producer.init(), [0, producerId, 2])
  asker.same('what it has aborted', await log.read(4, {committed: true}), 'aborted from 4,4,5')
  asker.same('a record of the former producer', await producer.write(3), KafkaError.INVALID_PRODUCER_EPOCH)
  asker.same('its commit', await producer.end(true), KafkaError.PRODUCER_FENCED)
  asker.same('its new beginning', (await producer.init({producerId, producerEpoch}))[0], KafkaError.PRODUCER_FENCED)
  for (const what of ['the next epoch of the successor', 'the same request once more'])
    asker.same(what, await producer.init({producerId, producerEpoch: 2}), [0, producerId, 3])
}

/** The offsets of a transaction count when it is committed, and not before. One that is left open times out. */
export async function commitOffsets(asker: Asker, topic: string): Promise<void> {
  const groupId = `movers-of-${topic}`
  const offset = (requireStable = false): Promise<number | string> =>
    committedOffset(asker, groupId, topic, requireStable)
  const producer = await new TransactionFixture(asker, topic).begin()
  asker.same('an offset in no transaction', await producer.commitOffset(groupId, 4), KafkaError.INVALID_TXN_STATE)
  for (const [committed, before] of [
    [true, 'at -1'],
    [false, 'at 5'],
  ] as const) {
    asker.same('a group of a transaction', await producer.addGroup(groupId), 0)
    asker.same('an offset of a transaction', await producer.commitOffset(groupId, committed ? 5 : 6), 0)
    asker.same('the offset while it is open', await offset(), before)
    asker.same('the stable offset while it is open', await offset(true), KafkaError.UNSTABLE_OFFSET_COMMIT)
    asker.same('the end of a transaction with an offset', await producer.end(committed), 0)
    asker.same('the stable offset after it', await offset(true), 'at 5')
  }
  const transactionTimeoutMs = asker.timeout(EXPIRES_MS)
  const [error, , epoch] = await producer.init({transactionTimeoutMs})
  asker.same('a producer with a short timeout', error, 0)
  producer.producerEpoch = epoch
  asker.same('a group of a transaction that is left open', await producer.addGroup(groupId), 0)
  asker.same('its offset', await producer.commitOffset(groupId, 7), 0)
  await asker.soon(
    'a transaction after its timeout',
    () => producer.state(),
    ['CompleteAbort'],
    2 * transactionTimeoutMs,
  )
  asker.same('the stable offset then', await offset(true), 'at 5')
  asker.same('a commit after the timeout', await producer.end(true), KafkaError.PRODUCER_FENCED)
}
