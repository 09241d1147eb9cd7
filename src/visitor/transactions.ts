import {KafkaError} from '../../formats/kafka/errors.ts'
import type {Asker} from './asker.ts'
import {CALLS} from './calls.ts'
import {coordinatorOf} from './groups.ts'
import {batchOf, Log} from './records.ts'

const ID = 'visitor'
/** Several commits, one after the other. */
const ENDED_MS = 1_000

/** In an empty partition: a transaction that is committed, one that is aborted, and one whose producer is fenced. */
export async function transact(asker: Asker, topic: string): Promise<void> {
  const coordinator = await coordinatorOf(asker, 'transactions', ID)
  const log = new Log(asker, topic, 1)
  const now = asker.kafka.clock.wallMs()
  const begin = {transactionalId: ID, transactionTimeoutMs: 5_000}
  for (const [transactionTimeoutMs, right] of [
    [0, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_001, KafkaError.INVALID_TRANSACTION_TIMEOUT],
    [900_000, 0],
  ]) {
    const other = {transactionalId: `${ID}-2`, transactionTimeoutMs}
    const {errorCode} = await asker.ask(
      CALLS.InitProducerId,
      other,
      await coordinatorOf(asker, 'transactions', `${ID}-2`),
      ENDED_MS,
    )
    asker.same(`a timeout of ${transactionTimeoutMs} ms`, errorCode, right)
  }
  const begun = await asker.ask(CALLS.InitProducerId, begin, coordinator, ENDED_MS)
  asker.same('a transactional producer', [begun.errorCode, begun.producerEpoch], [0, 0])
  const {producerEpoch, producerId} = begun
  const state = async (): Promise<unknown> => {
    const {transactionStates} = await asker.ask(CALLS.DescribeTransactions, {transactionalIds: [ID]}, coordinator)
    const [{topics, transactionState}] = transactionStates
    return [transactionState, ...topics.map(t => `${t.topic}/${t.partitions}`)]
  }
  const write = (baseSequence: number): Promise<number | string> =>
    log.write(batchOf([now], {producerId, producerEpoch, baseSequence, transactional: true}), {id: ID})
  const add = async (epoch = producerEpoch): Promise<number> => {
    const request = {
      v3AndBelowTransactionalId: ID,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: epoch,
      v3AndBelowTopics: [{name: topic, partitions: [1]}],
    }
    const answer = await asker.ask(CALLS.AddPartitionsToTxn, request, coordinator)
    return answer.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode
  }
  const end = async (committed: boolean): Promise<number> => {
    const request = {transactionalId: ID, producerId, producerEpoch, committed}
    return (await asker.ask(CALLS.EndTxn, request, coordinator, ENDED_MS)).errorCode
  }
  asker.same('before the first transaction', await state(), ['Empty'])
  asker.same('the end of no transaction', await end(true), KafkaError.INVALID_TXN_STATE)
  asker.same('a record in no transaction', await write(0), KafkaError.INVALID_TXN_STATE)
  asker.same('a partition of another epoch', await add(producerEpoch + 1), KafkaError.PRODUCER_FENCED)
  for (const [committed, first] of [
    [true, 0],
    [false, 2],
  ] as const) {
    const sequence = committed ? 0 : 1
    asker.same('a partition of a transaction', await add(), 0)
    asker.same('a transaction', await state(), ['Ongoing', `${topic}/1`])
    asker.same('a record of a transaction', await write(sequence), `at ${first}`)
    asker.same('the end while it is open', await log.offsetOf(-1, {committed: true}), `at ${first}`)
    asker.same('what is committed while it is open', await log.read(first, {committed: true}), '')
    asker.same('the end of a transaction', await end(committed), 0)
    asker.same('its end once more', await end(committed), 0)
    asker.same('the other end', await end(!committed), KafkaError.INVALID_TXN_STATE)
    asker.same('an ended transaction', await state(), [committed ? 'CompleteCommit' : 'CompleteAbort'])
    asker.same('the end after it', await log.offsetOf(-1, {committed: true}), `at ${first + 2}`)
    const seen = `${committed ? '' : `aborted from ${first},`}${first},${first + 1}`
    asker.same('what is committed after it', await log.read(first, {committed: true}), seen)
  }
  const listed = await asker.ask(CALLS.ListTransactions, {producerIdFilters: [producerId]}, coordinator)
  const ids = listed.transactionStates.map(t => t.transactionalId)
  asker.same('transactions of this producer', ids, [ID])

  asker.same('a partition of a transaction that stays open', await add(), 0)
  asker.same('a record of it', await write(2), 'at 4')
  const init = async (named: object = {}): Promise<number[]> => {
    const answer = await asker.ask(CALLS.InitProducerId, {...begin, ...named}, coordinator, ENDED_MS)
    return [answer.errorCode, answer.producerId, answer.producerEpoch]
  }
  // The abort takes one epoch.
  asker.same('the successor of a producer', await init(), [0, producerId, 2])
  asker.same('what it has aborted', await log.read(4, {committed: true}), 'aborted from 4,4,5')
  asker.same('a record of the former producer', await write(3), KafkaError.INVALID_PRODUCER_EPOCH)
  asker.same('its commit', await end(true), KafkaError.PRODUCER_FENCED)
  asker.same('its new beginning', (await init({producerId, producerEpoch}))[0], KafkaError.PRODUCER_FENCED)
  for (const what of ['the next epoch of the successor', 'the same request once more'])
    asker.same(what, await init({producerId, producerEpoch: 2}), [0, producerId, 3])
}
