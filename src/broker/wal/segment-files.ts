import {isDiskFull} from '../../base/errors.ts'
import type {Index} from '../../base/ids.ts'
import {merged} from '../../base/merged.ts'
import type {HardState} from '../../protocol/wal/eraftpb.ts'
import {BatchEncoder} from './batch-encoder.ts'
import type {EntryIndex} from './entry-index.ts'
import type {BatchContent} from './parts.ts'
import {RESERVE_FILE, withReserve} from './reserve.ts'
import {countBatch, type HeadState, sealBytes, writeHead} from './segment-ends.ts'
import type {Segment} from './segment-scan.ts'
import {noteEntries} from './sidecars.ts'
import {syncOrTruncate} from './sync-or-truncate.ts'
import type {GroupLogOptions} from './types.ts'

/** The head of a segment that changes where the log begins. */
export interface NewHead extends HeadState {
  installed: boolean
}

/**
 * The segments of one log: appends batches to the last one, creates the next, and seals the previous. Calls must not
 * overlap. On a full disk they reject and leave nothing behind. Any other error is fatal, and is reported to
 * `options.fail` before the call rejects.
 *
 * The index describes only synced entries.
 */
export class SegmentFiles {
  readonly figures = {batches: 0, writes: 0, bytes: 0, syncMs: 0}
  readonly #options: GroupLogOptions
  readonly #logId: Uint8Array
  readonly #index: EntryIndex
  readonly #encoder: BatchEncoder
  readonly #segments: Segment[]
  #synced: HeadState
  #hasFailed = false
  /** When the last segment began, or this process opened it. */
  #begunMs: number
  /** Segments of lower numbers hold no entry of the log. */
  #firstLiveSegment = 0

  constructor(
    options: GroupLogOptions,
    logId: Uint8Array,
    {head, index, segments}: {head: HeadState; index: EntryIndex; segments: Segment[]},
  ) {
    this.#options = options
    this.#logId = logId
    this.#index = index
    this.#encoder = new BatchEncoder(options.topic, options.partition, logId, options.parts.records)
    this.#segments = segments
    this.#synced = head
    this.#begunMs = options.clock.monotonicMs()
    this.#updateFirstLive()
  }

  /** Oldest first. */
  get all(): readonly Segment[] {
    return this.#segments
  }

  get #last(): Segment {
    return this.#segments[this.#segments.length - 1]
  }

  get synced(): HeadState {
    return this.#synced
  }

  /** Index of the last entry whose bytes are synced. */
  get syncedIndex(): Index {
    return this.#index.last
  }

  get hasFailed(): boolean {
    return this.#hasFailed
  }

  /** The last segment is large or old enough. */
  get isFinished(): boolean {
    const {clock} = this.#options
    const {bytes: segmentBytesMax, ms: segmentMsMax} = this.#options.segmentLimits()
    const isOld = segmentMsMax !== undefined && clock.monotonicMs() - this.#begunMs > segmentMsMax
    return this.#last.size >= segmentBytesMax || isOld
  }

  /** Detaches the oldest segment if it holds no live entry. The caller removes its files. */
  releaseObsolete(): Segment | undefined {
    return this.#segments[0].number < this.#firstLiveSegment ? this.#segments.shift() : undefined
  }

  /**
   * A sealed segment and the table of its entries, for a sidecar that the caller writes now; undefined: it needs none.
   */
  beginSidecar(number: number): {segment: Segment; entries: Uint8Array} | undefined {
    const segment = this.#segments.find(s => s.number === number)
    const entries = segment?.entries
    if (!segment || !entries) return undefined
    segment.entries = undefined
    segment.hasSidecar = true
    return {segment, entries}
  }

  /** Records a HardState that is equivalent to the synced one. */
  noteHardState(hardState: HardState): void {
    this.#synced = merged(this.#synced, {hardState})
  }

  /** Writes one batch at the end of the last segment and syncs it. `mayUseReserve` applies to a full disk. */
  async append(content: BatchContent, mayUseReserve = false): Promise<void> {
    const {clock} = this.#options
    const {entries, hardState} = content
    if (!mayUseReserve && !this.#options.reserve.whole) await this.refillReserve()
    const segment = this.#last
    const {number, size} = segment
    const {bytes, places} = this.#encoder.encode(content, size, this.#index.last)
    const begunMs = clock.monotonicMs()
    const records = entries.length + (hardState ? 2 : 1)
    if (mayUseReserve) await this.#fromReserve(() => this.#appendTo(segment, bytes, records))
    else await this.#appendTo(segment, bytes, records)
    if (entries.length > 0) this.#index.truncate(entries[0].index)
    for (let i = 0; i < entries.length; i++)
      this.#index.push(entries[i].term, number, size + places[2 * i], places[2 * i + 1])
    if (hardState) this.noteHardState(hardState)
    const {figures} = this
    figures.batches++
    figures.writes += entries.length
    figures.syncMs += clock.monotonicMs() - begunMs
    figures.bytes += bytes.length
  }

  /**
   * The first step of a rotation: syncs the new head, then its directory entry. `seal` and `switchTo` follow. Recovery
   * completes a rotation that a crash interrupts.
   */
  async createNext(head: NewHead): Promise<Segment> {
    const options = this.#options
    const {number, path, size} = this.#last
    const {installed, ...state} = head
    const about = {head: state, installed, lastIndex: this.#index.last, predecessorBytes: size}
    await this.refillReserve()
    let next: Segment
    try {
      next = await writeHead(options, this.#logId, number + 1, about)
    } catch (error) {
      if (!isDiskFull(error)) throw this.failed(error, path)
      // Otherwise a power loss could bring the head back, with a length that the previous segment has since outgrown.
      await this.#durable(() => options.disk.syncDir(options.dir), options.dir)
      throw error
    }
    await this.#durable(() => next.file.sync(), next.path)
    await this.#durable(() => options.disk.syncDir(options.dir), next.path)
    return next
  }

  /** Seals the last segment, using the reserve if necessary. */
  async seal(): Promise<void> {
    const segment = this.#last
    const sealAt = segment.size
    const bytes = sealBytes(this.#options, this.#logId, segment, this.#index.last)
    await this.#fromReserve(() => this.#appendTo(segment, bytes, 1))
    segment.sealAt = sealAt
  }

  switchTo(next: Segment): void {
    if (this.#options.sidecars) noteEntries(this.#last, this.#index)
    this.#segments.push(next)
    this.#begunMs = this.#options.clock.monotonicMs()
  }

  /**
   * The head of the last segment says that the log begins after its marker; with `drops`, that it holds nothing else.
   */
  startAfter(head: HeadState, drops: boolean): void {
    const {index} = head.marker
    this.#synced = head
    if (drops) this.#index.restart(index)
    else this.#index.dropTo(index)
    this.#updateFirstLive()
  }

  /** Only called while nothing is being written: an entry that is being replaced still counts. */
  #updateFirstLive(): void {
    const index = this.#index
    this.#firstLiveSegment = index.count > 0 ? index.place(index.first).segment : this.#last.number
  }

  /** Entries must not use the space that was released for votes. */
  async refillReserve(): Promise<void> {
    const {reserve} = this.#options
    if (reserve.whole) return
    try {
      await reserve.refill()
    } catch (error) {
      throw this.failed(error, RESERVE_FILE)
    }
  }

  async #fromReserve(work: () => Promise<void>): Promise<void> {
    try {
      await withReserve(this.#options.reserve, work)
    } catch (error) {
      throw this.#hasFailed ? error : this.failed(error, RESERVE_FILE)
    }
  }

  async #appendTo(segment: Segment, bytes: Uint8Array, records: number): Promise<void> {
    try {
      await segment.file.append([bytes])
    } catch (error) {
      if (!isDiskFull(error)) throw this.failed(error, segment.path)
      // Nothing of it was acknowledged, so the file is truncated to its synced length.
      await this.#durable(() => segment.file.truncate(segment.size), segment.path)
      await this.#durable(() => segment.file.sync(), segment.path)
      throw error
    }
    await this.#durable(() => syncOrTruncate(segment.file, segment.size), segment.path)
    countBatch(segment, bytes, records)
  }

  /**
   * A failed sync is fatal, whatever the error: the disk's content is then unknown, and a retry might only appear to
   * succeed.
   */
  async #durable(sync: () => Promise<void>, path: string): Promise<void> {
    try {
      await sync()
    } catch (error) {
      this.#fail(error, path)
      throw error
    }
  }

  /** Returns the error. Every error except a full disk stops the node. */
  failed(error: unknown, path: string): unknown {
    if (!isDiskFull(error)) this.#fail(error, path)
    return error
  }

  #fail(error: unknown, file: string): void {
    this.#hasFailed = true
    this.#options.fail(error, file)
  }
}
