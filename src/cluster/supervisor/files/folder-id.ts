import {readFileSync, statSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {isSocketFolder} from './folder.ts'

/** The directory for which a state file was written. Absent in files of earlier versions. */
export interface OfFolder {
  folder?: string
}

/** An id that differs between a directory and its copies, and survives a move. */
export function folderId(dir: string): string {
  const {dev, ino} = statSync(dir, {bigint: true})
  return `${dev}:${ino}`
}

/**
 * Was this state file written for the directory that holds it? After `cp -r` of a running cluster, the processes that
 * it lists belong to the original, and the copy must ignore them.
 */
export function isOfFolder(dir: string, {folder}: OfFolder): boolean {
  return folder === undefined ? !hasSocketsElsewhere(dir) : folder === idOrNone(dir)
}

/**
 * For files without a directory id: a supervisor's sockets are in its own directory, or in a dedicated socket
 * directory.
 */
function hasSocketsElsewhere(dir: string): boolean {
  try {
    const {socket} = JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')) as {socket: string}
    const of = dirname(socket)
    return !isSocketFolder(basename(of)) && folderId(of) !== folderId(dir)
  } catch {
    return false
  }
}

function idOrNone(dir: string): string | undefined {
  try {
    return folderId(dir)
  } catch {
    return undefined
  }
}
