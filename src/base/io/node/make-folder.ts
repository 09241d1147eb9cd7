import {lstatSync, mkdirSync, mkdtempSync, readlinkSync, statSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {dirname, join, resolve} from 'node:path'
import {ChronikError, EXIT, environmentError, systemCode} from '../../errors.ts'

/**
 * Creates a directory that only this user can read, and its missing parents. The error names any file that blocks the
 * path. Node's `recursive` option hangs in a directory where nothing can be created (/proc).
 */
export function makeFolder(dir: string): void {
  const missing: string[] = []
  for (let path = resolve(dir); !isFolder(path); path = dirname(path)) missing.push(path)
  for (const path of missing.reverse())
    try {
      mkdirSync(path, {mode: 0o700})
    } catch (error) {
      // Another process created it concurrently.
      if (systemCode(error) === 'EEXIST' && isFolder(path)) continue
      throw environmentError(error, path) ?? blockedPathError(path, `cannot be made in ${dirname(path)}`, error)
    }
}

/** Creates a temporary directory that only this user can read. */
export function makeTemporaryFolder(prefix: string, root: string = tmpdir()): string {
  if (!isFolder(root)) throw blockedPathError(root, 'is not there; temporary folders are made in it')
  try {
    return mkdtempSync(join(root, prefix))
  } catch (error) {
    throw environmentError(error, root) ?? error
  }
}

/** The first of `path`, `path.2`, `path.3` and so on that does not exist, even as a dangling link. */
export function unusedPath(path: string, separator = '.'): string {
  let candidate = path
  for (let number = 2; lstatSync(candidate, {throwIfNoEntry: false}); number++)
    candidate = `${path}${separator}${number}`
  return candidate
}

/** False if the path does not exist. */
function isFolder(path: string): boolean {
  try {
    const there = statSync(path, {throwIfNoEntry: false})
    if (there?.isDirectory()) return true
    if (there) throw blockedPathError(path, 'is a file; a folder has to be there')
    const link = lstatSync(path, {throwIfNoEntry: false})?.isSymbolicLink()
    if (link) throw blockedPathError(path, `is a link to ${readlinkSync(path)}, which is not there`)
    return false
  } catch (error) {
    // An ancestor is a file.
    if (systemCode(error) === 'ENOTDIR') return false
    throw environmentError(error, path) ?? error
  }
}

function blockedPathError(path: string, what: string, cause?: unknown): ChronikError {
  return new ChronikError('CHRONIK_ENVIRONMENT', EXIT.environment, `${path} ${what}.`, {cause})
}
