import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {formatCount} from '../../../base/units.ts'
import {type Codecs, loadCodec, plainCodecs} from '../../../protocol/kafka/codecs.ts'
import {
  countRecords,
  type DecodedRecord,
  type LogSchema,
  recordsOf,
  schemaOfTopic,
} from '../../../protocol/kafka/decoded-records.ts'
import type {BatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {BATCH_BYTES_MAX} from '../../disk/batch-values.ts'
import {FileWindow, WINDOW_BYTES} from '../../disk/file-window.ts'
import {type KafkaSeen, walkKafka} from './segment.ts'
import {type Entry, type Folder, isMetadataLog} from './volume.ts'

export type Batch = KafkaSeen & {seen: 'batch'}

/** Kafka addresses the bytes of a segment with a signed 32-bit integer. */
export const SEGMENT_BYTES_MAX = 2 ** 31 - 1
/** A file that starts with this much data and no valid batch is not searched further. */
const SEARCH_BYTES = 32 << 20
const PROBED_BATCHES = 50

/** A segment or metadata snapshot, read batch by batch in constant memory. */
export class LogFile {
  readonly window: FileWindow
  readonly #files: ReadOnlyFiles
  readonly #codecs: Codecs = plainCodecs()

  constructor(files: ReadOnlyFiles, {path, bytes, error}: Pick<Entry, 'path' | 'bytes' | 'error'>) {
    if (error) throw new Error(error)
    this.#files = files
    // The file may have grown since it was listed.
    this.window = new FileWindow(files, path, files.stat(path)?.size ?? bytes)
  }

  batches(): Generator<KafkaSeen> {
    return walkLog(this.window, 0)
  }

  /** Loads the batch's codec. Returns why chronik cannot decode the batch, even though it may be valid. */
  async prepare({bytes, header: {compression}}: Batch): Promise<string | undefined> {
    if (bytes > BATCH_BYTES_MAX) return `a batch of ${formatCount(bytes)} bytes is too large to decode`
    if (!compression || this.#codecs[compression] || (await loadCodec(this.#codecs, compression))) return undefined
    return `no ${compression} decompressor is available on this machine`
  }

  /** The `data` of the records is valid until the next read from this file. */
  async records(batch: Batch, schema: LogSchema): Promise<{records: DecodedRecord[]; why?: string}> {
    const why = await this.prepare(batch)
    return why ? {records: [], why} : recordsOf(this.bytesOf(batch), batch.header, this.#codecs, schema)
  }

  /** Call `prepare` first. */
  count(batch: Batch): {records: number; why?: string} {
    return countRecords(this.bytesOf(batch), batch.header, this.#codecs)
  }

  /** Valid until the next read from this file. */
  bytesOf({at, bytes}: Batch): Uint8Array {
    if (bytes <= WINDOW_BYTES) return this.window.view(at, bytes)
    const all = new Uint8Array(bytes)
    return all.subarray(0, this.#files.readAt(this.window.path, at, all))
  }

  /** The schema of the records: by the directory's name, or for a renamed copy by the first records. */
  async schema(folder: Folder): Promise<LogSchema> {
    if (isMetadataLog(folder)) return 'metadata'
    const named = schemaOfTopic(folder.name.replace(/-\d+(\..*)?$/, ''))
    if (named !== 'data') return named
    let probed = 0
    for (const seen of this.batches()) {
      if (++probed > PROBED_BATCHES) break
      if (seen.seen !== 'batch' || seen.header.control || seen.header.recordCount === 0) continue
      for (const schema of ['metadata', 'offsets', 'transactions'] as const) {
        const {records, why} = await this.records(seen, schema)
        if (!why && records.every(r => r.type && !r.why && r.keyBytes < 0 === (schema === 'metadata'))) return schema
      }
      break
    }
    return 'data'
  }
}

/** Like `walkKafka`, but it gives up on a file that does not look like a Kafka log. */
export function walkLog(window: FileWindow, from: number): Generator<KafkaSeen> {
  return walkKafka(window, from, window.size > SEGMENT_BYTES_MAX ? 0 : SEARCH_BYTES)
}

export function lastOffsetOf(header: BatchHeader): number {
  return header.baseOffset + header.lastOffsetDelta
}

/** A compressed message from before Kafka 0.11. Its header has the last offset only, and no record count. */
export function isLegacyWrapper({compression, magic}: BatchHeader): boolean {
  return magic < 2 && compression !== 'none'
}
