import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {readMarker} from '../../../../protocol/kafka/transaction-marker.ts'
import type {OpenTransaction} from '../../../disk/reader.ts'
import {type IndexEntry, IndexFile, type IndexKind} from '../index-files.ts'
import {type Batch, type LogFile, lastOffsetOf} from '../log-file.ts'
import {offsetInName} from '../names.ts'
import {type Entry, isMetadataLog} from '../volume.ts'
import {type FolderCheck, repairs, unnoticed} from './findings.ts'

/** A position in one index, and the first mismatch with the segment. */
class Cursor {
  readonly name: string
  readonly exists: boolean
  readonly index: IndexFile | undefined
  entry: IndexEntry | undefined
  why: string | undefined
  #n = 0

  constructor(files: ReadOnlyFiles, result: FolderCheck, segment: Entry, extension: string, kind: IndexKind) {
    // The indexes of a .swap segment may or may not have been renamed already.
    const name = segment.name.replace('.log', extension)
    const check = result.existing(name) ?? result.existing(name.replace('.swap', ''))
    this.name = check?.entry.name ?? name
    this.exists = check !== undefined
    this.index = check?.read(path => new IndexFile(files, path, kind))
    this.entry = this.index?.entry(0)
    this.why = this.index?.why
  }

  next(): void {
    this.entry = this.index?.entry(++this.#n)
  }

  mismatch(why: string): void {
    this.why ??= `entry ${this.#n} ${why}`
  }
}

/**
 * Compares the three indexes of a segment with its batches. Create it before the segment is opened: a running broker
 * appends to the segment first.
 */
export class SegmentIndexes {
  /** Kafka recovers the segment even after a clean shutdown (`LogSegment.sanityCheck`). */
  readonly forcesRecovery: boolean
  readonly #result: FolderCheck
  readonly #offsets: Cursor
  readonly #times: Cursor
  readonly #aborts: Cursor
  #lastOffset: number
  #maxTimestamp = -1
  #isDamaged = false

  constructor(files: ReadOnlyFiles, result: FolderCheck, segment: Entry) {
    this.#result = result
    this.#offsets = new Cursor(files, result, segment, '.index', 'offset index')
    this.#times = new Cursor(files, result, segment, '.timeindex', 'time index')
    this.#aborts = new Cursor(files, result, segment, '.txnindex', 'index of aborted transactions')
    this.#lastOffset = offsetInName(segment.name) - 1
    const firstAbort = this.#aborts.entry?.lastOffset ?? (this.#aborts.index?.isPadded ? 0 : Number.POSITIVE_INFINITY)
    this.forcesRecovery = !this.#offsets.exists || firstAbort <= this.#lastOffset
  }

  /** The position in the last entry of the offset index. */
  get lastPosition(): number {
    const {index} = this.#offsets
    return index?.entry(index.length - 1)?.position ?? 0
  }

  /** Ends the comparison: after damage in the segment, a mismatch says nothing about the index. */
  stop(): void {
    this.#isDamaged = true
  }

  /** `ended` is the transaction that the batch commits or aborts. */
  add(batch: Batch, log: LogFile, ended: OpenTransaction | undefined): void {
    if (this.#isDamaged) return
    const {at, bytes, header} = batch
    const last = lastOffsetOf(header)
    // One entry may stand for several batches that were appended together, so its offset may be in a later batch.
    for (const c = this.#offsets; c.entry && c.entry.position < at + bytes; c.next())
      if (c.entry.position !== at) c.mismatch(`points to byte ${c.entry.position}, where no batch starts`)
      else if (c.entry.offset <= this.#lastOffset)
        c.mismatch(`maps offset ${c.entry.offset} to the batch at offset ${header.baseOffset}`)
    for (const c = this.#times; c.entry && c.entry.offset <= last; c.next())
      if (header.magic === 2 && header.maxTimestamp >= 0 && c.entry.timestamp !== header.maxTimestamp)
        c.mismatch(
          `has timestamp ${c.entry.timestamp} for offset ${c.entry.offset}, but the log has ${header.maxTimestamp}`,
        )
    const isAbort = header.control && header.transactional && readMarker(log.bytesOf(batch))?.committed === false
    let isIndexed = false
    for (const c = this.#aborts; c.entry && c.entry.lastOffset <= last; c.next()) {
      const {producerId, firstOffset, lastOffset, lastStableOffset} = c.entry
      isIndexed = isAbort && lastOffset === last && producerId === header.producerId
      if (!isIndexed) c.mismatch(`has no abort marker of producer ${producerId} at offset ${lastOffset}`)
      else if (firstOffset < 0) c.mismatch('has an invalid first offset')
      // A fetch stops collecting aborted transactions at an entry whose last stable offset is high enough.
      else if (lastStableOffset < 0 || lastStableOffset > last + 1) c.mismatch('has an invalid last stable offset')
      else if (firstOffset > (ended?.firstOffset ?? last)) c.mismatch(`starts too late, at offset ${firstOffset}`)
    }
    if (isAbort && ended && !isIndexed)
      this.#aborts.why ??= `no entry for the aborted transaction of producer ${header.producerId} at offsets ${ended.firstOffset} to ${last}`
    this.#lastOffset = last
    this.#maxTimestamp = Math.max(this.#maxTimestamp, header.maxTimestamp)
  }

  /** `isRecovered`: Kafka rebuilds these indexes at its next start; undefined if that is unknown. */
  report(isRecovered: boolean | undefined, isActive: boolean): void {
    const effects = [
      [this.#offsets, 'fetches may fail or skip records'],
      [this.#times, 'lookups by timestamp and time-based retention may be wrong'],
      [this.#aborts, 'read_committed consumers may receive aborted records'],
    ] as const
    for (const [cursor, effect] of effects) {
      const {index, exists} = cursor
      // An unreadable index has its finding already, and one that Kafka recreates need not be in a copy.
      if (exists ? !index : isRecovered || this.forcesRecovery) continue
      const lastOffset = index?.entry(index.length - 1)?.offset ?? -1
      const isBeyond = !this.#isDamaged && lastOffset > this.#lastOffset
      if (isBeyond || (!this.#isDamaged && cursor.entry))
        cursor.why ??= `the index points beyond the last offset of its segment, ${this.#lastOffset}`
      // Retention takes the last entry of the time index as the segment's age. Zeros in an offset index only cost time.
      if (cursor === this.#times && index?.isPadded && !isActive && !isRecovered && this.#maxTimestamp > 0)
        cursor.why ??= 'the index of an inactive segment ends in zeros'
      if (!cursor.why) continue
      const check = this.#result.file(cursor.name)
      const why = exists ? cursor.why : `the file is missing: ${cursor.why}`
      // Kafka acknowledges a topic's records before their fsync.
      const loss = isBeyond && !isMetadataLog(this.#result.folder) ? 'possible' : undefined
      if (isRecovered) check.addLoss(loss, 'TORN', why, repairs('will rebuild the index'))
      else if (isRecovered === undefined) check.addLoss(loss, isActive ? 'TORN' : 'CORRUPT', why)
      else check.add('CORRUPT', why, unnoticed(effect))
    }
  }
}
