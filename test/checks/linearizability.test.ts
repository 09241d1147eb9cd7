import {describe, expect, it} from 'vitest'
import {oneOf, SeededRandom} from '../../src/base/random.ts'
import {counterexample, isLinearizable, type RegisterOperation, type Value} from '../../src/checks/linearizability.ts'

const budget = () => ({states: 100_000})
const op = (startMs: number, endMs: number, effect: Partial<RegisterOperation>) => ({startMs, endMs, ...effect})

/** The definition: tries every order. */
function hasOrder(left: readonly RegisterOperation[], value: Value = null): boolean {
  if (left.every(({endMs}) => endMs === Infinity)) return true
  return left.some(
    ({startMs, reads = value, writes = value, differsFrom}, at) =>
      left.every(({endMs}) => endMs >= startMs) &&
      reads === value &&
      differsFrom !== value &&
      hasOrder(left.toSpliced(at, 1), writes),
  )
}

function randomHistory(random: SeededRandom): RegisterOperation[] {
  return Array.from({length: 2 + random.below(6)}, () => {
    const [reads, writes] = [0, 1].map(() => oneOf(random, [null, 'a', 'b']))
    const effect = oneOf(random, [{reads}, {writes}, {writes}, {reads, writes}, {differsFrom: reads}])
    const startMs = random.below(12)
    return op(startMs, random.below(5) === 0 ? Infinity : startMs + random.below(6), effect)
  })
}

describe('linearizability', () => {
  it('agrees with a search of all orders, and so do its counterexamples', () => {
    const random = new SeededRandom('registers')
    const histories = Array.from({length: 2_000}, () => randomHistory(random))
    expect(histories.filter(history => isLinearizable(history, budget()) !== hasOrder(history))).toEqual([])
    const failing = histories.filter(history => !hasOrder(history))
    expect(failing.length).toBeGreaterThan(500)
    expect(failing.filter(history => hasOrder(counterexample(history, budget())))).toEqual([])
  })

  it('lets a write with an unknown outcome take effect late, but only once', () => {
    const late = [op(0, Infinity, {writes: 'a'}), op(1, 2, {writes: 'b'}), op(3, 4, {reads: 'a'})]
    expect(isLinearizable(late, budget())).toBe(true)
    expect(isLinearizable([...late, op(5, 6, {writes: 'c'}), op(7, 8, {reads: 'a'})], budget())).toBe(false)
  })

  it('reduces a stale read after a chain of compare-and-sets to three operations', () => {
    const chain = Array.from({length: 20}, (_, n) => op(n, n + 0.5, {reads: n ? `${n - 1}` : null, writes: `${n}`}))
    const proof = counterexample([...chain, op(30, 31, {reads: '10'})], budget())
    expect(proof.map(({startMs}) => startMs)).toEqual([10, 11, 30])
  })

  it('gives no verdict beyond its budget', () => {
    const concurrent = Array.from({length: 30}, (_, n) => op(0, 1, {writes: `${n}`}))
    expect(isLinearizable([...concurrent, op(2, 3, {reads: null})], {states: 1_000})).toBeUndefined()
  })
})
