import {gzipSync} from 'node:zlib'
import {compress as zstdCompress} from '@bokuweb/zstd-wasm'
import {compressFrameSync} from 'lz4-napi'
import {compressSync} from 'snappy'
import {utf8} from '../../src/base/bytes.ts'
import {crc32c} from '../../src/base/crc32c.ts'
import {allCodecs} from '../../src/protocol/kafka/codecs.ts'
import {BATCH_HEADER_BYTES, encodeBatch} from '../../src/protocol/kafka/record-batch.ts'

// The package of zstd packs only once it was loaded as one that unpacks.
await allCodecs()

export const PACK = {
  gzip: (bytes: Buffer): Uint8Array => gzipSync(bytes),
  snappy: (bytes: Buffer): Uint8Array => compressSync(bytes),
  lz4: (bytes: Buffer): Uint8Array => compressFrameSync(bytes),
  zstd: (bytes: Buffer): Uint8Array => zstdCompress(bytes),
}

export type Packer = keyof typeof PACK

/** A batch that says that its records are packed so, whatever `records` are. */
export function batchHolding(codec: Packer, records: Uint8Array, count: number): Uint8Array {
  const batch = new Uint8Array(BATCH_HEADER_BYTES + records.length)
  batch.set(encodeBatch({records: [{timestamp: 0}]}).subarray(0, BATCH_HEADER_BYTES))
  batch.set(records, BATCH_HEADER_BYTES)
  const view = new DataView(batch.buffer)
  view.setInt32(8, batch.length - 12)
  view.setInt16(21, 1 + Object.keys(PACK).indexOf(codec))
  view.setInt32(23, count - 1)
  view.setInt32(57, count)
  view.setUint32(17, crc32c(batch, 21))
  return batch
}

/** A sound batch of these values. */
export function packedBatch(codec: Packer, values: readonly string[]): Uint8Array {
  const plain = encodeBatch({records: values.map(value => ({value: utf8(value), timestamp: 0}))})
  return batchHolding(codec, PACK[codec](Buffer.from(plain.subarray(BATCH_HEADER_BYTES))), values.length)
}
