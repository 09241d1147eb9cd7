// What rapid faults and schedules supply for the folder of a finding: its bug report and its lab.
import type {Paragraph} from '../../base/finding/bug-report.ts'
import type {FindingFiles} from '../../base/finding/folder.ts'
import {count} from '../../base/plural.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {failuresIn, killsIn} from '../../report/findings.ts'
import {killCaption, killLines} from '../../report/kill-traces.ts'
import {labelledLines} from '../../report/markdown.ts'
import {recordsLine} from '../../report/records-line.ts'
import {type Report, verdictsOf} from '../../report/report.ts'
import {describeSchedule} from './describe.ts'
import {labSource} from './lab-source.ts'
import {losesPower, type TestCase} from './test-case.ts'

/** These lines of a verdict are about chronik's own files, which the reader does not have. */
const LOCAL_LABELS: readonly string[] = ['see', 'lab', 'files', 'note', 'why']

interface Parts {
  name: string
  testCase: TestCase
  /** Of a run of this test case that failed. */
  report: Report
  /** The failure of that run with which the finding begins. */
  cause: NumberedVerdict
  needs?: readonly string[]
  replays?: {failed: number; total: number}
}

export function filesOf({name, testCase, report, cause, needs, replays}: Parts): FindingFiles {
  const {cluster, records} = report
  const nodes = report.request?.nodes ?? testCase.cluster.nodes
  const isRapid = testCase.incidents.flat().some(step => step.do === 'rapid')
  const title = `${isRapid ? 'Under rapid faults' : 'After a sequence of faults'}: ${cause.loss?.summary ?? cause.seen}`
  const controllers = cluster?.controllers ? `, including ${count(cluster.controllers, 'separate controller')}` : ''
  const verdicts = verdictsOf(report)
  const others = failuresIn(verdicts).flatMap(([first]) =>
    first.check === cause.check && first.title === cause.title ? [] : first,
  )
  const settings = Object.entries({
    ...testCase.cluster.settings,
    ...testCase.cluster.brokerSettings,
    ...cluster?.settings,
  }).map(pair => pair.join('='))
  return {
    test: labSource(name, {...testCase, cluster: {...testCase.cluster, nodes}}, [], report.seed),
    report: {
      title,
      program: [
        [cluster?.engine, cluster?.release].filter(Boolean).join(' '),
        `${count(cluster?.nodes ?? 0, 'node')} on one machine with ${count(report.machine.cpus, 'CPU')}${controllers}`,
        ...(cluster?.warnings ?? []).map(warning => `Unsafe setting: ${warning}`),
      ],
      happens: [
        ...failureParagraphs(cause, {hasContext: true}),
        others.length > 0 && 'These checks have failed in the same run, probably as a consequence.',
        ...others.flatMap(one => failureParagraphs(one, {hasContext: false})),
        records && `${recordsLine(records, report)}.`,
        // The steps of a run are not numbered like those of a finding.
        ...killsIn(verdicts).map(({step: _, ...kill}) => ({caption: `${killCaption(kill)}:`, block: killLines(kill)})),
      ],
      reproduce: [
        `The test tool chronik injects the faults below into the unchanged program. Meanwhile, ${workload(testCase)}.`,
        {list: describeSchedule(testCase), isNumbered: true},
        needs && needs.length > 0 && `It did not fail without any one of these: ${needs.join(', ')}.`,
        losesPower(testCase) &&
          'The power loss is simulated: the process gets SIGKILL, and writes that it has not fsynced are undone.',
        replays?.total
          ? `It failed in ${replays.failed} of ${count(replays.total, 'replay')}, each on a new cluster.`
          : 'The test has the seed of this run. That repeats the faults but not their timing, so it may need several runs.',
      ],
      settings: [...settings, ...(cluster?.derived ?? [])],
    },
  }
}

/** `hasContext`: with the leaders and faults around the failure, which all failures of a run share. */
function failureParagraphs(verdict: NumberedVerdict, {hasContext}: {hasContext: boolean}): Paragraph[] {
  const {expected, seen, because, lines} = verdict
  const shown = lines.filter(
    ({label, text, context}) => (hasContext || !context) && !LOCAL_LABELS.includes(label) && !text.includes('RUN/'),
  )
  const facts = [`Expected: ${expected}`, `Seen: ${seen}`, !seen.includes(because) && `Because: ${because}`]
  return [{list: facts}, {block: labelledLines(shown)}]
}

function workload({load = {}}: TestCase): string {
  return [
    `clients write unique values, which are read back at the end`,
    (load.partitions ?? 1) > 1 && `they use ${load.partitions} partitions`,
    load.mix &&
      Object.keys(load.mix).length > 0 &&
      `further clients make these calls: ${Object.keys(load.mix).join(', ')}`,
    load.groups && 'a consumer group commits offsets',
    load.transactions && 'transactional producers copy the records',
    load.keys && 'keys of a compacted topic are overwritten',
    load.background && 'other topics are created and deleted',
  ]
    .filter(Boolean)
    .join('; ')
}
