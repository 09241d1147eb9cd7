import {describe, expect, it} from 'vitest'
import {describeAnomaly} from '../../../src/checks/anomalies/index.ts'
import {lostValues, type Put} from '../../../src/checks/tables.ts'

let times = 0

/** The next write to a key: acknowledged at this offset, unless it says otherwise. */
function put(value: string | undefined, offset?: number, more: Partial<Put> = {}): Put {
  const invokedAtMs = 2 * times++
  return {at: 't/0', key: 'k', value, offset, invokedAtMs, endedAtMs: invokedAtMs + 1, result: 'ok', ...more}
}

const saw = (written: Put[], value?: string, offset = 0): string[] =>
  lostValues({written, read: new Map([['t/0', new Map(value === undefined ? [] : [['k', {value, offset}]])]])}).map(
    describeAnomaly,
  )

describe('a compacted topic', () => {
  it('sim: the newest value of a key, or one that may be it, is right', () => {
    const [one, two] = [put('1', 0), put('2', 5)]
    expect(saw([one, two], '2', 5)).toEqual([])
    expect(saw([one, two, put(undefined, 6)])).toEqual([])
    expect(saw([one, put('late', undefined, {result: 'info'}), two], 'late', 7)).toEqual([])
    expect(saw([one, put(undefined, undefined, {result: 'info'})])).toEqual([])
    expect(saw([put('1', undefined, {result: 'info'})])).toEqual([])
  })

  it('sim: an older value, none, and one that was refused are told', () => {
    const [one, two] = [put('1', 0), put('2', 5)]
    const found = [
      saw([one, two], '1', 0),
      saw([one, two]),
      saw([one, put('no', undefined, {result: 'fail'})], 'no', 1),
      saw([one, put('late', undefined, {result: 'info'}), two], 'late', 3),
    ]
    expect(found.map(texts => texts.length)).toEqual([1, 1, 1, 1])
    expect(found.flat()).toMatchInlineSnapshot(`
      [
        "t/0 k was read as 1; its latest value is 2",
        "t/0 k was read as nothing; its latest value is 2",
        "t/0 k was read as no; its latest value is 1",
        "t/0 k was read as late; its latest value is 2",
      ]
    `)
  })
})
