import {isDeepStrictEqual} from 'node:util'
import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {sameJson} from '../../src/base/same-json.ts'

/** Few keys and few leaves, so that two values are often equal or nearly so. */
const {value} = fc.letrec(tie => ({
  value: fc.oneof(
    {maxDepth: 2},
    fc.constantFrom(0, 1, '1', null, false),
    fc.array(tie('value'), {maxLength: 2}),
    fc.dictionary(fc.constantFrom('a', 'b', '0'), tie('value'), {noNullPrototype: true}),
  ),
}))

describe('sameJson', () => {
  it('agrees with isDeepStrictEqual on values that are read from JSON', () => {
    fc.assert(
      fc.property(value, value, (a, b) => sameJson(a, b) === isDeepStrictEqual(a, b)),
      {numRuns: 1_000},
    )
    fc.assert(fc.property(value, a => sameJson(a, JSON.parse(JSON.stringify(a)))))
  })

  it.each([
    ['keys in another order', {a: 1, b: 2}, {b: 2, a: 1}, true],
    ['a property that is undefined, and none', {a: 1, b: undefined}, {a: 1}, true],
    ['a property that is null, and none', {a: 1, b: null}, {a: 1}, false],
    ['an array, and an object with its keys', [1], {0: 1}, false],
  ])('%s', (_, a, b, same) => {
    expect([sameJson(a, b), sameJson(b, a)]).toEqual([same, same])
  })
})
