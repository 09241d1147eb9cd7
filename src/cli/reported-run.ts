import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import type {Report} from '../report/report.ts'
import {findRun, type RunEntry} from '../runner/runs.ts'
import {tildePath} from './status-table.ts'

/**
 * The run that the arguments name, or the latest one. It must have a report. `help` is suggested for extra arguments.
 */
export function reportedRun(words: readonly string[], help: string): RunEntry & {report: Report} {
  if (words.length > 1) throw new UsageError(`Unexpected argument "${words[1]}".`, help)
  const run = findRun(words[0])
  const {report} = run
  if (!report)
    throw new ChronikError(
      'CHRONIK_NO_REPORT',
      EXIT.labState,
      `${tildePath(run.dir)} has no report.json: the run was aborted or is still in progress.`,
    )
  return {...run, report}
}
