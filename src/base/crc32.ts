import {crc32 as zlibCrc32} from 'node:zlib'
import {nativeChecksums} from './native-checksums.ts'

/** From this size on the native function is quicker than that of zlib, although it is dearer to call. */
const NATIVE_BYTES_MIN = 4_096

/** CRC-32 (IEEE 802.3), unsigned. `previous` continues a checksum over several pieces. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  const native = bytes.length >= NATIVE_BYTES_MIN && nativeChecksums()
  return native ? native.crc32(bytes, previous) : zlibCrc32(bytes, previous)
}
