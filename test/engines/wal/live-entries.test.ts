import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {nodeFiles} from '../../../src/base/io/node/read-only-files.ts'
import {readWalNodeAndRecords, walRecordsByLog} from '../../../src/engines/wal/client-records.ts'
import {encodeBatch} from '../../../src/protocol/kafka/record-batch.ts'
import {entry, Folder, hardState, SegmentBuilder} from './fixtures.ts'

let folder: Folder
beforeEach(() => {
  folder = new Folder()
})

const topic = 'orders'

/** Entries `from` to `to` in one batch, each with one record. */
function entries(from: number, to: number, term: number, value: (index: number) => string): Uint8Array[] {
  const all = Array.from({length: to - from + 1}, (_, i) => {
    const data = encodeBatch({records: [{key: undefined, value: utf8(value(from + i)), timestamp: 1}]})
    return entry(from + i, term, {topic, data, tag: 1})
  })
  return [...all, hardState({term, vote: 1, commit: 0}, {topic})]
}

describe('the entries of a long log', () => {
  it('one that is replaced long after it was handed over does not count, and what is above an index is all that is read', () => {
    const log = new SegmentBuilder(topic)
      .head()
      .batch(entries(1, 12_000, 1, n => `a${n}`))
      .batch(
        entries(2_001, 4_000, 2, n => `b${n}`),
        {lastIndex: 12_000},
      )
    folder.write('wal/orders/0/wal_0_0.log', log.bytes())
    const found = readWalNodeAndRecords(nodeFiles, folder.dir, undefined).records
    expect(found.map(r => r.index)).toEqual(Array.from({length: 4_000}, (_, i) => i + 1))
    expect([found[1_999].value, found[2_000].value, found[3_999].value]).toEqual(['a2000', 'b2001', 'b4000'])
    const above = readWalNodeAndRecords(nodeFiles, folder.dir, undefined, () => 3_998).records
    expect(above.map(r => r.value)).toEqual(['b3999', 'b4000'])
    expect(readWalNodeAndRecords(nodeFiles, folder.dir, undefined, () => Number.POSITIVE_INFINITY).records).toEqual([])
  })

  it('can be taken log by log, from one index to another', () => {
    const log = new SegmentBuilder(topic).head().batch(entries(1, 9, 1, n => `a${n}`))
    folder.write('wal/orders/0/wal_0_0.log', log.bytes())
    const values: string[] = []
    walRecordsByLog(nodeFiles, folder.dir)('orders/0', {from: 3, to: 5}, () => r => void values.push(r.value))
    expect(values).toEqual(['a3', 'a4', 'a5'])
  })
})
