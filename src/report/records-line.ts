import {distinct} from '../base/lists.ts'
import {type RecordCounts, recordCountsLine} from '../checks/record-counts.ts'
import {type Report, verdictsOf} from './report.ts'

/** The counts cover only the basic workload. Beside another workload's lost write, its `0 lost` would mislead. */
export function recordsLine(records: RecordCounts, report: Pick<Report, 'steps'>): string {
  const line = recordCountsLine(records)
  const failures = verdictsOf(report).flatMap(({check, anomalies = [], result}) => {
    const kinds = distinct(anomalies.flatMap(({facts, kind}) => (facts.workload === undefined ? [] : kind)))
    return result === 'fail' && kinds.length > 0 ? `${check} failed (${kinds.join(', ')})` : []
  })
  if (failures.length === 0) return line
  const hasAnomaly = records.lost + records.duplicated + records.reordered > 0
  return [...distinct(failures), ...(hasAnomaly ? [`in the basic workload, ${line}`] : [])].join('; ')
}
