import {equalBytes} from '../../base/bytes.ts'
import {messageOf} from '../../base/errors.ts'
import type {Index, Offset, Term} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../protocol/kafka/record-batch.ts'
import {decodePartitionState} from '../../protocol/wal/partition-state.ts'
import {decodeSidecar, type Sidecar} from '../../protocol/wal/sidecar.ts'
import {FileWindow} from '../disk/file-window.ts'
import {type EntryFound, type LogIdentity, TAG_BATCH} from './batches.ts'
import {crcOver} from './scan.ts'
import {readSegment, type SegmentFile, segmentFiles} from './segments.ts'

/** The broker never writes a larger sidecar. */
const BYTES_MAX = 256 * 1024 * 1024

/**
 * A sidecar compared with its segment. `LEFT OVER`: it is unusable, so the next start reads the segment and removes it.
 * `CORRUPT`: it is wrong, but a start would use it.
 */
export interface SidecarCheck {
  path: string
  bytes: number
  verdict: 'OK' | 'LEFT OVER' | 'CORRUPT'
  why?: string
  /** The sidecar's own summary of the segment's entries, record batches and applied state. */
  firstIndex?: Index
  lastIndex?: Index
  firstTerm?: Term
  lastTerm?: Term
  batches?: number
  firstOffset?: Offset
  nextOffset?: Offset
  appliedIndex?: Index
}

/** Checks the sidecars in a group's folder, in the order of their numbers. */
export function checkSidecars(files: ReadOnlyFiles, dir: string, log: LogIdentity): SidecarCheck[] {
  const found = segmentFiles(files, dir, log.partition, 'idx')
  // Listed after the sidecars, because a running node creates a segment before it writes the sidecar of the one before.
  const segments = segmentFiles(files, dir, log.partition)
  return found.map(({number, path}) => check(files, path, number, segments, log))
}

function check(
  files: ReadOnlyFiles,
  path: string,
  number: number,
  segments: readonly SegmentFile[],
  log: LogIdentity,
): SidecarCheck {
  const bytes = files.stat(path)?.size ?? 0
  const leftOver = (why: string): SidecarCheck => ({path, bytes, verdict: 'LEFT OVER', why})
  if (bytes > BYTES_MAX) return leftOver(`too large (${bytes} bytes)`)
  let content: Uint8Array = new Uint8Array(bytes)
  try {
    content = content.subarray(0, files.readAt(path, 0, content))
  } catch (error) {
    // A running node removes it together with its segment.
    return leftOver(`it cannot be read (${messageOf(error)})`)
  }
  const sidecar = decodeSidecar(content)
  if (typeof sidecar === 'string') return leftOver(sidecar)
  const seen = {path, bytes, ...summaryOf(sidecar)}
  const segment = segments.find(s => s.number === number)
  const unusable = !segment
    ? 'its segment is missing'
    : segment === segments[segments.length - 1]
      ? 'its segment is the last one'
      : whyUnusable(sidecar, segment, log)
  if (!segment || unusable !== undefined) return {...seen, verdict: 'LEFT OVER', why: unusable}
  const why = differs(files, sidecar, segment, log)
  return why === undefined ? {...seen, verdict: 'OK'} : {...seen, verdict: 'CORRUPT', why}
}

function summaryOf({batches, entries, state}: Sidecar): Partial<SidecarCheck> {
  const {first, terms} = entries
  const known = {
    firstIndex: first,
    lastIndex: first + terms.length - 1,
    firstTerm: terms[0],
    lastTerm: terms[terms.length - 1],
    batches: batches.indexes.length,
    firstOffset: batches.baseOffsets[0],
    appliedIndex: state.metadata.index,
  }
  try {
    return {...known, nextOffset: decodePartitionState(state.data).nextOffset}
  } catch {
    return known
  }
}

/** Why a start would reject the sidecar without reading the segment. */
function whyUnusable(
  {bytes, logId, segment: number}: Sidecar,
  segment: SegmentFile,
  log: LogIdentity,
): string | undefined {
  if (log.logId && !equalBytes(logId, log.logId)) return 'it belongs to another log'
  if (number !== segment.number) return `it belongs to segment ${number}`
  if (bytes !== segment.bytes) return `its segment has ${segment.bytes} bytes, expected ${bytes}`
  return undefined
}

/** How the sidecar differs from the whole segment. Undefined if it does not, or if the segment is damaged. */
function differs(files: ReadOnlyFiles, sidecar: Sidecar, file: SegmentFile, log: LogIdentity): string | undefined {
  const entries = new SidecarComparison(sidecar, new FileWindow(files, file.path, file.bytes))
  let records = 0
  const segment = readSegment(files, file, log, batch => {
    records += batch.records
    for (const entry of batch.entries) entries.see(entry)
  })
  if (segment.invalid !== undefined) return undefined
  const {sealAt, segmentBatches} = sidecar
  if (segment.sealAt !== sealAt) return `expected the seal at byte ${sealAt}, found ${segment.sealAt ?? 'none'}`
  if (segment.batches !== segmentBatches || records !== sidecar.records)
    return `expected ${segmentBatches} batches and ${sidecar.records} records, found ${segment.batches} and ${records}`
  const crc = crcOver(segment.window, 0, segment.window.size, 0)
  return entries.end() ?? (crc === sidecar.crc32 ? undefined : 'the CRC of its segment does not match')
}

/** Compares the entries of a segment, in file order, with its sidecar. Only the last entry of each index counts. */
class SidecarComparison {
  readonly #sidecar: Sidecar
  readonly #window: FileWindow
  #lowest = Number.POSITIVE_INFINITY
  #last = 0
  #met = 0
  /** The next of the sidecar's batches. */
  #batch = 0
  #nextOffset: Offset | undefined
  #why: string | undefined

  /** `window` reads the entries' data from the segment. */
  constructor(sidecar: Sidecar, window: FileWindow) {
    this.#sidecar = sidecar
    this.#window = window
  }

  see(entry: EntryFound): void {
    const {at, bytes, index, term} = entry
    const {entries, state} = this.#sidecar
    this.#lowest = Math.min(this.#lowest, index)
    this.#last = index
    const i = index - entries.first
    if (entries.ats[i] !== at) return
    this.#met++
    if (entries.terms[i] !== term || entries.lengths[i] !== bytes)
      this.#why ??= `entry ${index} has term ${term} and ${bytes} bytes, expected ${entries.terms[i]} and ${entries.lengths[i]}`
    if (entry.tag === TAG_BATCH && index <= state.metadata.index) this.#seeBatch(entry)
  }

  #seeBatch({dataAt, dataBytes, index}: EntryFound): void {
    const {baseOffsets, indexes, maxTimestampsMs} = this.#sidecar.batches
    const n = this.#batch
    if (dataBytes < BATCH_HEADER_BYTES) return
    const header = readBatchHeader(this.#window.view(dataAt, BATCH_HEADER_BYTES))
    this.#nextOffset = header.baseOffset + header.lastOffsetDelta + 1
    // The sidecar omits the batches that were below the log start when it was written.
    if (n === 0 && (indexes[0] ?? Number.POSITIVE_INFINITY) > index) return
    this.#batch++
    if (n >= indexes.length) this.#why ??= `it does not list the batch of entry ${index}`
    else if (indexes[n] !== index || baseOffsets[n] !== header.baseOffset || maxTimestampsMs[n] !== header.maxTimestamp)
      this.#why ??= `the batch of entry ${index} begins at offset ${header.baseOffset}, max timestamp ${header.maxTimestamp}; expected entry ${indexes[n]}, ${baseOffsets[n]}, ${maxTimestampsMs[n]}`
  }

  end(): string | undefined {
    const {batches, entries, state} = this.#sidecar
    if (this.#why !== undefined) return this.#why
    const {ats, first, terms} = entries
    const last = first + ats.length - 1
    if (this.#lowest !== first || this.#last !== last || this.#met !== ats.length)
      return `expected entries ${first} to ${last}, found ${this.#lowest} to ${this.#last} with ${this.#met} at the listed positions`
    const {index, term} = state.metadata
    if (index < first || index > last || terms[index - first] !== term)
      return `its applied state is for entry ${index} of term ${term}, which is not in its segment`
    if (this.#batch !== batches.indexes.length)
      return `expected ${batches.indexes.length} batches, found ${this.#batch}`
    try {
      const {nextOffset} = decodePartitionState(state.data)
      return this.#nextOffset === undefined || nextOffset === this.#nextOffset
        ? undefined
        : `the next offset at its end is ${this.#nextOffset}, expected ${nextOffset}`
    } catch (error) {
      return `malformed applied state (${messageOf(error)})`
    }
  }
}
