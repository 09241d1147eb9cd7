import type {NodeId} from '../base/ids.ts'
import {formatCount} from '../base/units.ts'

export const FILE_SYSTEM_MODELS = ['posix', 'ext4'] as const

/**
 * Which crash states a power loss can leave. `posix`: any that POSIX permits. `ext4`: those of ext4 with its default
 * options (data=ordered, auto_da_alloc), a subset.
 */
export type FileSystemModel = (typeof FILE_SYSTEM_MODELS)[number]

/** What one power loss removed from one node. */
export interface Removed {
  node: NodeId
  /** Bytes of data that are gone or were reverted. */
  bytes: number
  /** Allocated space that held only zeros. It is not part of `bytes`. */
  preallocated: number
  /** Creations, renames, deletions and truncations that were reverted. */
  changes: number
  /** The files that lost data or had such a change, the largest loss first; at most five. */
  files: string[]
  /** No change that it undid is older than this. Absent: it undid none, or the age is not known. */
  ageMs?: number
  /** `ext4` if ext4 can leave this result, otherwise `posix`. Absent for the embedded broker. */
  fileSystem?: FileSystemModel
}

/** The loss of one file or name. Any `what` other than `bytes` is a reverted file operation. */
interface FileLoss {
  path: string
  what: string
  bytes: number
  preallocated?: number
  ageMs?: number
}

const FILES_MAX = 5

export function removedBy(node: NodeId, lost: readonly FileLoss[], fileSystem?: FileSystemModel): Removed {
  const real = lost.filter(l => l.bytes > 0 || l.what !== 'bytes').sort((a, b) => b.bytes - a.bytes)
  const oldest = real.reduce((most, l) => Math.max(most, l.ageMs ?? Infinity), -Infinity)
  return {
    node,
    bytes: real.reduce((sum, l) => sum + l.bytes, 0),
    preallocated: lost.reduce((sum, l) => sum + (l.preallocated ?? 0), 0),
    changes: real.filter(l => l.what !== 'bytes').length,
    files: [...new Set(real.map(l => l.path))].slice(0, FILES_MAX),
    ...(Number.isFinite(oldest) ? {ageMs: oldest} : {}),
    ...(fileSystem ? {fileSystem} : {}),
  }
}

export function removedAnything({bytes, changes}: Removed): boolean {
  return bytes > 0 || changes > 0
}

export function describePossibility(fileSystem: FileSystemModel): string {
  return fileSystem === 'ext4' ? 'possible on ext4' : 'permitted by POSIX, but not possible on ext4'
}

/** Empty if the model is not known. */
function possibilityOf(losses: readonly Removed[]): string {
  const models = losses.flatMap(l => l.fileSystem ?? [])
  const posix = models.filter(model => model === 'posix').length
  if (models.length === 0) return ''
  const isMixed = posix > 0 && posix < models.length
  return `; ${isMixed ? `${posix} of them ` : ''}${describePossibility(posix > 0 ? 'posix' : 'ext4')}`
}

function counted(n: number, noun: string): string {
  return `${formatCount(n)} ${noun}${n === 1 ? '' : 's'}`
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
  const changes = total('changes') > 0 ? ` and reverted ${counted(total('changes'), 'file operation')}` : ''
  return `${subject} removed ${counted(total('bytes'), 'byte')}${changes} on ${nodes.join(' ')}, most in ${real[0].files[0]}${space}${possibilityOf(real)}`
}
