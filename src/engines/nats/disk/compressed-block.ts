// A compressed message block: "cmp", the algorithm, the original size as a varint, an S2 stream, and then the last
// record's checksum, which is not compressed.
import {leadsNowhere, linkedFiles} from '../../../base/io/node/linked-files.ts'
import {CHECKSUM_BYTES} from './checksum.ts'
import {chunksOf} from './s2-stream.ts'
import {VarintReader} from './varints.ts'

const MAGIC = Buffer.from('cmp\x01', 'latin1')
const HEADER_BYTES_MAX = MAGIC.length + 10
/** A block is full at 8 MB, but its last message may have 64 MB. */
const ORIGINAL_BYTES_MAX = 128 * 1024 * 1024

export function isCompressed(block: Buffer): boolean {
  return block.subarray(0, MAGIC.length).equals(MAGIC)
}

/** The original content. A string says why the block cannot be decompressed. */
export function decompressBlock(block: Buffer): Buffer | string {
  const {originalBytes, streamAt} = headerOf(block)
  if (originalBytes > ORIGINAL_BYTES_MAX) return 'its header states an impossible size'
  const stream = block.subarray(streamAt, -CHECKSUM_BYTES)
  const parts: Buffer[] = []
  let length = CHECKSUM_BYTES
  for (const chunk of chunksOf((at, bytes) => stream.subarray(at, at + bytes))) {
    if (!Buffer.isBuffer(chunk)) return chunk.why
    parts.push(chunk)
    length += chunk.length
    if (length > originalBytes) break
  }
  if (length !== originalBytes) return 'it has another size than its header states'
  return Buffer.concat([...parts, block.subarray(-CHECKSUM_BYTES)])
}

/** The size of a block's records, which is the size of its file unless that is compressed. Undefined: no file. */
export function originalSizeOf(file: string): number | undefined {
  const size = linkedFiles.stat(file)?.size
  if (!size) return size
  const header = Buffer.alloc(HEADER_BYTES_MAX)
  try {
    linkedFiles.readAt(file, 0, header)
  } catch (error) {
    // A running server removes blocks.
    if (leadsNowhere(error)) return undefined
    throw error
  }
  return isCompressed(header) ? headerOf(header).originalBytes : size
}

function headerOf(block: Buffer): {originalBytes: number; streamAt: number} {
  const reader = new VarintReader(block.subarray(0, HEADER_BYTES_MAX), MAGIC.length)
  const [originalBytes] = reader.unsigned(1)
  return {originalBytes, streamAt: reader.at}
}
