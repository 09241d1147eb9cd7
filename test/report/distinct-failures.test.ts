import {describe, expect, it} from 'vitest'
import {distinctFailures} from '../../src/report/distinct-failures.ts'
import type {Report} from '../../src/report/report.ts'
import {anomaliesOf} from '../../src/search/crash/finding/anomalies.ts'
import {anomalyOf, brokenRule, exitWith} from '../helpers/anomalies.ts'

const failed = (check: string, more = {}) => ({
  check,
  title: check,
  result: 'fail',
  seen: '',
  expected: '',
  lines: [],
  anomalies: [anomalyOf(check)],
  again: '',
  ...more,
})
const run = (suite: string, ...checks: object[]) =>
  ({
    suite,
    again: `verify ${suite}`,
    steps: [{checks: checks.map((check, at) => ({...check, number: `1.${at}`}))}],
  }) as Report
const exit = (...given: Parameters<typeof exitWith>) => failed('no-unexpected-exit', {anomalies: [exitWith(...given)]})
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

  it.each([
    [{location: 'api.go:7'}, {location: 'raft.go:9'}],
    [
      {location: 'log.go:7', callPath: 'get < NewRaft'},
      {location: 'log.go:7', callPath: 'get < processLogs'},
    ],
  ])('have two exits for one message with the stacks %j and %j', (one, other) => {
    const reports = [one, other, one].map((stack, at) => run(`${at}`, exit('panic: log not found', stack)))
    expect(listed(...reports).map(([, ...runs]) => runs)).toEqual([['0', '2'], ['1']])
  })

  it('have one entry for an error that a search and a suite have both met, headed by its diagnosis', () => {
    const fatal = (bytes: number) =>
      `{"level":"fatal","ts":"2027-01-08T00:0${bytes % 10}:00Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"wal: max entry size limit exceeded, recBytes: ${bytes}, fileSize(2048) - offset(592) - padBytes(2) = …`
    const finding = (title: string, cause: string, text: string) =>
      failed('lab-assertion', {
        title,
        finding: {of: 'crash', details: {cause, harm: 'exit'}},
        anomalies: anomaliesOf({harm: 'exit', output: [text]}, text),
      })
    const search = run(
      'crash-points',
      finding('torn', 'torn-write', fatal(9)),
      finding('unsynced', 'not-synced', fatal(908)),
      finding('renamed', 'renamed-before-fsync', fatal(9).replace('max entry size limit exceeded', 'file not found')),
    )
    expect(distinctFailures([run('power-loss', exit(fatal(77))), search])).toMatchObject([
      {title: 'torn', also: ['unsynced'], runs: ['crash-points', 'power-loss']},
      {title: 'renamed', runs: ['crash-points']},
    ])
  })

  it('have one entry for each broken rule, without its consequences', () => {
    const rule = (name: string) => failed('raft-rules', {anomalies: [brokenRule(name)]})
    const reports = [
      run('a', exit('x'), rule('vote')),
      run('b', rule('vote'), failed('same-state')),
      run('c', rule('commit')),
    ]
    expect(listed(...reports)).toEqual([
      ['raft-rules', 'a', 'b'],
      ['raft-rules', 'c'],
    ])
  })

  it('have one loss, however much each run has lost', () => {
    const loss = (summary: string) => failed('no-lost-write', {loss: {summary, permitted: false}})
    expect(listed(run('a', loss('3 of 9'), failed('nothing-vanished')), run('b', loss('1 of 5')))).toEqual([
      ['no-lost-write', 'a', 'b'],
    ])
  })

  it('keep each finding of a crash search, and each other check', () => {
    const finding = (title: string) =>
      failed('lab-assertion', {title, finding: {of: 'crash', details: {selector: {title}}}})
    const reports = [
      run('search', finding('one'), finding('two')),
      run('a', failed('one-leader-per-term')),
      run('b', failed('term-monotonic')),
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
