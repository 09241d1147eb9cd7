// Questions about one stored log. The answer is undefined where a snapshot or a compaction hides it.
import type {Index} from '../../base/ids.ts'
import {appendRun, type TermRun, termAt} from '../../base/term-runs.ts'
import type {EntryId, LogWrite, StoredState} from './recording.ts'

type Log = Pick<StoredState, 'runs' | 'snapshot'>
type LogChange = Pick<LogWrite, 'adds' | 'removesFrom' | 'replacesLog'>

/** A follower that installs a snapshot may leave its old entries in the files, so those below it show nothing. */
export function holds({runs, snapshot}: Log, {index, term}: EntryId): boolean | undefined {
  const last = runs.at(-1)
  if (index <= snapshot || !last) return undefined
  if (index > last.to) return false
  const stored = termAt(runs, index)
  return stored === undefined ? undefined : stored === term
}

export function lastEntryOf({runs, snapshot}: Log): EntryId | undefined {
  const last = runs.at(-1)
  return last && last.to >= snapshot ? {index: last.to, term: last.term} : undefined
}

export function entryAt({runs}: Log, index: Index): EntryId | undefined {
  const term = termAt(runs, index)
  return term === undefined ? undefined : {index, term}
}

/** Compares the last entries of two logs, as a voter does (Raft, section 5.4.1). */
export function isMoreUpToDate(a: EntryId, b: EntryId): boolean {
  return a.term > b.term || (a.term === b.term && a.index > b.index)
}

export function runsAfter(runs: readonly TermRun[], {adds = [], removesFrom, replacesLog}: LogChange): TermRun[] {
  const after = replacesLog ? [] : clipped(runs, 0, (removesFrom ?? Infinity) - 1)
  for (const run of adds) appendRun(after, run)
  return after
}

/** The inverse of `runsAfter`. It ignores the removal of the oldest entries. */
export function changeBetween(before: readonly TermRun[], after: readonly TermRun[]): LogChange {
  if (before.length === 0 && after.length === 0) return {}
  const from = Math.max(before[0]?.from ?? Infinity, after[0]?.from ?? Infinity)
  const [lastBefore, lastAfter] = [before, after].map(runs => runs.at(-1)?.to ?? -1)
  if (from > Math.min(lastBefore, lastAfter)) return {replacesLog: true, adds: clipped(after, 0, Infinity)}
  // Two logs can begin to differ only where a run of one of them begins or has ended.
  const bounds = [...before, ...after].flatMap(run => [run.from, run.to + 1]).filter(index => index > from)
  const differsAt = Math.min(...[from, ...bounds].filter(index => termAt(before, index) !== termAt(after, index)))
  return {
    ...(differsAt <= lastBefore && {removesFrom: differsAt}),
    ...(differsAt <= lastAfter && {adds: clipped(after, differsAt, Infinity)}),
  }
}

/** Copies of the runs, without the entries outside these indexes. */
export function clipped(runs: readonly TermRun[], from: Index, to: Index): TermRun[] {
  return runs
    .filter(run => run.to >= from && run.from <= to)
    .map(run => ({from: Math.max(run.from, from), to: Math.min(run.to, to), term: run.term}))
}
