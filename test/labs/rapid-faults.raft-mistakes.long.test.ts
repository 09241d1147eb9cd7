import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {SummaryReport} from '../../src/report/report.ts'
import {CORRECT_RUNS, PROTOCOL_MISTAKES} from '../helpers/planted/raft-protocol.ts'
import {sampled} from '../helpers/sized.ts'
import {recordRun} from '../judging/stored-runs.ts'
import {findMistake, home, verify} from './rapid-faults.setup.ts'

for (const [mistake, rules] of sampled(Object.entries(PROTOCOL_MISTAKES)))
  it(`the mistake ${mistake} is found, with its rule`, {timeout: 900_000}, async () => {
    const {code, failed} = await findMistake(mistake)
    expect(code).toBe(1)
    expect(rules, failed[0].seen).toContain(failed[0].story?.broken?.rule)
    recordRun(`raft/${mistake}`, join(home.runs, 'latest'), [failed[0].check])
  })

for (const [name, flags] of sampled(Object.entries(CORRECT_RUNS)))
  it(`the same server passes without a mistake: ${name}`, {timeout: 900_000}, async () => {
    const {code, failed} = await verify('raft', '-e', './reordering.ts', '--leader-changes', '60', ...flags)
    expect({code, failed}).toEqual({code: 0, failed: []})
    recordRun(`raft/${name}`, join(home.runs, 'latest'))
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
