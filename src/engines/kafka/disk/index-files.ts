import {concat, readInt64, viewOf} from '../../../base/bytes.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {offsetInName} from './names.ts'

export type IndexKind = 'offset index' | 'time index' | 'index of aborted transactions'
export type IndexEntry = Record<string, number>

interface Layout {
  bytes: number
  /** The fields that never decrease from one entry to the next. The first of them always increases. */
  sorted: readonly string[]
  read(view: DataView, at: number, baseOffset: number): IndexEntry
}

const int64 = (view: DataView, at: number): number => readInt64(view, at, false) ?? -1

const LAYOUTS: Record<IndexKind, Layout> = {
  'offset index': {
    bytes: 8,
    sorted: ['offset', 'position'],
    read: (view, at, base) => ({offset: base + view.getInt32(at), position: view.getInt32(at + 4)}),
  },
  'time index': {
    bytes: 12,
    sorted: ['timestamp', 'offset'],
    // A producer may send any timestamp, including one beyond 2^53.
    read: (view, at, base) => ({timestamp: Number(view.getBigInt64(at)), offset: base + view.getInt32(at + 8)}),
  },
  'index of aborted transactions': {
    bytes: 34,
    sorted: ['lastOffset'],
    read: (view, at) => ({
      version: view.getInt16(at),
      producerId: int64(view, at + 2),
      firstOffset: int64(view, at + 10),
      lastOffset: int64(view, at + 18),
      lastStableOffset: int64(view, at + 26),
    }),
  },
}

const CHUNK_ENTRIES = 4096

/** One of the three indexes of a segment. Kafka preallocates indexes, so zeros at the end are not entries. */
export class IndexFile {
  readonly entryBytes: number
  /** The number of entries, up to the first invalid one. */
  readonly length: number
  /** Zeros follow the entries. */
  readonly isPadded: boolean
  /** Why the file is invalid, whatever its segment contains. */
  readonly why: string | undefined
  readonly #layout: Layout
  readonly #baseOffset: number
  readonly #view: DataView

  constructor(files: ReadOnlyFiles, path: string, kind: IndexKind) {
    const size = files.stat(path)?.size ?? 0
    const layout = LAYOUTS[kind]
    this.#layout = layout
    this.#baseOffset = offsetInName(path)
    this.entryBytes = layout.bytes
    const chunks: Uint8Array[] = []
    let previous: IndexEntry | undefined
    let length = 0
    let why: string | undefined
    while (!why && length === chunks.length * CHUNK_ENTRIES) {
      const chunk = new Uint8Array(Math.min(CHUNK_ENTRIES * layout.bytes, size - length * layout.bytes))
      const read = files.readAt(path, length * layout.bytes, chunk)
      const end = Math.min(chunk.findLastIndex(byte => byte !== 0) + 1, read - (read % layout.bytes))
      const view = viewOf(chunk)
      chunks.push(chunk)
      for (let at = 0; at < end && !why; at += layout.bytes) {
        const entry = layout.read(view, at, this.#baseOffset)
        const field = layout.sorted.find((name, i) => entry[name] < (previous ? previous[name] + (i === 0 ? 1 : 0) : 0))
        if (field) why = `entry ${length} is out of order: ${field} ${entry[field]} after ${previous?.[field] ?? 0}`
        else length++
        previous = entry
      }
    }
    if (size % layout.bytes !== 0) why ??= `the size is not a multiple of the entry size, ${layout.bytes} bytes`
    this.why = why
    this.length = length
    this.isPadded = !why && length * layout.bytes < size
    this.#view = viewOf(concat(chunks))
  }

  entry(n: number): IndexEntry | undefined {
    return n >= 0 && n < this.length ? this.#layout.read(this.#view, n * this.entryBytes, this.#baseOffset) : undefined
  }
}
