import {CompressionCodecs, CompressionTypes} from 'kafkajs'
import {decompressRecords} from '../../protocol/client/decompress.ts'

/** kafkajs could not decompress a batch. */
export class UnreadableBatch extends Error {
  constructor(why: string) {
    super(`A record batch cannot be read: ${why}`)
    this.name = 'UnreadableBatch'
  }
}

const TYPES = {
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
}

/** Registers all of Kafka's codecs, with a size limit. kafkajs has only gzip built in, and no limit. */
export function registerCodecs(): void {
  const table = CompressionCodecs as Record<number, () => Codec>
  for (const name of Object.keys(TYPES) as Array<keyof typeof TYPES>) {
    const type = TYPES[name]
    const known = table[type]
    table[type] = () => ({
      // Compression still uses the original codec.
      compress: encoder => known().compress(encoder),
      decompress: compressed => decompressed(name, compressed),
    })
  }
}

interface Codec {
  compress(encoder: {buffer: Buffer}): Promise<Buffer>
  decompress(compressed: Buffer): Promise<Buffer>
}

async function decompressed(name: keyof typeof TYPES, compressed: Buffer): Promise<Buffer> {
  try {
    const {buffer, byteOffset, byteLength} = await decompressRecords(name, compressed)
    return Buffer.from(buffer, byteOffset, byteLength)
  } catch (error) {
    throw new UnreadableBatch((error as Error).message)
  }
}
