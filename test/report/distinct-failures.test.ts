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
const exit = (error: string) => failed('P5', {lines: [{label: 'error', text: error}]})
const listed = (...reports: Report[]) => distinctFailures(reports).map(({title, runs}) => [title, ...runs])

describe('the distinct failures of several runs', () => {
  it('have one exit for each error, whatever its numbers, and without the timeouts beside it', () => {
    expect(
      listed(run('a', exit('index 3'), failed('L8r')), run('b', exit('index 41')), run('c', exit('bad checksum'))),
    ).toEqual([
      ['P5', 'a', 'b'],
      ['P5', 'c'],
    ])
  })

  it('have one loss, however much each run has lost', () => {
    const loss = (summary: string) => failed('H1', {loss: {summary, permitted: false}})
    expect(listed(run('a', loss('3 of 9'), failed('H7')), run('b', loss('1 of 5')))).toEqual([['H1', 'a', 'b']])
  })

  it('keep each finding of a crash search, and each other check', () => {
    const finding = (title: string) => failed('E', {title, crash: {}})
    const reports = [run('search', finding('one'), finding('two')), run('a', failed('L1'), failed('L2'))]
    expect(listed(...reports).map(([title]) => title)).toEqual(['one', 'two', 'L1', 'L2'])
  })

  it('leave out warnings, and name the command of the first run', () => {
    const warning = failed('E', {result: 'not applicable', warning: true})
    expect(distinctFailures([run('a', warning), run('b', failed('L1')), run('c', failed('L1'))])).toMatchObject([
      {again: 'verify b', runs: ['b', 'c']},
    ])
  })
})
