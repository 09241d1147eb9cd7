import {describeRemoved} from '../base/contracts/power-loss.ts'
import {codeBlock, codeCell, codeSpan, labelledCommand, text} from '../base/markdown-text.ts'
import {isViolation, outcomeOf, type VerdictLine} from '../checks/verdict.ts'
import {hardStateWords} from '../checks/words.ts'
import {coverageWords, describeCoverage, gapsOf} from '../search/crash/summary/coverage-words.ts'
import {goneLines} from './accepted-findings.ts'
import {claimTable} from './claim-table.ts'
import {claimRows} from './claims.ts'
import {clockAdvice} from './clock-words.ts'
import {runsOfFailure} from './distinct-failures.ts'
import {adviceInstructions, INCIDENT_COLUMNS, incidentRows} from './durability-table.ts'
import {detailsOf, headlineOf} from './headline.ts'
import {killCaption, killLines} from './kill-traces.ts'
import {reachCells} from './reach.ts'
import {recordsLine} from './records-line.ts'
import type {Report, SummaryReport} from './report.ts'
import {verdictsOf} from './report.ts'
import {subjectOf} from './service-name.ts'
import {
  atRun,
  clusterWords,
  groupOfRow,
  isCutShort,
  machineWords,
  matchWords,
  notPassed,
  openWorkList,
  resultLine,
  runWord,
  seconds,
  settingsNotes,
  TIME_WORDS,
  WORD,
} from './text.ts'

const IN_TABLE = {...WORD, fail: `**${WORD.fail}**`, lost: `**${WORD.lost}**`, warning: `**${WORD.warning}**`} as const

/** `report.md`: for people, and for the summary of a CI job. */
export function markdownReport(report: Report): string {
  const out: string[] = []
  const {cluster} = report
  out.push(`# ${text(subjectOf(report))}: ${runWord(report)}`, '')
  out.push(`${text(resultLine(report))} in ${seconds(report.tookMs)}.`, '')
  for (const [label, claim] of claimRows(report))
    out.push(`${label[0].toUpperCase()}${label.slice(1)}: ${text(claim)}`, '')
  out.push(...openWorkSection(report))
  const claims = claimTable(report).map(row => `| ${row.map(text).join(' | ')} |`)
  if (claims.length > 0) out.push('| Claim | Evidence |', '|---|---|', ...claims, '')
  if (report.coverage) out.push(`Coverage: ${text(coverageWords(report.coverage))}.`, '')
  const {records} = report
  if (records) out.push(`${recordsLine(records, report)}.`, '', ...records.examples.flatMap(e => [`- ${text(e)}`, '']))
  const facts = [
    cluster ? text(clusterWords(cluster).join(', ')) : 'no cluster',
    ...(cluster?.directories || cluster?.command ? [] : [`seed ${codeSpan(report.seed)}`]),
    ...(report.powerLoss ? ['power loss on every kill'] : []),
    ...(report.plant ? [`planted bug ${codeSpan(report.plant)}`] : []),
    `chronik ${text(report.chronik)}, ${text(machineWords(report))}`,
    report.startedAt,
  ]
  out.push(facts.join(' · '), '')
  for (const warning of cluster?.warnings ?? []) out.push(`**Warning:** ${text(warning)}`, '')
  for (const finding of report.findings ?? []) out.push(text(finding), '')
  const aboutClock = clockAdvice(report)
  if (aboutClock) out.push(text(aboutClock), '')
  if (report.error) out.push(`The run ended early: ${text(report.error.message)}`, '')

  const incidents = incidentRows(report.steps).map(row => `| ${row.map(text).join(' | ')} |`)
  if (incidents.length > 0)
    out.push(`| ${INCIDENT_COLUMNS.join(' | ')} |`, `|${'---|'.repeat(INCIDENT_COLUMNS.length)}`, ...incidents, '')
  for (const instruction of adviceInstructions(report.steps)) out.push(text(instruction), '')

  const bad = notPassed(verdictsOf(report))
  for (const v of bad) {
    const nodes = v.nodes.length > 0 ? ` (${v.nodes.map(n => `n${n}`).join(' ')})` : ''
    const heading = isViolation(v) ? text(headlineOf(v)) : text(v.title) + nodes
    const details = isViolation(v) ? detailsOf(v) : v.lines
    out.push(`## ${WORD[outcomeOf(v)]} ${v.number} ${heading}`, '')
    out.push(`- expected: ${text(v.expected)}`, `- seen: ${text(v.seen)}`)
    if (v.because) out.push(`- because: ${text(v.because)}`)
    if (details.length > 0) out.push('', codeBlock(labelledLines(details).map(line => atRun(line, '.'))))
    for (const kill of v.kills ?? []) out.push('', `${text(killCaption(kill))}:`, '', codeBlock(killLines(kill)))
    out.push('')
  }

  out.push('| | step | checks | took | |', '|---|---|---|---|---|')
  for (const s of report.steps)
    out.push(
      `| ${isCutShort(s, report) ? WORD.interrupted : IN_TABLE[outcomeOf(s)]} | ${s.number} ${text(s.title)} | ${s.checks.length} | ${seconds(s.tookMs)} | ${text([s.loss?.summary ?? s.note, describeRemoved(s.powerLosses)].filter(Boolean).join('; '))} |`,
    )
  out.push('')

  if (report.table.length > 0) {
    out.push('The HardState before and after a restart:', '')
    out.push('| node | group | before (disk) | where | after (node) | result |', '|---|---|---|---|---|---|')
    for (const row of report.table) {
      const {node, before, after} = row
      const {word, why} = matchWords(row)
      const where = before ? codeCell(`${before.file}@${before.at}`) : ''
      out.push(
        `| n${node} | ${codeCell(groupOfRow(row))} | ${before ? text(hardStateWords(before)) : 'none'} | ${where} | ${after ? hardStateWords(after) : 'not queried'} | ${text(word + why)} |`,
      )
    }
    out.push('')
  }

  const times = Object.entries(report.times)
  if (times.length > 0) {
    out.push('| time | ms |', '|---|---|')
    for (const [name, ms] of times) out.push(`| ${text(TIME_WORDS[name] ?? name)} | ${ms} |`)
    out.push('')
  }
  if (report.load) {
    const l = report.load
    out.push(
      `Workload: ${l.sent} writes sent (${l.rate}/s target${l.sentPerSecond === undefined ? '' : `, ${l.sentPerSecond}/s measured`}), ${l.acknowledged} acknowledged, ${l.failed} rejected, ${l.undecided} indeterminate, ${l.readBack} read back.`,
      '',
    )
  }
  if (cluster?.settings || cluster?.derived) {
    out.push(
      '<details><summary>Settings in force</summary>',
      '',
      ...settingsNotes(cluster).flatMap(note => [text(note), '']),
    )
    const settings = Object.entries(cluster.settings ?? {}).map(pair => pair.join('='))
    out.push(codeBlock([...settings, ...(cluster.derived ?? [])]), '', '</details>', '')
  }
  out.push('<details><summary>All checks</summary>', '', '| | check | | seen |', '|---|---|---|---|')
  // A lab's own assertion has no check id.
  const idOf = ({check}: {check: string}): string =>
    check === 'lab-assertion' || check === 'history' ? '' : `${text(check)}: `
  for (const v of verdictsOf(report))
    out.push(`| ${IN_TABLE[outcomeOf(v)]} | ${v.number} | ${idOf(v)}${text(v.title)} | ${text(v.seen || v.because)} |`)
  out.push('', '</details>', '', labelledCommand('Again:', report.again), '')
  return out.join('\n')
}

/** A verdict's lines, with their labels in a column. */
export function labelledLines(lines: readonly VerdictLine[]): string[] {
  return lines.map(line => `${line.label.padEnd(6)} ${line.text}`)
}

function openWorkSection(of: Report | SummaryReport): string[] {
  const lines = openWorkList(of)
  return lines.length === 0 ? [] : ['Required work that is open:', '', ...lines.map(line => `- ${text(line)}`), '']
}

/** Of several runs: one line each. */
export function markdownSummary(summary: SummaryReport): string {
  const out = [
    `# ${summary.runs.length} runs: ${WORD[outcomeOf(summary)]}`,
    '',
    ...openWorkSection(summary),
    '| | run | seed | checks | took |',
    '|---|---|---|---|---|',
  ]
  for (const r of summary.runs)
    out.push(
      `| ${IN_TABLE[outcomeOf(r)]} | [${text(r.dir)}](${encodeURI(r.dir)}/report.md) ${text(r.suite)} | ${codeCell(r.seed)} | ${text(resultLine(r))} | ${seconds(r.tookMs)} |`,
    )
  for (const run of summary.missing ?? []) out.push(`| ${IN_TABLE.unknown} | ${text(run)} | | no report | |`)
  out.push('')
  if (summary.coverage)
    for (const line of [`Coverage: ${describeCoverage(summary.coverage)}.`, ...gapsOf(summary.coverage)])
      out.push(text(line), '')
  for (const {line, command} of goneLines(summary.acceptedFindings)) out.push(text(line), '', codeBlock([command]), '')
  for (const failure of summary.failures ?? [])
    out.push(
      text(
        `FAIL ${[failure.headline, ...(failure.also ?? [])].join('; also ')}; ${runsOfFailure(failure)}. To repeat it:`,
      ),
      '',
      codeBlock([failure.again]),
      '',
    )
  if (summary.reach)
    out.push(
      '| | | |',
      '|---|---|---|',
      ...reachCells(summary.reach).map(row => `| ${row.map(text).join(' | ')} |`),
      '',
    )
  for (const {columns, rows} of summary.engines ?? []) {
    out.push(`| | ${columns.map(text).join(' | ')} |`, `|---|${columns.map(() => '---|').join('')}`)
    for (const row of rows) out.push(`| ${row.map(text).join(' | ')} |`)
    out.push('')
  }
  return out.join('\n')
}
