import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {FileOperation} from '../../tracer/records.ts'
import type {Image, Inode} from './image.ts'
import {PAGE_BYTES} from './sparse-file.ts'

/** A name in a directory, and what a step makes of it. Undefined: it is removed. */
export interface Entry {
  directory: Inode
  name: string
  inode: Inode | undefined
}

/** One operation, with its paths resolved. A *cut* is a number of steps: those before a crash. */
export interface Step {
  index: number
  operation: FileOperation
  /** The name of its site. */
  site: string
  /** The file or directory that it writes, syncs or names. */
  inode: Inode
  /** The names that it changes, atomically. */
  entries: readonly Entry[]
  /** The length of its file before it. */
  sizeBefore: number
  /** The file that had the new name before a rename. */
  replaced: Inode | undefined
  /** The steps that reach the disk before it on every file system: a resize, or a change of the same name or mode. */
  follows: readonly number[]
  /**
   * It survives only if the journal does up to this step: itself if it changes a name, a length or blocks, and for an
   * overwrite the step that added its range. -1: none.
   */
  journalPosition: number
  /** The offset of the first block of a write that was not on the disk yet. Infinity: all were. */
  newBlocksFrom: number
  /** The step that made it durable by POSIX's rules. Infinity: none has. */
  durableAt: number
  /** The step that committed a change of metadata to each file system's journal. */
  committedAt: Readonly<Partial<Record<FileSystemModel, number>>>
  /** The file of an append replaced another one, or was closed after a truncation to 0, by this step. */
  flushedAt: number
  /** A write whose pages a failed fsync has marked as clean, at that step. */
  failedAt: number
}

export function changesData({operation: {kind, error}}: Step): boolean {
  return !error && (kind === 'write' || kind === 'truncate' || kind === 'allocate')
}

/** A change of the mode or the extended attributes. */
export function changesAttributes({operation: {kind, error}}: Pick<Step, 'operation'>): boolean {
  return !error && (kind === 'chmod' || kind === 'setxattr' || kind === 'removexattr')
}

/** False for a sync, and for a call that failed. */
export function isChange(step: Step): boolean {
  return step.entries.length > 0 || changesData(step) || changesAttributes(step)
}

export function isWrite({operation: {kind, error}}: Step): boolean {
  return !error && kind === 'write'
}

export function grows(step: Step): boolean {
  return step.operation.kind === 'write' && step.operation.at + step.operation.length > step.sizeBefore
}

export function truncatesIntoBlock({operation: {kind, at}, sizeBefore}: Step): boolean {
  return kind === 'truncate' && at < sizeBefore && at % PAGE_BYTES !== 0
}

/** Applies a whole step to an image. */
export function applyStep(image: Image, step: Step): void {
  const {kind, at, length, data, keepsSize, zeroes} = step.operation
  for (const {directory, name, inode} of step.entries)
    if (inode === undefined) image.directory(directory).delete(name)
    else image.directory(directory).set(name, inode)
  if (changesAttributes(step)) image.setMetadata(step.inode, step.operation)
  if (!changesData(step)) return
  const file = image.file(step.inode)
  if (kind === 'truncate') file.truncate(at)
  else if (!keepsSize) file.extend(at + length)
  if (zeroes) file.zero(at, at + length)
  if (data) file.write(at, data, true)
}
