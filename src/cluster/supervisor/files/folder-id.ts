import {statSync} from 'node:fs'

/** The directory for which a state file was written. */
export interface OfFolder {
  folder: string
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
  return folder === idOrNone(dir)
}

function idOrNone(dir: string): string | undefined {
  try {
    return folderId(dir)
  } catch {
    return undefined
  }
}
