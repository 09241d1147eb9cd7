import {closeSync, fstatSync, lstatSync, openSync, readSync} from 'node:fs'
import {join} from 'node:path'
import {filesBelow} from './files-below.ts'

const PAGE = 4_096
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
  // A small file may be stored in its inode, without a block.
  const allocated = Math.min(length, Math.max(blocks * 512, length < PAGE ? length : 0))
  const buffer = Buffer.allocUnsafe(Math.min(length, 256 * PAGE))
  let bytes = 0
  for (let at = from; bytes < allocated; ) {
    const read = buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, at))
    if (read.length === 0) break
    for (let i = 0; i < read.length; i += PAGE) {
      const page = read.subarray(i, i + PAGE)
      // A few zeros may be the end of a record.
      if (length < PAGE || !page.equals(ZEROS.subarray(0, page.length))) bytes += page.length
    }
    at += read.length
  }
  return {bytes, preallocated: Math.max(0, allocated - bytes)}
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
