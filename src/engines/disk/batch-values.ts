import {fromUtf8} from '../../base/bytes.ts'
import type {Undecoded} from '../../base/contracts/disk-reading.ts'
import {messageOf} from '../../base/errors.ts'
import type {GroupName, Offset} from '../../base/ids.ts'
import {type Codecs, plainCodecs} from '../../protocol/kafka/codecs.ts'
import {BATCH_HEADER_BYTES, type BatchHeader, recordsIn} from '../../protocol/kafka/record-batch.ts'

/** Larger batches are not decoded: no client of chronik can have sent them. */
export const BATCH_BYTES_MAX = 128 << 20

/** Decodes the client records in batches, and keeps a list of the batches that it could not decode. */
export class BatchValues {
  readonly undecoded: Undecoded[] = []
  readonly #codecs: Codecs

  constructor(codecs: Codecs = plainCodecs()) {
    this.#codecs = codecs
  }

  of(group: GroupName, header: BatchHeader, batch: Uint8Array): Array<{offset: Offset; value: string}> {
    if (header.control) return []
    if (header.magic !== 2) return this.#skip(group, header, `message format ${header.magic}`)
    const decompress = header.compression && this.#codecs[header.compression]
    if (!decompress) return this.#skip(group, header, `no decompressor for ${header.compression ?? 'their codec'}`)
    try {
      const records = recordsIn(decompress(batch.subarray(BATCH_HEADER_BYTES)), header)
      return Array.from(records, ({offset, value}) => ({offset, value: value ? fromUtf8(value) : ''}))
    } catch (error) {
      return this.#skip(group, header, `${header.compression}: ${messageOf(error)}`)
    }
  }

  #skip(group: GroupName, {baseOffset, lastOffsetDelta, magic}: BatchHeader, why: string): [] {
    const to = Number(baseOffset) + lastOffsetDelta
    // A compressed message of an old format has only the last of its offsets in its header.
    const from = magic === 2 ? Number(baseOffset) : 0
    const last = this.undecoded.at(-1)
    if (last?.batch?.group === group && last.why === why && from >= last.batch.from && from <= last.batch.to + 1)
      last.batch.to = Math.max(last.batch.to, to)
    else this.undecoded.push({why, batch: {group, from, to}})
    return []
  }
}
