import {describe, expect, it} from 'vitest'
import {notApplicable} from '../../src/checks/verdict.ts'
import {htmlReport, htmlSummary} from '../../src/report/html/page.ts'
import {junitReport, junitSummary} from '../../src/report/junit.ts'
import {markdownReport, markdownSummary} from '../../src/report/markdown.ts'
import type {Report} from '../../src/report/report.ts'
import {reportLines} from '../../src/report/tty.ts'
import {summaryOf, totalsLine, workOfFinished} from '../../src/run/batch/summary.ts'
import {reportSchema} from './report-schema.ts'
import {sample} from './sample-report.ts'
import {coverageOf, FINDING, partialSearch, RECOVERED, searchReport} from './sample-search.ts'

const TIMED = {for: '1m', allowPartial: true}
const terminal = (report: Report, columns?: number): string[] =>
  reportLines(report, {paint: text => text, runPath: 'run', columns})
const heading = (html: string): string => /<h1>.*?<\/h1>/.exec(html)?.[0] ?? ''

describe('a search that has left work open', () => {
  const report = searchReport([partialSearch()], {flags: TIMED})

  it('is unknown and partial in JSON, and exits 0 with --allow-partial, which its rerun keeps', () => {
    expect(reportSchema.parse(report)).toMatchObject({
      result: 'unknown',
      partial: true,
      exitCode: 0,
      again: expect.stringContaining(' --allow-partial'),
      required: 243,
      closed: 31,
      open: [{name: 'rename manifest', reason: 'out of time', count: 212}],
    })
  })

  it('says PARTIAL and what is open in every format, and never that it has passed', () => {
    const html = htmlReport(report, 'no-such-folder')
    for (const text of [terminal(report).join('\n'), markdownReport(report), junitReport(report), html])
      for (const part of ['PARTIAL', '212', 'out of time', 'rename manifest']) expect(text).toContain(part)
    for (const text of [terminal(report).join('\n'), markdownReport(report), heading(html)])
      expect(text).not.toMatch(/PASS|passed|UNKNOWN/)
    expect(terminal(report).at(-1)).toMatch(/^PARTIAL.*212 .*8 of 82/)
    expect(junitReport(report)).toContain('tests="1" failures="0" errors="0" skipped="1"')
  })

  it('fits 80 columns, and ends with its coverage', () => {
    expect(terminal(report, 80).filter(line => line.length > 80)).toEqual([])
    expect(terminal(report, 80).at(-1)).toContain('8 of 82')
  })

  it('exits 3 by default, and has a JUnit error', () => {
    const usual = searchReport([partialSearch()], {flags: {for: '1m'}})
    expect(usual).toMatchObject({partial: true, exitCode: 3})
    expect(junitReport(usual)).toContain('tests="1" failures="0" errors="1" skipped="0"')
  })

  it('lists the open work of its coverage if it has no verdict', () => {
    const coverage = {...coverageOf(8, 82), work: partialSearch('after a failure').work ?? []}
    expect(searchReport([FINDING], {coverage})).toMatchObject({exitCode: 1, open: [{count: 212}]})
  })

  it('makes several runs partial', () => {
    const runs = [report, sample('pass')].map(one => ({dir: 'a', report: one}))
    const summary = summaryOf('.', runs, [...workOfFinished(report), ...workOfFinished(sample('pass'))], {
      allowsPartial: true,
    })
    expect(summary).toMatchObject({result: 'unknown', partial: true, exitCode: 0})
    for (const text of [totalsLine(summary), markdownSummary(summary).split('\n')[0], heading(htmlSummary(summary))]) {
      expect(text).toMatch(/partial/i)
      expect(text).not.toMatch(/pass/i)
    }
    expect(junitSummary(summary)).toContain('tests="3" failures="0" errors="0" skipped="2"')
  })

  it('is not accepted by a shard if its own flags did not accept it', () => {
    const unknown = searchReport([{...partialSearch(), partial: undefined}])
    const work = [unknown, sample('pass')].flatMap(workOfFinished)
    expect(summaryOf('.', [{dir: 'a', report: unknown}], work, {isShard: true}).exitCode).toBe(3)
  })
})

describe('a run with a warning', () => {
  const WARNING = {...FINDING, result: 'not applicable', warning: true} as const
  const strict = {flags: {strict: true}}

  it('fails only with --strict, also in JUnit', () => {
    expect(searchReport([RECOVERED, WARNING])).toMatchObject({result: 'pass', exitCode: 0})
    const report = searchReport([RECOVERED, WARNING], strict)
    expect(report).toMatchObject({result: 'fail', exitCode: 1, counts: {failed: 0, warnings: 1}})
    expect(junitReport(report)).toContain('tests="2" failures="1"')
  })

  it('fails several runs with --strict', () => {
    const report = searchReport([RECOVERED, WARNING])
    const summary = summaryOf('.', [{dir: 'a', report}], workOfFinished(report), {isStrict: true})
    expect(summary).toMatchObject({result: 'fail', exitCode: 1})
    expect(junitSummary(summary)).toContain('failures="1"')
    expect(totalsLine(summary)).toContain('--strict')
  })

  it('passes with --strict if that is an accepted finding', () => {
    expect(searchReport([RECOVERED, {...WARNING, accepted: 'known'}], strict).exitCode).toBe(0)
  })
})

it.each<[Array<'pass' | 'fail'>, string]>([
  [['pass', 'pass'], 'tests="3" failures="0"'],
  [['pass', 'fail'], 'tests="3" failures="1"'],
  [['fail', 'fail'], 'tests="3" failures="2"'],
])('the JUnit file of the runs %j has %s', (results, totals) => {
  const runs = results.map((result, at) => ({dir: `top/${at}`, report: sample(result)}))
  const work = runs.flatMap(({report}) => workOfFinished(report))
  expect(junitSummary(summaryOf('top', runs, work))).toContain(`<testsuites name="chronik" ${totals}`)
})

it('a run in which no check applies has a JUnit error', () => {
  expect(junitReport(searchReport([notApplicable('no disk')]))).toContain(
    'tests="2" failures="0" errors="1" skipped="1"',
  )
})
