import {expect, it} from 'vitest'
import type {Limit} from '../../src/base/contracts/limits.ts'
import {judgeAgain, recheckedLines} from '../../src/cli/commands/report/check.ts'
import {claimRows} from '../../src/report/claims.ts'
import {junitReport} from '../../src/report/junit.ts'
import {limitsOfRun} from '../../src/report/limits.ts'
import {resultLine} from '../../src/report/text.ts'
import {lastLine} from '../../src/report/tty.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from './sample-report.ts'
import {RECOVERED, searchReport} from './sample-search.ts'

const VOTES = {id: 'votes', what: 'reported votes', why: 'None.'} as const

/** A pass with one further check, which did not apply. */
function passWithoutVotes() {
  const report = sample('pass')
  const {checks} = report.steps[0]
  checks.push({...checks[0], title: 'votes are kept', result: 'not applicable', limit: VOTES})
  return report
}

it('a run has the limits of its verdicts, of its missed steps and of its stale reads, each once', () => {
  const report = passWithoutVotes()
  report.steps[1].missed = 'it hit the winner'
  const records = {acknowledged: 1, lost: 0, unread: 0, duplicated: 0, reordered: 0, staleReads: 2, examples: []}
  expect(limitsOfRun({...report, records}, [VOTES])?.map(({id}) => id)).toEqual([
    'votes',
    'missed-moment',
    'stale-reads',
  ])
  expect(limitsOfRun(sample('pass'))).toBeUndefined()
})

it.each([
  ['pass', true],
  ['fail', false],
] as const)('the last line of a %s names the limits: %s', (result, isNamed) => {
  const line = lastLine({...sample(result), limits: [VOTES]}, {paint: text => text, runPath: '.'})
  expect(line.includes(VOTES.what)).toBe(isNamed)
})

it("a report has its suite's claim only if every check has a verdict", () => {
  const whole = sample('pass')
  expect(claimRows(whole)).toEqual([['claim tested', whole.proves]])
  const titles = whole.steps.flatMap(({checks}) => checks.map(({title}) => title))
  const tested = ['tested', [...new Set(titles)].join('; ')]
  expect(claimRows(passWithoutVotes())).toEqual([tested, ['not tested', 'votes are kept']])
  expect(claimRows({...whole, interrupted: true})).toEqual([tested])
})

it('a limit is a skipped case in JUnit, and is in the last line of report check', () => {
  const limits: Limit[] = [{id: 'io-uring', what: 'io_uring <all>', why: 'It was refused.'}]
  const cluster = {scratch: true, name: 'command', nodes: 1, engine: 'command', command: {adapter: './store'}}
  const report = {...searchReport([RECOVERED]), cluster, limits}
  expect(junitReport(report)).toMatch(/^<testsuites [^>]*skipped="1".*name="io_uring &lt;all&gt;"><skipped/ms)
  const judged = judgeAgain({id: 'run', dir: tempDir(), report})
  expect([judged.exitCode, judged.limits]).toEqual([0, limits])
  expect(recheckedLines(judged, false).at(-1)).toContain(limits[0].what)
})

it('the last line counts the warnings about settings', () => {
  const cluster = {scratch: true, name: 'a', nodes: 3, engine: 'kafka', warnings: ['Persistence is off.']}
  expect(resultLine({...searchReport([RECOVERED]), cluster})).toContain('1 warning')
})
