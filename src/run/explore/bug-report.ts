import type {KillTrace} from '../../base/contracts/kill-trace.ts'
import {codeBlock, codeSpan, markdownDocument, text} from '../../base/markdown-text.ts'
import {count} from '../../base/plural.ts'
import {recordCountsLine} from '../../checks/record-counts.ts'
import type {Verdict} from '../../checks/verdict.ts'
import {failuresIn} from '../../report/findings.ts'
import {killCaption, killLines} from '../../report/kill-traces.ts'
import {verdictLinesBlock} from '../../report/markdown.ts'
import {recordsLine} from '../../report/records-line.ts'
import {type Report, verdictsOf} from '../../report/report.ts'
import {shortened} from './describe.ts'
import {losesPower, type TestCase} from './test-case.ts'

/** These lines of a verdict point to files that the reader does not have. */
const LOCAL_LABELS: readonly string[] = ['see', 'lab']

interface Parts {
  name: string
  text: string
  steps: readonly string[]
  replays: {failed: number; total: number}
  kills?: readonly KillTrace[]
  command: string
  source: string
  testCase: TestCase
  /** Of a run of this test case that failed. */
  report: Report
}

/** A Markdown summary for a reader who knows the broker, but not chronik. */
export function bugReport(o: Parts): string {
  const {chronik, cluster, machine} = o.report
  const failures = failuresIn(verdictsOf(o.report)).map(([first]) => first)
  const {failed, total} = o.replays
  const settings = Object.entries({...o.testCase.cluster.settings, ...cluster?.settings})
    .map(([name, value]) => `${name}=${value}`)
    .concat(cluster?.derived ?? [])
  const controllers = cluster?.controllers ? `, including ${count(cluster.controllers, 'separate controller')}` : ''
  return markdownDocument([
    `# ${text(o.text)}`,
    '## Environment',
    [
      `- Broker: ${text([cluster?.engine, cluster?.release].filter(Boolean).join(' '))}, ${count(cluster?.nodes ?? 0, 'node')} on one machine${controllers}`,
      ...(cluster?.warnings ?? []).map(warning => `- Unsafe setting: ${text(warning)}`),
      `- Workload: ${workload(o.testCase)}`,
      `- ${text(`${machine.platform} ${machine.arch}, ${count(machine.cpus, 'CPU')}, chronik ${chronik}`)}`,
    ].join('\n'),
    '## Steps',
    o.steps.map((step, at) => `${at + 1}. ${text(step)}`).join('\n'),
    ...(losesPower(o.testCase)
      ? ['The power loss is simulated: the process gets SIGKILL, and writes that it has not fsynced are undone.']
      : []),
    '## Result',
    [
      '| Failed check | Expected | Observed |',
      '|---|---|---|',
      ...failures.map(v => `| ${[v.title, v.expected, shortened(v.seen)].map(text).join(' | ')} |`),
    ].join('\n'),
    stepNotes(o.report),
    ...failures.map(evidenceOf),
    ...(o.kills ?? []).map(kill => `${text(killCaption(kill))}:\n\n${codeBlock(killLines(kill))}`),
    '## Reproduce',
    `${total > 0 ? `It failed in ${failed} of ${count(total, 'replay')}, each on a new cluster.` : 'It was not replayed.'} Save the lab below as ${codeSpan(`${o.name}.ts`)}, and run:`,
    codeBlock([o.command]),
    codeBlock(o.source.trimEnd().split('\n')),
    ...(settings.length > 0 ? ['## Settings', codeBlock(settings)] : []),
  ])
}

function stepNotes(report: Report): string {
  const {records, steps} = report
  const explained = (note: string): string =>
    records && note === recordCountsLine(records) ? recordsLine(records, report) : note
  return steps.flatMap(({note, title}) => (note ? `- ${text(`${title}: ${explained(note)}`)}` : [])).join('\n')
}

/** The requests that show a failure and, under rapid faults, the leaders and faults around them. */
function evidenceOf({lines, title}: Verdict): string {
  const shown = lines.filter(({label}) => !LOCAL_LABELS.includes(label))
  if (shown.length === 0) return ''
  return `${text(title)}:\n\n${verdictLinesBlock(shown)}`
}

function workload({load = {}}: TestCase): string {
  return [
    `unique records are written to ${count(load.partitions ?? 3, 'partition')} throughout, and read back at the end`,
    load.groups && 'a consumer group commits offsets',
    load.transactions && 'transactional producers copy the records',
    load.keys && 'keys of a compacted topic are overwritten',
    load.background && 'other topics are created and deleted',
  ]
    .filter(Boolean)
    .join('; ')
}
