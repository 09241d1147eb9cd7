import {promisify} from 'node:util'
import * as zlib from 'node:zlib'
import {type Codecs, isOversized, loadCodec, Oversized, plainCodecs} from '../../formats/kafka/codecs.ts'
import type {Compression} from '../../formats/record-batch.ts'
import type {Decompress} from '../../io/ports.ts'

type Aside = (compressed: Uint8Array, options: {maxOutputLength: number}) => Promise<Uint8Array>

/** The slowest ones run on another thread; zstd only in a Node.js that has it. */
const ASIDE: Partial<Record<Compression, Aside>> = {
  gzip: promisify(zlib.gunzip) as Aside,
  ...('zstdDecompress' in zlib ? {zstd: promisify(zlib.zstdDecompress as typeof zlib.gunzip) as Aside} : {}),
}

/** One batch at a time, so that clients together cost no more memory than one of them. */
export function decompressor(): Decompress {
  const codecs: Codecs = plainCodecs()
  let before: Promise<unknown> = Promise.resolve()
  return (codec, compressed, bytesMax) => {
    const done = before.then(() => decompressed(codecs, codec as Compression, compressed, bytesMax))
    before = done.catch(() => undefined)
    return done
  }
}

async function decompressed(
  codecs: Codecs,
  codec: Compression,
  compressed: Uint8Array,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  const aside = ASIDE[codec]
  if (!aside) return (await loadCodec(codecs, codec))?.(compressed, bytesMax)
  try {
    return await aside(compressed, {maxOutputLength: bytesMax})
  } catch (error) {
    throw isOversized(error) ? new Oversized(bytesMax) : error
  }
}
