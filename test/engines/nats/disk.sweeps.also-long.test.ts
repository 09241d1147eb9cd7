// test/fixtures/nats/README.md says what the store holds.

import {appendFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {diff} from '../../../src/cli/wal/diff.ts'
import {verify} from '../../../src/cli/wal/verify.ts'
import {nats} from '../../../src/engines/built-in.ts'
import {diskReaderOf, formatAt} from '../../../src/engines/find-reader.ts'
import {messagesOf} from '../../../src/engines/nats/disk/blocks.ts'
import {CHECKSUM_BYTES, checksumKey} from '../../../src/engines/nats/disk/checksum.ts'
import {highwayHash} from '../../../src/engines/nats/disk/highway-hash.ts'
import {decompressS2} from '../../../src/engines/nats/disk/s2.ts'
import {InProcessHome} from '../../cli/in-process.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {inspectionOf} from '../../helpers/inspection.ts'
import {sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'

assumeNoUsers()

const FIXTURES = join(projectRoot, 'test/fixtures/nats')
const ORIGINAL = join(FIXTURES, 'store')
const STREAM = 'jetstream/$G/streams/my~orders'
const BLOCK = `${STREAM}/msgs/1.blk`
const META = 'jetstream/$SYS/_js_/_meta_'
/** NATS's checksum does not cover this field of a record. */
const SUBJECT_LENGTH_AT = 20
const reader = diskReaderOf(nats)!

let copy: string
beforeEach(() => {
  copy = tempDir()
  cpSync(ORIGINAL, copy, {recursive: true})
})

const logOf = (group: string) => reader.logsAt(copy).find(log => log.group === group)!
const items = (kind: string, group = 'my.orders/0') => [...logOf(group).items].filter(item => item.kind === kind)
const change = (file: string, edit: (bytes: Buffer) => Uint8Array) =>
  writeFileSync(join(copy, file), edit(readFileSync(join(ORIGINAL, file))))
const flip = (file: string, at: number, bit = 0) => change(file, b => b.fill(b[at] ^ (1 << bit), at, at + 1))
const remove = ({file, at, bytes}: {file: string; at: number; bytes: number}) =>
  change(file, b => Buffer.concat([b.subarray(0, at), b.subarray(at + bytes)]))

/** Whether the reader reports a block of a stream as a possible loss. */
function doubtsBlock(): boolean {
  const files = reader.logsAt(copy).flatMap(log => [...(log.files ?? []), ...log.items])
  return files.some(item => 'problem' in item && /streams.*\.blk$/.test(item.file) && item.loss === 'possible')
}

async function wal(command: 'verify' | 'diff', paths = [copy], group?: string, read = reader) {
  const targets = paths.map((path, n) => ({name: 'AB'[n], path}))
  const inspection = await inspectionOf(paths, {reader: read, targets, group})
  return {code: await {verify, diff}[command](inspection), text: inspection.lines.join('\n')}
}

describe('the reader', () => {
  it('decodes payloads of every length modulo 32, headers, and bytes that are no text', () => {
    const values = [...Array.from({length: 36}, (_, n) => `"${'x'.repeat(n)}"`), '"with headers"', '0xff0001']
    expect(items('Record')).toMatchObject(
      values.map((v, offset) => ({offset, summary: `seq ${offset + 1} my~orders ${v}`})),
    )
    expect(items('Entry').slice(-38)).toMatchObject(values.map(value => ({summary: `message my~orders ${value}`})))
  })

  it('finds the Raft group of a stream in the snapshot and in the log of the metadata', () => {
    const groups = reader.logsAt(copy).map(log => log.hardState && log.group)
    expect(groups).toEqual(['_meta_/0', 'late/0', 'my.orders/0', 'my.orders/1'])
    rmSync(join(copy, META, 'msgs/1.blk'))
    expect([logOf('my.orders/1').hardState, logOf('late/0').hardState]).toEqual([expect.anything(), undefined])
  })

  it('reads the term and vote that the server reported', () => {
    const {file, term, vote} = logOf('my.orders/0').hardState!
    const live = JSON.parse(readFileSync(join(FIXTURES, 'raftz1.json'), 'utf8')).$G[file.split('/').at(-2)!]
    expect([term, nats.definition!.nodeId!(vote)]).toEqual([live.term, live.voted_for])
  })

  it('keeps the vote for a server of another cluster', () => {
    change(`${META}/tav.idx`, bytes => Buffer.concat([bytes.subarray(0, 8), Buffer.from('yrzKKRBu')]))
    expect(logOf('_meta_/0').hardState).toMatchObject({voteId: 'yrzKKRBu'})
  })

  it.each([5, 37])('finds a flipped bit of record %i, and reads all other records', offset => {
    const {at, bytes} = items('Record')[offset]
    for (let bit = 0; bit < 8 * bytes; bit += sized({ci: 7, long: 1})) {
      if (bit >> 3 === SUBJECT_LENGTH_AT) continue
      flip(BLOCK, at + (bit >> 3), bit & 7)
      const found = [...messagesOf(join(copy, STREAM), () => true)]
      expect([found.length, found[offset]], `bit ${bit}`).toMatchObject([38, {problem: 'corrupt', at, bytes}])
    }
  })

  it('takes an incomplete record as torn in the newest block only', () => {
    const {at, bytes} = items('Record')[37]
    for (const kept of [1, 4, 22, bytes - 1]) {
      change(BLOCK, all => all.subarray(0, at + kept))
      expect(items('Problem')).toMatchObject([{problem: 'torn', at}])
    }
    writeFileSync(join(copy, STREAM, 'msgs/10.blk'), '')
    expect(items('Problem')).toMatchObject([{problem: 'corrupt', at}])
  })

  it('recognises a store from any path in it', () => {
    for (const path of ['.', 'jetstream', STREAM, BLOCK, META]) expect(formatAt(join(copy, path))).toEqual('nats')
    expect(formatAt(FIXTURES)).toBeUndefined()
  })

  it('decompresses the repeats of S2, and refuses a copy from before the start', () => {
    const block = [30, 1 << 2, 0x61, 0x62, 1, 2, (2 << 2) | 1, 0, (5 << 2) | 1, 0, 10]
    expect(decompressS2(Buffer.from(block)).toString()).toBe('ab'.repeat(15))
    expect(() => decompressS2(Buffer.from([4, 1, 2]))).toThrowErrorMatchingInlineSnapshot(
      `[RangeError: invalid S2 copy]`,
    )
  })
})

describe('wal verify', () => {
  it('passes an intact store, with its deleted and erased messages', async () => {
    // The fixture has neither meta.inf nor peers.idx.
    const summary = / 12 OK, 4 NOT CHECKED, 7 WARNING$/m
    const {code, text} = await wal('verify')
    expect([code, text]).toEqual([0, expect.stringMatching(summary)])
    expect(text.split('\n')[0]).toMatchInlineSnapshot(`"A  NATS will start."`)
  })

  it('warns of an empty block, unless it is all that a stream has ever had', () => {
    const blocks = join(copy, 'jetstream/$G/streams/late/msgs')
    writeFileSync(join(blocks, '2.blk'), '')
    expect(doubtsBlock()).toBe(true)
    rmSync(join(blocks, '1.blk'))
    expect(doubtsBlock()).toBe(false)
  })

  it('does not warn of the only, empty block of an unused stream that has no other replica', () => {
    const blocks = join(copy, 'jetstream/$G/streams/late/msgs')
    rmSync(join(blocks, '1.blk'))
    writeFileSync(join(blocks, '2.blk'), '')
    rmSync(join(copy, 'jetstream/$SYS'), {recursive: true})
    expect(doubtsBlock()).toBe(false)
  })

  it('warns of the only, empty block of a purged stream, which should hold a tombstone', () => {
    change(`${STREAM}/msgs/index.db`, bytes => {
      const body = bytes.subarray(0, -CHECKSUM_BYTES)
      // The first sequence, its time, and the last sequence.
      body.set([3, 0, 2], 4)
      bytes.writeBigUInt64LE(highwayHash(checksumKey('my~orders'), body), body.length)
      return bytes
    })
    rmSync(join(copy, BLOCK))
    writeFileSync(join(copy, STREAM, 'msgs/2.blk'), '')
    expect(doubtsBlock()).toBe(true)
  })

  it('fails for a corrupt snapshot', async () => {
    flip(`${META}/snapshots/${readdirSync(join(copy, META, 'snapshots'))[0]}`, 90)
    expect(await wal('verify')).toEqual({
      code: 1,
      text: expect.stringMatching(/CORRUPT.*snap\..*\n +snap\S+@0 .*checksum/),
    })
  })

  it('fails for a missing entry', async () => {
    remove(items('Entry')[20])
    expect(await wal('verify')).toEqual({code: 1, text: expect.stringMatching(/^CORRUPT .*my\.orders\/0/m)})
  })

  it('shows a torn end without failing', async () => {
    appendFileSync(join(copy, BLOCK), Buffer.alloc(50))
    expect(await wal('verify')).toEqual({code: 0, text: expect.stringContaining('1 TORN')})
  })

  it('does not pass what it cannot decode or find', async () => {
    writeFileSync(join(copy, STREAM, 'msgs/1.key'), 'key'.repeat(24))
    expect(await wal('verify')).toEqual({code: 3, text: expect.stringContaining('encrypted')})
    await expect(wal('verify', [copy, FIXTURES])).rejects.toThrow(/^B /)
    await expect(wal('verify', [copy], 'other/0')).rejects.toThrow('other/0')
  })
})

it.each<[string, () => void, number, object]>([
  ['an equal replica', () => {}, 0, {verdict: 'same', same: {from: 1, to: 38}}],
  ['a replica that lags', () => remove(items('Record')[37]), 0, {verdict: 'behind', same: {from: 1, to: 37}}],
  ['a missing record', () => remove(items('Record')[9]), 1, {verdict: 'DIVERGED', at: 10, same: {from: 1, to: 9}}],
  ['a wrong subject length', () => flip(BLOCK, SUBJECT_LENGTH_AT), 1, {verdict: 'DIVERGED', at: 1}],
  ['a corrupt record', () => flip(BLOCK, 100), 3, {verdict: 'incomplete'}],
  ['a missing block', () => rmSync(join(copy, BLOCK)), 3, {same: null}],
])('wal diff with %s', async (_, damage, code, pair) => {
  damage()
  const inspection = await inspectionOf([ORIGINAL, copy], {reader, asJson: true})
  expect(await diff(inspection)).toBe(code)
  expect(inspection.rows.find(({group, list}) => group === 'my.orders/0' && list === 'records')).toMatchObject(pair)
})

it('wal diff accepts a metadata log that is only in snapshots, but only beside other logs', async () => {
  writeFileSync(join(copy, META, 'msgs/1.blk'), '')
  rmSync(join(copy, META, 'msgs/index.db'))
  const other = tempDir()
  cpSync(copy, other, {recursive: true})
  const {code, text} = await wal('diff', [copy, other])
  expect([code, text.match(/^my\.orders\/0 /gm)?.length]).toEqual([0, 1])
  expect(text).toMatch(/^OK: .*_meta_\/0/ms)
  expect((await wal('diff', [copy, other], '_meta_/0')).code).toBe(3)
  rmSync(join(other, META, 'snapshots'), {recursive: true})
  expect((await wal('diff', [copy, other])).code).toBe(3)
})

it('wal diff does not compare a stream with an earlier one of its name', async () => {
  expect(logOf('late/0').id).toBe('S-R3F-JQsoxiiS')
  flip(BLOCK, SUBJECT_LENGTH_AT)
  const recreated: typeof reader = {
    ...reader,
    logsAt: (dir, only) =>
      reader
        .logsAt(dir, only)
        .map(log => (dir === copy && log.group === 'my.orders/0' ? {...log, id: 'S-R3F-new'} : log)),
  }
  expect(await wal('diff', [ORIGINAL, copy], undefined, recreated)).toEqual({
    code: 3,
    text: expect.stringMatching(/S-R3F-544TSpwp.*S-R3F-new/),
  })
})

it('wal dump takes a block without --engine', async () => {
  const home = new InProcessHome()
  const {stdout} = await home.ok('wal', 'dump', join(copy, BLOCK), '--index', '3')
  expect(stdout).toMatch(/^ +79 +41 {2}ok {3}Record +3 {2}seq 3 my~orders "xx"\n38 records/m)
})

it('wal ls and wal dump number messages as NATS does', async () => {
  const home = new InProcessHome()
  const wal = async (...args: string[]) => (await home.ok('wal', ...args, join(copy, BLOCK))).stdout
  expect(JSON.parse(await wal('ls', '--json'))).toMatchObject({first: 1, last: 38})
  expect(JSON.parse(await wal('dump', '--index', '38..', '--json'))).toMatchObject({offset: 37, sequence: 38})
  expect(await wal('dump', '--index', '39..')).toContain('--index')
  expect(await wal('dump', '--index', '39..', '--json')).toBe('')
})
