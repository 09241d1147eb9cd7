// `verify recovery` without flags, on a Raft server that chronik knows only by its `state`.
import {expect, it} from 'vitest'
import {recovery} from './recovery-defaults.setup.ts'

it('fails a server that forgets the votes that it has granted', async () => {
  const {code, failed} = await recovery('--set', 'mistake=granted-vote-not-recovered')
  expect([code, failed]).toEqual([1, ['vote-kept']])
})

it('fails a server that never makes the fsync that it promises', async () => {
  const {code, report} = await recovery('--brief', '--set', 'mistake=never-syncs')
  expect(code).toBe(1)
  expect(report.steps.slice(0, 2).map(({result}) => result)).toEqual(['pass', 'pass'])
  expect(report.records?.lost).toBeGreaterThan(0)
})
