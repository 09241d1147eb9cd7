import {promisify} from 'node:util'
import * as zlib from 'node:zlib'
import type {Compress} from '../../base/io/ports.ts'
import {loadCodec} from '../../protocol/kafka/codecs.ts'

const gzip = promisify(zlib.gzip) as (plain: Uint8Array, options: {level?: number}) => Promise<Uint8Array>
/** The block size of snappy streams in Kafka's clients. */
const SNAPPY_BLOCK_BYTES = 32 * 1024
/** Xerial's magic, then its version and the oldest one that can read it. */
const SNAPPY_HEAD = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1)

const COMPRESSORS: Partial<Record<string, (plain: Uint8Array, level?: number) => Promise<Uint8Array>>> = {
  gzip: (plain, level) => gzip(plain, {level}),
  async snappy(plain) {
    const {compress} = await import('snappy')
    const pieces: Uint8Array[] = [SNAPPY_HEAD]
    for (let at = 0; at < plain.length; at += SNAPPY_BLOCK_BYTES) {
      const block = await compress(Buffer.from(plain.subarray(at, at + SNAPPY_BLOCK_BYTES)))
      const size = Buffer.alloc(4)
      size.writeUInt32BE(block.length)
      pieces.push(size, block)
    }
    return Buffer.concat(pieces)
  },
  async lz4(plain) {
    const {compressFrame} = await import('lz4-napi')
    return compressFrame(Buffer.from(plain))
  },
  async zstd(plain, level) {
    // The package must be initialised, which loading its decompressor does.
    await loadCodec({}, 'zstd')
    const {compress} = await import('@bokuweb/zstd-wasm')
    return compress(plain, level)
  },
}

export const compress: Compress = async (codec, plain, level) => {
  try {
    return await COMPRESSORS[codec]?.(plain, level)
  } catch {
    return undefined
  }
}
