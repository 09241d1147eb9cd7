import {fromUtf8, hex32, readInt64, viewOf} from '../../base/bytes.ts'
import {crc32c} from '../../base/crc32c.ts'
import type {ReadOnlyFiles} from '../../io/ports.ts'

/**
 * Files beside Kafka's logs that its brokers can make anew. They are read when they are named themselves, not with
 * their folder.
 */
export type SideFileKind =
  | 'offset index'
  | 'time index'
  | 'index of aborted transactions'
  | 'producer snapshot'
  | 'partition.metadata'
  | 'offset checkpoint'

export function sideFileKind(name: string): SideFileKind | undefined {
  if (/^\d{20}\.index$/.test(name)) return 'offset index'
  if (/^\d{20}\.timeindex$/.test(name)) return 'time index'
  if (/^\d{20}\.txnindex$/.test(name)) return 'index of aborted transactions'
  if (/^\d{20}\.snapshot$/.test(name)) return 'producer snapshot'
  if (name === 'partition.metadata') return name
  return /^(recovery-point|log-start|replication|cleaner)-offset-checkpoint$/.test(name)
    ? 'offset checkpoint'
    : undefined
}

/** The content of such a file: the number of its entries, and the first of them. */
export interface SideFileSaid {
  entries: number
  shown: Array<Record<string, number | string>>
}

const BYTES_MAX = 64 << 20
/** How many entries are shown. */
const SHOWN_MAX = 1_000

/** A text when the file is not sound. `rowsMax`: how many rows of a checkpoint are wanted. */
export function readSideFile(
  files: ReadOnlyFiles,
  path: string,
  kind: SideFileKind,
  rowsMax = SHOWN_MAX,
): SideFileSaid | string {
  const size = files.stat(path)?.size ?? 0
  if (size > BYTES_MAX) return `${size} bytes are too many for ${aOrAn(kind)}`
  const room = new Uint8Array(size)
  const bytes = room.subarray(0, files.readAt(path, 0, room))
  const base = Number(/(\d{20})\.\w+$/.exec(path)?.[1] ?? 0)
  switch (kind) {
    case 'offset index':
      return entriesOf(bytes, 8, (view, at) => ({offset: base + view.getInt32(at), position: view.getInt32(at + 4)}))
    case 'time index':
      return entriesOf(bytes, 12, (view, at) => ({
        timestamp: readInt64(view, at, false) ?? -1,
        offset: base + view.getInt32(at + 8),
      }))
    case 'index of aborted transactions':
      return entriesOf(bytes, 34, (view, at) => ({
        version: view.getInt16(at),
        producerId: readInt64(view, at + 2, false) ?? -1,
        firstOffset: readInt64(view, at + 10, false) ?? -1,
        lastOffset: readInt64(view, at + 18, false) ?? -1,
        lastStableOffset: readInt64(view, at + 26, false) ?? -1,
      }))
    case 'producer snapshot':
      return producerSnapshot(bytes)
    case 'partition.metadata':
    case 'offset checkpoint':
      return textLines(fromUtf8(bytes), kind, rowsMax)
  }
}

function aOrAn(kind: SideFileKind): string {
  return `${/^[aeiou]/.test(kind) ? 'an' : 'a'} ${kind}`
}

type Entry = Record<string, number>

/**
 * Entries of equal length. While its segment is written, an index has room for more: zeros at its end are not entries.
 */
function entriesOf(
  bytes: Uint8Array,
  length: number,
  read: (view: DataView, at: number) => Entry,
): SideFileSaid | string {
  if (bytes.length % length !== 0) return `${bytes.length} bytes are not a whole number of entries of ${length}`
  const view = viewOf(bytes)
  const said: SideFileSaid = {entries: 0, shown: []}
  let before: Entry | undefined
  let end = bytes.length
  while (end > 0 && bytes[end - 1] === 0) end--
  for (let at = 0; at < end; at += length) {
    const entry = read(view, at)
    for (const [field, value] of Object.entries(entry))
      if (value < 0 || (before && value < before[field]))
        return `entry ${said.entries}: ${field} ${value} after ${before?.[field] ?? 'none'}`
    before = entry
    if (said.entries++ < SHOWN_MAX) said.shown.push(entry)
  }
  return said
}

const PRODUCER_BYTES = 46

/** Version, CRC-32C over the rest, a count, and an entry for each producer. */
function producerSnapshot(bytes: Uint8Array): SideFileSaid | string {
  if (bytes.length < 10) return `${bytes.length} bytes are not a producer snapshot`
  const view = viewOf(bytes)
  const version = view.getInt16(0)
  if (version !== 1) return `version ${version}`
  const [stored, computed] = [view.getUint32(2), crc32c(bytes, 6, bytes.length)]
  if (stored !== computed) return `CRC-32C ${hex32(stored)} should be ${hex32(computed)}`
  const entries = view.getInt32(6)
  if (bytes.length !== 10 + entries * PRODUCER_BYTES) return `it says ${entries} producers in ${bytes.length} bytes`
  const shown = Array.from({length: Math.min(entries, SHOWN_MAX)}, (_, i) => {
    const at = 10 + i * PRODUCER_BYTES
    return {
      producerId: readInt64(view, at, false) ?? -1,
      producerEpoch: view.getInt16(at + 8),
      lastSequence: view.getInt32(at + 10),
      lastOffset: readInt64(view, at + 14, false) ?? -1,
    }
  })
  return {entries, shown}
}

function textLines(
  text: string,
  kind: 'partition.metadata' | 'offset checkpoint',
  rowsMax: number,
): SideFileSaid | string {
  const lines = text.split('\n').filter(line => line !== '')
  const shown: SideFileSaid['shown'] = []
  if (kind === 'partition.metadata') {
    for (const line of lines) {
      const match = /^(\w+): (\S+)$/.exec(line)
      if (!match) return `a line that is not a field: ${line.slice(0, 80)}`
      shown.push({[match[1]]: match[2]})
    }
    return {entries: shown.length, shown}
  }
  const [version, count, ...rows] = lines
  if (version !== '0') return `version ${version?.slice(0, 20)}`
  if (Number(count) !== rows.length) return `it says ${count?.slice(0, 20)} partitions, ${rows.length} are there`
  for (const row of rows) {
    const match = /^(\S+) (\d+) (\d+)$/.exec(row)
    if (!match) return `a line that names no offset: ${row.slice(0, 80)}`
    shown.push({topic: match[1], partition: Number(match[2]), offset: Number(match[3])})
  }
  return {entries: rows.length, shown: shown.slice(0, rowsMax)}
}
