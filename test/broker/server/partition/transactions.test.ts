import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {encodeLogStart} from '../../../../src/broker/formats/log-start.ts'
import {AppliedState} from '../../../../src/broker/server/partition/applied.ts'
import {beginning} from '../../../../src/broker/server/partition/compact-log.ts'
import {Producers} from '../../../../src/broker/server/partition/producers.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {encodeMarker, readMarker} from '../../../../src/protocol/kafka/transaction-marker.ts'
import {EntryType} from '../../../../src/protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_LOG_START} from '../../../../src/protocol/wal/metadata-command.ts'
import {decodePartitionState, encodePartitionState} from '../../../../src/protocol/wal/partition-state.ts'

const marker = (producerId: number, committed: boolean, producerEpoch = 0, coordinatorEpoch = 1_000) => ({
  producerId,
  producerEpoch,
  committed,
  coordinatorEpoch,
})

describe('transactions in a partition', () => {
  let state: AppliedState
  let index: number

  beforeEach(() => {
    state = new AppliedState('orders', 0)
    index = 0
  })

  function apply(batch: Uint8Array, to = state): void {
    stampBatch(batch, to.nextOffset, 1)
    to.apply({type: EntryType.Normal, term: 1, index: ++index, context: CONTEXT_BATCH, data: batch})
  }

  const write = (producerId: number, count = 1, baseSequence = 0) =>
    apply(
      encodeBatch({
        records: Array(count).fill({timestamp: 5}),
        producerId,
        producerEpoch: 0,
        baseSequence,
        transactional: true,
      }),
    )
  const end = (producerId: number, committed: boolean) => apply(encodeMarker(marker(producerId, committed), 6))

  it('the oldest open transaction bounds what is decided, whoever ends first', () => {
    apply(encodeBatch({records: [{timestamp: 1}]}))
    write(7, 3)
    write(8)
    expect(state.transactions.openFrom).toBe(1)
    end(8, true)
    expect(state.transactions.openFrom).toBe(1)
    end(7, true)
    expect(state.transactions.openFrom).toBeUndefined()
    expect(state.transactions.aborted).toEqual([])
  })

  it('a snapshot is the same on a replica whose log began later', () => {
    const other = new AppliedState('orders', 0)
    const onBoth = (batch: Uint8Array): void => {
      apply(batch.slice(), other)
      index--
      apply(batch)
    }
    const write = {records: [{timestamp: 5}], producerId: 7, producerEpoch: 0, transactional: true}
    onBoth(encodeBatch({...write, baseSequence: 0}))
    onBoth(encodeMarker(marker(7, false), 6))
    other.dropped(index)
    onBoth(encodeBatch({...write, baseSequence: 1}))
    expect(other.state()).not.toEqual(state.state())
    expect(beginning(other.state(), 0)).toEqual(beginning(state.state(), 0))
  })

  it('aborted transactions are named to who reads their records, and to nobody else', () => {
    write(7, 2) // 0, 1
    write(8) // 2
    end(7, false) // 3
    end(8, false) // 4
    write(7, 1, 2) // 5
    const named = (from: number, to: number) => state.transactions.abortedWithin(from, to).map(a => a.producerId)
    expect(named(0, 5)).toEqual([7, 8])
    expect(named(0, 2)).toEqual([7])
    expect(named(4, 5)).toEqual([8])
    expect(named(5, 6)).toEqual([])
  })

  it('a snapshot has them, and continues as the log would; what is below the log start is forgotten', () => {
    write(7)
    end(7, false)
    write(8)
    write(9)
    const bytes = encodePartitionState(state.state())
    const next = new AppliedState('orders', 0)
    next.restore(bytes)
    for (const one of [state, next]) {
      const from = index
      apply(encodeMarker(marker(9, false), 6), one)
      index = from
      expect(one.transactions.openFrom).toBe(2)
      expect(one.transactions.abortedWithin(0, 9).map(a => [a.producerId, a.firstOffset])).toEqual([
        [7, 0],
        [9, 3],
      ])
    }
    expect(encodePartitionState(next.state())).toEqual(encodePartitionState(state.state()))
    const entry = {type: EntryType.Normal, term: 1, index: ++index, context: CONTEXT_LOG_START}
    state.apply({...entry, data: encodeLogStart(2)})
    expect(state.transactions.aborted.map(a => a.producerId)).toEqual([9])
    expect(decodePartitionState(bytes).producers.map(p => p.openFrom)).toEqual([undefined, 2, 3])
  })

  it("a coordinator's topic keeps the records of a transaction apart until it is committed, over a snapshot too", () => {
    const offsets = new AppliedState('__consumer_offsets', 0)
    const commit = (producerId: number, value: string) =>
      apply(
        encodeBatch({
          records: [{key: utf8('g'), value: utf8(value), timestamp: 1}],
          producerId,
          producerEpoch: 0,
          transactional: true,
        }),
        offsets,
      )
    const value = (of: AppliedState) => of.values?.all().map(v => String.fromCharCode(...v.value))
    commit(7, '1')
    commit(8, '2')
    expect(value(offsets)).toEqual([])
    const restored = new AppliedState('__consumer_offsets', 0)
    restored.restore(encodePartitionState(offsets.state()))
    for (const of of [offsets, restored]) {
      apply(encodeMarker(marker(7, false), 2), of)
      expect(value(of)).toEqual([])
      apply(encodeMarker(marker(8, true), 2), of)
      expect(value(of)).toEqual(['2'])
      expect(of.values?.undecided()).toEqual([])
    }
  })

  it('a marker is read back; other batches are none', () => {
    for (const committed of [true, false]) {
      const one = marker(7, committed, 3, 2_001)
      expect(readMarker(encodeMarker(one, 5))).toEqual(one)
    }
    expect(readMarker(encodeBatch({records: [{timestamp: 1}]}))).toBeUndefined()
  })
})

describe('producers in transactions', () => {
  const batch = (baseSequence: number, producerEpoch = 0, transactional = true) => ({
    producerId: 7,
    producerEpoch,
    baseSequence,
    count: 1,
    transactional,
  })

  it('a transaction begins with a permit that no marker has made void', () => {
    const ahead = new Producers().overlay()
    expect(ahead.permits(7, undefined)).toBe(false)
    const permit = ahead.permit({producerId: 7, producerEpoch: 0})
    expect(ahead.permits(7, permit)).toBe(true)
    ahead.end(marker(7, false))
    expect(ahead.permits(7, permit)).toBe(false)
    const next = ahead.permit({producerId: 7, producerEpoch: 0})
    ahead.add(batch(0), 5)
    expect(ahead.permit({producerId: 7, producerEpoch: 0})).toBeUndefined()
    expect(ahead.permits(7, undefined)).toBe(true)
    ahead.end(marker(7, true))
    expect(ahead.permits(7, next)).toBe(false)
  })

  it('a marker with a newer epoch fences the producer, whose successor begins at sequence 0', () => {
    const ahead = new Producers().overlay()
    ahead.add(batch(0), 5)
    expect(ahead.check(batch(1, 0, false))).toEqual({error: E.INVALID_TXN_STATE})
    // Otherwise the marker of the open transaction would be refused, and it would never end here.
    expect(ahead.check(batch(0, 5))).toEqual({error: E.INVALID_TXN_STATE})
    ahead.end(marker(7, false, 1))
    expect(ahead.check(batch(1))).toEqual({error: E.INVALID_PRODUCER_EPOCH})
    expect(ahead.check(batch(1, 1))).toEqual({error: E.OUT_OF_ORDER_SEQUENCE_NUMBER})
    expect(ahead.check(batch(0, 1))).toBe('fresh')
  })

  it('a marker of an older producer or coordinator than the last one is refused', () => {
    const ahead = new Producers().overlay()
    expect(ahead.checkEnd(marker(7, true))).toBe('fresh')
    ahead.end(marker(7, true, 1, 2_000))
    expect(ahead.checkEnd(marker(7, true, 0, 3_000))).toEqual({error: E.INVALID_PRODUCER_EPOCH})
    expect(ahead.checkEnd(marker(7, true, 1, 1_999))).toEqual({error: E.TRANSACTION_COORDINATOR_FENCED})
    expect(ahead.checkEnd(marker(7, true, 1, 2_000))).toBe('fresh')
  })
})
