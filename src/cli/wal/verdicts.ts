// The verdicts and exit codes of the `wal` commands and `hardstate`.
import {EXIT, type ExitCode} from '../../base/errors.ts'
import type {CheckedFile, Comparison, Verdict} from '../../engines/disk/results.ts'
import type {Diagnosis} from './diagnosis.ts'

/** The verdict for each kind of problem that a reader reports. */
export const VERDICT_OF = {warning: 'WARNING', torn: 'TORN', undecoded: 'UNKNOWN', corrupt: 'CORRUPT'} as const

/** A file that cannot be read or classified is neither a pass nor a failure. */
export function exitOfVerdicts(verdicts: readonly Verdict[], strict: boolean): ExitCode {
  const any = (...wanted: Verdict[]): boolean => verdicts.some(verdict => wanted.includes(verdict))
  if (any('CORRUPT') || (strict && any('TORN', 'AMBIGUOUS', 'WARNING'))) return EXIT.failed
  if (any('UNREADABLE')) return EXIT.environment
  return any('UNKNOWN') ? EXIT.unknown : EXIT.ok
}

export function exitOfDiagnoses(nodes: readonly Diagnosis[], strict: boolean): ExitCode {
  const predictions = nodes.map(({prediction}) => prediction?.willStart)
  if (predictions.includes(false)) return EXIT.failed
  const files = nodes.flatMap(node => node.files)
  const verdicts = files.map(file => file.verdict)
  const isUnknown = predictions.includes(null) || (strict && files.some(hasUncheckedData))
  return exitOfVerdicts(isUnknown ? [...verdicts, 'UNKNOWN'] : verdicts, strict)
}

export function hasUncheckedData({verdict, holdsData}: CheckedFile): boolean {
  return verdict === 'NOT CHECKED' && holdsData !== false
}

/** Replicas that could not be compared in full are not known to be equal. */
export function exitOfComparisons(all: readonly Comparison[]): ExitCode {
  if (all.some(({verdict}) => verdict === 'DIVERGED')) return EXIT.failed
  return all.some(isIncomplete) ? EXIT.unknown : EXIT.ok
}

export function isIncomplete({verdict, same, at, needsOverlap = true, caveat, sides}: Comparison): boolean {
  if (caveat !== undefined || sides.some(side => side.damage !== undefined)) return true
  const holdsSomething = verdict === 'apart' || sides.some(({first, last}) => last >= first)
  return needsOverlap && holdsSomething && !same && at === undefined
}
