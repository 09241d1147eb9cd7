import {expect, it} from 'vitest'
import {durability, home} from './durability.setup.ts'

it('a loss with acks=1 is LOST, and the advice is tested', async () => {
  const {again, exitCode, loss, steps} = await durability('--incidents', 'isolate', '--acks', '1')
  expect(steps[0].impact?.lost).toBeGreaterThan(0)
  expect(steps[0].advice).toMatchObject({changes: ['acks=all'], result: 'prevented'})
  expect([exitCode, loss?.permitted]).toEqual([0, true])
  expect(again).toContain('--acks 1 --incidents isolate')
})

it.each([
  ['durability --incidents fire', 'choose from kill,'],
  ['recovery --acks 1', '--acks is for verify durability'],
  ['upgrade', 'needs an old and a new release'],
  ['recovery -c mine --set timing=calm', 'only to temporary clusters'],
])('refuses verify %s', async (words, message) => {
  expect(await home.run(['verify', ...words.split(' ')])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  })
})
