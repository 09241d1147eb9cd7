import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {EvidenceSet, ReplicaReading} from '../../src/checks/evidence.ts'
import {historyVerdict} from '../../src/lab/history-verdict.ts'
import {checkOf} from '../../src/workloads/calls/workload-check.ts'
import {about, Book, change, disk, evidence, onDisk, reading, start, topics, window} from './evidence.ts'

/** The count of a check that has to pass. */
function occasionsOf(name: string, parts: Partial<EvidenceSet>, cluster = about): number | undefined {
  const verdict = CHECKS.get(name)?.judge(evidence(parts), cluster)
  expect(verdict?.result).toBe('pass')
  return verdict?.occasions
}

describe('the occasions in a client history', () => {
  const values = {0: 'a', 1: 'b', 2: 'c'}
  const sent = (): Book => new Book().sent('a', 0).sent('b', 1)
  /** The third write is indeterminate, and a consumer has read the first two. */
  const busy = sent().sent('c', undefined, {result: 'info'}).read(0, {0: 'a', 1: 'b'}).drained(values, 3).operations
  const single = new Book().sent('a', 0).drained({0: 'a'}, 1).operations

  it.each([
    ['no-lost-write', 2, 1],
    ['all-read-back', 2, 1],
    ['one-record-per-offset', 4, 1],
    ['no-duplicate', 3, 1],
    ['no-aborted-read', 3, 1],
    ['order-kept', 4, 0],
    ['nothing-skipped', 3, 0],
    ['nothing-vanished', 2, 0],
    ['real-time-order', 2, 1],
  ])('%s has %i with three writes and a consumer, and %i with one write', (name, ofBusy, ofSingle) => {
    expect([busy, single].map(history => occasionsOf(name, {history}))).toEqual([ofBusy, ofSingle])
  })

  it.each(['one-record-per-offset', 'no-aborted-read'])('%s has none without a read', name => {
    expect(occasionsOf(name, {history: sent().operations})).toBe(0)
  })

  it.each([
    [1, {1: 'b'}, 1],
    [2, {}, 0],
  ])('leave out the writes that were deleted below offset %i', (offset, left, occasions) => {
    const book = sent().read(0, {0: 'a', 1: 'b'}).did('delete', {offset})
    const history = book.read(offset, left, {process: 'final', final: true, highWatermark: 2}).operations
    expect(occasionsOf('no-lost-write', {history})).toBe(occasions)
    expect(historyVerdict('', evidence({history}), about, '')).toMatchObject({result: 'pass', occasions})
  })

  it('are absent from a combined verdict that fails', () => {
    const history = sent().drained({0: 'a', 1: 'b', 2: 'a'}, 3).operations
    expect(historyVerdict('', evidence({history}), about, '')).toMatchObject({result: 'fail', occasions: undefined})
  })
})

describe('a check passes without an occasion', () => {
  const empty = onDisk({records: 0, hardState: undefined, votes: [], lastIndex: 0, entries: 0, terms: []})
  const disks = [disk(1, {groups: [empty]})]
  const replica = {group: 't/0', atMs: 2_000, from: 0, end: 0, differences: [], differing: 0}
  const replicas = [1, 2].map((node): ReplicaReading => ({...replica, node, source: 'node'}))
  const unopened = {disks, starts: [start(1)], readings: [reading(1, {groups: []})]}
  const rejected = new Book()
    .sent('a', undefined, {table: true, key: 'k', result: 'fail'})
    .read(0, {}, {table: true, final: true, next: 0, highWatermark: 0})
  const readOfNothing = new Book().read(0, {}, {final: true, next: 0, lastStable: 0, highWatermark: 0})

  it.each<[string, string, Partial<EvidenceSet>]>([
    ['records-valid', 'an empty log', {disks}],
    ['payloads-decode', 'an empty log', {disks}],
    ['log-without-holes', 'an empty log', {disks}],
    ['persisted-state-kept', 'an empty log', {disks: [...disks, disk(1, {after: '', groups: [empty]})]}],
    ['hard-state-recovered', 'an empty log that was not opened', unopened],
    ['term-monotonic', 'one report of each node', {changes: [change(1), change(2)]}],
    ['term-monotonic', 'term 0', {changes: [change(1, {term: 0}), change(1, {term: 0})]}],
    ['commit-monotonic', 'no commit', {changes: [change(1, {commit: 0}), change(1, {commit: 0})]}],
    ['replicas-agree', 'an empty partition', {replicas}],
    ['no-transaction-hangs', 'an empty partition', {history: readOfNothing.operations}],
    ['newest-value-stays', 'only a rejected write', {history: rejected.operations}],
    ['writes-resume', 'a window that wants no write', {windows: [window({wanted: 0, acknowledged: 0})]}],
  ])('%s, with %s', (name, _, parts) => {
    expect(occasionsOf(name, parts)).toBe(0)
  })

  it('same-topics, on one node', () => {
    const alone = {...about, nodes: [1], quorum: 1, replicas: 1}
    expect(occasionsOf('same-topics', {metadata: [topics(1, {t: 'id'})]}, alone)).toBe(0)
  })
})

it.each([
  ['ok', 1],
  ['info', 0],
] as const)('a workload whose only call is %s has %i occasions', (result, occasions) => {
  const check = checkOf({name: 'own', title: 'own', check: () => ({anomalies: [], seen: ''})})
  const call = {number: 1, workload: 'own', process: 'p', f: 'get', request: {}, invokedAtMs: 1, endedAtMs: 2}
  const calls = [{...call, final: true as const, result}]
  expect(runCheck(check, evidence({calls}), about, '')).toMatchObject({result: 'pass', occasions})
})
