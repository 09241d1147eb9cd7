import {describe, expect, it} from 'vitest'
import {concat} from '../../../src/base/bytes.ts'
import type {ReadOnlyFiles} from '../../../src/base/io/ports.ts'
import {FileWindow} from '../../../src/engines/disk/file-window.ts'
import {partsFromEnd} from '../../../src/engines/disk/from-end.ts'
import {walkKafka} from '../../../src/engines/kafka/disk/segment.ts'
import {encodeBatch, stampBatch} from '../../../src/protocol/kafka/record-batch.ts'

/** Batches of one record each, from this offset on. */
function segment(first: number, count: number, value: Uint8Array = new Uint8Array(100_000).fill(7)): Uint8Array {
  return concat(
    Array.from({length: count}, (_, n) => {
      const batch = encodeBatch({records: [{timestamp: 1, value}]})
      stampBatch(batch, first + n, 0)
      return batch
    }),
  )
}

const LONG = segment(0, 300)

function fileOf(content: Uint8Array) {
  const read = {bytes: 0}
  const files: ReadOnlyFiles = {
    list: () => [],
    stat: () => undefined,
    readAt(_path, at, into) {
      const bytes = content.subarray(at, at + into.length)
      into.set(bytes)
      read.bytes += bytes.length
      return bytes.length
    },
  }
  const parts = partsFromEnd(files, {path: 'log', bytes: content.length}, walkKafka)
  return {read, parts, fromStart: () => [...walkKafka(new FileWindow(files, 'log', content.length))]}
}

describe('the parts of a file from its end', () => {
  it('begin with the last records, without a read of the rest', () => {
    const {read, parts} = fileOf(LONG)
    const [last] = parts
    expect([...last].at(-1)?.header?.baseOffset).toBe(299)
    expect(read.bytes).toBeLessThan(LONG.length / 10)
  })

  const flipped = LONG.slice()
  flipped[LONG.length - 1_234_567] ^= 1

  it.each([
    ['is empty', new Uint8Array(0)],
    ['is short', segment(0, 20, new Uint8Array(10))],
    ['is long', LONG],
    ['has small records', segment(0, 9_000, new Uint8Array(50))],
    ['ends in a record larger than a part', concat([LONG, segment(300, 1, new Uint8Array(6 << 20).fill(1))])],
    ['is torn', LONG.subarray(0, -5)],
    ['is damaged', flipped],
    ['ends in a value that is a log itself', concat([LONG, segment(300, 1, segment(900, 20))])],
  ])('are what a read from the start gives, if the file %s', (_, content) => {
    const {parts, fromStart} = fileOf(content)
    expect([...parts].reverse().flatMap(part => [...part])).toEqual(fromStart())
  })
})
