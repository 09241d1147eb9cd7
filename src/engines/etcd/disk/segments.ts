/**
 * Scans WAL segments by the rules of etcd's wal/decoder.go, but continues after damage. A segment is preallocated with
 * zeros, and holds frames that are aligned to 8 bytes:
 *   | length (7 bytes, little-endian) | 0x80 + padding, or 0 | record | padding |
 */
import {crc32c} from '../../../base/crc32c.ts'
import {FileReader, withFile} from '../../../base/io/node/file-reader.ts'
import {dataBlocks} from '../../../disk/data-blocks.ts'
import type {FilePosition} from '../../api.ts'
import {decodeEnvelope, type Envelope, type WalRecord} from './records.ts'

const WORD = 8
const SECTOR = 512
const WINDOW = 1 << 20
/** Few frames follow the place at which an earlier reading has ended. */
const END_WINDOW = 1 << 14
const ZEROS = Buffer.alloc(SECTOR)

export interface SegmentDamage {
  kind: 'damage'
  /** How etcd takes it in the last segment: as the end of the log, as an incomplete write, or as an error. */
  seenAs: 'end' | 'torn' | 'error'
  why: string
}

export interface Scanned<Content = WalRecord | SegmentDamage> extends Required<FilePosition> {
  content: Content
}

interface Frame {
  content: WalRecord | SegmentDamage
  bytes: number
  /** The stored CRC, if the frame has one. */
  crc?: number
}

export function* scanSegments(paths: readonly string[]): Generator<Scanned> {
  let crc = 0
  for (const path of paths) {
    const file = FileReader.open(path, WINDOW)
    try {
      crc = file ? yield* scanSegment(file, path, crc) : 0
    } finally {
      file?.close()
    }
  }
}

/** The frames of each segment up to its first invalid one. The CRC of the frame at `from` is not checked again. */
export function* framesFrom(paths: readonly string[], from?: FilePosition): Generator<Scanned> {
  for (const path of paths.filter(path => !from || path >= from.file)) {
    const file = FileReader.open(path, path === from?.file ? END_WINDOW : WINDOW)
    if (!file) continue
    try {
      let at = path === from?.file ? (from.at ?? 0) : 0
      let crc: number | undefined
      for (let frame: Frame | undefined; frame?.content.kind !== 'damage'; at += frame.bytes, crc = frame.crc) {
        frame = frameAt(file, at, crc)
        yield {file: path, at, bytes: frame.bytes, content: frame.content}
      }
    } finally {
      file.close()
    }
  }
}

export function startsLikeSegment(path: string): boolean {
  const starts = (file: FileReader): boolean =>
    file.read(1, 6).every(byte => byte === 0) && frameAt(file, 0, 0).content.kind === 'crc'
  return withFile(path, starts) ?? false
}

export function seemsEmpty(path: string): boolean {
  return withFile(path, file => [0, WORD].includes(Math.min(file.size, WORD)) && isZero(file.read(0, WORD))) ?? false
}

/** Returns the CRC that the next segment must continue; 0 if it is unknown. */
function* scanSegment(file: FileReader, path: string, previous: number): Generator<Scanned, number> {
  let at = 0
  let crc = previous
  for (;;) {
    const {content, bytes, crc: stored = 0} = frameAt(file, at, crc)
    if (content.kind !== 'damage') {
      if (content.kind === 'crc' && crc !== 0 && stored !== crc) {
        const why = `the CRC chain continues from ${hex(stored)}, but the previous segment ends with ${hex(crc)}`
        yield {file: path, at, bytes, content: damage('error', why)}
      } else yield {file: path, at, bytes, content}
      at += bytes
      crc = stored
      continue
    }
    const next = nextValidFrame(file, at, crc)
    if (at > 0 && next.at === at && content.seenAs === 'end') return crc
    file.refresh()
    // A running member has completed the write since.
    if (frameAt(file, at, crc).content.kind !== 'damage') continue
    yield {file: path, at, bytes: next.at - at, content}
    if (next.crc === undefined) return 0
    at = next.at
    crc = next.crc
  }
}

function frameAt(file: FileReader, at: number, previous: number | undefined): Frame {
  const head = file.read(at, WORD)
  if (head.length === 0) return {bytes: 0, content: damage('end', 'the file is empty')}
  if (head.length < WORD) return {bytes: 0, content: damage('torn', 'the file ends inside a length field')}
  const length = head.readUIntLE(0, 6) + head[6] * 2 ** 48
  if (length === 0 && head[7] === 0) return {bytes: 0, content: damage('end', 'zeros in place of a record')}
  const bytes = WORD + length + (head[7] & 0x80 ? head[7] & 7 : 0)
  if (at + bytes > file.size)
    return {bytes, content: damage('torn', `the file ends inside a record of ${length} bytes`)}
  const envelope = decodeEnvelope(file.read(at + WORD, length))
  const content = validated(envelope, previous)
  const isTorn = content.kind === 'damage' && hasZeroSector(file, at + WORD, at + bytes)
  return {bytes, crc: envelope?.crc, content: isTorn ? damage('torn', 'a sector of the record is zero') : content}
}

function validated(envelope: Envelope | undefined, previous: number | undefined): WalRecord | SegmentDamage {
  if (!envelope) return damage('error', 'not a record')
  const {crc, data, record} = envelope
  const startsChain = previous === undefined || (record?.kind === 'crc' && data.length === 0)
  const expected = startsChain ? crc : crc32c(data, 0, data.length, previous)
  if (crc !== expected) return damage('error', `CRC-32C ${hex(crc)} should be ${hex(expected)}`)
  return record ?? damage('error', 'the record has a wrong type')
}

function hasZeroSector(file: FileReader, from: number, to: number): boolean {
  for (let at = from; at < to; at += SECTOR - (at % SECTOR))
    if (isZero(file.read(at, Math.min(SECTOR - (at % SECTOR), to - at)))) return true
  return false
}

/**
 * The first frame that continues the CRC of a frame before it, and that CRC. Without one, `at` is the end of the bytes
 * that are not zero.
 */
function nextValidFrame(file: FileReader, from: number, previous: number): {at: number; crc?: number} {
  let end = from
  let crc = previous
  for (const at of nonZeroWords(file, from)) {
    end = Math.min(at + WORD, file.size)
    // Every record begins with the tag of its type, the type, and the tag of its CRC.
    const [typeTag, , crcTag] = file.read(at + WORD, 3)
    if (typeTag !== 0x08 || crcTag !== 0x10) continue
    const frame = frameAt(file, at, crc)
    if (frame.content.kind !== 'damage' && at > from) return {at, crc}
    crc = frame.crc ?? crc
  }
  return {at: end}
}

function* nonZeroWords(file: FileReader, from: number): Generator<number> {
  for (const {at, block} of dataBlocks(file, from)) {
    for (let i = 0; i < block.length; i++)
      if (block[i] !== 0) {
        yield at + i - (i % WORD)
        i |= WORD - 1
      }
  }
}

function isZero(bytes: Buffer): boolean {
  return bytes.equals(ZEROS.subarray(0, bytes.length))
}

function damage(seenAs: SegmentDamage['seenAs'], why: string): SegmentDamage {
  return {kind: 'damage', seenAs, why}
}

function hex(crc: number): string {
  return crc.toString(16).padStart(8, '0')
}
