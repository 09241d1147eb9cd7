// The file system as a broker sees it, with symbolic links followed.
import fs from 'node:fs'
import {dirname, join, resolve} from 'node:path'
import {systemCode} from '../../errors.ts'
import {groupedBy} from '../../lists.ts'
import type {ReadOnlyFiles} from '../ports.ts'
import {nodeFiles} from './read-only-files.ts'

/** Like `nodeFiles`, but it follows links. One that `targetOf` cannot follow has the kind `other`. */
export const linkedFiles: ReadOnlyFiles = {
  list: nodeFiles.list,

  stat(path) {
    const own = nodeFiles.stat(path)
    const target = own?.kind === 'other' ? targetOf(path) : undefined
    return target === undefined ? own : nodeFiles.stat(target)
  },

  readAt(path, at, into) {
    try {
      return nodeFiles.readAt(path, at, into)
    } catch (error) {
      if (systemCode(error) !== 'ELOOP') throw error
      return nodeFiles.readAt(fs.realpathSync(path), at, into)
    }
  },
}

/** The real path of a link. Undefined if it leads nowhere, or to a directory that the link is in. */
export function targetOf(link: string): string | undefined {
  let target: string
  try {
    target = fs.realpathSync(link)
  } catch (error) {
    if (leadsNowhere(error)) return undefined
    throw error
  }
  for (let parent = dirname(resolve(link)); ; parent = dirname(parent)) {
    if (isWithin(fs.realpathSync(parent), target)) return undefined
    if (parent === dirname(parent)) return target
  }
}

/** One path for each place that the paths lead to, if possible the one without links. */
export function withoutAliases(paths: readonly string[]): string[] {
  const byPlace = groupedBy(paths, path => (fs.existsSync(path) ? fs.realpathSync(path) : path))
  return [...byPlace].map(([place, aliases]) => aliases.find(path => path === place) ?? aliases[0])
}

/** Whether the error means that a path names no file. */
export function leadsNowhere(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR', 'ELOOP'].includes(systemCode(error) ?? '')
}

/** Whether `path` is `dir` or is below it, by their names alone. */
export function isWithin(path: string, dir: string): boolean {
  return join(path, '/').startsWith(join(dir, '/'))
}
