// Groups the verdicts of a run into distinct findings, for the terminal. The report keeps every verdict.

import type {KillTrace} from '../base/contracts/kill-trace.ts'
import {groupedBy} from '../base/lists.ts'
import {isViolation, type Verdict} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'

/** Verdicts that say the same, in the order of the run. */
export type VerdictGroup = [NumberedVerdict, ...NumberedVerdict[]]

/** Checks that fail when acknowledged or committed data is gone, although they count no lost records. */
const DATA_IS_GONE: ReadonlySet<string> = new Set(['D7', 'D7o', 'D9', 'H1', 'H11', 'H12'])

/** A workload's anomalies count too: a lost write may show only as a stale read. */
export function showsLoss({anomalies, check, loss, result}: Verdict): boolean {
  return loss !== undefined || (result === 'fail' && (DATA_IS_GONE.has(check) || anomalies !== undefined))
}

/** The distinct failures: data loss first, then in the order of the run. Warnings come last. */
export function failuresIn(verdicts: readonly NumberedVerdict[]): VerdictGroup[] {
  // A lab may use one title for different things, so its own checks differ by what was seen, numbers aside.
  const keyOf = ({check, crash, loss, number, restart, seen, title}: NumberedVerdict): string =>
    ((crash ?? restart) && number) ??
    loss?.summary ??
    (check === 'E' ? `${title} ${seen.replace(/\d+/g, '#')}` : `${check} ${title}`)
  const rank = ([{check, loss, warning}]: VerdictGroup): number =>
    warning ? 3 : loss ? 0 : DATA_IS_GONE.has(check) ? 1 : 2
  const failed = verdicts.filter(isViolation)
  const groups = groupedBy(failed, v => `${v.result} ${keyOf(v)} ${fixOf(v)}`)
  return [...groups.values()].sort((a, b) => rank(a) - rank(b))
}

/** The kills of the first failure that has any. */
export function killsIn(verdicts: readonly NumberedVerdict[]): KillTrace[] {
  return (
    failuresIn(verdicts)
      .flat()
      .find(v => v.kills)?.kills ?? []
  )
}

/** The unknown verdicts, by their cause. */
export function unknownsIn(verdicts: readonly NumberedVerdict[]): VerdictGroup[] {
  const unknown = verdicts.filter(v => v.result === 'unknown')
  return [...groupedBy(unknown, causeOf).values()]
}

/** The change that a verdict advises; empty if it advises none. */
export function fixOf({lines}: NumberedVerdict): string {
  return lines.find(line => line.label === 'fix')?.text ?? ''
}

export function causeOf({because, cause}: NumberedVerdict): string {
  return cause ?? because
}
