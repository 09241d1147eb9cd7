import {afterAll, expect} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {reportSchema} from '../report/report-schema.ts'

const slow = sampledTests()

const home = new Home()
afterAll(() => home.remove())

async function durability(...flags: string[]) {
  const {stdout} = await home.run(['verify', 'durability', '--json', ...flags])
  return reportSchema.parse(JSON.parse(stdout))
}

slow('a loss with acks=1 is LOST, and the advice is tested', async () => {
  const {again, exitCode, loss, steps} = await durability('--incidents', 'isolate', '--acks', '1')
  expect(steps[0].impact?.lost).toBeGreaterThan(0)
  expect(steps[0].advice).toMatchObject({changes: ['acks=all'], result: 'prevented'})
  expect([exitCode, loss?.permitted]).toEqual([0, true])
  expect(again).toContain('--acks 1 --incidents isolate')
})

slow('the embedded broker loses nothing in any incident', async () => {
  const {exitCode, steps} = await durability()
  expect(steps.map(step => [step.result, step.impact?.lost])).toEqual(Array(11).fill(['pass', 0]))
  expect(exitCode).toBe(0)
})

slow('--set reaches the report and the command that repeats the run', async () => {
  const {again, cluster} = await durability('--incidents', 'kill', '--set', 'default.replication.factor=2')
  expect(cluster?.warnings).toEqual([expect.stringMatching(/^default.replication.factor=2: /)])
  expect(again).toContain('--set default.replication.factor=2')
})
