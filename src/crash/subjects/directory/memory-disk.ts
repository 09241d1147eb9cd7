// Decides whether a simulated disk can be kept in memory, where its file operations cost much less.

import {accessSync, closeSync, constants, mkdtempSync, openSync, rmSync, statfsSync} from 'node:fs'
import {freemem} from 'node:os'
import {join} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import type {DiskHistory, Step} from '../../model/disk-history.ts'
import {TMPFS} from '../../model/restored-files.ts'
import {PAGE_BYTES, SparseFile} from '../../model/sparse-file.ts'
import type {GeneratedNames} from '../../trace/generated-names.ts'
import {siteName, siteOf} from '../../trace/sites.ts'

const SHARED_MEMORY = '/dev/shm'
/** One worker's trace alone may have 1 GiB. */
const FREE_BYTES_MIN = 4 * 2 ** 30
/** In memory, preallocated space is really used and filled with zeros, and a large disk is slow to compare. */
const DISK_BYTES_MAX = 32 * 2 ** 20

/** Returns a directory in memory that has room for another disk. A user who has set `TMPDIR` has chosen the place. */
export function memoryFolder(env: NodeJS.ProcessEnv): string | undefined {
  if (env.TMPDIR) return undefined
  try {
    const {type, bavail, bsize} = statfsSync(SHARED_MEMORY)
    // Only the second knows the limit of a container, and older versions of Node.js lack it.
    const freeBytes = Math.min(bavail * bsize, freemem(), process.availableMemory?.() ?? Infinity)
    if (type !== TMPFS || freeBytes < FREE_BYTES_MIN) return undefined
    probe(SHARED_MEMORY)
    return SHARED_MEMORY
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return undefined
  }
}

/**
 * Throws unless a file there can be executed, and opened with O_DIRECT. tmpfs has that since Linux 6.6, as it has
 * xattrs.
 */
function probe(parent: string): void {
  const dir = mkdtempSync(join(parent, 'chronik-probe-'))
  try {
    const path = join(dir, 'file')
    closeSync(openSync(path, constants.O_CREAT | constants.O_WRONLY | constants.O_DIRECT, 0o700))
    accessSync(path, constants.X_OK)
  } finally {
    rmSync(dir, {recursive: true})
  }
}

/** Says whether a run on a real disk is worth trying in memory. tmpfs cannot zero a range, and is another device. */
export function suitsMemory(disk: DiskHistory): boolean {
  const operations = disk.steps.map(step => step.operation)
  if (operations.some(({zeroes, path}) => zeroes || path === '')) return false
  const allocatedBytes = operations.reduce((sum, {kind, length}) => sum + (kind === 'allocate' ? length : 0), 0)
  let storedBytes = 0
  for (const {content} of disk.current.walk())
    if (content instanceof SparseFile) storedBytes += PAGE_BYTES * [...content.storedPages()].length
  return Math.max(allocatedBytes, storedBytes) <= DISK_BYTES_MAX
}

/** Says whether the run in memory has made every kind of operation of the one on the disk, with no other error. */
export function behavesAlike(onDisk: DiskHistory, inMemory: DiskHistory, names: GeneratedNames): boolean {
  // The run on the disk was made before its generated names were known.
  const siteOfStep = ({operation}: Step): string => siteName(siteOf(names.mark(operation)))
  const sites = new Set(inMemory.steps.map(siteOfStep))
  const errors = new Set(onDisk.failedCalls.map(({kind, error}) => `${kind} ${error}`))
  return (
    onDisk.steps.every(step => sites.has(siteOfStep(step))) &&
    inMemory.failedCalls.every(({kind, error}) => errors.has(`${kind} ${error}`))
  )
}
