import {gunzipSync, gzipSync} from 'node:zlib'
import {beforeEach, describe, expect, it} from 'vitest'
import {fromUtf8, utf8} from '../../../../src/base/bytes.ts'
import type {Decompress} from '../../../../src/base/io/ports.ts'
import {encodeLogStart} from '../../../../src/broker/formats/log-start.ts'
import {type CompactableLog, compactLog} from '../../../../src/broker/server/partition/compact-log.ts'
import {
  BATCH_HEADER_BYTES,
  batchCrcOk,
  encodeBatch,
  iterateRecords,
  readBatchHeader,
  repackBatch,
  stampBatch,
} from '../../../../src/protocol/kafka/record-batch.ts'
import {encodeMarker} from '../../../../src/protocol/kafka/transaction-marker.ts'
import {type Entry, EntryType} from '../../../../src/protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_LOG_START} from '../../../../src/protocol/wal/metadata-command.ts'
import {
  type CompactionState,
  encodePartitionState,
  type PartitionState,
} from '../../../../src/protocol/wal/partition-state.ts'
import {described} from '../../../helpers/described.ts'

const AT = {topic: 'table', partition: 0}

describe('compaction', () => {
  let entries: Entry[]
  let end: number

  beforeEach(() => {
    entries = []
    end = 0
  })

  function add(context: Uint8Array, data: Uint8Array): void {
    entries.push({type: EntryType.Normal, term: 1, index: entries.length + 1, context, data} as Entry)
  }

  function addBatch(batch: Uint8Array): void {
    stampBatch(batch, end, 1)
    end += readBatchHeader(batch).lastOffsetDelta + 1
    add(CONTEXT_BATCH, batch)
  }

  /** One batch with these records: `a=1`, `a` alone (a tombstone), `=1` (no key). */
  function put(text: string, producerId = -1): void {
    const records = text.split(' ').map((one, n) => {
      const [key, value] = one.split('=')
      return {
        key: key === '' ? undefined : utf8(key),
        value: value === undefined ? undefined : utf8(value),
        timestamp: end + n,
      }
    })
    const transactional = producerId >= 0
    addBatch(
      encodeBatch({records, ...(transactional ? {producerId, producerEpoch: 0, baseSequence: 0, transactional} : {})}),
    )
  }

  const finish = (producerId: number, committed: boolean): void =>
    addBatch(encodeMarker({producerId, producerEpoch: 0, committed, coordinatorEpoch: 0}, end))

  /** An order to compact everything up to and including this entry. */
  function upTo(index: number, more: Partial<CompactionState> = {}): CompactionState {
    let offset = 0
    for (const {context, data} of entries.slice(0, index))
      if (context === CONTEXT_BATCH) offset += readBatchHeader(data).lastOffsetDelta + 1
    return {index, offset, tombstonesBelow: 0, logStart: 0, passed: [], ...more}
  }

  async function compact(
    order: CompactionState,
    begun?: {state: PartitionState; index: number},
    unpack: Decompress = async (_codec, packed) => gunzipSync(packed),
  ): Promise<PartitionState> {
    const log: CompactableLog = {
      state: begun && encodePartitionState(begun.state),
      firstIndex: (begun?.index ?? 0) + 1,
      applied: entries.length,
      // Two at a time, as from a log whose batches are large.
      read: async (low, high) => entries.slice(low - 1, Math.min(high, low + 1)),
    }
    const found = await compactLog(AT, log, order, unpack, (_known, later) => later)
    if (typeof found === 'string') throw new Error(found)
    return found.state
  }

  function shown({kept = []}: PartitionState): string[] {
    return kept.flatMap(batch => {
      expect(batchCrcOk(batch)).toBe(true)
      if (readBatchHeader(batch).control) return [`${readBatchHeader(batch).baseOffset} marker`]
      return [...iterateRecords(batch)].map(
        ({key, offset, value}) => `${offset} ${key ? fromUtf8(key) : ''}${value ? `=${fromUtf8(value)}` : ''}`,
      )
    })
  }

  it('the newest record of each key stays at its offset; what comes after the end is not looked at', async () => {
    put('a=1 b=1 a=2')
    put('c=1 a=3')
    put('d=1')
    put('b=2 d=2')
    expect(shown(await compact(upTo(3)))).toEqual(['1 b=1', '3 c=1', '4 a=3', '5 d=1'])
  })

  it('a batch goes on covering all its offsets, so that readers get past the gaps', async () => {
    put('a=1 b=1 a=2 b=2')
    put('a=3')
    const {kept = []} = await compact(upTo(2))
    expect(kept.map(batch => readBatchHeader(batch))).toMatchObject([
      {baseOffset: 0, lastOffsetDelta: 3, recordCount: 1, maxTimestamp: 3},
      {baseOffset: 4, lastOffsetDelta: 0, recordCount: 1},
    ])
  })

  it('a tombstone hides what is older, and goes when the order says so', async () => {
    put('a=1 b=1')
    put('a')
    put('c=1')
    expect(shown(await compact(upTo(3)))).toEqual(['1 b=1', '2 a', '3 c=1'])
    expect(shown(await compact(upTo(3, {tombstonesBelow: 3})))).toEqual(['1 b=1', '3 c=1'])
  })

  it('the very last record stays until the next compaction: a tombstone, a marker', async () => {
    put('a=1')
    put('a')
    expect(shown(await compact(upTo(2, {tombstonesBelow: 2})))).toEqual(['1 a'])
    put('b=1', 7)
    finish(7, true)
    expect(shown(await compact(upTo(4, {tombstonesBelow: 2})))).toEqual(['2 b=1', '3 marker'])
    put('c=1')
    expect(shown(await compact(upTo(5, {tombstonesBelow: 2})))).toEqual(['2 b=1', '4 c=1'])
  })

  it('aborted records go and hide nothing, also when their marker comes after the end; so do those without a key', async () => {
    put('a=1 b=1')
    put('a=aborted =aborted', 7)
    put('b=committed', 8)
    put('c=1')
    finish(7, false)
    finish(8, true)
    const state = await compact(upTo(4))
    expect(shown(state)).toEqual(['0 a=1', '4 b=committed', '5 c=1'])
    // So who applies the markers knows to whom they belong.
    expect(state.producers.map(({id, openFrom}) => [id, openFrom])).toEqual([
      [7, 2],
      [8, 4],
    ])
  })

  it('what came into force later than a newer record does not replace it', async () => {
    put('a=early', 7)
    put('a=late')
    finish(7, true)
    put('b=1')
    expect(shown(await compact(upTo(4)))).toEqual(['1 a=late', '3 b=1'])
  })

  it('a record without a key stays, what lies below the log start does not', async () => {
    put('a=1 =x b=1')
    add(CONTEXT_LOG_START, encodeLogStart(1))
    put('b=2')
    const state = await compact(upTo(3, {logStart: 1}))
    expect(shown(state)).toEqual(['1 =x', '3 b=2'])
    expect(state.logStart).toBe(1)
  })

  it('a packed batch is looked into; the rest of it is unpacked, one that stays whole is as it was', async () => {
    put('a=1 b=1')
    put('c=1 d=1')
    for (const entry of entries)
      entry.data = repackBatch(entry.data, 'gzip', gzipSync(entry.data.subarray(BATCH_HEADER_BYTES)))
    put('a=2')
    const {kept = []} = await compact(upTo(3))
    expect(kept.map(batch => readBatchHeader(batch).compression)).toEqual(['none', 'gzip', 'none'])
    expect(shown({kept: [kept[0], kept[2]]} as unknown as PartitionState)).toEqual(['1 b=1', '4 a=2'])
    expect(kept[1]).toEqual(entries[1].data)
  })

  it('a packed batch that could not be unpacked at first stays whole, and what hides its values stays too', async () => {
    put('a=1 b=1')
    put('b')
    put('c=1')
    entries[0].data = repackBatch(entries[0].data, 'gzip', gzipSync(entries[0].data.subarray(BATCH_HEADER_BYTES)))
    let asked = 0
    const state = await compact(upTo(3, {tombstonesBelow: 3}), undefined, async (_codec, packed) => {
      if (asked++ === 0) throw new Error('no memory')
      return gunzipSync(packed)
    })
    const {kept = []} = state
    expect(kept[0]).toEqual(entries[0].data)
    expect(shown({kept: kept.slice(1)} as unknown as PartitionState)).toEqual(['2 b', '3 c=1'])
  })

  it('replicas have the same bytes, whichever earlier compactions they have carried out', async () => {
    put('a=1 b=1 c=1')
    put('a=2 c')
    put('b=aborted', 7)
    put('d=1', 8)
    finish(7, false)
    put('a=3 d=2')
    finish(8, true)
    put('e=1 c')
    put('f=1')
    const last = upTo(9, {tombstonesBelow: 5})
    const atOnce = encodePartitionState(await compact(last))
    for (let index = 1; index < 9; index++) {
      const state = await compact(upTo(index))
      expect(encodePartitionState(await compact(last, {state, index})), `after ${index}`).toEqual(atOnce)
    }
  })

  it('nothing is done when the log begins later by now', async () => {
    put('a=1')
    const log: CompactableLog = {state: undefined, firstIndex: 1, applied: 1, read: async () => []}
    expect(
      described(
        await compactLog(
          AT,
          log,
          upTo(1),
          async () => undefined,
          (_, later) => later,
        ),
      ),
    ).toMatchInlineSnapshot(`"the log has changed meanwhile"`)
  })
})
