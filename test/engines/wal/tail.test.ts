import {describe, expect, it} from 'vitest'
import {concat} from '../../../src/base/bytes.ts'
import type {ReadOnlyFiles} from '../../../src/base/io/ports.ts'
import {type KafkaSeen, walkKafka} from '../../../src/engines/kafka/disk/segment.ts'
import {readTail} from '../../../src/engines/wal/tail.ts'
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

function tailOf(segments: Uint8Array[], count: number, wanted = (_offset: number) => true) {
  let readBytes = 0
  const files: ReadOnlyFiles = {
    list: () => [],
    stat: () => undefined,
    readAt(path, at, into) {
      const bytes = segments[Number(path)].subarray(at, at + into.length)
      into.set(bytes)
      readBytes += bytes.length
      return bytes.length
    },
  }
  const offsetOf = (seen: KafkaSeen): number => seen.header?.baseOffset ?? -1
  const named = segments.map((bytes, n) => ({path: String(n), bytes: bytes.length}))
  const tail = readTail(files, named, {count, walk: walkKafka, isWanted: seen => wanted(offsetOf(seen))})
  return {offsets: tail?.pieces.map(piece => offsetOf(piece.seen)), readBytes}
}

describe('the end of a long log', () => {
  it('is found without reading the rest, also across segments', () => {
    const {offsets, readBytes} = tailOf([LONG, segment(300, 2)], 4)
    expect(offsets).toEqual([298, 299, 300, 301])
    expect(readBytes).toBeLessThan(LONG.length / 10)
  })

  it('more is read until enough of what is wanted is found', () => {
    expect(tailOf([LONG], 2, offset => offset % 30 === 0).offsets).toEqual([240, 270])
  })

  it.each([
    ['is short', segment(0, 20)],
    ['has just under 8 MiB', segment(0, 80)],
    ['is torn', LONG.subarray(0, -5)],
    ['ends in a value that is a log itself', concat([LONG, segment(300, 1, segment(900, 20))])],
  ])('a log that %s is left to a reader that comes from its beginning', (_, log) => {
    expect(tailOf([log], 2).offsets).toBeUndefined()
  })
})
