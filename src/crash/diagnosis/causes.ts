// The usual mistakes in crash recovery, and how a trace shows them.
import {dirname} from 'node:path'
import {changesData, type DiskHistory, type Step} from '../model/disk-history.ts'
import {filePattern, isSync, siteOf} from '../trace/sites.ts'

/** `FILE` stands for the file's pattern. */
export const CAUSES = {
  'rewritten-in-place': {
    text: 'FILE is truncated and rewritten in place',
    advice: 'write a temporary file, fsync it, rename it, and fsync the directory',
  },
  'renamed-before-fsync': {
    text: 'FILE is renamed before its contents are fsynced',
    advice: 'fsync the file before the rename',
  },
  'deleted-too-early': {
    text: 'FILE is deleted before its replacement is durable',
    advice: 'make the replacement and every reference to it durable first, and delete last',
  },
  'directory-not-synced': {
    text: 'the directory FILE is not fsynced after its entries change',
    advice: 'fsync the directory after a create, rename or unlink, before anything depends on it',
  },
  'not-synced': {
    text: 'a change to FILE is not fsynced before something depends on it',
    advice: 'fsync the file before the acknowledgement, and before any write that refers to it',
  },
  'unsynced-at-exit': {
    text: 'FILE is not fsynced at a clean exit',
    advice: 'fsync it before the process exits',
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
    advice: 'Linux discards the pages, and the next fsync succeeds: fail the request, and exit or rewrite the data',
  },
  'error-ignored': {
    text: 'the program continues after a failed or short operation on FILE',
    advice: 'check the result and the number of bytes written, and undo a partial write before the next one',
  },
  'not-atomic': {
    text: 'recovery cannot handle an update of FILE that is interrupted here',
    advice: 'prepare all files first, and commit them with one rename or one record',
  },
  'not-recovered': {
    text: 'recovery goes wrong after this change to FILE, also long after it is complete',
    advice: 'compare the state in memory after this change with the state that a restart rebuilds from the files',
  },
} as const satisfies Record<string, {text: string; advice: string}>
export type Cause = keyof typeof CAUSES

/** The step at which a mistake shows. Culprits with the same cause and file are one bug. */
export interface Culprit {
  cause: Cause
  file: string
  step: Step
}

/** How many steps around one are searched for the operation that it belongs to. */
const WINDOW = 200

export function culprit(cause: Cause, step: Step): Culprit {
  const {path, to} = step.operation
  if (cause === 'directory-not-synced') return {cause, step, file: filePattern(dirname(to || path))}
  return {cause, step, file: cause === 'renamed-before-fsync' ? filePattern(path) : siteOf(step.operation).file}
}

export function keyOf({cause, file}: Pick<Culprit, 'cause' | 'file'>): string {
  return `${cause} ${file}`
}

export function describeCause({cause, file}: Pick<Culprit, 'cause' | 'file'>): string {
  return CAUSES[cause].text.replace('FILE', () => file)
}

/** The truncation to 0 bytes that this step is, or whose file it writes again. A temporary file does not count. */
function rewriteOf({steps}: DiskHistory, step: Step): Step | undefined {
  const isOwn = (other: Step): boolean => other.inode === step.inode
  const last = steps
    .slice(Math.max(0, step.index - WINDOW), step.index + 1)
    .findLast(other => isOwn(other) && other.operation.kind !== 'write')
  const empties = last && changesData(last) && last.operation.kind === 'truncate' && last.operation.at === 0
  if (!empties || last.sizeBefore === 0) return undefined
  const isTemporary = steps.slice(last.index, last.index + WINDOW).some(s => isOwn(s) && s.operation.kind === 'rename')
  return isTemporary ? undefined : last
}

/** The mistake if a crash right after this step does harm. */
export function culpritOfKill(history: DiskHistory, step: Step): Culprit {
  const rewrite = rewriteOf(history, step)
  if (rewrite) return culprit('rewritten-in-place', rewrite)
  const {kind} = step.operation
  return culprit(kind === 'unlink' || kind === 'rmdir' ? 'deleted-too-early' : 'not-atomic', step)
}

/** The mistake if the loss of this step at the cut does harm. */
export function culpritOfLoss(history: DiskHistory, cut: number, step: Step, {isTorn = false} = {}): Culprit {
  if (step.entries.length > 0) return culprit('directory-not-synced', step)
  const rewrite = rewriteOf(history, step)
  if (rewrite) return culprit('rewritten-in-place', rewrite)
  if (isTorn) return culprit('incomplete-write', step)
  const rename = history.steps
    .slice(step.index, Math.min(cut, step.index + WINDOW))
    .find(other => other.inode === step.inode && other.operation.kind === 'rename')
  return rename ? culprit('renamed-before-fsync', rename) : culprit('not-synced', step)
}

/** A pattern that is often a bug. `unsynced`: the steps that are not durable just after this one. */
export function suspicionOf(history: DiskHistory, step: Step, unsynced: readonly Step[]): Culprit | undefined {
  const {kind} = step.operation
  if (isSync(step.operation)) return undefined
  if (rewriteOf(history, step) === step) return culprit('rewritten-in-place', step)
  if (kind === 'rename' && unsynced.some(other => other.inode === step.inode && other.operation.kind === 'write'))
    return culprit('renamed-before-fsync', step)
  const isRecentRename = (other: Step): boolean => other.operation.kind === 'rename' && other.index > step.index - 10
  return kind === 'unlink' && unsynced.some(isRecentRename) ? culprit('deleted-too-early', step) : undefined
}
