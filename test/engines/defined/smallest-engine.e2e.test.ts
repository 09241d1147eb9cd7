import {expect, it} from 'vitest'
import {verify} from './smallest-engine.setup.ts'

it('one correct node without Raft state or a disk reader passes, and each missing member is named once', async () => {
  const {code, stdout} = await verify('sound', 'recovery -n 1 --brief')
  expect(code, stdout).toBe(0)
  for (const member of ['state', 'disk']) expect(stdout.split(`\`${member}\`\n`)).toHaveLength(2)
})
