import {messageOf} from '../../../base/errors.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import type {DecodedRecord} from '../../../protocol/kafka/decoded-records.ts'
import type {TransactionLogValue} from '../../../protocol/kafka/generated/transaction-log-value.ts'
import type {BatchHeader} from '../../../protocol/kafka/record-batch.ts'
import type {OpenTransaction} from '../../disk/reader.ts'
import {ifValid} from './log-dir.ts'
import {LogFile, lastOffsetOf} from './log-file.ts'
import {offsetInName} from './names.ts'
import {readProducerSnapshot} from './side-files.ts'
import {currentFiles, type Folder, segmentsOf} from './volume.ts'

/** Tracks which producers have written transactional records, but no commit or abort marker yet. */
export class TransactionTracker {
  readonly open = new Map<number, OpenTransaction>()

  /** Returns the transaction that the batch ends, if any. */
  add(header: BatchHeader): OpenTransaction | undefined {
    if (!header.transactional) return undefined
    const {producerId, producerEpoch, baseOffset: firstOffset, maxTimestamp: startTimestamp} = header
    const open = this.open.get(producerId)
    if (header.control) {
      this.open.delete(producerId)
      return open
    }
    const lastOffset = lastOffsetOf(header)
    if (open) open.lastOffset = lastOffset
    // The log cleaner keeps a producer's last batch without its records.
    else if (header.recordCount > 0)
      this.open.set(producerId, {producerId, producerEpoch, startTimestamp, firstOffset, lastOffset})
    return undefined
  }
}

/** The open transactions of a partition. `incomplete` says why the list may be wrong. */
export async function openTransactions(
  files: ReadOnlyFiles,
  folder: Folder,
): Promise<{open: OpenTransaction[]; incomplete?: string}> {
  const segments = segmentsOf(files, folder)
  const tracker = trackerAt(files, folder, offsetInName(segments[0]?.name ?? ''))
  const coordinated = new Map<string, OpenTransaction>()
  let incomplete = folder.error
  for (const segment of segments)
    try {
      const log = new LogFile(files, segment)
      const isCoordinator = (await log.schema(folder)) === 'transactions'
      for (const seen of log.batches()) {
        let why: string | undefined
        if (seen.seen === 'invalid')
          why = seen.incomplete && seen.end && segment === segments.at(-1) ? undefined : seen.why
        else if (isCoordinator) {
          const batch = await log.records(seen, 'transactions')
          why = batch.why ?? batch.records.find(record => record.why)?.why
          if (!why) for (const record of batch.records) applyState(coordinated, record)
        } else tracker.add(seen.header)
        if (why) incomplete ??= `${segment.name}@${seen.at}: ${why}`
      }
    } catch (error) {
      incomplete ??= `${segment.name}: ${messageOf(error)}`
    }
  return {open: [...tracker.open.values(), ...coordinated.values()], incomplete}
}

/** A transaction that started in a deleted segment is recorded only in the producer snapshot. */
function trackerAt(files: ReadOnlyFiles, folder: Folder, offset: number): TransactionTracker {
  const tracker = new TransactionTracker()
  const snapshot = currentFiles(folder, 'producer snapshot').find(({name}) => offsetInName(name) === offset)
  const producers = snapshot && ifValid(() => readProducerSnapshot(files, snapshot.path))
  for (const {producerId, producerEpoch, lastOffset, currentTxnFirstOffset: firstOffset} of producers ?? [])
    if (firstOffset !== undefined) tracker.open.set(producerId, {producerId, producerEpoch, firstOffset, lastOffset})
  return tracker
}

function applyState(open: Map<string, OpenTransaction>, {type, fields}: DecodedRecord): void {
  if (type !== 'TransactionLog') return
  const value = fields as TransactionLogValue & {transactionalId: string; state?: string}
  const {transactionalId, state, producerId, producerEpoch, transactionStartTimestampMs: startTimestamp} = value
  if (state === 'Ongoing' || state?.startsWith('Prepare')) {
    const partitions = (value.transactionPartitions ?? []).flatMap(t => t.partitionIds.map(p => `${t.topic}-${p}`))
    open.set(transactionalId, {producerId, producerEpoch, startTimestamp, transactionalId, state, partitions})
  } else open.delete(transactionalId)
}
