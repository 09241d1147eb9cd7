// The usual mistakes in crash recovery, and how a trace shows them.
import {dirname} from 'node:path'
import {changesData, type DiskHistory, isChange, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import {filePattern, isSync, siteOf} from '../../../disk/tracer/sites.ts'

/** `FILE` stands for the file's pattern. */
export const CAUSES = {
  'rewritten-in-place': {
    text: 'FILE is truncated and rewritten in place',
    advice: 'write a temporary file, fsync it, rename it, and fsync the directory',
  },
  'created-in-place': {
    text: 'FILE is created under its final name, and recovery cannot handle it until its contents are complete',
    advice: 'write a temporary file, fsync it, rename it, and fsync the directory',
  },
  'truncated-before-unlink': {
    text: 'FILE is truncated before it is deleted, and recovery cannot handle the empty file',
    advice: 'delete the file without truncating it first, or let recovery remove an empty one',
  },
  'temporary-file-left': {
    text: 'the program does not handle the FILE that an interrupted update leaves behind',
    advice: 'delete temporary files during recovery, and truncate one when it is opened again',
  },
  'renamed-before-fsync': {
    text: 'FILE is renamed before its contents are fsynced',
    advice: 'fsync the file before the rename, and the directory after it',
  },
  'deleted-too-early': {
    text: 'FILE is deleted before its replacement is durable',
    advice: 'make the replacement and every reference to it durable first, and delete last',
  },
  'directory-not-synced': {
    text: 'FILE is not fsynced after its entries change',
    advice: 'fsync the directory after a create, rename or unlink, before anything depends on it',
  },
  'not-synced': {
    text: 'a change to FILE is not fsynced before something depends on it',
    advice: 'fsync the file before the acknowledgement, and before any write that refers to it',
  },
  'acknowledged-before-write': {
    text: 'a record is acknowledged before it is written to FILE',
    advice: 'respond only after the write and its fsync have returned',
  },
  'incomplete-write': {
    text: 'recovery does not handle an incomplete write to FILE',
    advice: 'checksum each record, and truncate an invalid tail before appending to it',
  },
  'fsync-error-ignored': {
    text: 'the program continues after a failed fsync of FILE',
    advice:
      'fail the request, and truncate or rewrite its data; Linux never writes those pages, but still reads them from its cache, even after a restart of the program',
  },
  'error-ignored': {
    text: 'the program does not handle a failed or short operation on FILE',
    advice: 'check the result and the number of bytes written; then exit, or fail the request and undo its changes',
  },
  'not-atomic': {
    text: 'recovery cannot handle an update of FILE that is interrupted here',
    advice: 'let recovery complete or undo the update, or commit it with one rename or one checksummed record',
  },
  'not-recovered': {
    text: 'recovery goes wrong after this change to FILE, also long after it is complete',
    advice: 'compare what is in memory after this change with what a restart rebuilds from the files',
  },
} as const satisfies Record<string, {text: string; advice: string}>
type Cause = keyof typeof CAUSES

/** The step at which a mistake shows. Culprits with the same cause and file are one bug. */
export interface Culprit {
  cause: Cause
  file: string
  step: Step
  /** With an error that the program has noticed: the operation of its error handler that does the harm. */
  inHandler?: Step
}

/** With these, the writer may be correct, and the recovery does not handle what it has left. */
const OF_RECOVERY: readonly Cause[] = ['incomplete-write', 'not-atomic', 'temporary-file-left', 'not-recovered']

export function isFaultOfRecovery({cause}: Culprit): boolean {
  return OF_RECOVERY.includes(cause)
}

/** How many steps around one are searched for the operation that it belongs to. */
const WINDOW = 200

export function culprit(cause: Cause, step: Step): Culprit {
  const {path, to} = step.operation.generic ?? step.operation
  if (cause === 'directory-not-synced') return {cause, step, file: filePattern(dirname(to || path))}
  return {cause, step, file: cause === 'renamed-before-fsync' ? filePattern(path) : siteOf(step.operation).file}
}

export function keyOf({cause, file}: Pick<Culprit, 'cause' | 'file'>): string {
  return `${cause} ${file}`
}

export function describeCause({cause, file}: Pick<Culprit, 'cause' | 'file'>): string {
  const directory = file === 'data' || file === '.' ? 'the data directory' : `the directory ${file}`
  const isOfDirectory = cause === 'directory-not-synced' || (cause === 'fsync-error-ignored' && file === 'data')
  return CAUSES[cause].text.replace('FILE', () => (isOfDirectory ? directory : file))
}

/** The next operations on the same file. */
function laterOnFile({steps}: DiskHistory, step: Step): Step[] {
  return steps.slice(step.index + 1, step.index + WINDOW).filter(other => other.inode === step.inode)
}

function empties(step: Step): boolean {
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

/** The possible explanations for harm that begins at this step, the most specific first. */
export function updatesAt(history: DiskHistory, step: Step): InterruptedUpdate[] {
  const {kind, at, length} = step.operation
  const later = laterOnFile(history, step)
  const next = later.find(isChange)
  const untilSync = later.findIndex(other => !changesData(other))
  const writes = untilSync < 0 ? later : later.slice(0, untilSync)
  const rename = later.find(other => other.operation.kind === 'rename')
  const isContinued = kind === 'write' && writes[0]?.operation.at === at + length
  const changes = history.steps.slice(step.index + 1, step.index + WINDOW).filter(isChange)
  const updates: Array<[Cause, Step[] | false | undefined]> = [
    ['truncated-before-unlink', empties(step) && next?.operation.kind === 'unlink' && [next]],
    ['rewritten-in-place', empties(step) && later.filter(changesData)],
    ['created-in-place', kind === 'create' && !rename && later.filter(changesData)],
    ['incomplete-write', isContinued && writes],
    ['temporary-file-left', (kind === 'create' || changesData(step)) && rename && [rename]],
    [kind === 'unlink' || kind === 'rmdir' ? 'deleted-too-early' : 'not-atomic', changes],
  ]
  return updates.flatMap(([cause, ends]) => (ends && ends.length > 0 ? {culprit: culprit(cause, step), ends} : []))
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
