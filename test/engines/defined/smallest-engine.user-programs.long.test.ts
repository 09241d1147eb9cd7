import {expect, it} from 'vitest'
import {verify} from './smallest-engine.setup.ts'

it.each(['recovery -n 3', 'power-loss -n 1'])('a correct broker passes %s', async words => {
  const {code, stdout} = await verify('sound', words)
  expect(code, stdout).toBe(0)
})

it.each([
  ['forget', 'recovery -n 1 --brief'],
  ['nosync', 'power-loss -n 1 --brief'],
])('a broker in mode %s fails %s with lost records', async (mode, words) => {
  const {code, stdout} = await verify(mode, words)
  expect(stdout).toMatch(/^FAIL .*LOST [\d,]+ of/m)
  expect(code).toBe(1)
})

it('a broker that serves from a damaged file fails storage with lost records', async () => {
  const {code, stdout} = await verify('damaged', 'storage --rate 50/s')
  expect(stdout).toMatch(/^PASS +\d+ +all killed, all restarted/m)
  expect(stdout).toMatch(/^FAIL .*LOST [\d,]+ of/m)
  expect(code).toBe(1)
})
