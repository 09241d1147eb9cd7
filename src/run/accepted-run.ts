// Compares a finished run with its list of accepted findings.
import type {AcceptedList} from '../base/contracts/accepted-findings.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {acceptedReport, GONE_TITLE, judgeGone} from '../report/accepted-findings.ts'
import {countsOf, type Report, verdictsOf} from '../report/report.ts'
import {concludeRun} from '../report/run-work.ts'
import {listForProgram, programOf} from './accepted-program.ts'

/** Names the run's program, and fails the run for each entry that has gone. */
export function withAcceptedFindings(ended: Report, list: AcceptedList | undefined): Report {
  const {cluster, request} = ended
  const tested = {...request, ...cluster?.command}
  const program = cluster && request && programOf(tested)
  if (!list) return {...ended, program}
  const complete = ended.result === 'pass' ? {coverage: ended.coverage} : undefined
  const acceptedFindings = acceptedReport(listForProgram(list, tested), verdictsOf(ended), complete)
  const last = ended.steps.at(-1)
  if (!last || acceptedFindings.gone.length === 0) return {...ended, program, acceptedFindings}
  const lastNumber = Math.max(0, ...last.checks.map(({number}) => Number(number.split('.')[1])))
  const failures = acceptedFindings.gone.map(
    (entry, at): NumberedVerdict => ({
      ...judgeGone(entry, list.file),
      check: 'lab-assertion',
      title: GONE_TITLE,
      number: `${last.number}.${lastNumber + at + 1}`,
      again: ended.again,
    }),
  )
  const steps = ended.steps.with(-1, {...last, result: 'fail', checks: [...last.checks, ...failures]})
  const verdicts = verdictsOf({steps})
  return {...ended, program, acceptedFindings, steps, counts: countsOf(verdicts), ...concludeRun(verdicts, ended)}
}
