import {join} from 'node:path'
import {expect, it} from 'vitest'
import {packageRoot} from '../../src/base/package-root.ts'

const {againstBest, interleaved, PER_SECOND, SECONDS} = await import(join(packageRoot(), 'scripts/bench/figures.mjs'))

const LOW = [1_000, 9_000, 2_000]
const HIGH = [4_000, 5_000, 6_000]

it('a rate is compared with the peer of the highest median, a time with that of the lowest', () => {
  expect(againstBest([1_000], [LOW, HIGH], PER_SECOND).slice(1)).toEqual(['5,000/s (4,000–6,000)', '0.2'])
  expect(againstBest([1_000], [HIGH, LOW], SECONDS).slice(1)).toEqual(['2 s (1–9)', '2'])
})

it('there is no ratio when one of the peers was not measured', () => {
  expect(againstBest(HIGH, [LOW, []], SECONDS)).toEqual(['5 s (4–6)', '-', '-'])
})

it('every second round runs in reverse order', () => {
  expect(interleaved(['a', 'b'], 3).join('')).toBe('abbaab')
})
