import {createRequire} from 'node:module'

type Checksum = (bytes: Uint8Array, previous: number) => number
type Checksums = Record<'crc32' | 'crc32c', Checksum>

let loaded: {checksums?: Checksums} | undefined

/**
 * The hardware-accelerated functions of @node-rs/crc32; undefined if it has no binary for this machine. Loaded lazily,
 * because loading takes longer than a small command runs.
 */
export function nativeChecksums(): Checksums | undefined {
  try {
    loaded ??= {checksums: createRequire(import.meta.url)('@node-rs/crc32')}
  } catch {
    loaded = {}
  }
  return loaded.checksums
}
