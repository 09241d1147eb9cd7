const DECODED_BYTES_MAX = 256 * 1024 * 1024
/** What a repeat adds to a length that follows in 1, 2 or 3 bytes. */
const REPEAT_BASE = [8, 260, 65_540]

/** Decompresses an S2 block: Snappy's format, in which a copy with offset 0 repeats the previous offset. */
export function decompressS2(block: Buffer): Buffer {
  let at = 0
  const take = (bytes: number): number => {
    at += bytes
    return block.readUIntLE(at - bytes, bytes)
  }
  let size = 0
  for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 128) {
    byte = take(1)
    size += (byte & 0x7f) * scale
  }
  if (!(size <= DECODED_BYTES_MAX)) throw new RangeError('the S2 block is too large')
  const out = Buffer.alloc(size)
  let written = 0
  let offset = 0
  while (at < block.length) {
    const tag = take(1)
    const kind = tag & 3
    let length = (tag >> 2) + 1
    if (kind === 0) {
      if (length > 60) length = take(length - 60) + 1
      if (block.copy(out, written, at, at + length) < length) throw new RangeError('invalid S2 literal')
      at += length
      written += length
      continue
    }
    if (kind === 1) {
      const code = (tag >> 2) & 7
      const stated = ((tag >> 5) << 8) | take(1)
      length = stated === 0 && code > 4 ? take(code - 4) + REPEAT_BASE[code - 5] : code + 4
      offset = stated || offset
    } else offset = take(kind === 2 ? 2 : 4)
    if (offset === 0 || offset > written || written + length > size) throw new RangeError('invalid S2 copy')
    for (const end = written + length; written < end; written++) out[written] = out[written - offset]
  }
  if (written < size) throw new RangeError('the S2 block is incomplete')
  return out
}
