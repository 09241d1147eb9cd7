import {describe, expect, it} from 'vitest'
import {BLOCK} from '../../../src/base/block-sum.ts'
import type {LogSums} from '../../../src/base/contracts/disk-reading.ts'
import {EntrySums} from '../../../src/engines/disk/entry-sums.ts'
import type {EntryFound} from '../../../src/engines/wal/batches.ts'

const entry = (index: number, crc32 = index * 7): EntryFound => ({
  index,
  term: 1,
  type: 0,
  at: 0,
  bytes: 0,
  dataAt: 0,
  dataBytes: 0,
  tag: -1,
  crc32,
})

function sums(to: number, o: {from?: number; above?: number; other?: number} = {}): LogSums {
  const found = new EntrySums(o.above ?? Number.POSITIVE_INFINITY)
  for (let index = o.from ?? 1; index <= to; index++) found.append(entry(index, index === o.other ? 1 : index * 7))
  return found.found
}

describe('sums of a log', () => {
  it('a log a hundred times as long has a number a block more, and every entry above the given index its own', () => {
    const short = sums(20_000)
    const long = sums(2_000_000)
    expect(long.crc32.length).toBeLessThan(2 * short.crc32.length)
    expect(long.blocks?.crc32.length).toBeLessThan(2_000_000 / BLOCK)
    expect(long.from + long.crc32.length - 1).toBe(2_000_000)
    const run = sums(100_000, {above: 30_000})
    expect(run.from).toBeLessThanOrEqual(30_000)
    expect(run.from).toBeGreaterThan(30_000 - BLOCK)
  })

  it('blocks of two logs are the same where their entries are, wherever the logs begin', () => {
    const a = sums(100_000)
    const b = sums(110_000, {from: 5_000})
    const at = (of: LogSums, block: number) => of.blocks?.crc32[block - (of.blocks.from - 1) / BLOCK]
    expect(at(a, 50)).toBeTypeOf('number')
    expect(at(b, 50)).toBe(at(a, 50))
    expect(at(sums(100_000, {other: 50 * BLOCK + 3}), 50)).not.toBe(at(a, 50))
    expect(at(b, 4)).toBeFalsy()
  })

  it('entries that are replaced far behind take the sums of their blocks along', () => {
    const found = new EntrySums(Number.POSITIVE_INFINITY)
    for (let index = 1; index <= 50_000; index++) found.append(entry(index))
    for (let index = 10_000; index <= 50_000; index++) found.append(entry(index, index * 11))
    const {blocks} = found.found
    expect(blocks?.from).toBe(1)
    expect(blocks?.crc32[8]).toBeTypeOf('number')
    expect(blocks?.crc32[9]).toBeNull()
    expect(blocks?.crc32[10]).toBeTypeOf('number')
  })
})
