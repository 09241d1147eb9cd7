import {describe, expect, it} from 'vitest'
import {everyPair} from './uses.ts'

describe('ordinary uses', () => {
  it('stays small enough to be run, and another seed draws others', () => {
    expect(everyPair(1).length).toBeLessThan(80)
    expect(everyPair(1)).toEqual(everyPair(1))
    expect(everyPair(2)).not.toEqual(everyPair(1))
  })
})
