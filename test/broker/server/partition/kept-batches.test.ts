import {beforeEach, describe, expect, it} from 'vitest'
import {KeptBatches} from '../../../../src/broker/server/partition/kept-batches.ts'
import {encodeBatch, readBatchHeader, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'

function batch(baseOffset: number, count: number, timestamp: number): Uint8Array {
  const bytes = encodeBatch({records: Array.from({length: count}, () => ({timestamp}))})
  stampBatch(bytes, baseOffset, 1)
  return bytes
}

describe('what compactions have kept', () => {
  let kept: KeptBatches
  const offsets = (batches: readonly Uint8Array[]): number[] => batches.map(one => readBatchHeader(one).baseOffset)

  /** Offsets 2 and 3, 10, and 15 to 17. */
  beforeEach(() => {
    kept = new KeptBatches()
    kept.replace([batch(2, 2, 50), batch(10, 1, 70), batch(15, 3, 60)])
  })

  it('a reader in a gap gets the next batch; one batch comes whatever its size', () => {
    const one = batch(2, 2, 50).length
    expect(kept.read(0, 1)).toMatchObject({bytes: one, ends: false})
    expect(offsets(kept.read(3, 10_000).batches)).toEqual([2, 10, 15])
    expect(offsets(kept.read(4, 10_000).batches)).toEqual([10, 15])
    expect(kept.read(18, 10_000)).toEqual({batches: [], bytes: 0, ends: true})
  })

  it('what lies below the log start goes, with nothing else', () => {
    const {all} = kept
    kept.dropBelow(3)
    expect(kept.all).toBe(all)
    kept.dropBelow(11)
    expect([kept.length, kept.bytes, kept.maxTimestampMs]).toEqual([1, batch(15, 3, 60).length, 60])
  })

  it('a time is found from an offset on', () => {
    expect(kept.newerThan(60, 0)?.baseOffset).toBe(10)
    expect(kept.newerThan(60, 11)?.baseOffset).toBe(15)
    expect(kept.newerThan(71, 0)).toBeUndefined()
  })
})
