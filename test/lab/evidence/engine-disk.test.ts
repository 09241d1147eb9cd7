import {describe, expect, it} from 'vitest'
import type {FirstObserved} from '../../../src/base/contracts/node-state.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {type CheckName, findCheck} from '../../../src/checks/definitions/index.ts'
import type {About, DiskReading, EvidenceSet, FaultRecord, GroupReading} from '../../../src/checks/evidence.ts'
import {nats} from '../../../src/engines/built-in.ts'
import type {DecodedItem, DecodedLog} from '../../../src/engines/disk/reader.ts'
import {beforeAndAfter} from '../../../src/lab/before-after.ts'
import {diskContentsOf} from '../../../src/lab/evidence/engine-disk.ts'
import {about, Book, change, disk, evidence, fault, group, METADATA, reading, start} from '../../checks/evidence.ts'

type State = {term: number; vote: number; voteId?: string; commit?: number}

const PLACE = {file: 'log', at: 0, bytes: 0}
const ENGINE: About = {...about, engine: {...nats.contract, metadataGroup: METADATA}, lacks: nats.contract.lacks}

/** `1:1 2:1` are the indexes and terms of entries. `s5:2` is a snapshot, and `m5:2` a marker of one. */
function items(text: string): DecodedItem[] {
  return [...text.matchAll(/([sm]?)(\d+):(\d+)(\S*)/g)].map(([, prefix, index, term, content]) => ({
    ...PLACE,
    kind: prefix === 's' ? 'Snapshot' : prefix === 'm' ? 'SnapshotMarker' : 'Entry',
    index: Number(index),
    term: Number(term),
    overwritten: content === '!',
    content: content === '?' ? undefined : content,
  }))
}

function log(state: State | undefined, list?: string | DecodedItem[], more: Partial<DecodedLog> = {}): DecodedLog {
  const entries = typeof list === 'string' ? items(list) : list
  return {group: METADATA, hardState: state && {...state, ...PLACE}, entries, items: entries ?? [], ...more}
}

const read = (one: DecodedLog, earlier?: GroupReading): GroupReading =>
  diskContentsOf([one], {earlier: earlier && [earlier]}).groups[0]
const copy = (node: number, ...logs: DecodedLog[]): DiskReading => disk(node, diskContentsOf(logs))
const judge = (name: CheckName, parts: Partial<EvidenceSet>, of = ENGINE) =>
  runCheck(findCheck(name)!, evidence(parts), of, '')
const result = (...args: Parameters<typeof judge>) => judge(...args).result

const TERM_3 = {term: 3, vote: 1}
const problem = (kind: 'corrupt' | 'torn' | 'undecoded' | 'warning', loss?: 'known'): DecodedItem => ({
  ...PLACE,
  kind: 'Problem',
  problem: kind,
  loss,
  why: kind,
})

describe('the log of a reader', () => {
  it.each([
    ['entries', '1:1 2:1 3:2', [1, 3, 3], 'pass'],
    ['an entry that replaces others', '1:1 2:1 3:1 2:2', [1, 2, 2], 'pass'],
    ['overwritten entries at its end', '1:1 2:1! 3:1!', [1, 1, 1], 'pass'],
    ['a compacted start, and no snapshots', '7:1 8:1', [7, 8, 2], 'pass'],
    ['only a snapshot', 's9:2', [10, 9, 0], 'pass'],
    ['entries that lead up to its snapshot', 's3:2 1:1 2:2 3:2 4:2', [2, 4, 3], 'pass'],
    ['old entries before an installed snapshot', 's9:2 1:1 2:1 10:2', [10, 10, 1], 'pass'],
    ['entries in conflict with an installed snapshot', 's2:2 1:1 2:1 3:1', [3, 2, 0], 'pass'],
    ['a gap', '1:1 2:1 5:1', [1, 5, 3], 'fail'],
    ['a gap after its snapshot', 's2:1 4:1', [3, 4, 1], 'fail'],
    ['a term that decreases', '1:2 2:1', [1, 2, 2], 'fail'],
  ])('with %s', (_, text, extent, expected) => {
    const {firstIndex, lastIndex, entries} = read(log(TERM_3, text))
    expect([firstIndex, lastIndex, entries]).toEqual(extent)
    expect(result('log-without-holes', {disks: [copy(1, log(TERM_3, text))]})).toBe(expected)
  })

  it('has a snapshot marker as its snapshot only if that is committed', () => {
    expect([2, 9].map(commit => read(log({...TERM_3, commit}, '1:1 2:1 m9:2')).lastIndex)).toEqual([2, 9])
  })

  it.each([
    [[problem('torn')], false, 'pass'],
    [[problem('warning')], false, 'pass'],
    [[problem('undecoded')], false, 'unknown'],
    [[problem('corrupt')], false, 'fail'],
    [[problem('corrupt')], true, 'pass'],
    [[problem('corrupt'), ...items('2:1')], true, 'fail'],
    [[problem('torn', 'known')], true, 'fail'],
    [[{...problem('corrupt'), nextStart: {action: 'refuses-to-start', text: ''}} as DecodedItem], true, 'fail'],
  ])('records-valid: %j, with power losses %s: %s', (rest, losesUnsynced, expected) => {
    const disks = [copy(1, log(TERM_3, [...items('1:1'), ...rest]))]
    expect(result('records-valid', {disks}, {...ENGINE, losesUnsynced})).toBe(expected)
  })

  it.each([
    [{}, 'pass'],
    [{restored: true}, 'fail'],
    [{nodes: [2]}, 'fail'],
  ] as Array<[Partial<FaultRecord>, string]>)('may be corrupt after the damage %j: %s', (damage, expected) => {
    const disks = [copy(1, log(TERM_3, [problem('corrupt'), ...items('2:1')]))]
    const faults = [fault({what: 'flip', nodes: [1], atMs: 10, ...damage})]
    expect(result('records-valid', {disks, faults})).toBe(expected)
  })

  it('may have a gap after a power loss only if the engine does not fsync it', () => {
    const parts = {
      disks: [copy(1, log(TERM_3, '1:1 5:1'))],
      faults: [
        fault({what: 'power loss', nodes: [1], removed: [{node: 1, bytes: 9, preallocated: 0, changes: 0, files: []}]}),
      ],
    }
    const unsynced = {...ENGINE, promise: {unsynced: {setting: 'sync', exceptTopics: []}}}
    expect(result('log-without-holes', parts, unsynced)).toBe('pass')
    expect(result('log-without-holes', {disks: parts.disks}, unsynced)).toBe('fail')
    expect(result('log-without-holes', parts)).toBe('fail')
    expect(result('logs-match', parts, unsynced)).toBe('not applicable')
  })
})

it.each([
  ['a commit index below the snapshot', {...TERM_3, commit: 1}, 's5:3 6:3', 3, 'pass'],
  ['a commit index beyond the log', {...TERM_3, commit: 7}, 's5:3 6:3', 3, 'fail'],
  ['entries of a term in which the node has not acted', TERM_3, '1:3 2:4', 3, 'pass'],
  ['entries of a term in which the node has acted', TERM_3, '1:3 2:4', 4, 'fail'],
  ['entries, and no HardState', undefined, '1:3', 3, 'unknown'],
  ['a HardState, and no list of entries', {...TERM_3, commit: 7}, undefined, 3, 'unknown'],
])('hard-state-fits-log: %s', (_, state, text, actedTerm, expected) => {
  const changes = [change(1, {term: 4, actedTerm, atMs: 10})]
  expect(result('hard-state-fits-log', {disks: [copy(1, log(state, text))], changes})).toBe(expected)
})

it.each([
  ['equal entries', '1:1a 2:1b', '1:1a 2:1b 3:2c', 0, 'pass'],
  ['another content', '1:1a 2:1b', '1:1a 2:1x', 0, 'fail'],
  ['another uncommitted entry', '1:1a 2:1b', '1:1a 2:2x', 1, 'pass'],
  ['another committed entry', '1:1a 2:1b', '1:1a 2:2x', 2, 'fail'],
  ['no contents', '1:1? 2:1?', '1:1? 2:1?', 2, 'not applicable'],
  ['no contents, and another committed term', '1:1? 2:1?', '1:1? 2:2?', 2, 'fail'],
  ['a stale entry below an installed snapshot', 's2:2 1:1x 2:1y 3:2c', '1:1a 2:2b 3:2c', 3, 'pass'],
])('logs-match: %s', (_, a, b, commit, expected) => {
  const disks = [a, b].map((text, i) => copy(i + 1, log({...TERM_3, commit}, text)))
  expect(result('logs-match', {disks})).toBe(expected)
})

it('logs-match does not compare a log with its successor of the same name', () => {
  const disks = (ids: string[]) =>
    ids.map((id, i) => copy(i + 1, log(TERM_3, '1:1a'), log(TERM_3, `1:1${'xy'[i]}`, {group: 't/0', id})))
  expect([disks(['a', 'b']), disks(['a', 'a'])].map(disks => result('logs-match', {disks}))).toEqual(['pass', 'fail'])
})

describe('acknowledged-on-quorum', () => {
  const {operations: history} = new Book().sent('a', 0).sent('b', 1)
  const readings = [reading(1)]

  it.each([
    [['1:1 2:1', '1:1 2:1', '1:1'], 'pass'],
    [['1:1 2:1', 's2:1', ''], 'pass'],
    [['1:1 2:1', '1:1', '1:1'], 'fail'],
  ])('without records: entry 2 was applied, and the disks have %j: %s', (logs, expected) => {
    const disks = logs.map((text, i) => copy(i + 1, log(TERM_3, text)))
    const changes = [change(1, {commit: 3, applied: 2, atMs: 10})]
    const of = {...ENGINE, lacks: {...ENGINE.lacks, 'disk-records': 'none'}}
    expect(result('acknowledged-on-quorum', {disks, history, changes, readings}, of)).toBe(expected)
  })

  it.each([
    [['ab', 'ab', ''], false, 'pass'],
    [['ab', 'a', 'a'], false, 'fail'],
    [['ab', 'a', 'a'], true, 'pass'],
    [['ab', 'xb', 'xb'], true, 'fail'],
  ])('with the records %j, behind a Raft log: %s: %s', (stores, hasRaftLog, expected) => {
    const disks = stores.map((values, i) => {
      const records = [...values].map((value, offset): DecodedItem => ({...PLACE, kind: 'Record', offset, value}))
      const entries = hasRaftLog ? items('1:1') : undefined
      const name = `${history[0].topic}/0`
      return copy(i + 1, log(TERM_3, '1:1'), {group: name, entries, records, items: [...(entries ?? []), ...records]})
    })
    const changes = [change(1, {commit: 1, applied: 1, atMs: 10})]
    expect(result('acknowledged-on-quorum', {disks, history, changes, readings})).toBe(expected)
    // Without a reported commit, nothing shows that the Raft logs hold what the replicas have not applied.
    const reliesOnLogs = hasRaftLog && expected === 'pass'
    expect(result('acknowledged-on-quorum', {disks, history})).toBe(reliesOnLogs ? 'not applicable' : expected)
  })
})

describe('a restart', () => {
  const restart = (onDisk: DecodedLog, firstObserved: FirstObserved): Partial<EvidenceSet> => ({
    disks: [copy(2, onDisk)],
    starts: [start(2)],
    readings: [reading(2, {groups: [group({recovery: undefined, firstObserved})]})],
  })
  const rowOf = (parts: Partial<EvidenceSet>) => {
    const verdicts = [judge('hard-state-recovered', parts), judge('entries-recovered', parts)]
    return beforeAndAfter(evidence(parts), ENGINE, verdicts)[0]
  }
  const UNNAMED = {term: 3, vote: 0, voteId: 'x'}

  it.each([
    [TERM_3, {term: 3, vote: 1, isBeforePeers: true}, 'pass', 'same'],
    [TERM_3, {term: 3, vote: 1}, 'pass', 'not exact'],
    [TERM_3, {term: 4, vote: 2, isBeforePeers: true}, 'pass', 'not exact'],
    [{term: 3, vote: 0}, {term: 3, vote: 2}, 'pass', 'not exact'],
    [{...TERM_3, commit: 5}, {term: 3, vote: 1, commit: 0, isBeforePeers: true}, 'pass', 'not exact'],
    [TERM_3, {term: 3, vote: 0}, 'fail', 'differs'],
    [TERM_3, {term: 3, vote: 2}, 'fail', 'differs'],
    [{term: 3, vote: 0}, {term: 2, vote: 0}, 'fail', 'differs'],
    [UNNAMED, {term: 3, vote: 0, isBeforePeers: true}, 'fail', 'differs'],
    [UNNAMED, {term: 3, vote: 2, isBeforePeers: true}, 'pass', 'same'],
    [undefined, {term: 3, vote: 1}, 'unknown', undefined],
  ] as const)('from %j, first polled as %j: %s, and the table says %s', (onDisk, first, expected, match) => {
    const parts = restart(log(onDisk), first)
    expect([result('hard-state-recovered', parts), rowOf(parts).match?.result]).toEqual([expected, match])
  })

  it.each([
    [{lastIndex: 3, isBeforePeers: true}, 'pass'],
    [{lastIndex: 4, isBeforePeers: true}, 'pass'],
    [{lastIndex: 2, isBeforePeers: true}, 'fail'],
    [{lastIndex: 2}, 'pass'],
    [{lastIndex: 1}, 'fail'],
    [{isBeforePeers: true}, 'not applicable'],
  ] as const)('from 3 entries, of which 2 are committed, first polled with %j: %s', (first, expected) => {
    const parts = restart(log({...TERM_3, commit: 2}, '1:1 2:1 3:1'), {...TERM_3, ...first})
    expect(result('entries-recovered', parts)).toBe(expected)
    expect(rowOf(parts).match?.result === 'differs').toBe(expected === 'fail')
  })

  it('from a snapshot alone may show a last index below it', () => {
    const parts = restart(log(TERM_3, 's9:2 1:1'), {...TERM_3, lastIndex: 1, isBeforePeers: true})
    expect(result('entries-recovered', parts)).toBe('not applicable')
  })

  it('has no row if the engine reports no recovered state', () => {
    const parts = {disks: [copy(2, log(TERM_3, '1:1'))], starts: [start(2)], readings: [reading(2, {groups: []})]}
    const lacks = {...ENGINE.lacks, 'recovered-state': 'the engine has no `state`'}
    expect(beforeAndAfter(evidence(parts), ENGINE, [])).toHaveLength(1)
    expect(beforeAndAfter(evidence(parts), {...ENGINE, lacks}, [])).toEqual([])
  })

  it('that has failed in a partition is the row of its node', () => {
    const first = (name: string, vote: number) =>
      group({group: name, recovery: undefined, firstObserved: {term: 3, vote, isBeforePeers: true}})
    const row = rowOf({
      disks: [copy(2, log(TERM_3), log(TERM_3, undefined, {group: 't/0'}))],
      starts: [start(2)],
      readings: [reading(2, {groups: [first(METADATA, 1), first('t/0', 0)]})],
    })
    expect(row).toMatchObject({node: 2, group: 't/0', match: {result: 'differs'}})
  })
})

describe('votes', () => {
  it.each([
    [TERM_3, {term: 4, vote: 2}, 'pass'],
    [TERM_3, {term: 3, vote: 2}, 'fail'],
    [TERM_3, {term: 2, vote: 1}, 'fail'],
    [TERM_3, {term: 3, vote: 0, voteId: 'x'}, 'pass'],
    [{term: 3, vote: 0, voteId: 'x'}, {term: 3, vote: 0, voteId: 'y'}, 'fail'],
    [{term: 3, vote: 0, voteId: 'x'}, {term: 3, vote: 0}, 'fail'],
  ])('%j in one copy, and %j in the next: %s', (first, later, expected) => {
    const earlier = read(log(first))
    const disks = [disk(2, {groups: [earlier]}), disk(2, {groups: [read(log(later), earlier)]})]
    expect(result('one-vote-per-term', {disks: disks.slice(1)})).toBe(expected)
    expect(result('persisted-state-kept', {disks})).toBe(expected)
  })

  it('come from the markers of one copy', () => {
    const markers = [1, 2].map((vote): DecodedItem => ({...PLACE, kind: 'HardState', term: 3, vote}))
    expect(result('one-vote-per-term', {disks: [copy(2, log({term: 4, vote: 0}, markers))]})).toBe('fail')
  })

  it('are checked in a partition that is a Raft group', () => {
    const logs = (vote: number) => [log(undefined), log({term: 3, vote}, undefined, {group: 't/0'})]
    const {groups} = diskContentsOf(logs(2), {earlier: diskContentsOf(logs(1)).groups})
    expect(result('one-vote-per-term', {disks: [disk(2, {groups})]})).toBe('fail')
  })
})
