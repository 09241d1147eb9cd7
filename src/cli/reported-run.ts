import {basename, dirname, relative} from 'node:path'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import type {Report} from '../report/report.ts'
import {findRun, type RunEntry} from '../run/runs.ts'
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

/** Returns the shortest argument that selects this run, also after further runs. */
export function runArgument(dir: string): string {
  if (dirname(dir) === runsRoot()) return basename(dir)
  const path = relative(process.cwd(), dir)
  return path === '' || path.startsWith('..') ? dir : `./${path}`
}
