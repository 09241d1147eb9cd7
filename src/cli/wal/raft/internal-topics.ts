import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {TAG_BATCH} from '../../../engines/wal/batches.ts'
import type {Seen} from '../../../engines/wal/walk.ts'
import {plainCodecs} from '../../../protocol/kafka/codecs.ts'
import {type DecodedRecord, recordsOf, schemaOfTopic} from '../../../protocol/kafka/decoded-records.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'

/** The decoded records in a WAL entry of `__consumer_offsets` or `__transaction_state`; none for any other entry. */
export function internalRecords(file: string, seen: Seen): DecodedRecord[] {
  if (seen.seen !== 'record' || seen.content.kind !== 'Entry') return []
  const schema = schemaOfTopic(seen.record.topic)
  const {context, dataAt, dataBytes} = seen.content.entry
  if (schema === 'data' || context[0] !== TAG_BATCH || dataBytes < BATCH_HEADER_BYTES) return []
  const batch = new Uint8Array(dataBytes)
  linkedFiles.readAt(file, dataAt, batch)
  const header = readBatchHeader(batch)
  return header.magic === 2 && !header.control ? recordsOf(batch, header, plainCodecs(), schema).records : []
}
