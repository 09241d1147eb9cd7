import {closeSync, fstatSync, openSync, readSync} from 'node:fs'

/** The text in the last `bytesMax` bytes of a file. It may begin in the middle of a line. */
export function readFileEnd(path: string, bytesMax: number): string {
  const fd = openSync(path, 'r')
  try {
    const {size} = fstatSync(fd)
    const bytes = Buffer.alloc(Math.min(size, bytesMax))
    const length = readSync(fd, bytes, 0, bytes.length, size - bytes.length)
    return bytes.toString('utf8', 0, length)
  } finally {
    closeSync(fd)
  }
}
