import {readSync, type Stats} from 'node:fs'
import {dataEnd} from './tracer/data-end.ts'

/** Small enough for the processor's cache. */
const ZEROS = Buffer.alloc(1 << 17)
const STAT_BLOCK_BYTES = 512

/** The space that a file takes on its disk. Holes take none. */
export function allocatedBytes({blocks}: Stats): number {
  return blocks * STAT_BLOCK_BYTES
}

/**
 * The blocks of an open file from this offset on that are not all zeros. Its preallocated rest is not read. A block is
 * valid only until the next one is asked for.
 */
export function* dataBlocks({fd, size}: {fd: number; size: number}, from = 0): Generator<{at: number; block: Buffer}> {
  const buffer = Buffer.alloc(ZEROS.length)
  for (let at = from, end = Math.min(size, dataEnd(fd)); at < end; ) {
    const bytes = readSync(fd, buffer, 0, Math.min(buffer.length, end - at), at)
    // A running node has truncated it.
    if (bytes === 0) return
    if (buffer.compare(ZEROS, 0, bytes, 0, bytes) !== 0) yield {at, block: buffer.subarray(0, bytes)}
    at += bytes
  }
}
