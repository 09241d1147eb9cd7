import {createHash} from 'node:crypto'
import {expect, it} from 'vitest'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'

async function traceOf(seed: number): Promise<{lines: number; hash: string}> {
  const hash = createHash('sha256')
  let lines = 0
  await runSchedule({
    schedule: generate({seed, forMs: 1_000}),
    onStep: step => {
      lines++
      hash.update(`${step.at} ${step.order} ${step.owner?.name ?? ''} ${step.kind} ${step.about} ${step.figure}\n`)
    },
    onLog: (incarnation, level, line) => hash.update(`${incarnation.name} ${level} ${line}\n`),
  })
  return {lines, hash: hash.digest('hex')}
}

it('sim: a seed gives the same trace and logs twice, byte for byte, and another seed gives others', async () => {
  const first = await traceOf(1)
  expect(first.lines).toBeGreaterThan(3_000)
  expect((await traceOf(1)).hash).toBe(first.hash)
  expect((await traceOf(4)).hash).not.toBe(first.hash)
})
