import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {CheckingClient} from './client.ts'
import {committedOffset} from './groups.ts'
import {Log} from './records.ts'
import {PARTITION, TransactionFixture} from './transaction-fixture.ts'

/** The timeout of an abandoned transaction. */
const EXPIRES_MS = 700

/** In an empty partition: a transaction that is committed, one that is aborted, and one whose producer is fenced. */
export async function transact(client: CheckingClient, topic: string): Promise<void> {
  const log = new Log(client, topic, PARTITION)
  for (const [transactionTimeoutMs, expected] of [
    [0, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_001, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_000, 0],
  ]) {
    const [error] = await new TransactionFixture(client, topic, `idler-of-${topic}`).init({transactionTimeoutMs})
    client.expectEqual(`a timeout of ${transactionTimeoutMs} ms`, error, expected)
  }
  const producer = await new TransactionFixture(client, topic).begin()
  const {producerEpoch, producerId} = producer
  client.expectEqual('before the first transaction', await producer.state(), ['Empty'])
  client.expectEqual('the end of no transaction', await producer.end(true), KafkaError.INVALID_TXN_STATE)
  client.expectEqual('a record in no transaction', await producer.write(0), KafkaError.INVALID_TXN_STATE)
  client.expectEqual(
    'a partition of another epoch',
    await producer.addPartition(producerEpoch + 1),
    KafkaError.PRODUCER_FENCED,
  )
  for (const [committed, first] of [
    [true, 0],
    [false, 2],
  ] as const) {
    const sequence = committed ? 0 : 1
    client.expectEqual('a partition of a transaction', await producer.addPartition(), 0)
    client.expectEqual('a transaction', await producer.state(), ['Ongoing', `${topic}/${PARTITION}`])
    client.expectEqual('a record of a transaction', await producer.write(sequence), `at ${first}`)
    client.expectEqual('the end while it is open', await log.offsetOf(-1, {committed: true}), `at ${first}`)
    client.expectEqual('what is committed while it is open', await log.read(first, {committed: true}), '')
    client.expectEqual('the end of a transaction', await producer.end(committed), 0)
    client.expectEqual('its end once more', await producer.end(committed), 0)
    client.expectEqual('the other end', await producer.end(!committed), KafkaError.INVALID_TXN_STATE)
    client.expectEqual('an ended transaction', await producer.state(), [committed ? 'CompleteCommit' : 'CompleteAbort'])
    client.expectEqual('the end after it', await log.offsetOf(-1, {committed: true}), `at ${first + 2}`)
    const seen = `${committed ? '' : `aborted from ${first},`}${first},${first + 1}`
    client.expectEqual('what is committed after it', await log.read(first, {committed: true}), seen)
  }
  const alone = await log.read(2, {committed: true, bytes: 1})
  client.expectEqual('the aborted record by itself', alone, 'aborted from 2,2')
  const listed = await client.ask(
    CALLS.ListTransactions,
    {producerIdFilters: [producerId]},
    await producer.coordinator(),
  )
  const ids = listed.transactionStates.map(t => t.transactionalId)
  client.expectEqual('transactions of this producer', ids, [producer.id])

  client.expectEqual('a partition of a transaction that stays open', await producer.addPartition(), 0)
  client.expectEqual('a record of it', await producer.write(2), 'at 4')
  // The abort consumes one epoch.
  client.expectEqual('the successor of a producer', await producer.init(), [0, producerId, 2])
  client.expectEqual('what it has aborted', await log.read(4, {committed: true}), 'aborted from 4,4,5')
  client.expectEqual('a record of the former producer', await producer.write(3), KafkaError.INVALID_PRODUCER_EPOCH)
  client.expectEqual('its commit', await producer.end(true), KafkaError.PRODUCER_FENCED)
  client.expectEqual(
    'its new beginning',
    (await producer.init({producerId, producerEpoch}))[0],
    KafkaError.PRODUCER_FENCED,
  )
  for (const what of ['the next epoch of the successor', 'the same request once more'])
    client.expectEqual(what, await producer.init({producerId, producerEpoch: 2}), [0, producerId, 3])
}

/** A transaction's offsets become visible only when it commits. An abandoned transaction times out. */
export async function commitOffsets(client: CheckingClient, topic: string): Promise<void> {
  const groupId = `movers-of-${topic}`
  const offset = (requireStable = false): Promise<number | string> =>
    committedOffset(client, groupId, topic, requireStable)
  const producer = await new TransactionFixture(client, topic).begin()
  client.expectEqual(
    'an offset in no transaction',
    await producer.commitOffset(groupId, 4),
    KafkaError.INVALID_TXN_STATE,
  )
  for (const [committed, before] of [
    [true, 'at -1'],
    [false, 'at 5'],
  ] as const) {
    client.expectEqual('a group of a transaction', await producer.addGroup(groupId), 0)
    client.expectEqual('an offset of a transaction', await producer.commitOffset(groupId, committed ? 5 : 6), 0)
    client.expectEqual('the offset while it is open', await offset(), before)
    client.expectEqual('the stable offset while it is open', await offset(true), KafkaError.UNSTABLE_OFFSET_COMMIT)
    client.expectEqual('the end of a transaction with an offset', await producer.end(committed), 0)
    client.expectEqual('the stable offset after it', await offset(true), 'at 5')
  }
  const transactionTimeoutMs = client.timeout(EXPIRES_MS)
  const [error, , epoch] = await producer.init({transactionTimeoutMs})
  client.expectEqual('a producer with a short timeout', error, 0)
  producer.producerEpoch = epoch
  client.expectEqual('a group of a transaction that is left open', await producer.addGroup(groupId), 0)
  client.expectEqual('its offset', await producer.commitOffset(groupId, 7), 0)
  await client.expectEventually(
    'a transaction after its timeout',
    () => producer.state(),
    ['CompleteAbort'],
    2 * transactionTimeoutMs,
  )
  client.expectEqual('the stable offset then', await offset(true), 'at 5')
  client.expectEqual('a commit after the timeout', await producer.end(true), KafkaError.PRODUCER_FENCED)
}
