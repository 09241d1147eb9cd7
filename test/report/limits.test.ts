import {expect, it} from 'vitest'
import {claimRows} from '../../src/report/claims.ts'
import {limitsOfRun} from '../../src/report/limits.ts'
import {lastLine} from '../../src/report/tty.ts'
import {sample} from './sample-report.ts'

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
