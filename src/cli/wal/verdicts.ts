// The exit codes of the `wal` commands and `hardstate`, and the comparison with a live state, for every format.
import {EXIT, type ExitCode} from '../../base/errors.ts'
import type {DiskProblem} from '../../engines/api.ts'
import type {Diagnosis} from './diagnosis.ts'
import {
  type CheckedFile,
  type Comparison,
  type LiveState,
  type StoredState,
  VERDICTS,
  type Verdict,
} from './inspector.ts'

export type StateVerdict = 'same' | 'ahead' | 'DIFFERS' | 'damaged' | 'unknown'

export function bySeverity(a: Verdict, b: Verdict): number {
  return VERDICTS.indexOf(a) - VERDICTS.indexOf(b)
}

/**
 * Raises the verdict of a torn write or a warning if acknowledged data is affected, so that the command does not exit
 * 0.
 */
export function withLoss(verdict: Verdict, loss: DiskProblem['loss']): Verdict {
  if (loss === undefined) return verdict
  const least = loss === 'known' ? 'CORRUPT' : 'UNKNOWN'
  return bySeverity(verdict, least) > 0 ? verdict : least
}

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

/** Undefined if there is no live state to compare with. */
export function stateVerdict(stored: StoredState, live: LiveState | undefined): StateVerdict | undefined {
  if (stored.problem) return stored.problem.verdict === 'CORRUPT' ? 'damaged' : 'unknown'
  if (!live) return undefined
  const {term, vote, commit} = stored.state ?? {term: 0, vote: 0, commit: 0}
  const aheadBy = commit === undefined || live.commit === undefined ? 0 : live.commit - commit
  if (term !== live.term || vote !== (live.vote ?? vote) || aheadBy < 0) return 'DIFFERS'
  return stored.reportsAhead && aheadBy > 0 ? 'ahead' : 'same'
}
