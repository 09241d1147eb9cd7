import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'

let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(() => home.remove(), 60_000)

const hasPython = spawnSync('python3', ['--version']).status === 0
beforeEach(({skip}) => skip(!hasPython, 'python3 is not installed'))

function verify(mode: string, words: string) {
  return home.run(['verify', ...words.split(' '), '--engine', join(projectRoot, `test/servers/toy/${mode}.ts`)])
}

it('one correct node without Raft state or a disk reader passes, and the last line says on what', async () => {
  const {code, stdout} = await verify('sound', 'recovery -n 1')
  expect(code, stdout).toBe(0)
  expect(stdout.trimEnd().split('\n').at(-1)).toContain('based on client history only; no Raft state, no disk reader')
})

it('a suite that needs transactions is n/a on a broker without them', async () => {
  const {code, stdout} = await verify('sound', 'transactions -n 1')
  expect(stdout).toMatch(/^n\/a +1 +transactions +the broker does not support /m)
  expect(code).toBe(3)
})

it.each(['recovery -n 3', 'power-loss -n 1'])('a correct broker passes %s', {tags: 'long'}, async words => {
  const {code, stdout} = await verify('sound', words)
  expect(code, stdout).toBe(0)
})

it.each([
  ['forget', 'recovery -n 1 --brief'],
  ['nosync', 'power-loss -n 1 --brief'],
])('a broker in mode %s fails %s with lost records', {tags: 'long'}, async (mode, words) => {
  const {code, stdout} = await verify(mode, words)
  expect(stdout).toMatch(/^FAIL .*LOST [\d,]+ of/m)
  expect(code).toBe(1)
})

it('a broker that serves from a damaged file fails storage with lost records', {tags: 'long'}, async () => {
  const {code, stdout} = await verify('damaged', 'storage --rate 50/s')
  expect(stdout).toMatch(/^PASS +\d+ +all killed, all restarted/m)
  expect(stdout).toMatch(/^FAIL .*LOST [\d,]+ of/m)
  expect(code).toBe(1)
})
