import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {nats} from '../../../src/engines/built-in.ts'
import type {DecodedItem, DecodedLog} from '../../../src/engines/disk/reader.ts'
import {diskReaderOf} from '../../../src/engines/find-reader.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {blockBytes, littleEndian, type Message, SKIPPED, TOMBSTONE} from './block-bytes.ts'

const STREAM = '$G/streams/prices'
const GROUP = '$SYS/_js_/S-R3F-abc'
/** Four records of this size fill a part. */
const RECORD_BYTES = 32 * 1024
const PER_BLOCK = 10

let store: string
beforeEach(() => {
  store = tempDir()
})

const blockFile = (dir: string, number: number) => join(store, 'jetstream', dir, `msgs/${number}.blk`)
const logOf = (dir: string): DecodedLog => diskReaderOf(nats)!.logsAt(store, `${basename(dir)}/0`)[0]
const listOf = (dir: string) => (dir === STREAM ? logOf(dir).records : logOf(dir).entries)!
const partsOf = (dir: string) => Array.from(listOf(dir).fromEnd!(), part => [...part])
const outline = (items: Iterable<DecodedItem>) =>
  Array.from(items, item => ({...item, content: undefined, value: undefined, summary: undefined, retention: undefined}))

/** It is also a valid Raft entry without commands. */
function message(sequence: number): Message {
  const fields = [0, 1, 0, 0, sequence - 1].map(field => littleEndian(field))
  return {sequence: BigInt(sequence), payload: Buffer.concat(fields, RECORD_BYTES - 30)}
}

function write(dir: string, blocks: Message[][]): void {
  mkdirSync(join(store, 'jetstream', dir, 'msgs'), {recursive: true})
  for (const [i, messages] of blocks.entries())
    writeFileSync(blockFile(dir, i + 1), blockBytes(basename(dir), i + 1, messages))
}

const block = (number: number) => Array.from({length: PER_BLOCK}, (_, i) => message((number - 1) * PER_BLOCK + i + 1))

describe.each([STREAM, GROUP])('%s', dir => {
  beforeEach(() => write(dir, [block(1), block(2)]))

  it('is read from its end in parts that are smaller than a block', () => {
    const parts = partsOf(dir)
    expect(parts.map(part => part.length)).toEqual([2, 4, 4, 2, 4, 4])
    expect(outline(parts.reverse().flat())).toEqual(outline(listOf(dir)))
    expect(logOf(dir).hasChecksums).toBe(true)
  })

  it.each<[string, number, (bytes: Buffer) => Buffer, string]>([
    ['a torn tail', 2, bytes => bytes.subarray(0, -5), 'torn'],
    ['an incomplete record in an older block', 1, bytes => bytes.subarray(0, -5), 'corrupt'],
    [
      'damage across the start of a part',
      2,
      b => b.fill(1, 4 * RECORD_BYTES - 1, 4 * RECORD_BYTES).fill(1, 4 * RECORD_BYTES + 50, 4 * RECORD_BYTES + 51),
      'corrupt',
    ],
    ['a length that leads into a record', 2, bytes => bytes.fill(9, RECORD_BYTES, RECORD_BYTES + 1), 'corrupt'],
    ['a length that leads to a later record', 2, bytes => bytes.fill(3, RECORD_BYTES + 2, RECORD_BYTES + 3), 'corrupt'],
    ['a block that cannot be decompressed', 1, bytes => bytes.fill('cmp\x01', 0, 4), 'corrupt'],
  ])('has the same items from both ends, with %s', (_, number, damage, problem) => {
    writeFileSync(blockFile(dir, number), damage(readFileSync(blockFile(dir, number))))
    const items = outline(listOf(dir))
    expect(items.filter(item => item.kind === 'Problem')).toMatchObject([{problem}])
    expect(outline(partsOf(dir).reverse().flat())).toEqual(items)
    expect(outline(logOf(dir).itemsWithoutContents!)).toEqual(items)
  })

  it('does not read an older block before its parts are asked for', () => {
    const parts = listOf(dir).fromEnd!()[Symbol.iterator]()
    const newest = [parts.next(), parts.next(), parts.next()].flatMap(({value}) => [...value])
    rmSync(blockFile(dir, 1))
    expect([newest.length, parts.next().done]).toEqual([PER_BLOCK, true])
  })
})

it.each<[string, number, number | undefined]>([
  ['a range', 15, PER_BLOCK],
  ['one message', PER_BLOCK + 1, undefined],
])('a placeholder at the start of a part stands for %s, by the sequence before it', (_, sequence, deletedFrom) => {
  write(STREAM, [block(1), [{sequence: 3n | TOMBSTONE}], [{sequence: BigInt(sequence) | SKIPPED}]])
  expect(partsOf(STREAM)[0]).toMatchObject([{sequence, deleted: true, deletedFrom}])
  expect(outline(partsOf(STREAM).reverse().flat())).toEqual(outline(listOf(STREAM)))
})
