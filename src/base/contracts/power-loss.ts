import type {NodeId} from '../ids.ts'
import {oneLine} from '../one-line.ts'
import {countWithCommas} from '../plural.ts'
import {formatCount} from '../units.ts'

export const FILE_SYSTEM_MODELS = ['posix', 'ext4', 'xfs'] as const

/**
 * Which crash states a power loss can leave. `posix`: any that POSIX permits. `ext4` and `xfs`: those of that file
 * system with its default options, a subset.
 */
export type FileSystemModel = (typeof FILE_SYSTEM_MODELS)[number]

/** Without `--file-system`, what only XFS allows counts too. */
export const DEFAULT_FILE_SYSTEM: FileSystemModel = 'ext4'

const NAMES: Record<FileSystemModel, string> = {posix: 'any POSIX file system', ext4: 'ext4', xfs: 'XFS'}

/** `ext4 and XFS` */
export function fileSystemWords(models: readonly FileSystemModel[]): string {
  return models.map(model => NAMES[model]).join(' and ')
}

/** Where the result of a power loss is possible. A simulated disk does not report it. */
export interface Possibility {
  /** The model that was applied, but `ext4` for a result of `posix` that ext4 can leave too. */
  fileSystem?: FileSystemModel
  /** With `posix`: the files whose state ext4 cannot leave. */
  notOnExt4?: string[]
}

/** What one power loss removed from one node. */
export interface Removed extends Possibility {
  node: NodeId
  /** Bytes of data that are gone or were reverted. */
  bytes: number
  /** Allocated space that held only zeros. It is not part of `bytes`. */
  preallocated: number
  /** Creations, renames, deletions and truncations that were reverted. */
  changes: number
  /** The files that lost data or had such a change, the largest loss first; at most five. */
  files: string[]
  /** What it undid, with the changes of names first; at most five. Absent: nothing. */
  reverted?: RevertedChange[]
  /** No change that it undid is older than this. Absent: it undid none, or the age is not known. */
  ageMs?: number
}

/** The loss of one file or name. Any `what` other than `bytes` is a reverted file operation. */
export interface RevertedChange {
  path: string
  what: string
  bytes: number
}

interface FileLoss extends RevertedChange {
  preallocated?: number
  ageMs?: number
}

const FILES_MAX = 5

export function removedBy(node: NodeId, lost: readonly FileLoss[], {fileSystem, notOnExt4}: Possibility = {}): Removed {
  const real = lost.filter(l => l.bytes > 0 || l.what !== 'bytes').sort((a, b) => b.bytes - a.bytes)
  const oldest = real.reduce((most, l) => Math.max(most, l.ageMs ?? Infinity), -Infinity)
  const reverted = real
    .toSorted((a, b) => harmRank(a) - harmRank(b))
    .slice(0, FILES_MAX)
    .map(({path, what, bytes}) => ({path, what, bytes}))
  return {
    node,
    bytes: real.reduce((sum, l) => sum + l.bytes, 0),
    preallocated: lost.reduce((sum, l) => sum + (l.preallocated ?? 0), 0),
    changes: real.filter(l => l.what !== 'bytes').length,
    files: [...new Set(real.map(l => l.path))].slice(0, FILES_MAX),
    ...(reverted.length > 0 && {reverted}),
    ...(Number.isFinite(oldest) ? {ageMs: oldest} : {}),
    ...(fileSystem ? {fileSystem} : {}),
    ...(notOnExt4 ? {notOnExt4} : {}),
  }
}

/** A lost name takes a whole file with it, and a file that returns seldom does harm. */
function harmRank({what}: RevertedChange): number {
  if (what === 'removal') return 2
  return what === 'bytes' ? 1 : 0
}

export function removedAnything({bytes, changes}: Removed): boolean {
  return bytes > 0 || changes > 0
}

/** Undefined: it is not known. */
export function describePossibility(losses: readonly Possibility[]): string | undefined {
  if (!losses.some(l => l.fileSystem)) return undefined
  const files = [...new Set(losses.flatMap(l => l.notOnExt4 ?? []))]
  const real = FILE_SYSTEM_MODELS.filter(model => losses.some(l => l.fileSystem === model))
  if (files.length === 0) return real.length > 1 ? 'each possible on ext4 or XFS' : `possible on ${NAMES[real[0]]}`
  const others = files.length > 1 ? ` and ${countWithCommas(files.length - 1, 'other file')}` : ''
  return `permitted by POSIX, but ext4 would differ in ${oneLine(files[0])}${others}`
}

/** `2 power losses removed 1,040 bytes on n1 n2, most in data/log`. Undefined: there was none. */
export function describeRemoved(losses: readonly Removed[] = []): string | undefined {
  if (losses.length === 0) return undefined
  const subject = losses.length === 1 ? 'the power loss' : `${losses.length} power losses`
  const total = (field: 'bytes' | 'changes' | 'preallocated'): number => losses.reduce((sum, l) => sum + l[field], 0)
  const space =
    total('preallocated') > 0 ? ` (not counting ${formatCount(total('preallocated'))} preallocated bytes)` : ''
  const real = losses.filter(removedAnything).sort((a, b) => b.bytes - a.bytes)
  if (real.length === 0) return `${subject} removed no data${space}`
  const nodes = [...new Set(real.map(l => l.node))].sort((a, b) => a - b).map(node => `n${node}`)
  const changes = total('changes') > 0 ? ` and reverted ${countWithCommas(total('changes'), 'file operation')}` : ''
  const possibility = describePossibility(real)
  return `${subject} removed ${countWithCommas(total('bytes'), 'byte')}${changes} on ${nodes.join(' ')}, most in ${real[0].files[0]}${space}${possibility ? `; ${possibility}` : ''}`
}
