// A correct Raft server whose `state` has neither `commit` nor `lastIndex`.
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import type {EngineCheckResult} from '../../../src/run/engine-check/check.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'

const ENGINE = join(projectRoot, 'test/servers/raft-server/without-indexes.ts')

const home = new Home()
afterAll(() => home.remove())

it('passes engine check, which names the checks that it lacks', async () => {
  const {code, stdout} = await home.run(['engine', 'check', ENGINE, '--json'])
  const {parts}: EngineCheckResult = JSON.parse(stdout)
  expect(code, stdout).toBe(0)
  expect(parts.filter(({part}) => part === 'state' || part === 'indexes')).toMatchObject([
    {result: 'ok'},
    {result: 'absent', adds: {checks: expect.arrayContaining(['commit-monotonic', 'rejoined-and-caught-up'])}},
  ])
})

it('passes the raft suite, in which only the checks of indexes do not apply', {timeout: 300_000}, async () => {
  const {code, stdout} = await home.run(['verify', 'raft', '-e', ENGINE, '--json'])
  const report: Report = JSON.parse(stdout)
  const resultsOf = (...ids: string[]): string[] =>
    ids.flatMap(id => [...new Set(verdictsOf(report).flatMap(({check, result}) => (check === id ? result : [])))])
  expect(verdictsOf(report).filter(({result}) => result === 'fail' || result === 'unknown')).toEqual([])
  expect(code).toBe(0)
  expect(resultsOf('one-leader-per-term', 'term-monotonic', 'leader-elected', 'replicas-agree')).toEqual([
    'pass',
    'pass',
    'pass',
    'pass',
  ])
  expect(resultsOf('commit-monotonic', 'rejoined-and-caught-up')).toEqual(['not applicable', 'not applicable'])
  // The first step kills three leaders, and the one that led before the run counts too.
  const leaders = report.steps[0].checks.find(({check}) => check === 'one-leader-per-term')
  expect(Number.parseInt(leaders?.seen ?? '', 10)).toBeGreaterThanOrEqual(4)
})
