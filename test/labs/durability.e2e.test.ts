import {afterAll, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {reportSchema} from '../report/report-schema.ts'

const home = new Home()
afterAll(() => home.remove())

async function durability(...flags: string[]) {
  const {stdout} = await home.run(['verify', 'durability', '--json', ...flags])
  return reportSchema.parse(JSON.parse(stdout))
}

it('the embedded broker loses nothing in any incident', {tags: 'long'}, async () => {
  const {exitCode, steps} = await durability()
  expect(steps.map(step => [step.result, step.impact?.lost])).toEqual(Array(11).fill(['pass', 0]))
  expect(exitCode).toBe(0)
})

it('a loss with acks=1 is LOST, and the advice is tested', async () => {
  const {again, exitCode, loss, steps} = await durability('--incidents', 'isolate', '--acks', '1')
  expect(steps[0].impact?.lost).toBeGreaterThan(0)
  expect(steps[0].advice).toMatchObject({changes: ['acks=all'], result: 'prevented'})
  expect([exitCode, loss?.permitted]).toEqual([0, true])
  expect(again).toContain('--acks 1 --incidents isolate')
})

it('--set reaches the report and the command that repeats the run', {tags: 'long'}, async () => {
  const {again, cluster} = await durability('--incidents', 'kill', '--set', 'default.replication.factor=2')
  expect(cluster?.warnings).toEqual([expect.stringMatching(/^default.replication.factor=2: /)])
  expect(again).toContain('--set default.replication.factor=2')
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
