// Groups the verdicts of a run into distinct findings, for the terminal. The report keeps every verdict.

import type {KillTrace} from '../base/contracts/kill-trace.ts'
import {groupedBy} from '../base/lists.ts'
import {meaningOf} from '../checks/definitions/index.ts'
import {isViolation} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'

/** Verdicts that say the same, in the order of the run. */
export type VerdictGroup = [NumberedVerdict, ...NumberedVerdict[]]

/** The distinct failures: a finding of rapid faults, data loss, and then the order of the run. Warnings come last. */
export function failuresIn(verdicts: readonly NumberedVerdict[]): VerdictGroup[] {
  // A lab may use one title for different things, so its own checks differ by what was seen, numbers aside.
  const keyOf = ({check, crash, faults, loss, number, restart, seen, title}: NumberedVerdict): string =>
    ((crash ?? restart ?? faults?.isRapid) && number) ??
    loss?.summary ??
    (check === 'lab-assertion' ? `${title} ${seen.replace(/\d+/g, '#')}` : `${check} ${title}`)
  const rank = ([first]: VerdictGroup): number => {
    if (first.faults?.isRapid) return -1
    if (first.warning) return 3
    if (first.loss) return 0
    return meaningOf(first) === 'data loss' ? 1 : 2
  }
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
