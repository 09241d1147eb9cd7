import {viewOf} from '../../../../base/bytes.ts'
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {FileWindow} from '../../../disk/file-window.ts'
import type {LogDir} from '../log-dir.ts'
import {type Batch, isLegacyWrapper, lastOffsetOf} from '../log-file.ts'
import {offsetInName} from '../names.ts'
import {TransactionTracker} from '../transactions.ts'
import {type Entry, isMetadataLog, latestSnapshot, segmentsOf} from '../volume.ts'
import {checkBatches} from './batches.ts'
import type {EpochRun} from './epochs.ts'
import {
  type FileCheck,
  type FolderCheck,
  type Hole,
  type KafkaFinding,
  type LogSummary,
  MAY_NOT_START,
  REFUSES_TO_START,
  type Reaction,
  unnoticed,
} from './findings.ts'
import {SegmentIndexes} from './indexes.ts'

/** Offsets that the log skips, and the segment in which it continues. */
export interface Gap {
  from: number
  to: number
  check: FileCheck
}

/** Verifies the segments of a partition in order, and predicts Kafka's log recovery (`LogLoader.recoverLog`). */
export class SegmentScan implements LogSummary {
  readonly isMetadata: boolean
  readonly segments: readonly Entry[]
  readonly startOffset: number
  /** Kafka has fsynced the offsets below this. */
  readonly recoveryPoint: number
  /** The base offset of the first segment that Kafka validates at its next start. */
  readonly recoveredFrom: number
  /** The offset after the last valid batch. */
  endOffset: number
  /** Invalid bytes follow `endOffset`, so the real end is unknown. */
  endsInDamage = false
  /** The truncation that Kafka's recovery will make, if any. */
  truncation: Reaction | undefined
  readonly epochs: EpochRun[] = []
  readonly gapsBetweenSegments: Gap[] = []
  /** The last gap inside a segment. A compacted log has any number of them. */
  innerGap: Gap | undefined
  /** The log cleaner has removed records from a batch. */
  hasCleanedBatch = false
  validOffsets = 0
  hasTransactions = false
  readonly holes = new Map<KafkaFinding, Hole>()
  /** Those that no valid batch has followed yet. */
  readonly #openHoles: Hole[] = []
  readonly #files: ReadOnlyFiles
  readonly #result: FolderCheck
  readonly #transactions = new TransactionTracker()
  /** False for a partition that was copied without the checkpoints of its log directory. */
  readonly #isPredictable: boolean

  constructor(files: ReadOnlyFiles, result: FolderCheck, logDir: LogDir) {
    this.#files = files
    this.#result = result
    this.isMetadata = isMetadataLog(result.folder)
    this.#isPredictable = this.isMetadata || logDir.folder.kind === 'log directory'
    this.segments = segmentsOf(files, result.folder)
    const bases = this.segments.map(({name}) => offsetInName(name))
    this.startOffset = bases[0] ?? 0
    this.endOffset = this.startOffset
    this.recoveryPoint = logDir.recoveryPoints.get(result.folder.name) ?? 0
    // Kafka recovers the whole metadata log at every start.
    if (this.isMetadata) this.recoveredFrom = 0
    else if (logDir.cleanShutdown) this.recoveredFrom = Number.POSITIVE_INFINITY
    else this.recoveredFrom = bases.findLast(base => base <= this.recoveryPoint) ?? 0
  }

  async run(segments = this.segments): Promise<void> {
    for (const segment of segments) await this.#scan(segment, segment === this.segments.at(-1))
  }

  async #scan(segment: Entry, isActive: boolean): Promise<void> {
    const check = this.#result.file(segment.name)
    const base = offsetInName(segment.name)
    // What Kafka makes of offsets that are out of order depends on how it splits the segment, and on the records.
    const ifDisordered = this.isMetadata ? MAY_NOT_START : undefined
    if (base < this.endOffset)
      check.add(
        'CORRUPT',
        `the segment overlaps the previous one, which ends at offset ${this.endOffset - 1}`,
        ifDisordered,
      )
    else if (base > this.endOffset && !this.endsInDamage)
      this.gapsBetweenSegments.push({from: this.endOffset, to: base - 1, check})
    this.endOffset = base
    this.endsInDamage = false
    const indexes = new SegmentIndexes(this.#files, this.#result, segment)
    const isUnflushed = base >= this.recoveredFrom
    const isRecovered = isUnflushed || indexes.forcesRecovery
    /** Recovery splits a segment whose offsets do not fit its index, which fails unless they ascend. */
    const ifOutOfRange = (...offsets: number[]): Reaction | undefined => {
      const isReached = this.#isPredictable && isRecovered && !reaction
      return isReached && offsets.some(offset => offset < base || offset >= base + 2 ** 31)
        ? REFUSES_TO_START
        : undefined
    }
    let reaction: Reaction | undefined
    await checkBatches(this.#files, check, this.isMetadata, {
      batch: (batch, log) => {
        if (check.batches === 0 && batch.header.baseOffset < base) {
          const why = `the first offset, ${batch.header.baseOffset}, is below the offset in the file name`
          check.add('CORRUPT', why, ifOutOfRange(lastOffsetOf(batch.header)))
          indexes.stop()
        }
        this.#add(batch, check)
        indexes.add(batch, log, this.#transactions.add(batch.header))
      },
      invalid: (finding: KafkaFinding, {crcOk, newerMagic, header}) => {
        indexes.stop()
        this.#transactions.open.clear()
        this.endsInDamage = true
        if (!crcOk) {
          this.#openHoles.push({from: this.endOffset})
          this.holes.set(finding, this.#openHoles.at(-1) as Hole)
        }
        // Kafka fsyncs a topic's segment in the background after rolling it, so a power loss can tear an inactive one.
        const canBeTorn = isActive || (this.#isPredictable && !this.isMetadata)
        if (!canBeTorn || !isUnflushed || this.endOffset < this.recoveryPoint) finding.verdict = 'CORRUPT'
        // Kafka's recovery validates checksums, not the order of offsets.
        if (crcOk && header && !this.truncation)
          finding.kafka = ifOutOfRange(lastOffsetOf(header), Math.max(base, this.endOffset - 1)) ?? ifDisordered
        if (crcOk || !this.#isPredictable) return
        // Nor the magic byte, on which the replay then fails.
        if (newerMagic && this.isMetadata && !this.truncation) {
          const isReplayed = this.endOffset >= offsetInName(latestSnapshot(this.#result.folder)?.name ?? '')
          Object.assign(finding, {verdict: 'CORRUPT', kafka: isReplayed ? REFUSES_TO_START : undefined})
          return
        }
        reaction ??= this.#reaction(isUnflushed, indexes.forcesRecovery, isActive)
        finding.kafka = reaction
      },
    })
    const isUnreadable = check.findings.some(finding => finding.verdict === 'UNREADABLE')
    if (isUnreadable || (check.batches === 0 && check.findings.length > 0)) {
      indexes.stop()
      this.#transactions.open.clear()
      this.endsInDamage = true
    }
    indexes.report(this.#isPredictable ? isRecovered : undefined, isActive)
    if (!isActive || isRecovered || isUnreadable) return
    const finding = check.findings.at(-1) ?? this.#result.existing(segment.name.replace('.log', '.index'))?.findings[0]
    const window = finding && new FileWindow(this.#files, segment.path, check.entry.bytes)
    if (finding && window && hasInvalidLength(window, indexes.lastPosition)) finding.kafka = REFUSES_TO_START
  }

  #add(batch: Batch, check: FileCheck): void {
    const {header} = batch
    const {baseOffset, leaderEpoch: epoch} = header
    const last = lastOffsetOf(header)
    if (baseOffset > this.endOffset && !this.endsInDamage && !isLegacyWrapper(header))
      this.innerGap = {from: this.endOffset, to: baseOffset - 1, check}
    this.hasCleanedBatch ||= header.magic === 2 && header.recordCount <= header.lastOffsetDelta
    this.hasTransactions ||= header.transactional
    this.validOffsets += header.lastOffsetDelta + 1
    for (const hole of this.#openHoles.splice(0)) hole.to = baseOffset - 1
    this.endOffset = last + 1
    this.endsInDamage = false
    if (epoch < 0) return
    const run = this.epochs.at(-1)
    if (run?.epoch === epoch) run.last = last
    else this.epochs.push({epoch, first: baseOffset, last})
    // The CRC does not cover the leader epoch.
    if (run && epoch < run.epoch)
      check.add(
        'CORRUPT',
        `the leader epoch decreases from ${run.epoch} to ${epoch} at offset ${baseOffset}`,
        undefined,
        batch,
      )
  }

  /** What Kafka does about the first invalid bytes of a segment, which follow `endOffset`. */
  #reaction(isUnflushed: boolean, hasNoIndex: boolean, isActive: boolean): Reaction {
    if (this.truncation) return this.truncation
    if (hasNoIndex && !isActive)
      return {
        action: 'truncates',
        text: `will truncate this segment at offset ${this.endOffset} and keep the later ones`,
      }
    if (!isUnflushed && !hasNoIndex)
      return unnoticed(`it does not validate flushed segments, so reads may fail at offset ${this.endOffset}`)
    // A metadata log that ends before its snapshot restarts at the snapshot.
    const offset = Math.max(this.endOffset, offsetInName(latestSnapshot(this.#result.folder)?.name ?? ''))
    const text = `will truncate the log to offset ${offset}; later records survive only on other replicas`
    this.truncation = {action: 'truncates', offset, text}
    return this.truncation
  }
}

/** The offset and length fields that precede every batch. */
const LOG_OVERHEAD = 12
const BYTES_UP_TO_MAGIC = 17
const LENGTH_MIN = 14

/**
 * To find the log end offset, Kafka follows the length fields from the last index entry of the active segment. It
 * throws if a length is too small for any batch (`FileLogInputStream.nextBatch`).
 */
function hasInvalidLength(window: FileWindow, from: number): boolean {
  for (let at = from; window.holds(at, BYTES_UP_TO_MAGIC + 1); ) {
    const length = viewOf(window.view(at, LOG_OVERHEAD)).getInt32(8)
    if (length < LENGTH_MIN) return true
    at += LOG_OVERHEAD + length
  }
  return false
}
