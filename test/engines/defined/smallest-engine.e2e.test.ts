import {expect, it} from 'vitest'
import {verify} from './smallest-engine.setup.ts'

it('one correct node without Raft state or a disk reader passes, and the last line says on what', async () => {
  const {code, stdout} = await verify('sound', 'recovery -n 1')
  expect(code, stdout).toBe(0)
  expect(stdout.trimEnd().split('\n').at(-1)).toContain('based on client history only')
  for (const member of ['state', 'disk']) expect(stdout.split(`the engine has no \`${member}\`\n`)).toHaveLength(2)
})

it('a suite that needs transactions is n/a on a broker without them', async () => {
  const {code, stdout} = await verify('sound', 'transactions -n 1')
  expect(stdout).toMatch(/^n\/a +1 +transactions +the broker does not support /m)
  expect(code).toBe(3)
})
