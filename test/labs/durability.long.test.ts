import {expect, it} from 'vitest'
import {durability} from './durability.setup.ts'

it('the embedded broker loses nothing in any incident', async () => {
  const {exitCode, steps} = await durability()
  expect(steps.map(step => [step.result, step.impact?.lost])).toEqual(Array(11).fill(['pass', 0]))
  expect(exitCode).toBe(0)
})

it('--set reaches the report and the command that repeats the run', async () => {
  const {again, cluster} = await durability('--incidents', 'kill', '--set', 'default.replication.factor=2')
  expect(cluster?.warnings).toEqual([expect.stringMatching(/^default.replication.factor=2: /)])
  expect(again).toContain('--set default.replication.factor=2')
})
