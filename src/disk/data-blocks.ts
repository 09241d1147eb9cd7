import type {FileReader} from '../../base/io/node/file-reader.ts'
import {dataEnd} from '../../disk/tracer/data-end.ts'

const ZEROS = Buffer.alloc(1 << 16)

/** The blocks of a file from this offset on that are not all zeros. Its preallocated rest is not read. */
export function* dataBlocks(file: FileReader, from: number): Generator<{at: number; block: Buffer}> {
  for (let at = from, end = Math.min(file.size, dataEnd(file.fd)); at < end; at += ZEROS.length) {
    const block = file.read(at, ZEROS.length)
    if (!block.equals(ZEROS.subarray(0, block.length))) yield {at, block}
  }
}
