import {createHash} from 'node:crypto'
import {cpSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {withFile} from '../../../src/base/io/node/file-reader.ts'
import {BoltWalk, metaPages} from '../../../src/engines/disk/bolt.ts'
import {readDataDirectory} from '../../../src/engines/etcd/disk/index.ts'
import {Revisions} from '../../../src/engines/etcd/disk/revisions.ts'
import {formatAt} from '../../../src/engines/find-reader.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'
import {MemberFiles} from './damage.ts'

assumeNoUsers()

const FIXTURE = join(projectRoot, 'test/fixtures/etcd')
const DATABASE = readFileSync(join(FIXTURE, 'member/snap/db'))
const PAGE = 4_096
const home = new Home()
afterAll(() => home.remove())

const {meta, branch} = withFile(join(FIXTURE, 'member/snap/db'), file => {
  const [meta] = metaPages(file)
  const keys = new BoltWalk(file, meta, () => undefined).buckets().find(({key}) => `${key}` === 'key')!
  return {meta, branch: Number(keys.value.readBigUInt64LE())}
})!
const childAt = (i: number) => branch * PAGE + 16 * (i + 1) + 8
const leaf = DATABASE.readUInt32LE(childAt(0))

function member(change: (database: Buffer) => unknown): string {
  const dir = tempDir(home.dir)
  cpSync(FIXTURE, dir, {recursive: true})
  const database = Buffer.from(DATABASE)
  change(database)
  writeFileSync(join(dir, 'member/snap/db'), database)
  return dir
}

function diagnosis(path: string) {
  const {snapshots = [], files = [], nextStart, nextSteps = []} = readDataDirectory(path)
  const problems = [...snapshots, ...files].filter(item => 'problem' in item)
  const isChecked = [...files].every(item => 'checked' in item && item.checked)
  return {problems, action: nextStart?.action, remedies: nextSteps.flatMap(step => step.remedies ?? []), isChecked}
}

/** Changes every copy, also those in free pages. */
function replace(database: Buffer, from: string, to: string): void {
  for (let at = database.indexOf(from); at >= 0; at = database.indexOf(from, at + 1)) database.write(to, at)
}

/** Stores a freelist in a free page, as etcd's tools do. */
function withFreelist(database: Buffer, change: (free: number[]) => number[]): void {
  const used = new Set([0, 1])
  const mark = (id: number): void => {
    const page = database.subarray(id * PAGE)
    for (let i = 0; i <= page.readUInt32LE(12); i++) used.add(id + i)
    for (let at = 16; at <= 16 * page.readUInt16LE(10); at += 16) {
      const bucketAt = at + page.readUInt32LE(at + 4) + page.readUInt32LE(at + 8)
      const child = page[8] === 1 ? page.readUInt32LE(at + 8) : page[at] === 1 && page.readUInt32LE(bucketAt)
      if (child) mark(child)
    }
  }
  mark(meta.root.readUInt32LE())
  const [id, ...free] = Array.from({length: meta.pages}, (_, i) => i).filter(i => !used.has(i))
  const [page, ids] = [database.subarray(id * PAGE, (id + 1) * PAGE).fill(0), change(free)]
  page.writeUInt32LE(id)
  page.writeUInt32LE(16 + (ids.length << 16), 8)
  for (const [i, one] of ids.entries()) page.writeUInt32LE(one, 16 + 8 * i)
  const fields = database.subarray((meta.txid % 2) * PAGE + 16)
  fields.writeBigUInt64LE(BigInt(id), 32)
  const fnv = (hash: bigint, byte: number) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  fields.writeBigUInt64LE(fields.subarray(0, 56).reduce(fnv, 0xcbf29ce484222325n), 56)
}

describe('the database of a member', () => {
  const REFUSES = 'refuses-to-start'
  it.each<[string, string, (database: Buffer) => unknown]>([
    ['a page referenced twice', REFUSES, db => db.writeUInt32LE(leaf, childAt(1))],
    ['a cycle', REFUSES, db => db.writeUInt32LE(branch, childAt(0))],
    ['a page out of range', REFUSES, db => db.writeUInt32LE(meta.pages, childAt(1))],
    [
      'keys out of order',
      REFUSES,
      db =>
        db.fill(9, childAt(0) - 8 + db.readUInt32LE(childAt(0) - 8), childAt(0) - 7 + db.readUInt32LE(childAt(0) - 8)),
    ],
    ['a member that is not JSON', REFUSES, db => replace(db, '"peerURLs":', '"peerURLs";')],
    ['a peer URL of its own', 'none', db => replace(db, '["http:', '["hxtp:')],
    ['a field of the wrong type', 'none', db => replace(db, '\n\x05alice', '\r1234\x48\x01')],
    ['a free page in use', 'unknown', db => withFreelist(db, free => [...free, leaf])],
    ['a page neither free nor used', 'none', db => withFreelist(db, free => free.slice(1))],
    ['a lost element', 'none', db => db.writeUInt16LE(db.readUInt16LE(leaf * PAGE + 10) - 1, leaf * PAGE + 10)],
    ['a renamed bucket', 'none', db => replace(db, 'lease', 'leasf')],
    ['a changed value', 'none', db => replace(db, 'k28', 'k29')],
  ])('%s: %s', (_name, action, change) => {
    const found = diagnosis(member(change))
    expect(found).toMatchObject({action, problems: [{problem: 'corrupt'}]})
    expect(found.problems[0].why).toMatchSnapshot()
    // The member has no peers, and its database is no use.
    expect(found.remedies).toEqual(
      action === 'none' ? ['start-damaged', 'restore-backup'] : ['restore-backup', 'start-empty'],
    )
  })

  it('is clean with or without a stored freelist', () => {
    for (const dir of [FIXTURE, member(db => withFreelist(db, free => free))])
      expect(diagnosis(dir)).toEqual({problems: [], action: 'none', remedies: [], isChecked: true})
  })

  it('is not fully checked once the WAL has been purged, but still for the values that it has', () => {
    const [intact, changed] = [member(() => {}), member(db => replace(db, 'k28', 'k29'))]
    for (const dir of [intact, changed]) rmSync(new MemberFiles(dir).segments[0])
    expect(diagnosis(intact)).toMatchObject({problems: [], isChecked: false})
    expect(diagnosis(changed).problems).toMatchObject([{problem: 'warning'}])
  })

  it('is offered before a backup if only the WAL is damaged', () => {
    const dir = member(() => {})
    rmSync(new MemberFiles(dir).segments[1])
    expect(diagnosis(dir).remedies.slice(-2)).toEqual(['restore-database', 'restore-backup'])
  })
})

it('accepts the empty record of a restore with --bump-revision, also after later compactions', () => {
  const revision = (main: number) => Buffer.alloc(17).fill(main, 7, 8).fill('_', 8, 9)
  const revisions = new Revisions()
  revisions.compactTo(revision(90))
  expect([50, 91].map(main => revisions.add(revision(main), Buffer.alloc(0))?.effect)).toEqual([undefined, 'unnoticed'])
})

describe('a single file', () => {
  const pages = DATABASE.subarray(0, meta.pages * PAGE)
  const backup = Buffer.concat([pages, createHash('sha256').update(pages).digest()])
  const saved = (bytes: Buffer, name = 'backup'): string => {
    const path = join(tempDir(home.dir), name)
    writeFileSync(path, bytes)
    return path
  }

  it.each<[string, Buffer, string[], boolean]>([
    ['an intact backup', backup, [], true],
    [
      'a backup with a changed value',
      Buffer.from(backup).fill(1, backup.length - 99, backup.length - 98),
      ['corrupt'],
      true,
    ],
    ['a backup without its first page', Buffer.from(backup).fill(0, 0, PAGE), ['corrupt'], true],
    ['a backup cut inside its hash', backup.subarray(0, -5), ['corrupt'], true],
    ['a backup cut at a page', backup.subarray(0, 3 * PAGE), ['corrupt'], true],
    ['a copy of a database', DATABASE, [], false],
  ])('%s', (_name, bytes, problems, isChecked) => {
    const path = saved(bytes)
    expect(formatAt(path)).toEqual('etcd-wal')
    expect(diagnosis(path)).toMatchObject({
      problems: problems.map(problem => ({problem})),
      action: undefined,
      isChecked,
    })
    expect(diagnosis(path).remedies).toHaveLength(problems.length)
  })

  it('may be a snapshot file, or the snap directory', () => {
    const [snapshot] = new MemberFiles(FIXTURE).snapshots
    expect([...readDataDirectory(snapshot).snapshots!]).toMatchObject([{index: 15, term: 2}])
    expect([...readDataDirectory(join(snapshot, '..')).snapshots!]).toHaveLength(3)
  })

  it('is not taken for etcd if it has other buckets', () => {
    const other = Buffer.from(DATABASE)
    for (const name of ['auth', 'members']) replace(other, name, name.toUpperCase())
    expect(formatAt(saved(other))).toBeUndefined()
  })
})
