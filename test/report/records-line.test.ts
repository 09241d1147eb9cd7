import {expect, it} from 'vitest'
import {recordCountsLine} from '../../src/checks/record-counts.ts'
import {recordsLine} from '../../src/report/records-line.ts'
import {anomalyOf, workloadAnomaly} from '../helpers/anomalies.ts'

const NONE_LOST = {acknowledged: 5, lost: 0, unread: 0, duplicated: 0, reordered: 0, examples: []}

const FAILED = {check: 'workload-kv', result: 'fail', anomalies: [workloadAnomaly('kv', 'lost')]}

it.each([
  [FAILED, 0, false],
  [FAILED, 1, true],
  [{result: 'fail', anomalies: [anomalyOf('term-monotonic')]}, 0, true],
  [{result: 'pass'}, 0, true],
])('after the verdict %j, the counts of a basic workload that has lost %i are shown: %s', (verdict, lost, isShown) => {
  const counts = {...NONE_LOST, lost}
  const line = recordsLine(counts, {steps: [{checks: [verdict]}]} as never)
  expect(line.includes(recordCountsLine(counts))).toBe(isShown)
  expect(line.includes(FAILED.check)).toBe(verdict === FAILED)
})
