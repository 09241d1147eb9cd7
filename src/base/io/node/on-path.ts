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

/**
 * What to start for a command. Node.js gives up its own search at a directory on PATH that cannot be resolved, such as
 * a loop of links. A program that is not found keeps its name, and fails to start.
 */
export function executable(command: string): string {
  return command.includes('/') ? command : (onPath(command) ?? command)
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
