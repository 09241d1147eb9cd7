import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {SummaryReport} from '../../src/report/report.ts'
import {sampled} from '../helpers/sized.ts'
import {findMistake, home, verify} from './rapid-faults.setup.ts'

/** The rules that each finding may begin with. Undefined: the logs can be right, so that only a client sees the harm. */
const PROTOCOL_MISTAKES = {
  'vote-by-length': ['vote-for-current-log'],
  'acknowledge-by-index': ['acknowledge-own-entry'],
  'match-own-last-index': ['commit-on-majority'],
  'no-previous-term-check': ['log-matching'],
  'commit-earlier-term': ['commit-in-own-term'],
  'count-stale-vote': ['majority-of-votes'],
  'truncate-always': ['truncate-at-conflict'],
  'commit-beyond-request': ['state-machine-safety', undefined],
  'read-before-commit': [undefined],
}

for (const [mistake, rules] of sampled(Object.entries(PROTOCOL_MISTAKES)))
  it(`the mistake ${mistake} is found, with its rule`, {timeout: 900_000}, async () => {
    const {code, failed} = await findMistake(mistake)
    expect(code).toBe(1)
    expect(rules).toContain(failed[0].story?.broken?.rule)
  })

it.for(['3', '5'])('the same server passes without a mistake on %s nodes', {timeout: 900_000}, async nodes => {
  const {code, failed} = await verify('raft', '-e', './reordering.ts', '-n', nodes, '--leader-changes', '60')
  expect({code, failed}).toEqual({code: 0, failed: []})
})

it('verify all --for requires leader changes, and counts them', {timeout: 900_000}, async () => {
  const out = join(home.dir, 'out')
  // In less time, the crash search may not get through its first trace beside other tests, and the result is unknown.
  const {code, stdout} = await home.run([
    'verify',
    'all',
    '-e',
    './engine.ts',
    '--for',
    '4m',
    '--allow-partial',
    '--out',
    out,
  ])
  const {
    reach = [],
    open = [],
    requiredDoneMs,
  }: SummaryReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  const rows = reach.filter(({of}) => of === 'leaders')
  expect(code, stdout).toBe(0)
  expect(rows[0].isReached).toBe(true)
  // On a slow machine the count stays open, and the required work is then not complete.
  const isOpen = open.some(({kind}) => kind === 'fault')
  expect(rows.some(({isReached}) => !isReached)).toBe(isOpen)
  expect(isOpen && requiredDoneMs !== undefined).toBe(false)
})
