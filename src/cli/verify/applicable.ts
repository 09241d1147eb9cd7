// Leaves out the planned runs that do not apply, and says why.
import {ChronikError, EXIT} from '../../base/errors.ts'
import {count} from '../../base/plural.ts'
import {contractOf, DEFAULT_ENGINE} from '../../engines/index.ts'
import {optionArguments, shellArgument} from '../../lab/request.ts'
import {whyNotFor} from '../../run/suites.ts'
import type {PlannedRun} from './plan.ts'

export interface ApplicableRuns {
  applicable: PlannedRun[]
  /** What to tell the user about the other runs. It is empty if all apply. */
  notices: string[]
}

/**
 * The runs that apply to their engine, and with `bySize` to the size of their cluster. Throws if none does. `isAll`
 * says that the user has typed `all`.
 */
export function applicableRuns(
  runs: readonly PlannedRun[],
  {bySize, isAll}: {bySize: boolean; isAll: boolean},
): ApplicableRuns {
  const reasons = runs.map(run => whyNotFor(run.lab, contractOf(run), bySize ? run.options : undefined))
  const applicable = runs.filter((_, at) => reasons[at] === undefined)
  if (applicable.length === runs.length) return {applicable, notices: []}
  const why = reasonLines(runs, reasons).join('\n')
  if (applicable.length === 0)
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, why, {next: 'chronik verify ls'})
  const engines = new Set(runs.map(({options}) => options.engine))
  // A suite that was named gets its reason.
  if (!isAll || engines.size > 1) return {applicable, notices: [why]}
  const {engine, nodes} = runs[0].options
  const ls = ['chronik verify ls', ...optionArguments({engine, nodes}).map(shellArgument)].join(' ')
  return {applicable, notices: [`n/a: ${count(runs.length - applicable.length, 'suite')}. To see why: ${ls}`]}
}

/** One line for each reason, with the runs that it rules out. */
function reasonLines(runs: readonly PlannedRun[], reasons: ReadonlyArray<string | undefined>): string[] {
  const namesFor = (reason: string): string[] =>
    runs.flatMap((run, at) => (reasons[at] === reason ? `${run.lab.name} (${run.engine ?? DEFAULT_ENGINE})` : []))
  return [...new Set(reasons)].flatMap(reason => (reason ? `n/a: ${namesFor(reason).join(', ')}: ${reason}.` : []))
}
