// A running server removes files at any time, so one that has gone is no error. Like the server, these functions
// follow symbolic links.
import {type Dirent, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {leadsNowhere, linkedFiles} from './linked-files.ts'

export function filesIn(dir: string): string[] {
  return namesIn(dir, 'file')
}

export function directoriesIn(dir: string): string[] {
  return namesIn(dir, 'directory')
}

/** Their paths, for a search. It leaves out `lost+found`, which only root can list. */
export function subdirectoriesOf(dir: string): string[] {
  return directoriesIn(dir).flatMap(name => (name === 'lost+found' ? [] : join(dir, name)))
}

export function contentOf(file: string): Buffer | undefined {
  return unlessGone(() => readFileSync(file))
}

/** Numbers in names are sorted by value. */
function namesIn(dir: string, kind: 'file' | 'directory'): string[] {
  const entries = unlessGone(() => readdirSync(dir, {withFileTypes: true})) ?? []
  const isWanted = (entry: Dirent): boolean => {
    if (entry.isSymbolicLink()) return linkedFiles.stat(join(dir, entry.name))?.kind === kind
    return kind === 'file' ? entry.isFile() : entry.isDirectory()
  }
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
    if (leadsNowhere(error)) return undefined
    throw error
  }
}
