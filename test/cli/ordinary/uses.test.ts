import {describe, expect, it} from 'vitest'
import {SAMPLE, SUITES_LEFT_OUT} from './sample.ts'
import {everyPair, impossible, inWords, type Use, VALUES} from './uses.ts'

const meets = (uses: readonly Use[], part: Partial<Use>): boolean =>
  uses.some(u => Object.entries(part).every(([name, value]) => u[name as keyof Use] === value))

describe('ordinary uses', () => {
  it('every suite meets every size of a cluster, and every kind that it runs on', () => {
    const uses = everyPair(1)
    for (const what of ['recovery', 'chaos', 'metadata', 'crash-points'])
      for (const nodes of [3, 4, 5, 9] as const) expect(meets(uses, {what, nodes}), `${what} ${nodes}`).toBe(true)
    expect(meets(uses, {what: 'recovery', cluster: 'two million records'})).toBe(true)
    expect(meets(uses, {what: 'recovery', engine: 'kafka'})).toBe(true)
    expect(meets(uses, {cluster: 'kept from 0e96de8', nodes: 9})).toBe(true)
    expect(uses.filter(u => impossible(u)).map(inWords)).toEqual([])
  })

  it('has every value of every property in its sample', () => {
    const missing = Object.entries(VALUES).flatMap(([property, values]) =>
      values.filter(value => !meets(SAMPLE, {[property]: value})),
    )
    expect(missing.sort()).toEqual(SUITES_LEFT_OUT.toSorted())
    expect(SAMPLE.filter(use => impossible(use))).toEqual([])
  })
})
