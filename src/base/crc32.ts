import {crc32 as zlibCrc32} from 'node:zlib'
import {nativeChecksums} from './native-checksums.ts'

/** From this size on, the native function is faster than zlib despite its higher call overhead. */
const NATIVE_BYTES_MIN = 4_096
/** zlib processes this many bytes in the time that it takes to load the native function. */
const BYTES_BEFORE_NATIVE = 4 * 1024 * 1024

let bytesSoFar = 0

/** CRC-32 (IEEE 802.3), unsigned. `previous` continues a checksum over several pieces. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  if (bytes.length < NATIVE_BYTES_MIN) return zlibCrc32(bytes, previous)
  bytesSoFar += bytes.length
  const native = bytesSoFar > BYTES_BEFORE_NATIVE && nativeChecksums()
  return native ? native.crc32(bytes, previous) : zlibCrc32(bytes, previous)
}
