import {expect, it} from 'vitest'
import {recordCountsLine} from '../../src/checks/record-counts.ts'
import {recordsLine} from '../../src/report/records-line.ts'

const NONE_LOST = {acknowledged: 5, lost: 0, unread: 0, duplicated: 0, reordered: 0, examples: []}

it.each([
  [{result: 'fail', anomalies: [{kind: 'lost'}]}, false],
  [{result: 'fail'}, true],
  [{result: 'pass'}, true],
])('after the verdict %j, the counts of the main load stand alone: %s', (verdict, standAlone) => {
  const line = recordsLine(NONE_LOST, {steps: [{checks: [verdict]}]} as never)
  expect(line === recordCountsLine(NONE_LOST)).toBe(standAlone)
})
