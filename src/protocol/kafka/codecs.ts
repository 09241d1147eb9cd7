import {gunzipSync} from 'node:zlib'
import type {Compression} from './record-batch.ts'

/**
 * The default limit for a decompressed batch: a hundred times the largest batch that Kafka's brokers accept by default.
 */
export const PLAIN_BYTES_MAX = 128 * 1024 * 1024

/** Throws `Oversized` before it produces more than `max` bytes. */
export type Decompress = (compressed: Uint8Array, max?: number) => Uint8Array

/** The batch is larger than its reader accepts, though it may be valid. */
export class Oversized extends Error {
  constructor(max: number) {
    super(`it holds more than ${max} bytes`)
    this.name = 'Oversized'
  }
}

/** Decompressors by codec: those that were loaded and exist on this machine. */
export type Codecs = Partial<Record<Compression, Decompress>>

/** The codecs that come with Node.js. */
export const plainCodecs = (): Codecs => ({
  none: bytes => bytes,
  gzip(bytes, max = PLAIN_BYTES_MAX) {
    try {
      return gunzipSync(bytes, {maxOutputLength: max})
    } catch (error) {
      throw isOversized(error) ? new Oversized(max) : error
    }
  },
})

/** How Node.js reports that the output would exceed `maxOutputLength`. */
export function isOversized(error: unknown): boolean {
  return error instanceof Oversized || (error as {code?: unknown}).code === 'ERR_BUFFER_TOO_LARGE'
}

const LOADERS: Partial<Record<Compression, () => Promise<Decompress>>> = {
  async snappy() {
    const {uncompressSync} = await import('snappy')
    return (bytes, max = PLAIN_BYTES_MAX) =>
      decompressSnappy(bytes, max, block => uncompressSync(block, {asBuffer: true}) as Buffer)
  },
  async lz4() {
    const {decompressFrameSync} = await import('lz4-napi')
    return (bytes, max = PLAIN_BYTES_MAX) => {
      if (lz4PlainBytes(bytes) > max) throw new Oversized(max)
      return decompressFrameSync(Buffer.from(bytes))
    }
  },
  async zstd() {
    const zstd = await import('@bokuweb/zstd-wasm')
    await zstd.init()
    return (bytes, max = PLAIN_BYTES_MAX) => {
      if (zstdContentBytes(bytes) > max) throw new Oversized(max)
      // A frame may omit its content size, so the buffer grows until the content fits.
      for (let capacity = Math.min(max, Math.max(1 << 20, 32 * bytes.length)); ; capacity = Math.min(max, 8 * capacity))
        try {
          return zstd.decompress(bytes, {defaultHeapSize: capacity})
        } catch (error) {
          if (!(error as Error).message.endsWith(ZSTD_BUFFER_TOO_SMALL)) throw error
          if (capacity === max) throw new Oversized(max)
        }
    }
  },
}
/** ZSTD_error_dstSize_tooSmall, as a result: -70. */
const ZSTD_BUFFER_TOO_SMALL = 'code -70'

/** Loaded once per process, because the zstd package returns wrong bytes when it is initialized twice. */
const loaded = new Map<Compression, Promise<Decompress | undefined>>()

/** Loads the codec of a batch at its first use; undefined when this machine lacks it. */
export async function loadCodec(codecs: Codecs, name: Compression): Promise<Decompress | undefined> {
  if (name in codecs) return codecs[name]
  const loading = loaded.get(name) ?? LOADERS[name]?.().catch(() => undefined)
  if (loading) loaded.set(name, loading)
  codecs[name] = await loading
  return codecs[name]
}

const LZ4_MAGIC = 0x184d2204

/**
 * The decompressed size of an LZ4 frame, computed from the lengths in its blocks. 0 if it is not an LZ4 frame.
 */
function lz4PlainBytes(frame: Uint8Array): number {
  const view = new DataView(frame.buffer, frame.byteOffset, frame.byteLength)
  if (frame.length < 7 || view.getUint32(0, true) !== LZ4_MAGIC) return 0
  const flags = frame[4]
  // After the two bytes of its descriptor come content size, dictionary and the descriptor's checksum.
  let at = 7 + (flags & 0x08 ? 8 : 0) + (flags & 0x01 ? 4 : 0)
  let plain = 0
  while (at + 4 <= frame.length) {
    const word = view.getUint32(at, true)
    if (word === 0) break
    const length = word & 0x7fffffff
    at += 4
    plain += word >= 0x80000000 ? length : lz4BlockBytes(frame, at, Math.min(frame.length, at + length))
    at += length + (flags & 0x10 ? 4 : 0)
  }
  return plain
}

/** Reads sequences: a token with two lengths, literals, an offset. The last one ends after its literals. */
function lz4BlockBytes(bytes: Uint8Array, from: number, end: number): number {
  let plain = 0
  let at = from
  const more = (length: number): number => {
    let total = length
    for (let byte = length === 15 ? 255 : 0; byte === 255 && at < end; ) {
      byte = bytes[at++]
      total += byte
    }
    return total
  }
  while (at < end) {
    const token = bytes[at++]
    const literals = more(token >> 4)
    plain += literals
    at += literals
    if (at >= end) break
    at += 2
    plain += more(token & 15) + 4
  }
  return plain
}

const XERIAL = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0)
const XERIAL_HEAD_BYTES = 16

/** Snappy as Kafka's clients write it: blocks after xerial's header, or one plain block without a header. */
function decompressSnappy(bytes: Uint8Array, max: number, decompress: (block: Buffer) => Uint8Array): Uint8Array {
  const framed = bytes.length >= XERIAL_HEAD_BYTES && XERIAL.every((byte, i) => bytes[i] === byte)
  const blocks: Uint8Array[] = []
  let plain = 0
  const take = (block: Uint8Array): void => {
    plain += snappyPlainBytes(block)
    if (plain > max) throw new Oversized(max)
    blocks.push(decompress(Buffer.from(block)))
  }
  if (!framed) {
    take(bytes)
    return blocks[0]
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  for (let at = XERIAL_HEAD_BYTES; at < bytes.length; ) {
    if (at + 4 > bytes.length) throw new Error('it ends inside a block')
    const length = view.getUint32(at)
    if (length > bytes.length - at - 4) throw new Error('it ends inside a block')
    take(bytes.subarray(at + 4, at + 4 + length))
    at += 4 + length
  }
  return Buffer.concat(blocks)
}

/** A snappy block begins with its decompressed length as a varint. */
function snappyPlainBytes(block: Uint8Array): number {
  let value = 0
  for (let i = 0; i < 5; i++) {
    value += ((block[i] ?? 0) & 0x7f) * 2 ** (7 * i)
    if ((block[i] ?? 0) < 0x80) return value
  }
  return Number.POSITIVE_INFINITY
}

/** RFC 8878, 3.1.1.1: the frame's content size; 0 when the header does not give it. */
function zstdContentBytes(bytes: Uint8Array): number {
  if (bytes.length < 6) return 0
  const flags = bytes[4]
  const single = (flags & 0x20) !== 0
  const width = [single ? 1 : 0, 2, 4, 8][flags >> 6]
  let at = 5 + (single ? 0 : 1) + [0, 1, 2, 4][flags & 3]
  let value = width === 2 ? 256 : 0
  for (let i = 0; i < width; i++) value += (bytes[at++] ?? 0) * 2 ** (8 * i)
  return value
}

/** Every codec that this machine has. */
export async function allCodecs(): Promise<Codecs> {
  const codecs = plainCodecs()
  await Promise.all((Object.keys(LOADERS) as Compression[]).map(name => loadCodec(codecs, name)))
  return codecs
}
