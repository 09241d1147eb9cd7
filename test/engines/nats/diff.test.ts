import {mkdirSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {expect, it} from 'vitest'
import {compareDecoded, DecodedReplica} from '../../../src/cli/wal/compare-items.ts'
import {nats} from '../../../src/engines/built-in.ts'
import {diskReaderOf} from '../../../src/engines/find-reader.ts'
import {checksumKey} from '../../../src/engines/nats/disk/checksum.ts'
import {highwayHash} from '../../../src/engines/nats/disk/highway-hash.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {blockBytes, littleEndian, type Message, SKIPPED} from './block-bytes.ts'

const EMPTY: Buffer = Buffer.alloc(0)

/** Writes a store with one block in `dir`, and reads its stream or group. */
function replica(dir: string, messages: Message[], files: Record<string, string | Buffer>): DecodedReplica {
  const store = tempDir()
  const path = join(store, 'jetstream', dir)
  mkdirSync(join(path, 'msgs'), {recursive: true})
  for (const [name, bytes] of Object.entries({...files, 'msgs/1.blk': blockBytes(basename(dir), 1, messages)}))
    writeFileSync(join(path, name), bytes)
  return new DecodedReplica(diskReaderOf(nats)!.logsAt(store).at(-1)!)
}

/** One letter per sequence is the subject; in upper case it has `headers`. `.` is absent, and `-` a placeholder. */
function stream(subjects: string, config: object, headers: string): DecodedReplica {
  const messages = [...subjects].flatMap((letter, i): Message[] => {
    const [sequence, subject] = [BigInt(i + 1), letter.toLowerCase()]
    if (letter === '-') return [{sequence: sequence | SKIPPED}]
    return letter === '.' ? [] : [{sequence, subject, headers: letter === subject ? '' : `NATS/1.0\r\n${headers}\r\n`}]
  })
  return replica('$G/streams/prices', messages, {'meta.inf': JSON.stringify(config)})
}

const keep = (n: number): object => ({max_msgs_per_subject: n})
const diverged = (at: number): object => ({verdict: 'DIVERGED', at})

it.each<[string, string, string, object, object, string?]>([
  ['a range that catch-up skipped', 'abbbc', 'a.-bc', {}, {verdict: 'same', hasGaps: true}],
  ['a loss before a skipped range', 'axybbc', 'a.y-bc', {}, diverged(2)],
  ['replaced values that one has compacted', 'abbbc', 'a..bc', keep(1), {verdict: 'same', hasGaps: true}],
  ['a value that was replaced while the other lagged', 'abc', 'a.cb', keep(1), {verdict: 'behind', hasGaps: true}],
  ['a lost latest value', 'abbbc', 'abb.c', keep(1), diverged(4)],
  ['a lost value within the history', 'abbbc', 'a..bc', keep(2), diverged(3)],
  ['a gap without limits', 'abbbc', 'a..bc', keep(-1), diverged(2)],
  [
    'a rollup',
    'abbBc',
    'a..Bc',
    {...keep(9), allow_rollup_hdrs: true},
    {verdict: 'same', hasGaps: true},
    'Nats-Rollup: sub',
  ],
  ['a gap in a work queue', 'abc', 'a.c', {retention: 'workqueue'}, {verdict: 'same', hasGaps: true, unmatched: 2}],
  ['another message in a work queue', 'abcd', 'a.xd', {retention: 'workqueue'}, {...diverged(3), unmatched: 2}],
  ['a gap with a TTL', 'aBcd', 'a..d', {allow_msg_ttl: true}, {...diverged(3), unmatched: 2}, 'Nats-TTL: 1s'],
])('streams with %s', (_, left, right, config, expected, headers = '') => {
  const [a, b] = [left, right].map(subjects => stream(subjects, config, headers))
  for (const {same, ...result} of [compareDecoded('records', a, b), compareDecoded('records', b, a)])
    expect(result).toEqual(expected)
})

/** Entry i has the term `terms[i - 1]`, or is missing for 0. The last one carries `commit`. */
function metaGroup(terms: number[], commit: number, commitFile = EMPTY): DecodedReplica {
  const messages = terms.flatMap((term, i) => {
    const fields = [0, term, i === terms.length - 1 ? commit : 0, 0, i].map(field => littleEndian(field))
    return term === 0 ? [] : {sequence: BigInt(i + 1), payload: Buffer.concat([...fields, littleEndian(0, 2)])}
  })
  return replica('$SYS/_js_/_meta_', messages, {'commit.idx': commitFile})
}

function commitFile(index: number): Buffer {
  return Buffer.concat([littleEndian(index), littleEndian(highwayHash(checksumKey('_meta_'), littleEndian(index)))])
}

it.each<[string, number, Buffer, string]>([
  ['above the commit index', 0, commitFile(1), 'tail'],
  ['up to commit.idx', 0, commitFile(2), 'DIVERGED'],
  ['up to an invalid commit.idx', 0, commitFile(2).fill(0, 8), 'tail'],
  ['up to the commit index of a later entry', 2, EMPTY, 'DIVERGED'],
])('entries that conflict %s', (_, commit, file, verdict) => {
  const [a, b] = [metaGroup([1, 1, 3], 0, commitFile(3)), metaGroup([1, 2, 2], commit, file)]
  expect(compareDecoded('entries', a, b)).toMatchObject({verdict, at: 2})
})

it('a commit index does not excuse a missing entry', () => {
  const [a, b] = [metaGroup([1, 1, 1], 2), metaGroup([1, 0, 1], 2, commitFile(3))]
  expect(compareDecoded('entries', a, b)).toMatchObject(diverged(2))
})
