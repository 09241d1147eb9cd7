import {closeSync, fsyncSync, openSync} from 'node:fs'

/** Fsyncs a file or a directory. */
export function syncPath(path: string): void {
  const fd = openSync(path, 'r')
  try {
    fsyncSync(fd)
  } finally {
    closeSync(fd)
  }
}
