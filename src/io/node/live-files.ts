// A running server removes files at any time, so one that has gone is no error.
import {type Dirent, readdirSync, readFileSync} from 'node:fs'
import {systemCode} from '../../base/errors.ts'

export function filesIn(dir: string): string[] {
  return namesIn(dir, entry => entry.isFile())
}

export function directoriesIn(dir: string): string[] {
  return namesIn(dir, entry => entry.isDirectory())
}

export function contentOf(file: string): Buffer | undefined {
  return unlessGone(() => readFileSync(file))
}

/** Numbers in names are sorted by value. */
function namesIn(dir: string, isWanted: (entry: Dirent) => boolean): string[] {
  const entries = unlessGone(() => readdirSync(dir, {withFileTypes: true})) ?? []
  const padded = (name: string): string => name.replace(/\d+/g, digits => digits.padStart(20, '0'))
  return entries
    .filter(isWanted)
    .map(entry => entry.name)
    .sort((a, b) => (padded(a) < padded(b) ? -1 : 1))
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR') return undefined
    throw error
  }
}
