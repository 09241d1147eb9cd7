import {closeSync, fstatSync, openSync, readSync} from 'node:fs'

export interface FileEnd {
  /** The offset of the first byte, which may be in the middle of a line. */
  start: number
  bytes: Buffer
}

/** Reads the last `bytesMax` bytes of a file, but none before the offset `from`. */
export function readFileEnd(path: string, bytesMax: number, from = 0): FileEnd {
  const fd = openSync(path, 'r')
  try {
    const {size} = fstatSync(fd)
    const start = Math.max(from, size - bytesMax)
    const bytes = Buffer.alloc(Math.max(0, size - start))
    return {start, bytes: bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, start))}
  } finally {
    closeSync(fd)
  }
}
