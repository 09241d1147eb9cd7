// What a report may claim: no more than its checks have tested.
import {distinct} from '../base/lists.ts'
import {outcomeOf} from '../checks/verdict.ts'
import {type Report, verdictsOf} from './report.ts'

/**
 * Rows of a label and a text. A suite's own sentence says what all of its checks show together, so a run in which some
 * had no verdict lists the titles of its checks instead.
 */
export function claimRows(report: Report): Array<[string, string]> {
  const verdicts = verdictsOf(report)
  const isDecided = (verdict: (typeof verdicts)[number]): boolean =>
    !['not applicable', 'unknown', 'partial'].includes(outcomeOf(verdict))
  const tested = distinct(verdicts.filter(isDecided).map(({title}) => title))
  const untested = distinct(verdicts.map(({title}) => title)).filter(title => !tested.includes(title))
  const limits = (report.limits ?? []).map(({what}) => what)
  const hasEndedEarly = report.interrupted || report.error !== undefined || report.open.length > 0
  const isWhole = untested.length === 0 && !hasEndedEarly && tested.length > 0
  const rows: Array<[string, string]> = [
    isWhole ? ['claim tested', report.proves] : ['tested', tested.join('; ')],
    ['not tested', distinct([...limits, ...untested]).join('; ')],
  ]
  return rows.filter(([, text]) => text !== '')
}
