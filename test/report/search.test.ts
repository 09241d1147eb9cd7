import {describe, expect, it} from 'vitest'
import {unknown} from '../../src/checks/verdict.ts'
import {compare} from '../../src/report/compare.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {junitReport, junitSummary} from '../../src/report/junit.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import type {Report} from '../../src/report/report.ts'
import {STRICT_WORDS} from '../../src/report/run-work.ts'
import {sideBySide} from '../../src/report/side-by-side.ts'
import {storedForm} from '../../src/report/stored-form.ts'
import {reportLines} from '../../src/report/tty.ts'
import {summaryOf, totalsLine, workOfFinished} from '../../src/run/batch/summary.ts'
import {reportSchema} from './report-schema.ts'
import {sample} from './sample-report.ts'
import {coverageOf, FINDING, RECOVERED, searchReport, WARNING} from './sample-search.ts'

const WIDTHS = [undefined, ...Array.from({length: 61}, (_, n) => 60 + n)]
const UNKNOWN = unknown({reason: 'not exercised', expected: 'all sites', seen: 'some'})
const terminal = (report: Report, columns?: number): string[] =>
  reportLines(report, {paint: text => text, runPath: 'run', columns})
const rendered = (report: Report): string[] => [
  terminal(report).join('\n'),
  junitReport(report),
  markdownReport(report),
  htmlReport(report, 'no-such-folder'),
]

describe('the coverage of a search', () => {
  it.each([RECOVERED, FINDING, UNKNOWN])('is in every report and ends the output, with the result $result', one => {
    const report = searchReport([one])
    expect(reportSchema.parse(storedForm(report)).coverage?.covered).toBe(8)
    for (const text of rendered(report)) expect(text).toContain('8 of 82')
    for (const columns of WIDTHS) expect(terminal(report, columns).at(-1)).toContain('8 of 82')
  })

  it('counts screened and cluster states separately', () => {
    const sites = [{call: 'write', file: 'log', faults: {kill: 'screened' as const}}]
    const report = {...searchReport([RECOVERED]), coverage: {states: 31, screened: 900, work: [], covered: 1, sites}}
    expect(reportSchema.parse(storedForm(report)).coverage).toEqual(report.coverage)
    for (const text of [...rendered(report), terminal(report, 80).slice(-2).join(' ')])
      expect(text).toMatch(/\b(900|931)\b.*\b31\b/)
    expect(junitReport(report)).toContain('name="coverage.screened" value="900"')
    expect(htmlReport(report, 'no-such-folder')).toContain('>screened</td>')
  })

  it('ends a pass with its extent, at any width', () => {
    const coverage = {...coverageOf(82, 82), screened: 900, work: [], extent: 'each kind of state' as const}
    const report = searchReport([RECOVERED], {coverage})
    expect([...new Set(WIDTHS.map(columns => terminal(report, columns).at(-1)))]).toMatchSnapshot()
  })

  it('is added up in the last line of several runs', () => {
    const runs = [searchReport([RECOVERED]), searchReport([FINDING]), sample('pass')].map(report => ({
      dir: 'a',
      report,
    }))
    for (const columns of WIDTHS)
      expect(
        totalsLine(
          summaryOf(
            '.',
            runs,
            runs.flatMap(run => workOfFinished(run.report)),
          ),
          2,
          columns,
        )
          .split('\n')
          .at(-1),
      ).toContain('16 of 164')
  })
})

describe('a warning', () => {
  const report = searchReport([RECOVERED, WARNING])

  it('is counted, and is neither a failure nor a loss', () => {
    expect(report).toMatchObject({result: 'pass', exitCode: 0, loss: undefined, steps: [{result: 'pass'}]})
    expect(reportSchema.parse(storedForm(report)).counts).toEqual({
      passed: 1,
      failed: 0,
      unknown: 0,
      notApplicable: 0,
      warnings: 1,
    })
  })

  it('is shown with all of its lines', () => {
    for (const text of rendered(report)) {
      for (const part of ['WARNING', WARNING.seen, ...WARNING.lines.map(line => line.text)])
        expect(text).toContain(part)
      expect(text).not.toContain('LOST')
    }
  })

  it('is no evidence for a pass', () => {
    expect(searchReport([WARNING]).exitCode).toBe(3)
  })
})

describe.each(['in the step', 'after the step'] as const)('a test process that is killed %s', killed => {
  it('leaves an unknown verdict', () => {
    const report = searchReport([RECOVERED], {killed})
    expect(report).toMatchObject({result: 'unknown', exitCode: 3, counts: {passed: 1, unknown: 1}})
    expect(report.steps.at(-1)?.result).toBe('unknown')
  })

  it('keeps each pending finding once', () => {
    const report = searchReport([FINDING], {killed, pending: [FINDING, {...FINDING, seen: 'n1 exits'}, WARNING]})
    expect(report).toMatchObject({exitCode: 1, counts: {failed: 2, unknown: 1, warnings: 1}, coverage: {covered: 8}})
  })
})

it('unknown outranks pass where runs are compared', () => {
  const [passed, mixed] = [searchReport([RECOVERED]), searchReport([UNKNOWN, RECOVERED])]
  expect(compare(passed, mixed).checks).toMatchObject([{a: 'pass', b: 'unknown'}])
  const repeated = {...mixed, steps: [...passed.steps, ...mixed.steps]}
  expect(sideBySide([passed, repeated]).rows).toContainEqual(['crash states', 'pass', 'unknown'])
})

it('tells a warning from a pass and from a permitted loss where runs are compared', () => {
  const warned = searchReport([WARNING, RECOVERED])
  expect(compare(searchReport([RECOVERED]), warned).checks).toMatchObject([{outcomeA: 'pass', outcomeB: 'warning'}])
  const lost = searchReport([{...WARNING, warning: undefined}])
  expect(compare(lost, warned).checks).toMatchObject([{outcomeA: 'lost', outcomeB: 'warning'}])
})

it('names a failure that only explore has found in the JUnit file of the summary, and does not blame --strict', () => {
  const passed = [{dir: 'top/run', report: searchReport([RECOVERED])}]
  const summary = {
    ...summaryOf('top', passed, [{kind: 'run', name: 'explore: failed', result: 'fail'}]),
    explored: {passed: 0, failed: 1, unknown: 0, accepted: 0, permittedLoss: 0},
    failures: [{headline: 'exits: n5 CRASHED', title: 'exits', seen: 'n5 CRASHED', runs: ['explore'], again: ''}],
  }
  expect(junitSummary(summary)).toContain('<failure message="exits: n5 CRASHED"/>')
  expect(totalsLine(summary)).not.toContain(STRICT_WORDS)
})
