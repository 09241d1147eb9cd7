import {coverageWords} from '../crash/coverage-words.ts'
import {recordCountsLine} from '../judge/record-counts.ts'
import {outcomeOf} from '../judge/verdict.ts'
import type {Report} from './report.ts'
import type {NumberedVerdict} from './results.ts'

/** `report.xml`: a step is a test suite, and a check is a test case. An unknown result is an error, never a pass. */
export function junitReport(report: Report): string {
  const {counts} = report
  const skipped = counts.notApplicable + (counts.warnings ?? 0)
  const total = counts.passed + counts.failed + counts.unknown + skipped
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${attribute(`chronik ${report.suite}`)}" tests="${total}" failures="${counts.failed}" errors="${counts.unknown}" skipped="${skipped}" time="${inSeconds(report.tookMs)}">`,
  ]
  for (const step of report.steps) {
    const of = (result: NumberedVerdict['result']): number => step.checks.filter(c => c.result === result).length
    lines.push(
      `  <testsuite name="${attribute(`${step.number} ${step.title}${step.loss ? `: ${step.loss.summary}` : ''}`)}" tests="${step.checks.length}" failures="${of('fail')}" errors="${of('unknown')}" skipped="${of('not applicable')}" time="${inSeconds(step.tookMs)}" timestamp="${report.startedAt.slice(0, 19)}">`,
    )
    if (step === report.steps.at(-1)) lines.push(...coverageProperties(report))
    for (const v of step.checks) lines.push(...testCase(report, v))
    if (step === report.steps.at(-1)) lines.push(...recordsOutput(report))
    lines.push('  </testsuite>')
  }
  lines.push('</testsuites>', '')
  return lines.join('\n')
}

/** JUnit has no place for output of the whole run, so it goes with the last step. */
function recordsOutput({coverage, loss, records}: Report): string[] {
  const text = [
    ...(records ? [recordCountsLine(records), ...records.examples] : []),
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
  const isWarning = outcomeOf(v) === 'warning'
  if (v.result === 'not applicable' && !isWarning)
    return [`${open}><skipped message="${attribute(v.because)}"/></testcase>`]
  const element = v.result === 'fail' ? 'failure' : 'error'
  const body = [
    `expected: ${v.expected}`,
    `seen: ${v.seen}`,
    ...(v.because ? [`because: ${v.because}`] : []),
    ...v.lines.map(l => `${l.label}: ${l.text}`),
    `rerun: ${v.again || report.again}`,
  ].join('\n')
  if (isWarning)
    return [
      `${open}>`,
      `      <skipped message="${attribute(`WARN: ${v.seen}`)}"/>`,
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
