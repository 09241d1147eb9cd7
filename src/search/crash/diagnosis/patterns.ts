// The patterns in which a trace shows the usual mistakes. A pattern identifies a bug, and says which causes are worth
// testing. It is never shown as a cause, because a program can have the pattern of a mistake that it does not make.
import {dirname} from 'node:path'
import {changesData, type DiskHistory, isChange, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import {filePattern, isSync, siteOf} from '../../../disk/tracer/sites.ts'

/** Lists of accepted findings and regression tests store these names. */
export const PATTERNS = [
  'rewritten-in-place',
  'created-in-place',
  'truncated-before-unlink',
  'temporary-file-left',
  'renamed-before-fsync',
  'deleted-too-early',
  'directory-not-synced',
  'not-synced',
  'acknowledged-before-write',
  'incomplete-write',
  'fsync-error-ignored',
  'error-ignored',
  'not-atomic',
  'not-recovered',
] as const
export type Pattern = (typeof PATTERNS)[number]

/** The step at which a mistake shows. Culprits with the same pattern and file are one bug. */
export interface Culprit {
  pattern: Pattern
  file: string
  step: Step
  /** For an interrupted update: a later step after which a kill does no harm. */
  harmlessAfter?: Step
  /** With an error that the program has noticed: the operation of its error handler that does the harm. */
  inHandler?: Step
}

/** How many steps around one are searched for the operation that it belongs to. */
export const WINDOW = 200

export function culprit(pattern: Pattern, step: Step): Culprit {
  const {path, to} = step.operation.generic ?? step.operation
  if (pattern === 'directory-not-synced') return {pattern, step, file: filePattern(dirname(to || path))}
  return {pattern, step, file: pattern === 'renamed-before-fsync' ? filePattern(path) : siteOf(step.operation).file}
}

export function keyOf({pattern, file}: Pick<Culprit, 'pattern' | 'file'>): string {
  return `${pattern} ${file}`
}

/** The next operations on the same file. */
export function laterOnFile({steps}: DiskHistory, step: Step): Step[] {
  return steps.slice(step.index + 1, step.index + WINDOW).filter(other => other.inode === step.inode)
}

export function empties(step: Step): boolean {
  return changesData(step) && step.operation.kind === 'truncate' && step.operation.at === 0 && step.sizeBefore > 0
}

/** The creation or truncation after which this write fills its file again. */
export function emptiedBefore({steps}: DiskHistory, step: Step): Step | undefined {
  const last = steps
    .slice(Math.max(0, step.index - WINDOW), step.index + 1)
    .findLast(other => other.inode === step.inode && other.operation.kind !== 'write')
  return last && (empties(last) || last.operation.kind === 'create') ? last : undefined
}

/** The mistake if a kill right after a step does harm. It holds only if a kill after one of `ends` does none. */
export interface InterruptedUpdate {
  culprit: Culprit
  /** The steps that may complete the update, in order. */
  ends: Step[]
}

/** The possible patterns for harm that begins at this step, the most specific first. */
export function updatesAt(history: DiskHistory, step: Step): InterruptedUpdate[] {
  const {kind, at, length} = step.operation
  const later = laterOnFile(history, step)
  const next = later.find(isChange)
  const untilSync = later.findIndex(other => !changesData(other))
  const writes = untilSync < 0 ? later : later.slice(0, untilSync)
  const rename = later.find(other => other.operation.kind === 'rename')
  const isContinued = kind === 'write' && writes[0]?.operation.at === at + length
  const changes = history.steps.slice(step.index + 1, step.index + WINDOW).filter(isChange)
  const updates: Array<[Pattern, Step[] | false | undefined]> = [
    ['truncated-before-unlink', empties(step) && next?.operation.kind === 'unlink' && [next]],
    ['rewritten-in-place', empties(step) && later.filter(changesData)],
    ['created-in-place', kind === 'create' && !rename && later.filter(changesData)],
    ['incomplete-write', isContinued && writes],
    ['temporary-file-left', (kind === 'create' || changesData(step)) && rename && [rename]],
    [kind === 'unlink' || kind === 'rmdir' ? 'deleted-too-early' : 'not-atomic', changes],
  ]
  return updates.flatMap(([pattern, ends]) => (ends && ends.length > 0 ? {culprit: culprit(pattern, step), ends} : []))
}

/** The rename that gives a step's file its final name before the cut, while the step is not durable. */
export function renameAfter(history: DiskHistory, step: Step, cut: number): Step | undefined {
  return history.steps
    .slice(step.index, Math.min(cut, step.durableAt))
    .find(other => other.inode === step.inode && other.operation.kind === 'rename')
}

/** A pattern that is often a bug. */
export function suspicionOf(history: DiskHistory, step: Step): Culprit | undefined {
  const {kind} = step.operation
  const unsynced = (distance: number): Step[] =>
    history.steps.slice(Math.max(0, step.index - distance), step.index).filter(other => other.durableAt > step.index)
  if (empties(step)) {
    const kinds = laterOnFile(history, step).flatMap(({operation}) => (isSync(operation) ? [] : operation.kind))
    if (kinds.includes('rename')) return undefined
    return culprit(kinds[0] === 'unlink' ? 'truncated-before-unlink' : 'rewritten-in-place', step)
  }
  if (kind === 'rename' && unsynced(WINDOW).some(one => one.inode === step.inode && one.operation.kind === 'write'))
    return culprit('renamed-before-fsync', step)
  const followsRename = kind === 'unlink' && unsynced(10).some(other => other.operation.kind === 'rename')
  return followsRename ? culprit('deleted-too-early', step) : undefined
}
