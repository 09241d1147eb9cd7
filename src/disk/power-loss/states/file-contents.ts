// Reads, writes and compares the contents of one real file. No process may be changing it.
import {closeSync, fstatSync, ftruncateSync, lstatSync, openSync, readSync, statfsSync, writevSync} from 'node:fs'
import {pathBytes} from '../../../base/io/node/file-names.ts'
import {allocatedBytes} from '../../data-blocks.ts'
import {PAGE_BYTES, SparseFile} from './sparse-file.ts'

const CHUNK_BYTES = 1 << 17
/** ext4, XFS and tmpfs. They do not compress, and count a block as soon as it is written. */
const EXACT_BLOCK_COUNTS = [0xef53, 0x58465342, 0x01021994]
const ZEROS = Buffer.alloc(CHUNK_BYTES)
const buffer = Buffer.allocUnsafe(CHUNK_BYTES)

export function readFile(path: string): SparseFile {
  const file = new SparseFile()
  const fd = openSync(pathBytes(path), 'r')
  try {
    file.extend(fstatSync(fd).size)
    for (const {at, chunk} of chunksWithData(path, fd, file.size)) file.write(at, chunk)
    return file
  } finally {
    closeSync(fd)
  }
}

/** Undefined: no regular file is there. */
export function readFileIfAny(path: string): SparseFile | undefined {
  return lstatSync(pathBytes(path), {throwIfNoEntry: false})?.isFile() ? readFile(path) : undefined
}

/** The real file must have the size of `file`. */
export function hasContents(path: string, file: SparseFile): boolean {
  if (file.size === 0) return true
  const fd = openSync(pathBytes(path), 'r')
  try {
    const unread = new Set(file.storedPages())
    for (const {at, chunk} of chunksWithData(path, fd, file.size))
      for (let from = 0; from < chunk.length; from += PAGE_BYTES) {
        const page = (at + from) / PAGE_BYTES
        if (file.page(page).compare(chunk, from, Math.min(from + PAGE_BYTES, chunk.length)) !== 0) return false
        unread.delete(page)
      }
    return [...unread].every(page => isZero(file.page(page)))
  } finally {
    closeSync(fd)
  }
}

/** Such a file is written faster than it is read. */
export function isMostlyHoles(file: SparseFile): boolean {
  return file.size > CHUNK_BYTES && file.size > 8 * PAGE_BYTES * [...file.storedPages()].length
}

export function createFile(path: string, file: SparseFile): void {
  const fd = openSync(pathBytes(path), 'wx', 0o600)
  try {
    for (const {at, pages} of file.extents()) {
      const bytes = pages.reduce((sum, page) => sum + page.length, 0)
      if (writevSync(fd, pages, at) < bytes) throw new Error(`${path}: no space left on the device`)
    }
    ftruncateSync(fd, file.size)
  } finally {
    closeSync(fd)
  }
}

/**
 * Each chunk is valid until the next. Node.js has no SEEK_DATA, so the read ends when the data that it has found
 * accounts for all blocks of the file.
 */
function* chunksWithData(path: string, fd: number, size: number): Generator<{at: number; chunk: Buffer}> {
  const blocks = size > CHUNK_BYTES ? sparseBlocksOf(path, fd) : undefined
  let left = blocks?.count ?? Infinity
  // The first chunk is always read, because an inode can hold data without a block.
  for (let at = 0; at < size && (left > 0 || at === 0); at += CHUNK_BYTES) {
    const chunk = buffer.subarray(0, readSync(fd, buffer, 0, CHUNK_BYTES, at))
    if (isZero(chunk)) continue
    for (let from = 0; blocks && from < chunk.length; from += blocks.bytes)
      if (!isZero(chunk.subarray(from, from + blocks.bytes))) left--
    yield {at, chunk}
  }
}

/** Undefined: the file has no holes, or the number of its blocks is not reliable. */
function sparseBlocksOf(path: string, fd: number): {count: number; bytes: number} | undefined {
  const stat = fstatSync(fd)
  if (allocatedBytes(stat) >= stat.size) return undefined
  const {type, bsize} = statfsSync(pathBytes(path))
  const isExact = EXACT_BLOCK_COUNTS.includes(type) && CHUNK_BYTES % bsize === 0
  return isExact ? {count: allocatedBytes(stat) / bsize, bytes: bsize} : undefined
}

function isZero(bytes: Buffer): boolean {
  return bytes.compare(ZEROS, 0, bytes.length) === 0
}
