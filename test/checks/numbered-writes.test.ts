import {expect, it} from 'vitest'
import {countWrites} from '../../src/checks/numbered-writes.ts'

const NONE = {deleted: 0, lost: [], twice: 0, misplaced: 0}
const upTo = (length: number): number[] => Array.from({length}, (_, n) => n)

/** `log` has the record numbers from `logStart` on. */
function count(acknowledged: Array<number | undefined>, log: number[], logStart = 0) {
  return countWrites({acknowledged, logStart, read: {numbers: log, offsets: log.map((_, n) => logStart + n)}})
}

it('accepts an unacknowledged record whether or not it was stored, but not twice', () => {
  expect(count([0, undefined, undefined, 2], [0, 2, 3])).toEqual({...NONE, readBack: 2})
  expect(count([0, undefined], [0, 1, 1])).toEqual({...NONE, readBack: 1, twice: 1})
})

it('tells lost records from deleted ones', () => {
  expect(count(upTo(4), [2], 2)).toEqual({...NONE, readBack: 1, deleted: 2, lost: [3]})
  expect(count(upTo(2_000), []).lost).toEqual(upTo(2_000))
})

it('finds records at another offset than the acknowledged one', () => {
  expect(count([0, 1], [1, 0])).toEqual({...NONE, readBack: 2, misplaced: 2})
})

it('counts each anomaly at the border of two slices once', () => {
  const swapped = [...upTo(49_999), 50_000, 49_999]
  expect(count(swapped, swapped)).toEqual({...NONE, readBack: 50_001, misplaced: 1})
  expect(count(upTo(50_001), upTo(49_999))).toEqual({...NONE, readBack: 49_999, lost: [49_999, 50_000]})
})
