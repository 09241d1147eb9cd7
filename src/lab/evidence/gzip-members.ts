import {closeSync, fstatSync, openSync, readSync} from 'node:fs'
import {crc32, deflateRawSync, gunzipSync} from 'node:zlib'

/**
 * A gzip file (RFC 1952) may have several members, which readers concatenate. These members store their length in an
 * extra field, so that they can be decompressed one at a time:
 *
 *   0             10            12      14            16                20
 *   | gzip header | extra bytes | 'C''K' | field bytes | member's length | deflated text | CRC-32 | text bytes |
 */
const HEADER_BYTES = 20
const TRAILER_BYTES = 8
const HEADER = Uint8Array.from([0x1f, 0x8b, 8, 4, 0, 0, 0, 0, 0, 255, 8, 0, 0x43, 0x4b, 4, 0])

/** Limits on the decompressed size of one member, and of all of them. */
const MEMBER_BYTES_MAX = 256 << 20
const TEXT_BYTES_MAX = 4 * 2 ** 30

export function gzipMember(text: string | Uint8Array): Uint8Array {
  const bytes = typeof text === 'string' ? Buffer.from(text) : text
  const compressed = deflateRawSync(bytes, {level: 4})
  const member = Buffer.alloc(HEADER_BYTES + compressed.length + TRAILER_BYTES)
  member.set(HEADER)
  member.writeUInt32LE(member.length, HEADER.length)
  member.set(compressed, HEADER_BYTES)
  member.writeUInt32LE(crc32(bytes), member.length - TRAILER_BYTES)
  member.writeUInt32LE(bytes.length, member.length - 4)
  return member
}

/** Yields the content of a gzip file one member at a time. Members without a length field are yielded together. */
export function* decompressedMembers(path: string): Generator<Uint8Array> {
  const fd = openSync(path, 'r')
  try {
    const {size} = fstatSync(fd)
    let decompressed = 0
    for (let at = 0; at < size; ) {
      const memberOf = memberBytes(fd, at)
      // The writer crashed during this member.
      if (memberOf === 'torn') return
      const member = Buffer.alloc(memberOf ?? size - at)
      const bytes = member.subarray(0, readSync(fd, member, 0, member.length, at))
      const text = gunzipSync(bytes, {maxOutputLength: at === 0 && bytes.length === size ? 2 ** 30 : MEMBER_BYTES_MAX})
      decompressed += text.length
      if (decompressed > TEXT_BYTES_MAX) throw new Error(`${path} decompresses to more than ${TEXT_BYTES_MAX >> 20} MB`)
      yield text
      at += member.length
    }
  } finally {
    closeSync(fd)
  }
}

/** Undefined: the member has no length field. */
function memberBytes(fd: number, at: number): number | 'torn' | undefined {
  const header = Buffer.alloc(HEADER_BYTES)
  const got = readSync(fd, header, 0, HEADER_BYTES, at)
  if (!header.subarray(0, Math.min(got, HEADER.length)).equals(HEADER.subarray(0, got))) return undefined
  const bytes = got < HEADER_BYTES ? Number.POSITIVE_INFINITY : header.readUInt32LE(HEADER.length)
  if (bytes <= HEADER_BYTES) return undefined
  return at + bytes <= fstatSync(fd).size ? bytes : 'torn'
}
