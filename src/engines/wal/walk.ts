import type {FileWindow} from '../disk/file-window.ts'
import {describe} from './describe.ts'
import {decide, type RecordContent} from './kinds.ts'
import {resync, type SeenRecord, scanAt} from './scan.ts'

/** A record or a range of invalid bytes, in file order. */
export type Seen =
  | {seen: 'record'; at: number; bytes: number; record: SeenRecord; content: RecordContent; description: string}
  /** Invalid bytes up to the next valid record. `end`: they reach the end of the file. */
  | {seen: 'invalid'; at: number; bytes: number; why: string; end: boolean; crc32?: number; flag?: number}

/** Scans one file from `from` on, and continues after damage. Memory does not grow with the file. */
export function* walk(window: FileWindow, from = 0): Generator<Seen> {
  for (let at = from; at < window.size; ) {
    const scanned = scanAt(window, at)
    if (scanned.found === 'record') {
      const {record} = scanned
      const content = decide(window, record)
      yield {seen: 'record', at, bytes: record.bytes, record, content, description: describe(window, record, content)}
      at += record.bytes
      continue
    }
    const next = nextByLength(window, at, scanned) ?? resync(window, at)
    const known = scanned.found === 'invalid' ? {crc32: scanned.crc32, flag: scanned.flag} : {}
    yield {seen: 'invalid', at, bytes: next - at, why: scanned.why, end: next >= window.size, ...known}
    at = next
  }
}

/**
 * If only the CRC is wrong and the length leads to a valid record, the scan resumes there. A search could stop at a
 * payload that looks like a record.
 */
function nextByLength(window: FileWindow, at: number, scanned: ReturnType<typeof scanAt>): number | undefined {
  if (scanned.found !== 'invalid' || scanned.bytes === undefined) return undefined
  const next = at + scanned.bytes
  if (next === window.size) return next
  return next < window.size && scanAt(window, next).found === 'record' ? next : undefined
}
