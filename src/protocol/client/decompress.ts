import {type Codecs, loadCodec, plainCodecs} from '../kafka/codecs.ts'
import type {Compression} from '../kafka/record-batch.ts'

const codecs: Codecs = plainCodecs()

/** Decompresses the records of a batch. Rejects with a user-facing message. */
export async function decompressRecords(codec: Compression | undefined, compressed: Uint8Array): Promise<Uint8Array> {
  const decompress = codec && (await loadCodec(codecs, codec))
  if (!decompress) throw new Error(`its codec (${codec ?? 'a new one'}) is not known here`)
  try {
    return decompress(compressed)
  } catch (error) {
    throw new Error(`it cannot be unpacked (${codec}): ${(error as Error).message}`, {cause: error})
  }
}
