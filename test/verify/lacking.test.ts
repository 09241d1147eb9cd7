import {expect, it} from 'vitest'
import {CHECK_IDS} from '../../src/judge/check-ids.ts'
import {lackingOf} from '../../src/verify/lacking.ts'

it('brokers without DescribeQuorum are not asked to rejoin a quorum', () => {
  const lacked = (runs?: 'kafka') =>
    lackingOf({attached: {runs, verbs: [], files: [], logs: []}, nodes: []})?.[CHECK_IDS['rejoined-and-caught-up']]
  expect(lacked()).toBe('brokers that answer DescribeQuorum')
  expect(lacked('kafka')).toBeUndefined()
})
