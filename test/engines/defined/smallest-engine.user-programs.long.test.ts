import {expect, it} from 'vitest'
import {sampled} from '../../helpers/sized.ts'
import {verify} from './smallest-engine.setup.ts'

it.each(
  sampled(['recovery -n 3 --brief', 'power-loss -n 1', 'recovery -n 1']),
)('a correct broker passes %s', async words => {
  const {code, stdout} = await verify('sound', words)
  expect(code, stdout).toBe(0)
})

it.each(
  sampled([
    ['forget', 'recovery -n 1 --brief --fail-fast'],
    ['nosync', 'power-loss -n 1 --brief --fail-fast'],
  ]),
)('a broker in mode %s fails %s with lost records', async (mode, words) => {
  const {code, stdout} = await verify(mode, words)
  expect(stdout).toMatch(/^FAIL .*LOST \d/m)
  expect(code).toBe(1)
})

it('a broker that serves from a damaged file fails storage with lost records', async () => {
  const {code, stdout} = await verify('damaged', 'storage --rate 50/s')
  expect(stdout).toMatch(/^PASS +\d+ /m)
  expect(stdout).toMatch(/^FAIL .*LOST \d/m)
  expect(code).toBe(1)
})

it('a suite that needs transactions is n/a on a broker without them', async () => {
  const {code, stdout} = await verify('sound', 'transactions -n 1')
  expect(stdout).toMatch(/^n\/a +1 +transactions /m)
  expect(code).toBe(3)
})
