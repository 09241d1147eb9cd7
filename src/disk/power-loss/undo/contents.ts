import {closeSync, fstatSync, lstatSync, openSync, readSync} from 'node:fs'
import {join} from 'node:path'
import {filesBelow} from './files-below.ts'

export const PAGE = 4_096
const ZEROS = Buffer.alloc(PAGE)

export interface Contents {
  bytes: number
  /** Allocated pages that hold only zeros. Holes count as neither. */
  preallocated: number
}

/** What a file holds from this position on. */
export function contentsFrom(fd: number, from: number): Contents {
  const {size, blocks} = fstatSync(fd)
  const length = Math.max(0, size - from)
  // A few zeros may be the end of a record.
  if (length < PAGE) return {bytes: length, preallocated: 0}
  let bytes = 0
  for (const page of dataFrom(fd, from)) bytes += page.length
  return {bytes, preallocated: Math.max(0, Math.min(length, blocks * 512) - bytes)}
}

/** The runs of up to 4 KiB, counted from this position, that hold anything but zeros. */
export function* dataFrom(fd: number, from: number): Generator<{at: number; length: number}> {
  const {size, blocks} = fstatSync(fd)
  const buffer = Buffer.allocUnsafe(Math.min(Math.max(0, size - from), 256 * PAGE))
  // The rest of a sparse file is not read. A small file may be stored in its inode, without a block.
  let allocated = size - from < PAGE ? PAGE : blocks * 512
  for (let at = from; allocated > 0; ) {
    const read = buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, at))
    if (read.length === 0) return
    for (let i = 0; i < read.length; i += PAGE) {
      const page = read.subarray(i, i + PAGE)
      if (isZero(page)) continue
      allocated -= page.length
      yield {at: at + i, length: page.length}
    }
    at += read.length
  }
}

/** For at most a page. */
export function isZero(bytes: Uint8Array): boolean {
  return ZEROS.subarray(0, bytes.length).equals(bytes)
}

/** What a file holds, or all files below a directory. */
export function contentsOf(path: string): Contents {
  const stats = lstatSync(path)
  const files = stats.isDirectory() ? filesBelow(path).map(f => join(path, f.path)) : stats.isFile() ? [path] : []
  const total: Contents = {bytes: 0, preallocated: 0}
  for (const file of files) {
    const fd = openSync(file, 'r')
    try {
      const {bytes, preallocated} = contentsFrom(fd, 0)
      total.bytes += bytes
      total.preallocated += preallocated
    } finally {
      closeSync(fd)
    }
  }
  return total
}
