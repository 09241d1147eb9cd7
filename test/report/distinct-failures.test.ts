import {describe, expect, it} from 'vitest'
import {distinctFailures} from '../../src/report/distinct-failures.ts'
import type {Report} from '../../src/report/report.ts'

const failed = (check: string, more = {}) => ({
  check,
  title: check,
  result: 'fail',
  seen: '',
  lines: [],
  again: '',
  ...more,
})
const run = (suite: string, ...checks: object[]) =>
  ({
    suite,
    again: `verify ${suite}`,
    steps: [{checks: checks.map((check, at) => ({...check, number: `1.${at}`}))}],
  }) as Report
const exit = (error: string) => failed('no-unexpected-exit', {lines: [{label: 'error', text: error}]})
const listed = (...reports: Report[]) => distinctFailures(reports).map(({title, runs}) => [title, ...runs])

describe('the distinct failures of several runs', () => {
  it('have one exit for each error, whatever its numbers, and without the timeouts beside it', () => {
    expect(
      listed(
        run('a', exit('index 3'), failed('rejoined-and-caught-up')),
        run('b', exit('index 41')),
        run('c', exit('bad checksum')),
      ),
    ).toEqual([
      ['no-unexpected-exit', 'a', 'b'],
      ['no-unexpected-exit', 'c'],
    ])
  })

  it('have one loss, however much each run has lost', () => {
    const loss = (summary: string) => failed('no-lost-write', {loss: {summary, permitted: false}})
    expect(listed(run('a', loss('3 of 9'), failed('nothing-vanished')), run('b', loss('1 of 5')))).toEqual([
      ['no-lost-write', 'a', 'b'],
    ])
  })

  it('keep each finding of a crash search, and each other check', () => {
    const finding = (title: string) => failed('lab-assertion', {title, crash: {}})
    const reports = [
      run('search', finding('one'), finding('two')),
      run('a', failed('one-leader-per-term'), failed('term-monotonic')),
    ]
    expect(listed(...reports).map(([title]) => title)).toEqual(['one', 'two', 'one-leader-per-term', 'term-monotonic'])
  })

  it('leave out warnings, and name the command of the first run', () => {
    const warning = failed('lab-assertion', {result: 'not applicable', warning: true})
    expect(
      distinctFailures([
        run('a', warning),
        run('b', failed('one-leader-per-term')),
        run('c', failed('one-leader-per-term')),
      ]),
    ).toMatchObject([{again: 'verify b', runs: ['b', 'c']}])
  })
})
