// Repeats the file operations of hashicorp/raft's stores, with the shortcuts of the recorder and without them.
import {cpSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join, relative} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {TraceControl} from '../../../src/disk/tracer/control.ts'
import type {FileOperation} from '../../../src/disk/tracer/records.ts'
import {decodedWith} from '../../../src/engines/disk/decoded.ts'
import {readRaftStores} from '../../../src/engines/hashicorp-raft/index.ts'
import {Mirror} from '../../../src/lab/schedule/recording/mirror.ts'
import {RecordedReplica} from '../../../src/lab/schedule/recording/recorded-replica.ts'
import {StoreFiles} from '../../engines/hashicorp-raft/stores.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const FIXTURES = join(import.meta.dirname, '../../fixtures/hashicorp-raft')
const PAGE = 4_096

/** Takes the copy of a fixture back to an earlier state, and returns the operations that follow. */
type History = (files: StoreFiles, name: (file: string) => string) => FileOperation[]

const operation = (kind: string, path: string, more = {}) => ({kind, path, to: '', ...more}) as FileOperation
const write = (path: string, at: number, data: Buffer) => operation('write', path, {at, length: data.length, data})

function recorded(fixture: string, history: History, readsEveryWrite: boolean) {
  const root = tempDir()
  const [dataDir, journalDir] = [join(root, 'node'), join(root, 'journal')]
  cpSync(join(FIXTURES, fixture), join(dataDir, 'data'), {recursive: true})
  const operations = history(new StoreFiles(join(dataDir, 'data')), file => relative(dataDir, file))
  const control = new TraceControl(journalDir)
  control.reset()
  let reads = 0
  const reader = decodedWith((dir, cache) => {
    reads++
    return readRaftStores(dir, cache)
  })({metadataGroup: 'g', nodeOf: () => 1})
  const options = {reader, group: 'g', readsEveryWrite}
  const replica = new RecordedReplica({node: 1, dataDir, journalDir}, join(root, 'mirror'), options)
  const node = new Mirror(dataDir, control, dataDir)
  onTestFinished(() => {
    for (const mirror of [node, replica.mirror]) mirror.end()
  })
  replica.begin()
  for (const one of operations) node.apply(one)
  replica.readNode()
  reads = 0
  const changes = operations.flatMap((one, atMs) => {
    replica.mirror.apply(one)
    return replica.read({operation: one, atMs, next: operations[atMs + 1]}) ?? []
  })
  return {changes, reads, isFollowed: replica.hasFollowedNode(), operations: operations.length}
}

function inBothWays(fixture: string, history: History) {
  const [fast, plain] = [false, true].map(readsEveryWrite => recorded(fixture, history, readsEveryWrite))
  expect([fast.changes, fast.isFollowed, plain.reads]).toEqual([plain.changes, plain.isFollowed, plain.operations])
  return {...fast, writes: fast.changes.map(change => change.write)}
}

/** A bolt file still has its previous transaction. All pages are written again, and then the newer meta page. */
function lastTransaction(file: string, path: string): FileOperation[] {
  const bytes = readFileSync(file)
  const page = (id: number) => bytes.subarray(id * PAGE, (id + 1) * PAGE)
  const newer = page(0).readBigUInt64LE(64) > page(1).readBigUInt64LE(64) ? 0 : 1
  writeFileSync(file, Buffer.from(bytes).fill(0, newer * PAGE, (newer + 1) * PAGE))
  const others = Array.from({length: Math.ceil(bytes.length / PAGE) - 2}, (_, i) => i + 2)
  return [...others, newer].map(id => write(path, id * PAGE, page(id)))
}

const newestSnapshot: History = (files, name) => {
  const folder = name(files.snapshot(-1))
  const writes = ['meta.json', 'state.bin'].flatMap(file => [
    operation('create', `${folder}.tmp/${file}`),
    write(`${folder}.tmp/${file}`, 0, readFileSync(files.snapshot(-1, file))),
  ])
  rmSync(files.snapshot(-1), {recursive: true})
  return [operation('mkdir', `${folder}.tmp`), ...writes, operation('rename', `${folder}.tmp`, {to: folder})]
}

it('reads a bolt file only after a meta page', () => {
  const {isFollowed, operations, reads, writes} = inBothWays('bolt', ({db}, name) => lastTransaction(db, name(db)))
  expect(writes).toMatchObject([{atMs: operations - 1, adds: [{from: 97, to: 97, term: 3}]}])
  expect([reads, isFollowed]).toEqual([1, true])
})

it.each(['bolt', 'wal'])('reads a snapshot beside %s only after its rename', fixture => {
  // The log begins after the older snapshot, so a node cannot have been without the newer one.
  const later: History = (files, name) => {
    const [folder, copy] = [files.snapshot(-1), files.snapshot(-1).replace('-42-', '-60-')]
    cpSync(folder, copy, {recursive: true})
    const meta = readFileSync(join(copy, 'meta.json'), 'utf8')
    writeFileSync(join(copy, 'meta.json'), meta.replace('-42-', '-60-').replace('"Index":42', '"Index":60'))
    const oldest = name(files.snapshot(0))
    const removal = ['state.bin', 'meta.json'].map(file => operation('unlink', `${oldest}/${file}`))
    return [...newestSnapshot(files, name), ...removal, operation('rmdir', oldest)]
  }
  const {isFollowed, reads, writes} = inBothWays(fixture, later)
  expect([writes, reads, isFollowed]).toMatchObject([[{atMs: 5, snapshot: 60}], 4, true])
})

it('checks a snapshot again after a write to it', () => {
  const damage: History = (files, name) => [write(name(files.snapshot(-1, 'state.bin')), 5, Buffer.from('!'))]
  const repair: History = (files, name) => {
    const file = files.snapshot(-1, 'state.bin')
    const transaction = lastTransaction(files.db, name(files.db))
    return [...damage(files, name), ...transaction, write(name(file), 0, readFileSync(file))]
  }
  // The state could not be read from the damage on, so the entry gets that time.
  const [fast, plain] = [false, true].map(readsEveryWrite => recorded('bolt', repair, readsEveryWrite))
  expect(fast.changes).toEqual(plain.changes)
  expect(fast.changes).toMatchObject([{write: {atMs: 0}}])
  expect(inBothWays('bolt', damage).isFollowed).toBe(false)
})

it('follows the batches of raft-wal, also one that takes two writes', () => {
  const batches: History = (files, name) => {
    const [{file, at: first}, {at: second}] = [96, 97].map(index => files.entry(index))
    const bytes = readFileSync(file)
    writeFileSync(file, Buffer.from(bytes).fill(0, first))
    const cuts = [first, second, second + 512, bytes.length]
    return cuts.slice(1).map((end, i) => write(name(file), cuts[i], bytes.subarray(cuts[i], end)))
  }
  const {isFollowed, writes} = inBothWays('wal', batches)
  expect(writes).toMatchObject([
    {atMs: 0, adds: [{from: 96, to: 96}]},
    {atMs: 2, adds: [{from: 97, to: 97}]},
  ])
  expect(isFollowed).toBe(true)
})

it('forgets the batches of raft-wal that a write overwrites', () => {
  const erased: History = (files, name) => {
    const {at, file} = files.entry(97)
    return [write(name(file), at, Buffer.alloc(readFileSync(file).length - at))]
  }
  expect(inBothWays('wal', erased).writes).toMatchObject([{removesFrom: 97}])
})

it("reads Vault's database, which is outside the folder of its log", () => {
  const applied: History = ({dir}, name) => lastTransaction(join(dir, 'vault.db'), name(join(dir, 'vault.db')))
  const {isFollowed, operations, reads, writes} = inBothWays('vault', applied)
  expect([writes, reads, isFollowed]).toMatchObject([[{atMs: operations - 1}], 1, true])
})
