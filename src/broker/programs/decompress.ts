import {promisify} from 'node:util'
import * as zlib from 'node:zlib'
import type {Decompress} from '../../base/io/ports.ts'
import {type Codecs, isOversized, loadCodec, Oversized, plainCodecs} from '../../protocol/kafka/codecs.ts'
import type {Compression} from '../../protocol/kafka/record-batch.ts'

type AsyncCodec = (compressed: Uint8Array, options: {maxOutputLength: number}) => Promise<Uint8Array>

/** The slowest codecs run on the thread pool; zstd only if Node.js has it built in. */
const ASYNC_CODECS: Partial<Record<Compression, AsyncCodec>> = {
  gzip: promisify(zlib.gunzip) as AsyncCodec,
  ...('zstdDecompress' in zlib ? {zstd: promisify(zlib.zstdDecompress as typeof zlib.gunzip) as AsyncCodec} : {}),
}

/** Decompresses one batch at a time, so that memory use does not grow with the number of clients. */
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
  const asyncCodec = ASYNC_CODECS[codec]
  if (!asyncCodec) return (await loadCodec(codecs, codec))?.(compressed, bytesMax)
  try {
    return await asyncCodec(compressed, {maxOutputLength: bytesMax})
  } catch (error) {
    throw isOversized(error) ? new Oversized(bytesMax) : error
  }
}
