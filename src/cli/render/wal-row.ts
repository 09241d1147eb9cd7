import {hex32} from '../../base/bytes.ts'
import {ENTRY_TYPES, type RecordContent} from '../../engines/wal/kinds.ts'
import type {Seen} from '../../engines/wal/walk.ts'
import {sanitise, shortened} from './sanitise.ts'

/** Short names for the KIND column, which is as wide as `HardState`. */
const SHORT: Partial<Record<RecordContent['kind'], string>> = {SnapshotMarker: 'Snapshot'}
const DESCRIPTION_MAX = 400

export const KIND_NAMES = ['Entry', 'HardState', 'ConfState', 'SnapshotMarker', 'BatchMark', 'Opaque'] as const
export type KindName = (typeof KIND_NAMES)[number]

export function kindOf(seen: Seen): KindName {
  if (seen.seen === 'record') return seen.content.kind
  return seen.flag !== undefined && seen.flag >= 1 && seen.flag <= 5 ? KIND_NAMES[seen.flag - 1] : 'Opaque'
}

/** The width of the AT column. It depends on the file's size, so that rows can be streamed. */
export function atWidth(fileBytes: number): number {
  return Math.max(6, String(fileBytes).length)
}

export function rowHead(width: number): string {
  return `${'AT'.padStart(width)}  BYTES  CRC  KIND       TERM  INDEX  WHAT`
}

/** `  3035    117  ok   Entry         1     23  create topic orders, 3 partitions` */
export function walRow(seen: Seen, width: number, description = descriptionOf(seen)): string {
  const crc = seen.seen === 'record' ? 'ok ' : seen.crc32 === undefined ? '-  ' : 'BAD'
  const kind = kindOf(seen)
  const cells = [
    String(seen.at).padStart(width),
    String(seen.bytes).padStart(5),
    crc,
    (seen.seen === 'invalid' && kind === 'Opaque' ? '?' : (SHORT[kind] ?? kind)).padEnd(9),
    text(termOf(seen)).padStart(4),
    text(indexOf(seen)).padStart(5),
    description,
  ]
  return cells.join('  ').trimEnd()
}

/**
 * A row of `--follow`, which interleaves files:
 * `n2  wal_0_0.log@4021    63 B  crc ok  HardState  term 4  vote 2  commit 58`
 */
export function walLine(seen: Seen, node: string, file: string, description = descriptionOf(seen)): string {
  const term = termOf(seen)
  const index = indexOf(seen)
  const type = seen.seen === 'record' && seen.content.kind === 'Entry' && seen.content.entry.type === 0 ? 'Normal' : ''
  const cells = [
    node,
    `${sanitise(file)}@${seen.at}`.padEnd(17),
    `${String(seen.bytes).padStart(4)} B`,
    seen.seen === 'record' ? 'crc ok ' : 'INVALID',
    (SHORT[kindOf(seen)] ?? kindOf(seen)).padEnd(9),
    term === undefined ? '' : `term ${term}`,
    index === undefined ? '' : `index ${index}`,
    type,
    description,
  ]
  return cells.filter(c => c !== '').join('  ')
}

function descriptionOf(seen: Seen): string {
  return shortened(sanitise(seen.seen === 'record' ? seen.description : seen.why), DESCRIPTION_MAX)
}

function termOf(seen: Seen): number | undefined {
  if (seen.seen !== 'record') return undefined
  const {content} = seen
  return content.kind === 'Entry' || content.kind === 'HardState' || content.kind === 'SnapshotMarker'
    ? content.term
    : undefined
}

export function indexOf(seen: Seen): number | undefined {
  if (seen.seen !== 'record') return undefined
  const {content} = seen
  return content.kind === 'Entry' || content.kind === 'SnapshotMarker' ? content.index : undefined
}

function text(n: number | undefined): string {
  return n === undefined ? '' : String(n)
}

/** One record for `--json` (docs/commands-json.md). Numbers beyond 2^53 are decimal strings. */
export function walJson(seen: Seen, where: {node?: number; group: string; file: string}): Record<string, unknown> {
  const head = {node: where.node, group: where.group, file: where.file}
  const place = {at: seen.at, bytes: seen.bytes}
  const crc = (n: number | undefined) => (n === undefined ? {} : {crc32: hex32(n)})
  if (seen.seen === 'invalid')
    return {...head, ...place, ...crc(seen.crc32), crcOk: false, kind: kindOf(seen), why: seen.why}
  const {record, content} = seen
  return {
    ...head,
    ...place,
    ...crc(record.crc32),
    crcOk: true,
    kind: content.kind,
    ...fields(content),
    ...(content.kind === 'Opaque'
      ? {dataBytes: record.dataBytes, why: content.why, baseOffset: whole(record.baseOffset)}
      : {}),
    ...(content.kind === 'BatchMark' ? {seal: record.recordCount === 1} : {}),
    ambiguous: content.ambiguous,
  }
}

function whole(n: number | bigint): number | string {
  return typeof n === 'bigint' ? n.toString() : n
}

function fields(content: RecordContent): Record<string, unknown> {
  switch (content.kind) {
    case 'Entry':
      return {
        type: ENTRY_TYPES[content.entry.type],
        term: content.term,
        index: content.index,
        dataBytes: content.entry.dataBytes,
      }
    case 'HardState':
      return {term: content.term, vote: content.vote, commit: content.commit}
    case 'ConfState':
      return {voters: content.confState.voters, learners: content.confState.learners}
    case 'SnapshotMarker':
      return {term: content.term, index: content.index, installed: content.installed}
    case 'BatchMark':
      return {
        batchBytes: content.mark.batchBytes,
        lastIndex: content.mark.lastIndex,
        predecessorBytes: content.mark.predecessorBytes,
      }
    case 'Opaque':
      return {}
  }
}
