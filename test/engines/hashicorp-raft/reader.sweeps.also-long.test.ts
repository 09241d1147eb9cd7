import {cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {crc32c} from '../../../src/base/crc32c.ts'
import {formatAt} from '../../../src/engines/find-reader.ts'
import {crc64} from '../../../src/engines/hashicorp-raft/crc64.ts'
import {readRaftStores} from '../../../src/engines/hashicorp-raft/index.ts'
import {decodeFlatMap, decodeValue} from '../../../src/engines/hashicorp-raft/msgpack.ts'
import {describe as describeLog} from '../../../src/engines/hashicorp-raft/summaries.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {edit, flip} from '../../helpers/disk-files.ts'
import {sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'
import {DAMAGE, entriesOf, problemsOf, replace, StoreFiles} from './stores.ts'

assumeNoUsers()

const FIXTURES = join(projectRoot, 'test/fixtures/hashicorp-raft')
const fixture = (...path: string[]) => join(FIXTURES, ...path)
const indexesOf = (entries: ReadonlyArray<{index: number}>) => entries.map(entry => entry.index)
const range = (from: number, to: number) => Array.from({length: to - from + 1}, (_, i) => from + i)

function copyOf(name: string): StoreFiles {
  const dir = tempDir()
  cpSync(fixture(name), dir, {recursive: true})
  return new StoreFiles(dir)
}

describe('real stores', () => {
  it.each([
    ['bolt', 33, 97, 3, null, [22, 42]],
    ['bolt-new-time', 33, 97, 3, null, [22, 42]],
    ['wal', 33, 97, 3, null, [22, 42]],
    ['consul', 55, 64, 2, '127.0.0.1:8300', [34, 59]],
    ['nomad', 1, 12, 2, '127.0.0.1:4647', []],
    ['vault', 1, 40, 3, '127.0.0.1:8201', [40]],
  ])('%s has its entries, term, vote and snapshots', (name, first, last, term, vote, snapshots) => {
    const disk = readRaftStores(fixture(name))
    expect(problemsOf(fixture(name))).toEqual([])
    expect(indexesOf(entriesOf(fixture(name)).filter(entry => !entry.overwritten))).toEqual(range(first, last))
    expect(disk).toMatchObject({hardState: {term, vote}, nextStart: {action: 'none'}, hasChecksums: name === 'wal'})
    expect([...disk.snapshots!]).toMatchObject(snapshots.map(index => ({index})))
    expect([...disk.entries!.fromEnd!()].reverse().flatMap(part => [...part])).toEqual([...disk.entries!])
  })

  it('are recognised in every part, and only there', () => {
    const parts = ['wal', 'consul', 'vault'].flatMap(name =>
      ['.', ...readdirSync(fixture(name), {recursive: true, encoding: 'utf8'})].map(part => fixture(name, part)),
    )
    for (const path of [...parts.filter(path => !/node-id|vault\/raft\/snapshots/.test(path)), fixture('nomad/server')])
      expect([path, formatAt(path), problemsOf(path)]).toEqual([path, 'hashicorp-raft', []])
    expect([FIXTURES, join(FIXTURES, '../etcd')].map(formatAt)).toEqual([undefined, 'etcd-wal'])
  })

  it('are recognised under other names', () => {
    const {dir, db} = copyOf('bolt')
    renameSync(db, join(dir, 'logs.dat'))
    expect([problemsOf(dir), entriesOf(dir).length, entriesOf(join(dir, 'logs.dat')).length]).toEqual([[], 65, 65])
  })

  it('do not count a bolt file as checked', () => {
    expect([...readRaftStores(fixture('vault')).files!]).toMatchObject([{checked: false}, {checked: false}])
  })

  it('show the entries that raft-wal has truncated as overwritten', () => {
    const overwritten = entriesOf(fixture('wal')).filter(entry => entry.overwritten)
    expect(overwritten).toMatchObject([95, 96].map(index => ({index, term: 2})))
  })

  it('have summaries with operations and names, and without values or tokens', () => {
    const summaries = ['consul', 'nomad', 'vault', 'bolt'].flatMap(name => entriesOf(fixture(name)).map(e => e.summary))
    expect(summaries).toEqual(
      expect.arrayContaining([
        'set ACL token',
        'kv set "app/password" (7 bytes)',
        'txn: kv set "a" (1 byte), kv delete "b"',
        'register job "web"',
        'variable "app/db"',
        'put "core/mounts"',
        'configuration: 127.0.0.1:8300 (voter n1), 127.0.0.1:8301 (nonvoter n2)',
        'command of 111 bytes',
      ]),
    )
    expect(readFileSync(fixture('consul/raft/raft.db'), 'latin1')).toMatch(/5ec2e7.*hunter2/s)
    expect(summaries.join()).not.toMatch(/5ec2e7|hunter2/)
  })

  it('compare configurations without the order of their servers', () => {
    const server = (id: string) => `\x83\xa7Address\xa1${id}\xa2ID\xa1${id}\xa8Suffrage\0`
    const contentOf = (ids: string) => {
      const data = Buffer.from(`\x81\xa7Servers\x92${[...ids].map(server).join('')}`, 'latin1')
      return describeLog({index: 1, term: 1, type: 5, data, extensions: Buffer.alloc(0)}, undefined).content
    }
    expect([contentOf('ba'), contentOf('ac')].map(content => content === contentOf('ab'))).toEqual([true, false])
  })
})

describe('damage', () => {
  it.each(DAMAGE)('%s (%s)', (_name, store, expected, action, damage) => {
    const files = copyOf(store)
    damage(files)
    const [first] = problemsOf(files.dir)
    const found = first && [first.problem, first.loss].filter(Boolean).join(' ')
    expect([found, readRaftStores(files.dir).nextStart?.action]).toEqual([expected, action])
  })

  it('names the missing entries, and the corrupt snapshot that would have covered them', () => {
    const files = copyOf('consul')
    flip(files.snapshot(-1, 'state.bin'), 100)
    const [, gap] = problemsOf(files.dir)
    expect(gap.why.match(/[\d-]+/g)).toEqual(['35', '54', '34', expect.stringMatching(/^2-59-/)])
    expect(readRaftStores(files.dir).nextStart?.text).toMatch(/"log not found".* 35\b/)
  })

  it('a node starts from an older snapshot if it has the entries after it', () => {
    const files = copyOf('nomad')
    cpSync(fixture('consul/raft/snapshots'), join(files.dir, 'server/raft/snapshots'), {recursive: true})
    flip(new StoreFiles(join(files.dir, 'server')).snapshot(-1, 'state.bin'), 100)
    expect(readRaftStores(files.dir).nextStart).toEqual({action: 'repairs', text: expect.stringContaining('index 34')})
  })

  it('a gap is undecided where the snapshots may be elsewhere', () => {
    const [unknown, consul] = [copyOf('bolt'), copyOf('consul')]
    unknown.removeLastOfLeaf(33)
    expect(problemsOf(unknown.db)).toEqual([])
    for (const {dir} of [unknown, consul]) rmSync(join(dir, 'raft/snapshots'), {recursive: true})
    expect(problemsOf(unknown.db)).toMatchObject([{problem: 'warning', loss: 'possible'}])
    const actions = [unknown, consul].map(({dir}) => readRaftStores(dir).nextStart?.action)
    expect(actions).toEqual(['unknown', 'refuses-to-start'])
  })

  it("Vault's log is not enough without vault.db", () => {
    const {dir} = copyOf('vault')
    writeFileSync(join(dir, 'vault.db'), '')
    expect(problemsOf(dir)).toMatchObject([{file: join(dir, 'vault.db'), problem: 'corrupt'}])
    rmSync(join(dir, 'vault.db'))
    expect(problemsOf(dir)).toMatchObject([{file: join(dir, 'vault.db'), problem: 'undecoded'}])
    expect(readRaftStores(dir).nextStart?.action).toBe('unknown')
  })

  it('entries that do not lead up to the snapshot count as replaced by it', () => {
    const [gap, otherTerm] = [copyOf('bolt'), copyOf('bolt')]
    const removed = gap.removeLastOfLeaf(33)
    replace(otherTerm.snapshot(-1, 'meta.json'), '"Term":2', '"Term":3')
    const replaced = [gap, otherTerm].map(({dir}) => indexesOf(entriesOf(dir).filter(entry => entry.overwritten)))
    expect(replaced).toEqual([range(33, removed - 1), range(33, 42)])
  })

  it('the entries after a damaged page are still read, in both directions', () => {
    const files = copyOf('bolt')
    files.zeroPage(60)
    const {entries} = readRaftStores(files.dir)
    expect(indexesOf(entriesOf(files.dir))).toEqual(expect.arrayContaining([33, 97]))
    expect([...entries!.fromEnd!()].flatMap(part => [...part]).filter(item => 'problem' in item)).toHaveLength(1)
  })

  it('a last segment that is sealed, as after a crash during a roll, gets a warning', () => {
    const files = copyOf('wal')
    rmSync(files.entry(97).file)
    const text = readFileSync(files.meta, 'latin1')
    const [list] = text.match(/\{"NextSegmentID":4,.*?\]\}/)!
    const Segments = JSON.parse(list).Segments.slice(0, -1)
    Object.assign(Segments.at(-1), {SealTime: '0001-01-01T00:00:00Z', MaxIndex: 0, IndexStart: 0})
    replace(files.meta, list, JSON.stringify({NextSegmentID: 3, Segments}).padEnd(list.length))
    expect(problemsOf(files.dir)).toMatchObject([{problem: 'warning'}])
    expect(readRaftStores(files.dir).nextStart).toEqual({
      action: 'none',
      text: expect.stringContaining('segment sealed'),
    })
  })

  it('a damaged term makes the HardState doubtful', () => {
    const files = copyOf('consul')
    replace(files.db, 'CurrentTerm\0\0\0\0\0\0\0\x02', 'CurrentTerm\0\0\0\0\0\0\0\x01')
    expect(readRaftStores(files.dir)).toMatchObject({hardState: {term: 1}, hardStateProblem: {problem: 'corrupt'}})
  })

  it('a branch page that refers to itself is found', () => {
    const {dir, db} = copyOf('bolt')
    edit(db, bytes => {
      for (let at = 0; at < bytes.length; at += 4_096)
        if (bytes.readUInt16LE(at + 8) === 1) bytes.writeBigUInt64LE(BigInt(at / 4_096), at + 40)
    })
    expect(problemsOf(dir)[0]).toMatchObject({problem: 'corrupt'})
    expect(problemsOf(dir)[0].why).toMatchInlineSnapshot(
      `"page 11 is referenced twice, so entries 43 to 52 cannot be read"`,
    )
  })

  it('a changed bit of a segment is reported, or changes no entry', () => {
    const files = copyOf('wal')
    const original = entriesOf(files.dir)
    for (const {file} of [files.entry(93), files.entry(97)])
      for (let at = 0; at < 4_000; at += sized({ci: 1_003, long: 251})) {
        flip(file, at, 1 << (at % 8))
        if (problemsOf(files.dir).every(one => one.problem === 'torn' && !one.loss))
          expect(entriesOf(files.dir), `${file}@${at}`).toEqual(original)
        flip(file, at, 1 << (at % 8))
      }
  })

  it('msgpack that announces huge or deeply nested values is refused', () => {
    for (const pattern of ['dd7fffffff', 'dcffff', '81', '91']) {
      const bytes = Buffer.alloc(sized({ci: 1_000_000, long: 30_000_000}), pattern, 'hex').fill(0x81, 0, 1)
      expect([decodeFlatMap(bytes), decodeValue(bytes), decodeValue(bytes.subarray(1, 90_000))]).toEqual([
        undefined,
        undefined,
        undefined,
      ])
    }
  })
})

describe("rqlite's snapshots", () => {
  const SQLITE = 'SQLite format 3\0…'

  /** The layouts are those of rqlite's source, around the log and the `meta.json` files of a fixture. */
  function rqlite(folder: string, write: (snapshot: string, isNewest: boolean) => void): {dir: string; newest: string} {
    const [files, dir] = [copyOf('bolt'), tempDir()]
    renameSync(files.db, join(dir, 'raft.db'))
    mkdirSync(join(dir, 'raft'))
    renameSync(join(files.dir, 'raft/snapshots'), join(dir, folder))
    const snapshots = readdirSync(join(dir, folder)).map(name => join(dir, folder, name))
    for (const snapshot of snapshots) {
      rmSync(join(snapshot, 'state.bin'))
      write(snapshot, snapshot === snapshots[1])
    }
    return {dir, newest: snapshots[1]}
  }

  it('up to 9, the database is beside the newest folder', () => {
    const {dir, newest} = rqlite(
      'rsnapshots',
      (snapshot, isNewest) => isNewest && writeFileSync(`${snapshot}.db`, SQLITE),
    )
    expect([problemsOf(dir), [...readRaftStores(dir).files!].at(-1)]).toMatchObject([
      [],
      {file: `${newest}.db`, checked: false},
    ])
    rmSync(`${newest}.db`)
    expect(problemsOf(dir)).toMatchObject([{file: `${newest}.db`, problem: 'corrupt'}])
    rmSync(newest, {recursive: true})
    expect(readRaftStores(dir).nextStart?.action).toBe('refuses-to-start')
  })

  it('from 10, each file has a CRC', () => {
    const {dir, newest} = rqlite('wsnapshots', (snapshot, isNewest) => {
      const file = join(snapshot, isNewest ? '1.wal' : 'data.db')
      const crc = crc32c(Buffer.from(SQLITE)).toString(16).padStart(8, '0')
      writeFileSync(file, SQLITE)
      writeFileSync(`${file}.crc32`, JSON.stringify({crc, type: 'castagnoli'}))
    })
    expect([problemsOf(dir), readRaftStores(dir).nextStart?.action]).toEqual([[], 'none'])
    flip(join(newest, '1.wal'), 17)
    expect(problemsOf(dir)).toMatchObject([{file: join(newest, '1.wal'), problem: 'corrupt'}])
  })
})

it('CRC-64 has the check value of CRC-64/XZ, however the input is split', () => {
  const input = Buffer.from('123456789')
  for (const at of [0, 1, 8])
    expect(crc64([input.subarray(0, at), input.subarray(at)]).toString('hex')).toBe('995dc9bbdf1939fa')
})
