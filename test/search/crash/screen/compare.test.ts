import {describe, expect, it} from 'vitest'
import type {RecoveredLog} from '../../../../src/base/contracts/lone-node.ts'
import {areSiblings} from '../../../../src/disk/tracer/sites.ts'
import {deviationOf} from '../../../../src/search/crash/screen/compare.ts'
import {readingOf} from '../../../../src/search/crash/screen/reading.ts'
import {acknowledgedBefore, lastIntactCut, quietCuts} from '../../../../src/search/crash/screen/references.ts'
import {withPowerLoss} from '../../../../src/search/crash/trace/state-losses.ts'
import {killAfter} from '../../../../src/search/crash/trace/timeline.ts'
import {FakeRun} from '../fake-program.ts'

type Log = Omit<RecoveredLog, 'name'> | undefined

/** One record for each letter; `_` is one that has been removed. */
const log = (text: string): Log => ({
  end: text.length,
  records: [...text].flatMap((value, offset) => (value === '_' ? [] : {offset, value})),
})
const read = (one: Log) => readingOf(one ? [{name: 'log', ...one}] : [], new FakeRun())
const harmOf = (earlier: Log, now: Log, later: Log, acknowledged: Array<{id: string; isDurable: boolean}> = []) =>
  deviationOf(read(now), {earlier: read(earlier), later: read(later), acknowledged})?.harm

it.each([
  ['grows', 'ab', 'abc', 'abcd', undefined],
  ['is being trimmed', 'abc', '_bc', '__c', undefined],
  ['is truncated by a leader, and refilled', 'abc', 'a', 'axyz', undefined],
  ['lacks a record that it has later', 'abc', 'a_c', 'abc', 'loss'],
  ['lacks its tail', 'abc', 'a', 'abcd', 'loss'],
  ['has a changed record', 'abc', 'axc', 'abc', 'wrong-data'],
  ['ends with a torn record', 'a', 'ax', 'abc', 'wrong-data'],
  ['has a removed record again', 'a_c', 'abc', 'a_c', 'wrong-data'],
  ['keeps a removed record from now on', 'a_c', 'abc', 'abc', 'wrong-data'],
  ['is empty, and would reuse its offsets', '___', '', '___d', 'loss'],
])('a log that %s', (_, earlier, now, later, harm) => {
  expect(harmOf(log(earlier), log(now), log(later))).toBe(harm)
})

it('misses a log only if it exists before and after', () => {
  expect(harmOf(log('a'), undefined, log('a'))).toBe('loss')
  expect(harmOf(undefined, undefined, log('a'))).toBeUndefined()
  expect(harmOf(log('ab'), log(''), undefined)).toBeUndefined()
})

it.each([
  [{term: 2, vote: 1}, {term: 3, vote: 1}, 'forgotten-vote'],
  [{term: 3, vote: null}, {term: 3, vote: 1}, 'forgotten-vote'],
  [{term: 3, vote: 2}, {term: 4, vote: 1}, 'forgotten-vote'],
  [{term: 3, vote: null}, {term: 3, vote: null}, undefined],
  [{term: 4, vote: null}, {term: 4, vote: 2}, undefined],
  [{term: 3}, {term: 3, vote: 1}, undefined],
])('after a vote for n1 in term 3: %j, and later %j', (now, later, harm) => {
  expect(harmOf({term: 3, vote: 1}, now, later)).toBe(harm)
})

it('permits a shorter Raft log only across terms', () => {
  expect(harmOf({term: 1, end: 9}, {term: 1, end: 5}, {term: 1, end: 12})).toBe('loss')
  expect(harmOf({term: 1, end: 9}, {term: 2, end: 5}, {term: 2, end: 12})).toBeUndefined()
})

it('lets the leader of a later term replace a record', () => {
  expect(harmOf(log('a'), {...log('ax'), term: 1}, {...log('abc'), term: 2})).toBeUndefined()
})

it('keeps a counter between its earlier and later values', () => {
  const harms = [1, 2, 5, 6].map(n => harmOf({counters: {n: 2}}, {counters: {n}}, {counters: {n: 5}}))
  expect(harms).toEqual(['wrong-data', undefined, undefined, 'wrong-data'])
})

it('requires a durable write only of a node that shows its uncommitted entries', () => {
  const [records, durable] = [[{offset: 0, value: 'v1'}], [{id: 'v1', isDurable: true}]]
  expect(harmOf({}, {unapplied: []}, {records, unapplied: []}, durable)).toBe('loss')
  expect(harmOf({}, {unapplied: ['v1']}, {records, unapplied: []}, durable)).toBeUndefined()
  expect(harmOf({}, {}, {records}, durable)).toBeUndefined()
  expect(harmOf({}, {unapplied: []}, {records, unapplied: []}, [{id: 'v1', isDurable: false}])).toBeUndefined()
})

it('misses an acknowledged write that only the end of the trace has again', () => {
  const [has, lacks] = [read({records: [{offset: 0, value: 'v1'}]}), read({records: []})]
  const expectation = {earlier: has, later: lacks, acknowledged: [{id: 'v1', isDurable: false}]}
  expect([has, lacks].map(last => deviationOf(lacks, {...expectation, last})?.harm)).toEqual(['loss', undefined])
})

describe('the references of a trace', () => {
  const run = new FakeRun()
  for (const name of ['hints', 'log']) run.open(name)
  run.call('fsync', '.')
  run.write('hints', 'never synced')
  for (let n = 1; n <= 10; n++) {
    run.write('log', `v${n}`)
    run.acknowledge(`v${n}`)
    run.call('fsync', 'log')
    if (n === 3) for (const name of 'abc') run.phase(name)
  }
  const kill = killAfter(run.end(), {node: 1, step: run.disk(1).steps[8]}, () => true)
  const loss = withPowerLoss(kill, {loses: 'everything', fileSystem: 'ext4'}, [1])!

  it('are its longest pauses, and its end', () => {
    expect(quietCuts(run.disk(1), 1)).toEqual([10, 24])
  })

  it('precede each lost change, except one that a program with fsync never syncs', () => {
    expect([lastIntactCut(loss, false), lastIntactCut(loss, true)]).toEqual([3, 8])
  })

  it('come with the writes that were durable', () => {
    expect(acknowledgedBefore(loss).map(one => one.isDurable)).toEqual([true, true, false])
  })
})

it.each([
  ['write orders-*/*.index', true],
  ['write */*.log', false],
  ['create orders-*/*.index', false],
  ['write snapshots/*.index', false],
  ['write */*/*.index', false],
])('a harmful loss of write */*.index stands for %s: %s', (site, expected) => {
  expect(areSiblings('write */*.index', site)).toBe(expected)
})
