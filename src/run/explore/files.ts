// What rapid faults and schedules supply for the folder of a finding: its bug report and its lab.
import {type FindingFiles, labTest} from '../../base/finding/folder.ts'
import {count} from '../../base/plural.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {bugReportOf} from '../../report/bug-report.ts'
import type {Report} from '../../report/report.ts'
import {describeSchedule} from './describe.ts'
import {labSource} from './lab-source.ts'
import {losesPower, type TestCase} from './test-case.ts'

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
  const {cluster, request} = report
  const brokers = cluster && !cluster.scratch ? cluster.nodes - (cluster.controllers ?? 0) : undefined
  const nodes = request?.nodes ?? testCase.cluster.nodes ?? brokers
  return {
    test: labTest(labSource(name, {...testCase, cluster: {...testCase.cluster, nodes}}, [], report.seed)),
    report: bugReportOf(report, cause, {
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
      settings: {...testCase.cluster.settings, ...testCase.cluster.brokerSettings},
    }),
  }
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
