import type {Limit} from '../base/contracts/limits.ts'
import {EXIT} from '../base/errors.ts'
import {openLines} from '../checks/open-work.ts'
import {outcomeOf} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {coverageWords} from '../search/crash/summary/coverage-words.ts'
import {recordsLine} from './records-line.ts'
import {type Report, type SummaryReport, verdictsOf} from './report.ts'
import {type Concluded, STRICT_WORDS, whyOnlySummaryFails} from './run-work.ts'
import {countsLine, WORD} from './text.ts'

/** How a test case ends: the name of its element. */
type Ending = 'passed' | 'failure' | 'error' | 'skipped'

const REQUIRED_WORK = 'all required work has a verdict'

/** `report.xml`: a step is a test suite, and a check is a test case. An unknown result is never a pass. */
export function junitReport(report: Report): string {
  const endings = verdictsOf(report).map(v => endingOf(report, v))
  const suites = report.steps.flatMap(step => [
    `  <testsuite name="${attribute(`${step.number} ${step.title}${step.loss ? `: ${step.loss.summary}` : ''}`)}" ${totals(step.checks.map(v => endingOf(report, v)))} time="${inSeconds(step.tookMs)}" timestamp="${report.startedAt.slice(0, 19)}">`,
    ...(step === report.steps.at(-1) ? coverageProperties(report) : []),
    ...step.checks.flatMap(v => testCase(report, v)),
    ...(step === report.steps.at(-1) ? recordsOutput(report) : []),
    '  </testsuite>',
  ])
  const ending = endingOfWork(report)
  const isShown = verdictsOf(report).some(v => v.result === 'unknown' && endingOf(report, v) === ending)
  if (report.result === 'unknown' && !isShown && !endings.includes('error')) {
    endings.push(ending)
    suites.push(...workSuite(report.suite, report))
  }
  if (report.result === 'fail' && !endings.includes('failure')) {
    endings.push('failure')
    suites.push(...resultSuite(report.suite, [STRICT_WORDS, ...(report.cluster?.warnings ?? [])]))
  }
  const limits = report.limits ?? []
  endings.push(...limits.map((): Ending => 'skipped'))
  suites.push(...limitsSuite(report.suite, limits))
  return document(
    `name="${attribute(`chronik ${report.suite}`)}" ${totals(endings)} time="${inSeconds(report.tookMs)}"`,
    suites,
  )
}

/** A run is one test case here, and has its checks in its own file. The runs of `explore` show only as failures. */
export function junitSummary(summary: SummaryReport): string {
  const why = whyOnlySummaryFails(summary)
  const failures = (summary.failures ?? []).map(({headline}) => headline)
  const reasons = summary.explored?.failed ? failures : why && [why]
  const endings = [...summary.runs.map(endingOfRun), endingOfWork(summary)]
  if (reasons) endings.push('failure')
  const suites = [
    ...runsSuite(summary.runs),
    ...workSuite('verify', summary),
    ...(reasons ? resultSuite('verify', reasons) : []),
  ]
  return document(`name="chronik" ${totals(endings)}`, suites)
}

function runsSuite(runs: SummaryReport['runs']): string[] {
  const testCases = runs.map(run => {
    const ending = endingOfRun(run)
    const message = attribute(`${countsLine(run.counts)}; see ${run.dir}/report.html`)
    const element = ending === 'passed' ? '' : `<${ending} message="${message}"/>`
    return `    <testcase classname="${attribute(`chronik.${run.suite}`)}" name="${attribute(run.dir)}" time="${inSeconds(run.tookMs)}">${element}</testcase>`
  })
  return [`  <testsuite name="runs" ${totals(runs.map(endingOfRun))}>`, ...testCases, '  </testsuite>']
}

/** The test case of the required work says whether a run without a verdict is an error. */
function endingOfRun({result}: SummaryReport['runs'][number]): Ending {
  return result === 'pass' ? 'passed' : result === 'fail' ? 'failure' : 'skipped'
}

function document(attributes: string, suites: readonly string[]): string {
  return ['<?xml version="1.0" encoding="UTF-8"?>', `<testsuites ${attributes}>`, ...suites, '</testsuites>', ''].join(
    '\n',
  )
}

function totals(endings: readonly Ending[]): string {
  const of = (ending: Ending): number => endings.filter(one => one === ending).length
  return `tests="${endings.length}" failures="${of('failure')}" errors="${of('error')}" skipped="${of('skipped')}"`
}

function endingOf({request, exitCode}: Report, verdict: NumberedVerdict): Ending {
  const {result, partial} = verdict
  if (result === 'unknown') return partial && (exitCode === EXIT.ok || request?.allowPartial) ? 'skipped' : 'error'
  if (request?.strict && outcomeOf(verdict) === 'warning') return 'failure'
  return result === 'pass' ? 'passed' : result === 'fail' ? 'failure' : 'skipped'
}

function endingOfWork({result, exitCode, open}: Concluded): Ending {
  if (result === 'pass' || (result === 'fail' && open.length === 0)) return 'passed'
  return result === 'fail' || exitCode === EXIT.ok || exitCode === EXIT.interrupted ? 'skipped' : 'error'
}

function workSuite(name: string, of: Concluded): string[] {
  const ending = endingOfWork(of)
  const open = openLines(of.open).join('\n')
  const message = open ? `open: ${open}` : 'the run ended early, or none of its checks applied'
  const element = ending === 'passed' ? '' : `<${ending} message="${attribute(message)}"/>`
  return [
    `  <testsuite name="required work" ${totals([ending])}>`,
    `    <testcase classname="${attribute(`chronik.${name}`)}" name="${REQUIRED_WORK}">${element}</testcase>`,
    '  </testsuite>',
  ]
}

/** Each limit of the verdict is a skipped test case. */
function limitsSuite(name: string, limits: readonly Limit[]): string[] {
  if (limits.length === 0) return []
  return [
    `  <testsuite name="not tested" ${totals(limits.map(() => 'skipped'))}>`,
    ...limits.map(
      ({what, why}) =>
        `    <testcase classname="${attribute(`chronik.${name}`)}" name="${attribute(what)}"><skipped message="${attribute(why)}"/></testcase>`,
    ),
    '  </testsuite>',
  ]
}

/** For a failure that no other test case shows, such as a warning about a setting with `--strict`. */
function resultSuite(name: string, reasons: readonly string[]): string[] {
  const failure = `<failure message="${attribute(reasons.join('\n'))}"/>`
  return [
    `  <testsuite name="result" ${totals(['failure'])}>`,
    `    <testcase classname="${attribute(`chronik.${name}`)}" name="the run passes">${failure}</testcase>`,
    '  </testsuite>',
  ]
}

/** JUnit has no place for output of the whole run, so it goes with the last step. */
function recordsOutput({coverage, loss, records, steps}: Report): string[] {
  const text = [
    ...(records ? [recordsLine(records, {steps}), ...records.examples] : []),
    ...(loss ? [loss.summary] : []),
    ...(coverage ? [coverageWords(coverage)] : []),
  ]
  return text.length === 0 ? [] : [`    <system-out>${content(text.join('\n'))}</system-out>`]
}

function coverageProperties({coverage}: Report): string[] {
  if (!coverage) return []
  const {states, screened, sites, covered} = coverage
  const values = {states, ...(screened && {screened}), sites: sites.length, covered}
  const properties = Object.entries(values).map(
    ([name, value]) => `      <property name="coverage.${name}" value="${attribute(String(value))}"/>`,
  )
  return ['    <properties>', ...properties, '    </properties>']
}

function testCase(report: Report, v: NumberedVerdict): string[] {
  const open = `    <testcase classname="${attribute(`chronik.${report.suite}`)}" name="${attribute(`${v.number} ${v.title}`)}"`
  if (v.result === 'pass') return [`${open}/>`]
  if (v.result === 'not applicable' && !v.warning)
    return [`${open}><skipped message="${attribute(v.because)}"/></testcase>`]
  const element = endingOf(report, v)
  const left = openLines(v.work?.filter(item => item.result === 'open') ?? [])
  const body = [
    `expected: ${v.expected}`,
    `seen: ${v.seen}`,
    ...(v.because ? [`because: ${v.because}`] : []),
    ...v.lines.map(l => (l.label ? `${l.label}: ${l.text}` : `  ${l.text}`)),
    ...left.map(line => `open: ${line}`),
    `rerun: ${v.again || report.again}`,
  ].join('\n')
  if (element === 'skipped')
    return [
      `${open}>`,
      `      <skipped message="${attribute(`${WORD[outcomeOf(v)]}: ${v.accepted ?? v.seen}`)}"/>`,
      `      <system-out>${content(body)}</system-out>`,
      '    </testcase>',
    ]
  return [
    `${open}>`,
    `      <${element} message="${attribute(v.seen)}" type="${attribute(v.check)}">${content(body)}</${element}>`,
    '    </testcase>',
  ]
}

function inSeconds(ms: number): string {
  return (ms / 1_000).toFixed(3)
}

function content(text: string): string {
  return legal(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

function attribute(text: string): string {
  return content(text).replaceAll('"', '&quot;').replaceAll('\n', '&#10;').replaceAll('\t', '&#9;')
}

/** XML 1.0 has no place for most control characters, for half surrogates and for two non-characters. */
function legal(text: string): string {
  let out = ''
  for (const c of text) {
    const code = c.codePointAt(0) as number
    const ok =
      code === 0x9 ||
      code === 0xa ||
      (code >= 0x20 && code <= 0xd7ff && !(code >= 0x7f && code <= 0x9f)) ||
      (code >= 0xe000 && code <= 0xfffd) ||
      code >= 0x10000
    out += ok ? c : '�'
  }
  return out
}
