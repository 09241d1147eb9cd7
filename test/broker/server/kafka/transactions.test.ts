import {beforeEach, describe, expect, it} from 'vitest'
import {partitionOf} from '../../../../src/broker/server/kafka/coordinator/shards.ts'
import {transactionRecord} from '../../../../src/broker/server/kafka/transactions/records.ts'
import {begun} from '../../../../src/broker/server/kafka/transactions/transaction.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {encodeBatch, iterateRecords, readBatchHeader} from '../../../../src/protocol/kafka/record-batch.ts'
import {readMarker} from '../../../../src/protocol/kafka/transaction-marker.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import type {RequestOf} from '../../../helpers/kafka-apis.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const STATE = '__transaction_state'
const OFFSETS = '__consumer_offsets'
const TIMEOUT_MS = 60_000

interface Producer {
  producerId: number
  producerEpoch: number
}

describe('transactions', () => {
  let backend: FakeBackend
  let client: KafkaClient
  let produceVersion: number

  beforeEach(async () => {
    produceVersion = 9
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    for (const topic of [STATE, OFFSETS]) backend.topic(topic, 3)
    backend.topic('orders', 2)
    await client.settled()
  })

  const begin = (named: Partial<Producer> = {}, transactionalId = 't') =>
    client.ask('InitProducerId', {transactionalId, transactionTimeoutMs: TIMEOUT_MS, ...named})

  async function add(producer: Producer, partitions = [0], version = 3): Promise<number[]> {
    const {producerEpoch: v3AndBelowProducerEpoch, producerId: v3AndBelowProducerId} = producer
    const v3AndBelowTopics = [{name: 'orders', partitions}]
    const request = {v3AndBelowTransactionalId: 't', v3AndBelowProducerId, v3AndBelowProducerEpoch, v3AndBelowTopics}
    const response = await client.ask('AddPartitionsToTxn', request, version)
    return response.resultsByTopicV3AndBelow.flatMap(t => t.resultsByPartition.map(p => p.partitionErrorCode))
  }

  async function write({producerEpoch, producerId}: Producer, value: string, index = 0, sequence = 0): Promise<number> {
    const records = encodeBatch({
      records: [{value: new TextEncoder().encode(value), timestamp: 1}],
      producerId,
      producerEpoch,
      baseSequence: sequence,
      transactional: true,
    })
    const topicData = [{name: 'orders', partitionData: [{index, records}]}]
    const response = await client.ask(
      'Produce',
      {transactionalId: 't', acks: -1, timeoutMs: 9_000, topicData},
      produceVersion,
    )
    return response.responses[0].partitionResponses[0].errorCode
  }

  /** Also waits for the markers. */
  async function endTxn(producer: Producer, committed: boolean, version: number) {
    const response = await client.ask('EndTxn', {transactionalId: 't', committed, ...producer}, version)
    await client.settled()
    return response
  }
  const end = async (producer: Producer, committed = true, version = 4) =>
    (await endTxn(producer, committed, version)).errorCode

  /** What a consumer sees: the values below the last stable offset, without those of aborted transactions. */
  async function committed(index = 0): Promise<string[]> {
    const partitions = [{partition: index, partitionMaxBytes: 1 << 20}]
    const request = {maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, isolationLevel: 1}
    const response = await client.ask('Fetch', {...request, topics: [{topic: 'orders', partitions}]}, 11)
    const [{abortedTransactions, records}] = response.responses[0].partitions
    const aborted = [...(abortedTransactions ?? [])]
    const values: string[] = []
    const bytes = records as Uint8Array
    for (let at = 0; at < bytes.length; at += readBatchHeader(bytes, at).bytes) {
      const batch = bytes.subarray(at, at + readBatchHeader(bytes, at).bytes)
      const {baseOffset, control, producerId} = readBatchHeader(batch)
      const of = aborted.findIndex(a => a.producerId === producerId && a.firstOffset <= baseOffset)
      if (control && of >= 0) aborted.splice(of, 1)
      else if (!control && of < 0)
        for (const record of iterateRecords(batch)) values.push(new TextDecoder().decode(record.value))
    }
    return values
  }

  /** Another life of this node's coordinators: everything is read again from the logs. */
  async function restart(epoch: number): Promise<void> {
    for (const topic of [STATE, OFFSETS])
      for (const partition of [0, 1, 2]) {
        backend.leads(topic, partition, false)
        backend.leads(topic, partition, true, epoch)
      }
    await client.settled()
  }

  it('a committed transaction is seen as a whole, an aborted one never', async () => {
    const producer = await begin()
    expect(producer).toMatchObject({errorCode: 0, producerId: 1_000, producerEpoch: 0})
    expect(await add(producer, [0, 1])).toEqual([0, 0])
    expect([await write(producer, 'a'), await write(producer, 'b', 1)]).toEqual([0, 0])
    expect([await committed(0), await committed(1)]).toEqual([[], []])
    expect(await end(producer)).toBe(0)
    expect([await committed(0), await committed(1)]).toEqual([['a'], ['b']])
    await add(producer)
    expect(await write(producer, 'c', 0, 1)).toBe(0)
    expect(await end(producer, false)).toBe(0)
    await add(producer)
    await write(producer, 'd', 0, 2)
    expect(await committed()).toEqual(['a'])
    await end(producer)
    expect(await committed()).toEqual(['a', 'd'])
  })

  it('ListOffsets: what is read committed ends where the oldest transaction is open', async () => {
    const producer = await begin()
    await add(producer)
    await write(producer, 'a')
    const offset = async (isolationLevel: number, timestamp = -1) => {
      const topics = [{name: 'orders', partitions: [{partitionIndex: 0, timestamp}]}]
      return (await client.ask('ListOffsets', {isolationLevel, topics})).topics[0].partitions[0].offset
    }
    expect([await offset(0), await offset(1), await offset(0, 1), await offset(1, 1)]).toEqual([1, 0, 0, -1])
    await end(producer)
    expect([await offset(0), await offset(1), await offset(1, 1)]).toEqual([2, 2, 0])
  })

  it('a new producer of the same id fences the one before, and its open transaction is aborted', async () => {
    const old = await begin()
    await add(old)
    await write(old, 'a')
    const young = await begin()
    expect(young).toMatchObject({errorCode: 0, producerId: old.producerId})
    expect(young.producerEpoch).toBeGreaterThan(old.producerEpoch)
    expect(await end(old)).toBe(E.PRODUCER_FENCED)
    expect(await end(old, true, 1)).toBe(E.INVALID_PRODUCER_EPOCH)
    expect(await add(old)).toEqual([E.PRODUCER_FENCED])
    expect(await write(old, 'late', 0, 1)).toBe(E.INVALID_PRODUCER_EPOCH)
    expect((await begin(old)).errorCode).toBe(E.PRODUCER_FENCED)
    await add(young)
    await write(young, 'b')
    await end(young)
    expect(await committed()).toEqual(['b'])
  })

  it('KIP-360: a producer that names itself gets the next epoch, and the same one when it asks again', async () => {
    const first = await begin()
    const next = await begin(first)
    expect(next.producerEpoch).toBe(first.producerEpoch + 1)
    expect(await begin(first)).toEqual(next)
    expect((await begin({producerId: 5, producerEpoch: 0})).errorCode).toBe(E.PRODUCER_FENCED)
    expect((await begin({producerId: 5})).errorCode).toBe(E.INVALID_REQUEST)
  })

  it('when the epochs of a producer id are used up, the next producer gets another id', async () => {
    await begin()
    const {producerId} = await begin()
    const log = [...backend.replicas.values()].find(r => r.topic === STATE && r.batches.length > 0)
    const [record] = iterateRecords(log?.batches.at(-1) as Uint8Array)
    const value = record.value?.slice() as Uint8Array
    new DataView(value.buffer).setInt16(10, 32_766)
    log?.batches.push(encodeBatch({records: [{key: record.key, value, timestamp: 1}]}))
    await log?.append(encodeBatch({records: [{key: record.key, value, timestamp: 1}]}), -1)
    await restart(6)
    expect(await begin()).toMatchObject({errorCode: 0, producerId: producerId + 1, producerEpoch: 0})
  })

  it('a partition takes nothing that its producer has not added to the transaction', async () => {
    const producer = await begin()
    expect(await write(producer, 'a')).toBe(E.INVALID_TXN_STATE)
    await add(producer)
    expect(await write(producer, 'b', 1)).toBe(E.INVALID_TXN_STATE)
    expect(await write(producer, 'c')).toBe(0)
    await end(producer)
    expect(await write(producer, 'late', 0, 1)).toBe(E.INVALID_TXN_STATE)
    expect(await committed()).toEqual(['c'])
  })

  it('a transaction that takes too long is aborted, and its producer fenced', async () => {
    const producer = await begin()
    await add(producer)
    await write(producer, 'a')
    await backend.clock.advance(TIMEOUT_MS - 1)
    expect(readMarker(backend.replica('orders').batches.at(-1) as Uint8Array)).toBeUndefined()
    await backend.clock.advance(1)
    expect(readMarker(backend.replica('orders').batches.at(-1) as Uint8Array)).toMatchObject({committed: false})
    expect(await end(producer)).toBe(E.PRODUCER_FENCED)
    expect((await begin({}, 'u')).errorCode).toBe(0)
    for (const transactionTimeoutMs of [0, -1, 900_001])
      expect((await client.ask('InitProducerId', {transactionalId: 'u', transactionTimeoutMs})).errorCode).toBe(
        E.INVALID_TRANSACTION_TIMEOUT,
      )
  })

  it('the next coordinator goes on: an open transaction can be committed, or times out', async () => {
    const producer = await begin()
    await add(producer)
    await write(producer, 'a')
    await restart(6)
    expect(await end(producer)).toBe(0)
    expect(await committed()).toEqual(['a'])
    await add(producer)
    await write(producer, 'b', 0, 1)
    await backend.clock.advance(TIMEOUT_MS / 2)
    await restart(7)
    await backend.clock.advance(TIMEOUT_MS / 2)
    expect(await end(producer)).toBe(E.PRODUCER_FENCED)
    expect(await committed()).toEqual(['a'])
  })

  it('the next coordinator completes what was decided, however far the one before came', async () => {
    const producer = await begin()
    await add(producer, [0, 1])
    await write(producer, 'a')
    await write(producer, 'b', 1)
    const other = backend.replica('orders', 1)
    other.refuses = {error: E.NOT_LEADER_OR_FOLLOWER}
    const ending = client.begin('EndTxn', {transactionalId: 't', committed: true, ...producer}, 4)
    await client.settled()
    expect([await committed(0), await committed(1)]).toEqual([['a'], []])
    await restart(6)
    other.refuses = undefined
    await backend.clock.advance(200)
    await ending.done
    expect(ending.answer?.errorCode).toBe(0)
    expect([await committed(0), await committed(1)]).toEqual([['a'], ['b']])
    // The answer may have been lost with the coordinator.
    expect([await end(producer), await end(producer, false)]).toEqual([0, E.INVALID_TXN_STATE])
  })

  it('offsets of a group count when the transaction is committed; until then a reader may ask for stable ones', async () => {
    const producer = await begin()
    const commit = async (offset: number, over: RequestOf<'TxnOffsetCommit'> = {}) => {
      const topics = [{name: 'orders', partitions: [{partitionIndex: 0, committedOffset: offset}]}]
      const request = {transactionalId: 't', groupId: 'g', ...producer, topics, ...over}
      return (await client.ask('TxnOffsetCommit', request, 4)).topics[0].partitions[0].errorCode
    }
    const offsets = async (requireStable = false) => {
      const topics = [{name: 'orders', partitionIndexes: [0]}]
      const response = await client.ask('OffsetFetch', {requireStable, groups: [{groupId: 'g', topics}]}, 8)
      const [{committedOffset, errorCode}] = response.groups[0].topics[0].partitions
      return errorCode || committedOffset
    }
    expect(await commit(5)).toBe(E.INVALID_TXN_STATE)
    const join = {transactionalId: 't', groupId: 'g', ...producer}
    for (const [offset, committed, seen] of [
      [5, true, 5],
      [6, false, 5],
      [7, true, 7],
    ] as const) {
      expect((await client.ask('AddOffsetsToTxn', join)).errorCode).toBe(0)
      expect(await commit(offset)).toBe(0)
      expect(await offsets(true)).toBe(E.UNSTABLE_OFFSET_COMMIT)
      await restart(offset + 1)
      expect(await offsets(true)).toBe(E.UNSTABLE_OFFSET_COMMIT)
      expect(await end(producer, committed)).toBe(0)
      expect([await offsets(true), await offsets()]).toEqual([seen, seen])
    }
    await restart(9)
    expect(await offsets()).toBe(7)
    expect(await commit(8, {memberId: 'nobody', generationIdOrMemberEpoch: 3})).toBe(E.UNKNOWN_MEMBER_ID)
  })

  it('a partition that does not exist keeps the others out; one that was deleted holds up no transaction', async () => {
    const producer = await begin()
    expect(await add(producer, [0, 9])).toEqual([E.OPERATION_NOT_ATTEMPTED, E.UNKNOWN_TOPIC_OR_PARTITION])
    expect(await end(producer)).toBe(E.INVALID_TXN_STATE)
    await add(producer)
    await backend.deleteTopic('orders')
    backend.replicas.delete('orders/0')
    expect(await end(producer)).toBe(0)
    expect((await begin()).errorCode).toBe(0)
  })

  it('kafka-transactions sees ids, states, partitions and producers, and can abort what hangs', async () => {
    const producer = await begin()
    await add(producer)
    await write(producer, 'a')
    const [known, unknown] = (await client.ask('DescribeTransactions', {transactionalIds: ['t', 'u']}))
      .transactionStates
    expect(known).toMatchObject({
      errorCode: 0,
      transactionState: 'Ongoing',
      transactionTimeoutMs: TIMEOUT_MS,
      producerId: producer.producerId,
      topics: [{topic: 'orders', partitions: [0]}],
    })
    expect(unknown.errorCode).toBe(E.TRANSACTIONAL_ID_NOT_FOUND)
    const list = async (filter: RequestOf<'ListTransactions'>) =>
      (await client.ask('ListTransactions', filter)).transactionStates.map(s => s.transactionalId)
    expect(await list({})).toEqual(['t'])
    expect(await list({stateFilters: ['Empty']})).toEqual([])
    expect(await list({durationFilter: 1_000})).toEqual([])
    const active = async () => {
      const topics = [{name: 'orders', partitionIndexes: [0]}]
      return (await client.ask('DescribeProducers', {topics})).topics[0].partitions[0].activeProducers
    }
    expect(await active()).toMatchObject([{producerId: producer.producerId, currentTxnStartOffset: 0}])
    const topics = [{name: 'orders', partitionIndexes: [0, 9]}]
    const marker = {...producer, transactionResult: false, coordinatorEpoch: 0, topics}
    const written = (await client.ask('WriteTxnMarkers', {markers: [marker]})).markers[0].topics[0].partitions
    expect(written.map(p => p.errorCode)).toEqual([0, E.UNKNOWN_TOPIC_OR_PARTITION])
    expect(await active()).toMatchObject([{currentTxnStartOffset: -1}])
  })

  it('markers that no producer can have, or for the log of transactions itself, are refused', async () => {
    const refused = async (over: object, name = 'orders') => {
      const marker = {producerId: 7, producerEpoch: 0, topics: [{name, partitionIndexes: [0]}], ...over}
      return (await client.ask('WriteTxnMarkers', {markers: [marker]})).markers[0].topics[0].partitions[0].errorCode
    }
    for (const over of [{producerId: -1}, {producerEpoch: -1}, {coordinatorEpoch: -2}])
      expect(await refused(over)).toBe(E.INVALID_REQUEST)
    expect(await refused({}, STATE)).toBe(E.INVALID_TOPIC)
    expect(backend.replica('orders').batches).toEqual([])
  })

  describe('with an epoch for each transaction (KIP-890)', () => {
    beforeEach(() => {
      produceVersion = 12
    })

    const next = (producer: Producer, committed = true) => endTxn(producer, committed, 5)

    it('writes add their partitions, and what comes late of one transaction does nothing to the next', async () => {
      const first = await begin()
      expect(await Promise.all([write(first, 'a'), write(first, 'b', 1)])).toEqual([0, 0])
      const second = await next(first)
      expect(second).toMatchObject({errorCode: 0, producerId: first.producerId, producerEpoch: 1})
      expect(await write(second, 'aborted')).toBe(0)
      for (const index of [0, 1]) expect(await write(first, 'late', index, 1)).toBe(E.INVALID_PRODUCER_EPOCH)
      expect((await next(first)).errorCode).toBe(E.PRODUCER_FENCED)
      expect((await next(second, false)).producerEpoch).toBe(2)
      expect([await committed(0), await committed(1)]).toEqual([['a'], ['b']])
    })

    it('a commit is acknowledged before its markers, and the next write waits for them', async () => {
      const first = await begin()
      await write(first, 'a')
      backend.replica('orders').refuses = {error: E.NOT_LEADER_OR_FOLLOWER}
      const ending = client.begin('EndTxn', {transactionalId: 't', committed: true, ...first}, 5)
      await client.settled()
      expect(ending.answer?.errorCode).toBe(0)
      backend.replica('orders').refuses = undefined
      expect(await committed()).toEqual([])
      const written = write(ending.answer as Producer, 'b')
      await backend.clock.advance(200)
      expect([await written, await committed()]).toEqual([0, ['a']])
    })

    it('an end that is asked for again has the same answer, from the next coordinator too', async () => {
      const first = await begin()
      await write(first, 'a')
      const second = await next(first)
      await restart(9)
      expect(await next(first)).toEqual({...second, errorCode: 0})
      expect((await next(first, false)).errorCode).toBe(E.INVALID_TXN_STATE)
      expect((await next(second)).errorCode).toBe(E.INVALID_TXN_STATE)
    })

    it('a producer that was fenced is not given the epoch of its successor', async () => {
      const [old, young] = [await begin(), await begin()]
      await add(young)
      await end(young)
      await restart(9)
      expect((await next(old)).errorCode).toBe(E.PRODUCER_FENCED)
    })

    it('an abort before any write has arrived keeps those writes out', async () => {
      const first = await begin()
      expect((await next(first, false)).producerEpoch).toBe(1)
      expect(await write(first, 'late')).toBe(E.INVALID_PRODUCER_EPOCH)
    })

    it('what took too long cannot be committed; its producer aborts, and goes on', async () => {
      const first = await begin()
      await write(first, 'slow')
      await backend.clock.advance(TIMEOUT_MS)
      expect((await next(first)).errorCode).toBe(E.PRODUCER_FENCED)
      expect(await write(await next(first, false), 'a')).toBe(0)
    })

    it('offsets add their group', async () => {
      const first = await begin()
      const topics = [{name: 'orders', partitionIndexes: [0], partitions: [{partitionIndex: 0, committedOffset: 5}]}]
      await client.ask('TxnOffsetCommit', {transactionalId: 't', groupId: 'g', ...first, topics}, 5)
      await next(first)
      const {groups} = await client.ask('OffsetFetch', {groups: [{groupId: 'g', topics}]}, 8)
      expect(groups[0].topics[0].partitions[0].committedOffset).toBe(5)
    })

    it('after the last epoch the producer goes on with another id, however often it asks', async () => {
      const last = {...begun(undefined, undefined, 7, TIMEOUT_MS), producerEpoch: 32_766}
      const records = [{...transactionRecord('t', last, 1), timestamp: 1}]
      await backend.replica(STATE, partitionOf('t')).append(encodeBatch({records}), -1, {internal: true})
      await restart(9)
      await write(last, 'a')
      const renewed = await next(last)
      expect(renewed).toMatchObject({errorCode: 0, producerId: 1_000, producerEpoch: 0})
      await restart(10)
      expect(await next(last)).toEqual(renewed)
      await write(renewed, 'b')
      await next(renewed)
      expect(await committed()).toEqual(['a', 'b'])
    })
  })
})
