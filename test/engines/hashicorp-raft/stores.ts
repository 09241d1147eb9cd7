// Reads and damages the stores that `node/main.go` writes. Its snapshots are at 22 and 42, and its log has 33 to 97.
import {readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {DiskEntry, DiskProblem, NextStart} from '../../../src/engines/api.ts'
import {readRaftStores} from '../../../src/engines/hashicorp-raft/index.ts'
import {edit, entriesIn, flip, problemsIn, zero} from '../../helpers/disk-files.ts'

export const problemsOf = (path: string) => problemsIn(readRaftStores(path))
export const entriesOf = (path: string) => entriesIn(readRaftStores(path))

export function replace(file: string, from: string, to: string): void {
  writeFileSync(file, readFileSync(file, 'latin1').replaceAll(from, to), 'latin1')
}

export class StoreFiles {
  readonly dir: string
  readonly db: string
  readonly meta: string

  constructor(dir: string) {
    this.dir = dir
    this.db = join(dir, 'raft/raft.db')
    this.meta = join(dir, 'raft/wal/wal-meta.db')
  }

  /** -1 is the newest. */
  snapshot(position: number, file = '.'): string {
    const dir = join(this.dir, 'raft/snapshots')
    return join(dir, readdirSync(dir).sort().at(position)!, file)
  }

  entry(index: number): Required<DiskEntry> {
    return entriesOf(this.dir).findLast(entry => entry.index === index) as Required<DiskEntry>
  }

  /** The position of the bolt page with this entry. */
  page(index: number): number {
    return Math.floor(this.entry(index).at / 4_096) * 4_096
  }

  zeroPage(index: number): void {
    zero(this.db, this.page(index), this.page(index) + 4_096)
  }

  flipEntry(index: number, offset: number, mask?: number): void {
    const {file, at} = this.entry(index)
    flip(file, at + offset, mask)
  }

  /** Removes the last key of the leaf with this entry, as a deletion would, and returns its index. */
  removeLastOfLeaf(index: number): number {
    const page = this.page(index)
    const last = entriesOf(this.dir).findLast(({at}) => at! >= page && at! < page + 4_096)!
    edit(this.db, bytes => {
      const count = bytes.readUInt16LE(page + 10) - 1
      bytes.writeUInt16LE(count, page + 10)
      bytes.copy(bytes, page + 16 * (count + 1), page + 16 * (count + 2), page + 4_096)
      for (let at = page + 20; at < page + 16 * (count + 1); at += 16)
        bytes.writeUInt32LE(bytes.readUInt32LE(at) - 16, at)
    })
    return last.index
  }
}

type Case = [
  name: string,
  store: 'bolt' | 'wal',
  /** Of the first problem. */
  problem: `${DiskProblem['problem']}${'' | ' possible'}` | undefined,
  action: NextStart['action'],
  damage: (files: StoreFiles) => unknown,
  /** What the library fails with. */
  error?: RegExp,
]

const remove = (path: string) => rmSync(path, {recursive: true})
const REFUSES = 'refuses-to-start'
const NOT_FOUND = /^log not found$/

// biome-ignore format: a table
export const DAMAGE: Case[] = [
  ['none', 'bolt', undefined, 'none', () => {}],
  ['none', 'wal', undefined, 'none', () => {}],
  ['a hole below the snapshot', 'bolt', undefined, 'none', f => f.removeLastOfLeaf(33)],
  ['the older snapshot is unfinished', 'bolt', undefined, 'none', f => renameSync(f.snapshot(0), `${f.snapshot(0)}.tmp`)],
  ['the older snapshot is half deleted', 'bolt', 'torn', 'none', f => remove(f.snapshot(0, 'meta.json'))],
  ['the older snapshot is corrupt', 'bolt', 'corrupt', 'none', f => flip(f.snapshot(0, 'state.bin'), 5)],
  ['a hole above the snapshot', 'bolt', 'corrupt', REFUSES, f => f.removeLastOfLeaf(60), NOT_FOUND],
  ['the newest snapshot is missing', 'bolt', 'corrupt', REFUSES, f => remove(f.snapshot(-1)), NOT_FOUND],
  ['the newest snapshot is missing', 'wal', 'corrupt', REFUSES, f => remove(f.snapshot(-1)), NOT_FOUND],
  ['the newest snapshot is corrupt', 'bolt', 'corrupt', REFUSES, f => flip(f.snapshot(-1, 'state.bin'), 5), NOT_FOUND],
  ['the newest meta.json is empty', 'bolt', 'corrupt', REFUSES, f => truncateSync(f.snapshot(-1, 'meta.json')), NOT_FOUND],
  ['the newest snapshot is renamed', 'bolt', 'corrupt', REFUSES, f => renameSync(f.snapshot(-1), `${f.snapshot(-1)}0`), NOT_FOUND],
  ['both snapshots are missing', 'bolt', 'corrupt', REFUSES, f => [0, 0].map(i => remove(f.snapshot(i))), NOT_FOUND],
  ['both snapshots are corrupt', 'bolt', 'corrupt', REFUSES, f => [0, 1].map(i => flip(f.snapshot(i, 'state.bin'), 5)), /failed to load any/],
  ['the index in meta.json has changed', 'bolt', 'corrupt', 'unknown', f => replace(f.snapshot(-1, 'meta.json'), '"Index":42', '"Index":43')],
  ['raft.db is missing', 'bolt', 'undecoded', 'unknown', f => remove(f.db)],
  ['raft.db is empty', 'bolt', 'undecoded', 'unknown', f => truncateSync(f.db)],
  ['raft.db is cut off', 'bolt', 'corrupt', REFUSES, f => truncateSync(f.db, 4 * 4_096), /./],
  ['both meta pages are zero', 'bolt', 'corrupt', REFUSES, f => zero(f.db, 0, 8_192), /invalid database/],
  ['one meta page is zero', 'bolt', 'warning possible', 'repairs', f => zero(f.db, 4_096, 8_192)],
  ['a leaf is zero', 'bolt', 'corrupt', REFUSES, f => f.zeroPage(60), /./],
  ['an entry is not msgpack', 'bolt', 'corrupt', 'unknown', f => f.flipEntry(60, 0, 0x47), /./],
  ['a key has changed', 'bolt', 'corrupt', 'unknown', f => f.flipEntry(60, -1, 0x80), NOT_FOUND],
  ['the bucket of the log is renamed', 'bolt', 'corrupt', 'unknown', f => replace(f.db, 'logs', 'logz')],
  ['the term has gone back', 'bolt', 'corrupt', 'unknown', f => replace(f.db, 'CurrentTerm\0\0\0\0\0\0\0\x03', 'CurrentTerm\0\0\0\0\0\0\0\x02')],
  ['a sector of the last batch is zero', 'wal', 'torn', 'truncates', f => zero(f.entry(97).file, 3_072, 3_584)],
  ['the last batch has no end', 'wal', 'torn', 'truncates', f => zero(f.entry(97).file, 3_072, 6_144)],
  ['the first batch of a segment has no start', 'wal', 'torn', 'truncates', f => edit(f.entry(97).file, bytes => bytes.fill(0, 0, 512).fill(0, 1_272))],
  ['a bit of the last batch has changed', 'wal', 'warning possible', 'truncates', f => f.flipEntry(97, 100)],
  ['a bit of an earlier batch has changed', 'wal', 'corrupt', 'none', f => f.flipEntry(96, 100)],
  ['a bit of a sealed segment has changed', 'wal', 'corrupt', 'none', f => f.flipEntry(60, 100)],
  ['a frame of the last segment has a huge length', 'wal', 'corrupt', 'truncates', f => f.flipEntry(96, 7, 0xff)],
  ['a sealed frame has a huge length', 'wal', 'corrupt', REFUSES, f => f.flipEntry(60, 7, 0xff), /corrupt/],
  ['a frame below the snapshot has a huge length', 'wal', 'corrupt', 'none', f => f.flipEntry(35, 7, 0xff)],
  ['the header of the last segment has changed', 'wal', 'corrupt', REFUSES, f => flip(f.entry(97).file, 16), /header/],
  ['a sealed segment is missing', 'wal', 'corrupt', REFUSES, f => remove(f.entry(35).file), /no such file/],
  ['a sealed segment is cut off', 'wal', 'corrupt', REFUSES, f => truncateSync(f.entry(60).file, 4_096), /segment index/],
  ['a sealed segment has no index', 'wal', 'corrupt', REFUSES, f => replace(f.meta, `"IndexStart":${statSync(f.entry(60).file).size - 168}`, '"IndexStart":   0'), /no index block/],
  ['the last segment is missing', 'wal', 'warning possible', 'repairs', f => remove(f.entry(97).file)],
  ['the last segment is cut off after a batch', 'wal', 'warning possible', 'none', f => truncateSync(f.entry(97).file, f.entry(97).at)],
  ['wal-meta.db is missing', 'wal', 'corrupt', 'unknown', f => remove(f.meta), /file exists/],
  ['the list of segments is not JSON', 'wal', 'corrupt', REFUSES, f => replace(f.meta, '"Segments":[', '"Segments":{'), /failed to parse/],
]
