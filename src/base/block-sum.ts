import {crc32} from './crc32.ts'
import type {Index} from './ids.ts'

/**
 * Entries per block. Blocks are aligned to index 1 wherever a log starts, so the blocks of two logs can be compared.
 */
export const BLOCK = 1_024

/** CRC-32 over the sums of the entries of the block that begins at `from`; undefined when one of them is not known. */
export function blockSum(sumAt: (index: Index) => number | undefined, from: Index): number | undefined {
  const sums = new DataView(new ArrayBuffer(4 * BLOCK))
  for (let i = 0; i < BLOCK; i++) {
    const sum = sumAt(from + i)
    if (sum === undefined) return undefined
    sums.setUint32(4 * i, sum, true)
  }
  return crc32(new Uint8Array(sums.buffer))
}
