import {expect, it} from 'vitest'
import {recovery} from './recovery-defaults.setup.ts'

it('passes the correct server, with its votes, its leaders and a power loss checked', async () => {
  const {code, passed, report} = await recovery()
  expect(code).toBe(0)
  expect(passed).toEqual(expect.arrayContaining(['vote-kept', 'leader-has-committed']))
  expect(report.steps.find(({id}) => id === 'power-loss')?.result).toBe('pass')
})
