// Compares a finished run with its list of accepted findings.
import type {AcceptedList} from '../contracts/accepted-findings.ts'
import type {CrashProgram} from '../contracts/crash-search.ts'
import {withRelativePrograms} from '../crash/subjects/directory/portable.ts'
import {acceptedReport, GONE_TITLE, judgeGone} from '../report/accepted-findings.ts'
import {countsOf, type Report, verdictsOf} from '../report/report.ts'
import {optionArguments, shellArgument} from '../report/request.ts'
import type {NumberedVerdict} from '../report/results.ts'
import {concludeRun} from '../report/run-work.ts'

/** Names the run's program, and fails the run for each entry that has gone. */
export function withAcceptedFindings(ended: Report, list: AcceptedList | undefined): Report {
  const program = programOf(ended)
  if (!list) return {...ended, program}
  const complete = ended.result === 'pass' ? {program, coverage: ended.coverage} : undefined
  const acceptedFindings = acceptedReport(list, verdictsOf(ended), complete)
  const last = ended.steps.at(-1)
  if (!last || acceptedFindings.gone.length === 0) return {...ended, program, acceptedFindings}
  const lastNumber = Math.max(0, ...last.checks.map(({number}) => Number(number.split('.')[1])))
  const failures = acceptedFindings.gone.map(
    (entry, at): NumberedVerdict => ({
      ...judgeGone(entry, list.file),
      check: 'E',
      title: GONE_TITLE,
      number: `${last.number}.${lastNumber + at + 1}`,
      again: ended.again,
    }),
  )
  const steps = ended.steps.with(-1, {...last, result: 'fail', checks: [...last.checks, ...failures]})
  const verdicts = verdictsOf({steps})
  return {...ended, program, acceptedFindings, steps, counts: countsOf(verdicts), ...concludeRun(verdicts, ended)}
}

/** The flags that decide which bugs a search can meet. A regression test has the same as its search. */
function programOf({cluster, coverage, request}: Report): string | undefined {
  if (!cluster || !request) return undefined
  const {engine, controllers, config, set, workload, plant, promise, fileSystem} = request
  const {setup, run, check, adapter} = withRelativePrograms({...cluster.command} as CrashProgram, process.cwd())
  const ofCluster = {engine, nodes: coverage && cluster.nodes, controllers, config, set, workload, plant, promise}
  const words = optionArguments({...(cluster.command ? {setup, run, check, adapter} : ofCluster), fileSystem})
  // Each machine has the project in another place.
  return words.map(word => shellArgument(word.replaceAll(`${process.cwd()}/`, './'))).join(' ')
}
