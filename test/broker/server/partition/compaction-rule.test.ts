import {describe, expect, it} from 'vitest'
import {
  applyCompaction,
  type ClosedSegment,
  type Compactable,
  type CompactionPolicy,
  wantedCompaction,
} from '../../../../src/broker/server/partition/compaction-rule.ts'
import type {CompactionState} from '../../../../src/protocol/wal/partition-state.ts'

const NOW = 10_000
const POLICY = {minDirtyRatio: 0.5, minLagMs: 0, maxLagMs: Number.POSITIVE_INFINITY, deleteRetentionMs: 1_000}

/** Closed segments of ten entries, ten records and 100 bytes each, whose records are of these times. */
function closed(...timesMs: number[]): ClosedSegment[] {
  return timesMs.map((ms, i) => ({
    lastIndex: 10 * (i + 1),
    endOffset: 10 * (i + 1),
    bytes: 100,
    firstTimestampMs: ms,
    maxTimestampMs: ms,
  }))
}

const ordersUpTo = (offset: number, ...passed: CompactionState['passed'][number][]): CompactionState => ({
  index: offset,
  offset,
  tombstonesBelow: 0,
  logStart: 0,
  passed,
})

function wanted(of: Partial<Compactable>, policy: Partial<CompactionPolicy> = {}) {
  const known = {closed: closed(1_000, 2_000, 3_000), keptBytes: 0, lastStableOffset: 100, before: undefined}
  return wantedCompaction({...known, ...of}, {...POLICY, ...policy}, NOW)
}

describe('when a partition is compacted, and how far', () => {
  it('all closed segments the first time; nothing when there is none, or nothing new', () => {
    expect(wanted({})).toEqual({index: 30, offset: 30, tombstonesBelow: 0, atMs: NOW})
    expect(wanted({closed: []})).toBeUndefined()
    expect(wanted({before: ordersUpTo(30)})).toBeUndefined()
  })

  it('min.cleanable.dirty.ratio: more than this part has to be new', () => {
    expect(wanted({before: ordersUpTo(10), keptBytes: 100})).toBeUndefined()
    expect(wanted({before: ordersUpTo(10), keptBytes: 99})).toMatchObject({index: 30})
    expect(wanted({}, {minDirtyRatio: 1})).toBeUndefined()
  })

  it('the last stable offset: nothing of a segment that goes beyond it', () => {
    expect(wanted({lastStableOffset: 30})).toMatchObject({offset: 30})
    expect(wanted({lastStableOffset: 29})).toMatchObject({offset: 20})
    expect(wanted({lastStableOffset: 9})).toBeUndefined()
  })

  it('min.compaction.lag.ms: nothing from the first segment on that has a younger record', () => {
    expect(wanted({closed: closed(1_000, 9_000, 2_000)}, {minLagMs: 1_000})).toMatchObject({offset: 30})
    expect(wanted({closed: closed(1_000, 9_001, 2_000)}, {minLagMs: 1_000})).toMatchObject({offset: 10})
  })

  it('max.compaction.lag.ms: what is older is compacted, however little it is', () => {
    const little = {closed: closed(8_000), keptBytes: 1_000}
    expect(wanted(little, {maxLagMs: 2_000})).toBeUndefined()
    expect(wanted(little, {maxLagMs: 1_999})).toMatchObject({offset: 10})
  })

  it('delete.retention.ms: tombstones go so long after their first compaction', () => {
    const passed = [
      {offset: 4, atMs: NOW - 2_000},
      {offset: 8, atMs: NOW - 1_000},
      {offset: 9, atMs: NOW - 999},
    ]
    expect(wanted({before: ordersUpTo(9, ...passed)})).toMatchObject({tombstonesBelow: 8})
    expect(wanted({before: {...ordersUpTo(9, passed[2]), tombstonesBelow: 8}})).toMatchObject({tombstonesBelow: 8})
  })
})

describe('the state after an order', () => {
  it('remembers when each offset was passed, and nothing of an order that goes no further', () => {
    const one = applyCompaction(undefined, {index: 5, offset: 4, tombstonesBelow: 0, atMs: 1}, 2)
    expect(one).toEqual({index: 5, offset: 4, tombstonesBelow: 0, logStart: 2, passed: [{offset: 4, atMs: 1}]})
    expect(applyCompaction(one, {index: 5, offset: 4, tombstonesBelow: 4, atMs: 2}, 3)).toBe(one)
    const two = applyCompaction(one, {index: 9, offset: 8, tombstonesBelow: 4, atMs: 3}, 2)
    expect(two.passed).toEqual([{offset: 8, atMs: 3}])
  })

  it('forgets every other time when there are many, never the last', () => {
    let state: CompactionState | undefined
    for (let n = 1; n <= 1_000; n++)
      state = applyCompaction(state, {index: n, offset: n, tombstonesBelow: 0, atMs: n}, 0)
    expect(state?.passed.length).toBeLessThanOrEqual(32)
    expect(state?.passed.at(-1)).toEqual({offset: 1_000, atMs: 1_000})
  })
})
