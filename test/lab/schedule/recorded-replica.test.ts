import {appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it, onTestFinished, vi} from 'vitest'
import {TraceControl} from '../../../src/disk/tracer/control.ts'
import {decodedWith} from '../../../src/engines/disk/decoded.ts'
import {RecordedReplica} from '../../../src/lab/schedule/recording/recorded-replica.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {disk} from '../../servers/raft-server/disk.ts'

const entry = (after: number, term: number) => ({after, entries: [{term}]})

/** Appends each record to a node's log, and returns what the replica makes of those writes. */
function recorded(records: object[], {readsEveryWrite = false, read = disk} = {}) {
  const root = tempDir()
  const [dataDir, journalDir, path] = [join(root, 'node'), join(root, 'journal'), 'data/log']
  mkdirSync(join(dataDir, 'data'), {recursive: true})
  writeFileSync(join(dataDir, path), `{"term":1,"vote":1}\n${JSON.stringify(entry(0, 1))}\n`)
  new TraceControl(journalDir).reset()
  let reads = 0
  const reader = decodedWith(dir => {
    reads++
    return read(dir)
  })({metadataGroup: 'g', nodeOf: Number})
  const options = {reader, group: 'g', readsEveryWrite}
  const replica = new RecordedReplica({node: 1, dataDir, journalDir}, join(root, 'mirror'), options)
  onTestFinished(() => replica.mirror.end())
  replica.begin()
  const operations = records.map(record => append(join(dataDir, path), record))
  replica.readNode()
  const writes = operations.flatMap((operation, atMs) => {
    replica.mirror.apply(operation)
    return replica.read({operation, atMs, next: operations[atMs + 1]})?.write ?? []
  })
  return {writes, isFollowed: replica.hasFollowedNode(), reads, replica, log: join(dataDir, path)}
}

const APPENDS = [1, 2, 3, 4, 5].map(after => entry(after, 1))

it('gives the same writes with fewer readings if it infers the appends', () => {
  const twoEntries = {after: 6, entries: [{term: 1}, {term: 1}]}
  const records = [...APPENDS, twoEntries, {after: 7, entries: []}, {term: 2, vote: 3}, entry(7, 2), entry(8, 2)]
  const [inferred, plain] = [false, true].map(readsEveryWrite => recorded(records, {readsEveryWrite}))
  expect([inferred.writes, inferred.isFollowed]).toEqual([plain.writes, true])
  expect(plain.writes.map(({removesFrom}) => removesFrom).filter(Boolean)).toEqual([8])
  expect(inferred.reads).toBeLessThan(plain.reads - 3)
})

it('does not take a write that also overwrites entries for an append', () => {
  const overwriting = {after: 2, entries: [{term: 2}, {term: 3}, {term: 3}]}
  const records = [entry(1, 1), entry(2, 1), {term: 3, vote: 2}, overwriting, entry(5, 3), entry(6, 3)]
  const [inferred, plain] = [false, true].map(readsEveryWrite => recorded(records, {readsEveryWrite}))
  expect([inferred.writes, inferred.isFollowed]).toEqual([plain.writes, true])
})

it('gives the same writes if the reader begins at the end of its log', () => {
  let entriesRead = 0
  const inParts: typeof disk = dir => {
    const state = disk(dir)
    const items = [...(state.entries ?? [])]
    function* fromEnd() {
      for (const item of items.toReversed()) {
        entriesRead++
        yield [item]
      }
    }
    return {...state, entries: Object.assign([...items], {fromEnd})}
  }
  const records = [...APPENDS, {after: 4, entries: []}, {term: 2, vote: 3}, entry(2, 2), entry(3, 2), entry(0, 2)]
  const [fromEnd, plain] = [inParts, disk].map(read => recorded(records, {read, readsEveryWrite: true}))
  expect([fromEnd.writes, entriesRead > 0]).toEqual([plain.writes, true])
})

it('gives up a recording if the inferred entries counted only after a later write', () => {
  const afterCommit: typeof disk = dir => {
    const state = disk(dir)
    const isCommitted = readFileSync(join(dir, 'log'), 'latin1').includes('"commit"')
    return isCommitted ? state : {...state, entries: [...(state.entries ?? [])].slice(0, 2)}
  }
  const records = [...APPENDS, {term: 1, vote: 1, commit: true}]
  expect(recorded(records, {read: afterCommit}).isFollowed).toBe(false)
  expect(recorded(records, {read: afterCommit, readsEveryWrite: true}).isFollowed).toBe(true)
})

it('dates a change by the first operation after which the log could not be read', () => {
  const strict: typeof disk = dir => {
    if (readFileSync(join(dir, 'log'), 'latin1').endsWith('"half":true}\n')) throw new Error('incomplete')
    return disk(dir)
  }
  const {writes} = recorded([{...entry(1, 1), half: true}, entry(2, 1)], {read: strict, readsEveryWrite: true})
  expect(writes).toMatchObject([{atMs: 0, adds: [{from: 2, to: 3}]}])
})

it('gives up a recording if entries turn up in a file whose writes it has ignored', () => {
  const inOtherFolder: typeof disk = dir => {
    const state = disk(dir)
    const other = {file: '../other/segment', index: 2, term: 1, content: ''}
    return existsSync(join(dir, other.file)) ? {...state, entries: [...(state.entries ?? []), other]} : state
  }
  const {replica} = recorded([], {read: inOtherFolder})
  const operations = [
    {kind: 'mkdir', path: 'other', to: ''},
    {kind: 'create', path: 'other/segment', to: ''},
    {kind: 'create', path: 'data/lock', to: ''},
  ] as never[]
  for (const operation of operations) {
    replica.mirror.apply(operation)
    replica.read({operation, atMs: 0})
  }
  expect(replica.hasFollowedNode()).toBe(false)
})

/** A reader that answers `isAffectedBy` for the record of each write, by its position among `records`. */
function answering(answer: (nth: number) => boolean, records: object[]): typeof disk {
  const first = `{"term":1,"vote":1}\n${JSON.stringify(entry(0, 1))}\n`.length
  const starts = records.map((_, nth) =>
    records.slice(0, nth).reduce((at, one) => at + JSON.stringify(one).length + 1, first),
  )
  return dir => ({...disk(dir), isAffectedBy: ({at, file}) => file === 'log' && answer(starts.indexOf(at))})
}

const SAME_VOTE = {term: 1, vote: 1}
const WITH_REPEATS = [SAME_VOTE, SAME_VOTE, SAME_VOTE, entry(1, 1), SAME_VOTE, {term: 2, vote: 2}, entry(2, 2)]

it('reads only once in a series of operations that cannot affect the state', () => {
  const read = answering(nth => WITH_REPEATS[nth] !== SAME_VOTE, WITH_REPEATS)
  const [fast, plain] = [false, true].map(readsEveryWrite => recorded(WITH_REPEATS, {read, readsEveryWrite}))
  expect([fast.writes, fast.isFollowed, fast.reads]).toEqual([plain.writes, true, plain.reads - 2])
})

it.each([3, 5, 6])('gives up a recording if the reader denies that write %i affects the state', denied => {
  const read = answering(nth => WITH_REPEATS[nth] !== SAME_VOTE && nth !== denied, WITH_REPEATS)
  const followed = [false, true].map(readsEveryWrite => recorded(WITH_REPEATS, {read, readsEveryWrite}).isFollowed)
  expect(followed).toEqual([false, true])
})

it('gives up a recording if the reader changes its answer, so that a write is not checked', () => {
  const asked = new Set<number>()
  const records = [entry(1, 1), entry(2, 1)]
  const read = answering(nth => asked.has(nth) || !asked.add(nth), records)
  expect(recorded(records, {read}).isFollowed).toBe(false)
})

it('reads after an operation for which the reader throws', () => {
  const read = answering(() => {
    throw new Error('no answer')
  }, WITH_REPEATS)
  const {isFollowed, writes} = recorded(WITH_REPEATS, {read})
  expect([writes, isFollowed]).toEqual([recorded(WITH_REPEATS).writes, true])
})

/** Appends a record to the node's log, and returns that write. */
function append(log: string, record: object) {
  const [at, data] = [readFileSync(log).length, Buffer.from(`${JSON.stringify(record)}\n`)]
  appendFileSync(log, data)
  return {kind: 'write', path: 'data/log', to: '', at, length: data.length, data} as never
}

it('follows a node that replaces its last entry right after it was read', () => {
  const {log, replica} = recorded(APPENDS)
  const operations = [append(log, entry(6, 1))]
  replica.readNode()
  operations.push(append(log, {term: 2, vote: 2}), append(log, entry(6, 2)))
  for (const operation of operations) {
    replica.mirror.apply(operation)
    replica.read({operation, atMs: 0})
  }
  expect(replica.hasFollowedNode()).toBe(true)
})

it.each([
  [entry(6, 1), true],
  [SAME_VOTE, false],
])('looks for the last entry of a node among the operations that are traced later: %j', (traced, isFollowed) => {
  const {log, replica} = recorded(APPENDS)
  const [before, operation] = [readFileSync(log), append(log, traced)]
  if (!isFollowed) append(log, entry(6, 1))
  replica.readNode()
  vi.spyOn(TraceControl.prototype, 'readFrom').mockReturnValue({operations: [operation], failedCalls: [], end: 1})
  expect(replica.hasFollowedNode()).toBe(isFollowed)
  // The operation belongs to the next recording.
  expect(readFileSync(join(replica.mirror.dir, 'data/log'))).toEqual(before)
})

it('notices an entry that the node has written without a system call', () => {
  const {log, replica} = recorded(APPENDS)
  appendFileSync(log, `${JSON.stringify(entry(6, 1))}\n`)
  replica.readNode()
  expect(replica.hasFollowedNode()).toBe(false)
})
