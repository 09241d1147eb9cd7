// Most of the evidence of a failed run has nothing to do with its failure.
import {readEvidence} from '../../src/lab/evidence/stored-evidence.ts'
import {type Rechecked, recheck} from '../../src/run/recheck.ts'
import {readReport} from '../../src/run/runs.ts'

const FIRST_READINGS = 1_000

type Kind = 'readings' | 'changes' | 'history' | 'calls'

/** Selects the items of a kind of evidence that are stored. `at` counts the items of that kind. */
export type Selection = (item: object, at: number) => boolean

export const NOTHING: Selection = () => false

/** For each kind, the first selection that is enough is taken. */
const SELECTIONS: Array<[Kind, Selection]> = [
  ['readings', NOTHING],
  ['readings', (_, at) => at < FIRST_READINGS],
  ['changes', NOTHING],
  ['history', NOTHING],
  ['calls', NOTHING],
  ['calls', call => !('result' in call) || call.result !== 'fail'],
]

interface Needed {
  /** A kind without a selection is needed whole. */
  selections: Map<string, Selection>
  /** The numbers of the other verdicts, which change without the rest. */
  changedVerdicts: string[]
}

/**
 * The evidence with which the first failure of one of `checks` stays exactly the same. A run without such a failure
 * needs all of its evidence.
 */
export function neededEvidence(dir: string, checks: readonly string[]): Needed {
  const [report, stored] = [readReport(dir), readEvidence(dir)]
  const needed: Needed = {selections: new Map(), changedVerdicts: []}
  if (!report || !stored) return needed
  const whole = recheck(report, stored)
  const failure = whole.find(({now}) => now?.result === 'fail' && checks.includes(now.check))
  if (!failure) return needed
  for (const [kind, selection] of SELECTIONS) {
    if (needed.selections.has(kind)) continue
    const evidence = {...stored.evidence, [kind]: (stored.evidence[kind] as object[]).filter(selection)}
    const changed = recheck(report, {...stored, evidence}).filter((one, at) => !isSame(one, whole[at]))
    if (changed.some(({was}) => was === failure.was)) continue
    stored.evidence = evidence
    needed.selections.set(kind, selection)
    needed.changedVerdicts = changed.map(({was}) => was.number)
  }
  return needed
}

function isSame({now}: Rechecked, {now: before}: Rechecked): boolean {
  return now?.result === before?.result && now?.seen === before?.seen
}
