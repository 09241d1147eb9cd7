import {expect, it} from 'vitest'
import type {Need} from '../../src/base/contracts/capabilities.ts'
import {notOffered, pass} from '../../src/checks/verdict.ts'
import type {NumberedVerdict} from '../../src/lab/results.ts'
import {basisOf} from '../../src/report/basis.ts'
import {countsOf, type Report} from '../../src/report/report.ts'
import {reportLines} from '../../src/report/tty.ts'
import {summaryOf, totalsLine, workOfFinished} from '../../src/run/batch/summary.ts'
import {sample} from './sample-report.ts'

function verdict(check: NumberedVerdict['check'], need?: Need): NumberedVerdict {
  const judgement = need
    ? notOffered({need, reason: `reason for ${need}`})
    : pass({expected: '', seen: '', occasions: 1})
  return {check, number: '1.1', title: check, again: '', ...judgement}
}

function reportOf(...checks: NumberedVerdict[]): Report {
  const report = sample('pass')
  return {...report, steps: [{...report.steps[0], checks}], counts: countsOf(checks), basis: basisOf(checks)}
}

it('the basis lists only evidence on which a check reached a verdict', () => {
  const summary = (...checks: NumberedVerdict[]) => basisOf(checks)?.summary
  expect(
    summary(verdict('hard-state-recovered'), verdict('one-leader-per-term'), verdict('history')),
  ).toMatchInlineSnapshot(`"client history, Raft state and disk contents"`)
  expect(
    summary(verdict('no-lost-write'), {...verdict('hard-state-recovered'), result: 'unknown'}),
  ).toMatchInlineSnapshot(`"client history only"`)
  expect(summary(verdict('lab-assertion'), verdict('fault-happened'))).toMatchInlineSnapshot(
    `"the lab's own checks only"`,
  )
  expect(summary(verdict('hard-state-recovered', 'disk-reader'))).toBeUndefined()
})

it('the terminal names each lack once', () => {
  const report = reportOf(
    verdict('no-lost-write'),
    ...(['hard-state-recovered', 'records-valid', 'hard-state-recovered'] as const).map(id =>
      verdict(id, 'disk-reader'),
    ),
  )
  const lines = reportLines(report, {paint: text => text, runPath: 'run'})
  expect(lines.filter(line => /^n\/a|hard-state-recovered/.test(line))).toEqual([expect.stringMatching(/^n\/a +3 /)])
  expect(lines[1]).toContain(' 1 check ')
})

it('steps and checks that need the same refer to the first such step', () => {
  const skipped = verdict('lab-assertion', 'disk-reader')
  const report = reportOf(verdict('no-lost-write'), verdict('records-valid', 'disk-reader'))
  const step = (number: number) => ({...report.steps[0], number, result: 'not applicable' as const, checks: [skipped]})
  const steps = [...report.steps, step(2), step(3)]
  const lines = reportLines({...report, steps}, {paint: text => text, runPath: 'run'}).filter(line =>
    /^n\/a/.test(line),
  )
  expect(lines.map(line => line.endsWith(skipped.because))).toEqual([true, false, false])
  expect(lines.map(line => line.endsWith(' 2'))).toEqual([false, true, true])
})

it('a suite that does not apply leaves the result to the other runs, and is no pass by itself', () => {
  const report = reportOf(verdict('lab-assertion', 'transactions'))
  const steps = report.steps.map(step => ({...step, result: 'not applicable' as const}))
  const skipped: Report = {...report, steps, result: 'unknown', exitCode: 3}
  const of = (...reports: Report[]) =>
    summaryOf(
      '.',
      reports.map(report => ({dir: '.', report})),
      reports.flatMap(workOfFinished),
    )
  expect(of(skipped, sample('pass'))).toMatchObject({result: 'pass', exitCode: 0})
  expect(totalsLine(of(skipped, sample('pass')))).toMatchInlineSnapshot(
    `"PASS: 2 runs: 1 passed, 0 failed, 0 unknown, 1 n/a"`,
  )
  expect(of(skipped)).toMatchObject({result: 'unknown', exitCode: 3})
  expect(of({...skipped, error: {code: 'X', message: '', exitCode: 3}}, sample('pass')).exitCode).toBe(3)
})
