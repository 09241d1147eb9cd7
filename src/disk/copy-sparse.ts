import {
  closeSync,
  constants,
  copyFileSync,
  cpSync,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readSync,
  writeSync,
} from 'node:fs'
import {dataEnd} from './tracer/data-end.ts'

/** Smaller files are not worth a search for zeros. */
const LARGE_BYTES = 1 << 20
/** Small enough for the processor's cache. */
const BLOCK_BYTES = 1 << 17

/**
 * Copies a file, and leaves holes in place of its blocks of zeros. Brokers preallocate their logs, so that a file of
 * 64 MB may hold a few kilobytes.
 */
export function copySparse(source: string, target: string): void {
  const from = openSync(source, 'r')
  try {
    const {mode, size} = fstatSync(from)
    if (size < LARGE_BYTES) copyFileSync(source, target, constants.COPYFILE_FICLONE)
    else copyBlocks(from, target, {mode, size})
  } finally {
    closeSync(from)
  }
}

/** Copies a folder with `copySparse`. Symbolic links are copied as they are. */
export function copySparseTree(source: string, target: string): void {
  const copyUnlessFile = (from: string, to: string): boolean => {
    if (!lstatSync(from).isFile()) return true
    copySparse(from, to)
    return false
  }
  cpSync(source, target, {recursive: true, verbatimSymlinks: true, filter: copyUnlessFile})
}

function copyBlocks(from: number, target: string, {mode, size}: {mode: number; size: number}): void {
  const [block, zeros] = [Buffer.alloc(BLOCK_BYTES), Buffer.alloc(BLOCK_BYTES)]
  const to = openSync(target, 'w', mode)
  try {
    const end = Math.min(size, dataEnd(from))
    for (let at = 0, bytes = 0; at < end; at += bytes) {
      bytes = readSync(from, block, 0, Math.min(BLOCK_BYTES, end - at), at)
      // A running node has truncated it.
      if (bytes === 0) break
      const isData = block.compare(zeros, 0, bytes, 0, bytes) !== 0
      for (let done = 0; isData && done < bytes; ) done += writeSync(to, block, done, bytes - done, at + done)
    }
    ftruncateSync(to, Math.min(size, fstatSync(from).size))
    fchmodSync(to, mode)
  } finally {
    closeSync(to)
  }
}
