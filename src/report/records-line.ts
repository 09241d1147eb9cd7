import {type RecordCounts, recordCountsLine} from '../checks/record-counts.ts'
import {type Report, verdictsOf} from './report.ts'

/** The counts cover only the main load. Beside another workload's lost write, `0 lost` alone would mislead. */
export function recordsLine(records: RecordCounts, report: Pick<Report, 'steps'>): string {
  const hasFailedWorkload = verdictsOf(report).some(({anomalies, result}) => result === 'fail' && anomalies)
  const line = recordCountsLine(records)
  return hasFailedWorkload ? `${line}; this does not count the writes of the failed workload` : line
}
