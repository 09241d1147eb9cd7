import {mkdirSync, readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {type DiskReading, emptyEvidence} from '../../../src/checks/evidence.ts'
import {walReader} from '../../../src/engines/wal/reader/index.ts'
import {collectDisk} from '../../../src/lab/evidence/collect.ts'
import {Copies} from '../../../src/lab/evidence/copies.ts'
import {decompressedMembers} from '../../../src/lab/evidence/gzip-members.ts'
import {EVIDENCE_FILE, EvidenceWriter, readEvidence} from '../../../src/lab/evidence/stored-evidence.ts'
import {encodeBatch} from '../../../src/protocol/kafka/record-batch.ts'
import {entry, hardState, listing, SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let dir: string
let copies: Copies
beforeEach(() => {
  dir = tempDir()
  mkdirSync(join(dir, 'run'))
  copies = new Copies(join(dir, 'run'), {linksSealed: true})
})

const topic = 'orders'
const LOG = 'wal/orders/0/wal_0_0.log'

/** A data directory with one log that grows. */
class Data {
  readonly dir = join(dir, 'data')
  readonly #log = new SegmentBuilder(topic).head()
  #length = 0

  /** So many entries more, of three records each. */
  add(entries: number): this {
    const records = (index: number) =>
      ['a', 'b', 'c'].map(v => ({key: undefined, value: utf8(`${index}-${v}`), timestamp: 1}))
    const more = Array.from({length: entries}, (_, i) => {
      const index = this.#length + i + 1
      return entry(index, 1, {topic, data: encodeBatch({records: records(index)}), tag: 1})
    })
    const lastIndex = this.#length
    this.#log.batch([...more, hardState({term: 1, vote: 1, commit: 0}, {topic})], {lastIndex})
    this.#length += entries
    mkdirSync(join(this.dir, 'wal/orders/0'), {recursive: true})
    writeFileSync(join(this.dir, LOG), this.#log.bytes())
    return this
  }
}

function take(dataDir: string, o: {above?: number; before?: DiskReading} = {}): DiskReading {
  const {above = 0, before} = o
  return collectDisk({
    reader: walReader,
    node: 1,
    dataDir,
    runDir: join(dir, 'run'),
    copies,
    after: 'a',
    atMs: 1,
    above: () => above,
    before,
  })
}

/** Bytes of what is kept of these copies, and shared parts once: as they are written. */
function kept(disks: DiskReading[]): number {
  new EvidenceWriter(dir, {evidence: {...emptyEvidence(), disks}, judged: [], cpuWaits: []}, 0).add()
  return [...decompressedMembers(join(dir, EVIDENCE_FILE))].reduce((sum, text) => sum + text.length, 0)
}

describe('what is kept of a disk', () => {
  it('grows with what the run wrote, not with what was there before: twenty times the log, the same evidence', () => {
    const data = new Data().add(1_100)
    const short = take(data.dir, {above: 1_000})
    const long = take(data.add(19_000).dir, {above: 20_000})
    expect(short.records).toHaveLength(300)
    expect(long.records.map(r => r.value)).toEqual(
      Array.from({length: 100}, (_, i) => [`${20_001 + i}-a`, `${20_001 + i}-b`, `${20_001 + i}-c`]).flat(),
    )
    // Besides them of the newest entries a sum each, of what lies before them one of a thousand.
    const records = (d: DiskReading) => kept([{...d, groups: []}])
    expect(records(long)).toBeLessThan(1.2 * records(short))
    expect(kept([long]) - records(long)).toBeLessThan(20 * 16_384)
  })

  it('a copy a step costs what the step wrote: ten copies of a log that grows, little more than the last one alone', () => {
    const data = new Data()
    const disks: DiskReading[] = []
    for (let n = 1; n <= 10; n++) disks.push(take(data.add(350).dir, {before: disks.at(-1)}))
    expect(disks.map(d => d.records.length)).toEqual(disks.map((_, i) => 1_050 * (i + 1)))
    const last = kept([take(data.dir)])
    expect(kept(disks)).toBeLessThan(2.5 * last)
    expect(readEvidence(dir)?.evidence.disks).toEqual(disks)
  })
})

describe('copies of data directories', () => {
  const inode = (path: string) => statSync(join(dir, path)).ino

  it('a file that did not change is there once, and one that did is another one', () => {
    const {dir: dataDir} = new Data().add(10)
    writeFileSync(join(dataDir, 'node.json'), '{}')
    const long = Date.now() + 3_000
    copies.take(1, dataDir)
    copies.take(1, dataDir)
    // What was written within the last second may change without a trace in its times: it is copied.
    expect(inode(`run/nodes/n1-2/${LOG}`)).not.toBe(inode(`run/nodes/n1/${LOG}`))
    while (Date.now() < long && Date.now() - statSync(join(dataDir, 'node.json')).ctimeMs <= 1_000);
    copies.take(1, dataDir)
    writeFileSync(join(dataDir, 'node.json'), '[]')
    copies.take(1, dataDir)
    expect(inode(`run/nodes/n1-4/${LOG}`)).toBe(inode(`run/nodes/n1-3/${LOG}`))
    expect(inode('run/nodes/n1-4/node.json')).not.toBe(inode('run/nodes/n1-3/node.json'))
  })

  it('segments with two behind them are second names of the files themselves; the last two are copied', () => {
    const {dir: dataDir} = new Data().add(10)
    for (const n of [1, 2, 10]) writeFileSync(join(dataDir, `wal/orders/0/wal_0_${n}.log`), String(n))
    copies.take(1, dataDir)
    const same = [0, 1, 2, 10].filter(
      n => inode(`data/wal/orders/0/wal_0_${n}.log`) === inode(`run/nodes/n1/wal/orders/0/wal_0_${n}.log`),
    )
    expect(same).toEqual([0, 1])
  })

  it('after a step that passed the newest of each node stays, after any other all of them', () => {
    const {dir: dataDir} = new Data().add(10)
    const there = () => readdirSync(join(dir, 'run/nodes')).sort()
    for (const node of [1, 1, 2]) copies.take(node, dataDir)
    copies.stepOver({passed: true})
    expect(there()).toEqual(['n1-2', 'n2'])
    copies.take(1, dataDir)
    copies.stepOver({passed: false})
    copies.take(1, dataDir)
    copies.take(1, dataDir)
    copies.stepOver({passed: true})
    expect(there()).toEqual(['n1-2', 'n1-3', 'n1-5', 'n2'])
  })

  it('what an interrupted rebuilding has left is no damage: a start empties it, and fetches it from the others', () => {
    const data = new Data().add(1).add(1).add(1)
    const groups = () => take(data.dir).groups.map(g => [g.rebuilding, g.entries, g.damage.length])
    const bytes = readFileSync(join(data.dir, LOG))
    bytes[bytes.length >> 1] ^= 1
    writeFileSync(join(data.dir, LOG), bytes)
    writeFileSync(join(data.dir, 'groups.log'), listing('orders/0'))
    expect(groups()).toEqual([[undefined, 1, 1]])
    writeFileSync(join(data.dir, 'wal/orders/0/rebuild.json'), '{}')
    expect(groups()).toEqual([[true, 0, 0]])
    data.add(1)
    expect(groups()).toEqual([[true, 4, 0]])
  })
})
