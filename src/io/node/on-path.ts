import {statSync} from 'node:fs'
import {delimiter, join} from 'node:path'

/** The program that a shell would find by this name. */
export function onPath(name: string): string | undefined {
  return (process.env.PATH ?? '')
    .split(delimiter)
    .filter(Boolean)
    .map(dir => join(dir, name))
    .find(isProgram)
}

/** As for execvp, a path that cannot be resolved is none, whatever the reason. */
export function isProgram(path: string): boolean {
  try {
    const stat = statSync(path, {throwIfNoEntry: false})
    return stat?.isFile() === true && (stat.mode & 0o111) !== 0
  } catch {
    return false
  }
}
