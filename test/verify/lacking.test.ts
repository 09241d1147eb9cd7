import {expect, it} from 'vitest'
import {CHECK_IDS} from '../../src/judge/check-ids.ts'
import {lackingOf} from '../../src/verify/evidence/lacking.ts'

it('elections are not checked without DescribeQuorum, or with separate controllers', () => {
  const lacked = (runs?: 'kafka', separateControllers?: true) =>
    lackingOf({attached: {runs, separateControllers, verbs: [], files: [], logs: []}, nodes: []})?.[
      CHECK_IDS['leader-elected']
    ]
  expect(lacked()).toBe('brokers that answer DescribeQuorum')
  expect(lacked('kafka', true)).toBe('brokers that are also the controllers')
  expect(lacked('kafka')).toBeUndefined()
})
