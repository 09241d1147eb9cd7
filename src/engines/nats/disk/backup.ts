// The file of `nats stream backup`: a tar file, or NATS's own archive, in an S2 stream. That is a series of chunks:
// type u8, length u24, and for data a masked CRC-32C of the uncompressed bytes.
import {join} from 'node:path'
import {crc32c} from '../../../base/crc32c.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {filesIn} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskFile, DiskProblem, DiskState} from '../../api.ts'
import {USE_ANOTHER_BACKUP} from './next-steps.ts'
import {decompressS2} from './s2.ts'

const IDENTIFIER = Buffer.from('\xff\x06\0\0S2sTwO', 'latin1')
const NAME = /(^|\/)stream\.\w+\.s2$/
const COMPRESSED = 0
const UNCOMPRESSED = 1
const SKIPPABLE = 0x80
const ARCHIVE_MAGIC = 'NATSARC1'
/** The zeros that end each kind of archive. */
const END_BYTES = {tar: 1_024, archive: 5}
/** The server writes this file into a tar file that it cannot complete. */
const FAILED = 'errors.txt\0'

/** `path`: the file, or the directory that has it beside `backup.json`. Undefined: it is neither. */
export function readBackup(path: string): DiskState | undefined {
  const name = filesIn(path).find(one => NAME.test(one))
  const file = name ? join(path, name) : path
  if (linkedFiles.stat(file)?.kind !== 'file' || !(NAME.test(file) || startsLikeBackup(file))) return undefined
  const checked = once(() => check(file))
  const description = name && {
    file: join(path, 'backup.json'),
    summary: "the stream's configuration",
    checked: false,
    holdsData: false,
  }
  return {
    entries: [],
    files: {[Symbol.iterator]: () => [...(description ? [described(description)] : []), checked()].values()},
    get nextSteps() {
      return 'problem' in checked() ? [USE_ANOTHER_BACKUP] : []
    },
  }
}

function described(item: DiskFile): DiskFile | DiskProblem {
  const bytes = linkedFiles.stat(item.file)?.size
  return bytes ? {...item, bytes} : {file: item.file, problem: 'warning', why: 'it is missing or empty'}
}

/** Other programs use S2 too. */
function startsLikeBackup(file: string): boolean {
  if (!read(file, 0, IDENTIFIER.length).equals(IDENTIFIER)) return false
  const [first] = chunksOf(file)
  return (
    Buffer.isBuffer(first) &&
    new RegExp(`^(${ARCHIVE_MAGIC}|(PaxHeaders\\.0/)?meta\\.inf)`).test(first.toString('latin1', 0, 32))
  )
}

function check(file: string): DiskFile | DiskProblem {
  const bytes = linkedFiles.stat(file)?.size ?? 0
  const corrupt = (why: string): DiskProblem => ({file, bytes, problem: 'corrupt', why})
  if (!read(file, 0, IDENTIFIER.length).equals(IDENTIFIER)) return corrupt('it does not begin like an S2 stream')
  let head = ''
  let tail = Buffer.alloc(0)
  let length = 0
  for (const chunk of chunksOf(file)) {
    if (!Buffer.isBuffer(chunk)) return chunk
    head ||= chunk.toString('latin1', 0, ARCHIVE_MAGIC.length)
    tail = Buffer.concat([tail, chunk.subarray(-4 * END_BYTES.tar)]).subarray(-4 * END_BYTES.tar)
    length += chunk.length
  }
  const end = END_BYTES[head === ARCHIVE_MAGIC ? 'archive' : 'tar']
  if (length < end || tail.subarray(-end).some(byte => byte !== 0)) return corrupt('the archive in it is incomplete')
  if (head !== ARCHIVE_MAGIC && tail.includes(FAILED)) return corrupt('the server reported an error while it wrote it')
  return {file, bytes, summary: 'a stream backup; its checksums are valid, and it is complete', checked: true}
}

/** Ends after the first problem. */
function* chunksOf(file: string): Generator<Buffer | DiskProblem> {
  for (let at = 0, header = read(file, 0, 4); header.length > 0; header = read(file, at, 4)) {
    const length = header.length === 4 ? header.readUIntLE(1, 3) : 1
    const body = read(file, at + 4, length)
    const data = body.length < length ? 'the file ends inside a chunk' : dataOf(header[0], body)
    if (typeof data === 'string')
      return yield {file, at, bytes: header.length + body.length, problem: 'corrupt', why: data}
    if (data.length > 0) yield data
    at += 4 + length
  }
}

/** A string says why the chunk is invalid. */
function dataOf(type: number, body: Buffer): Buffer | string {
  // A backup has no padding and no index, so only an identifier can be skipped.
  if (type >= SKIPPABLE && body.equals(IDENTIFIER.subarray(4))) return Buffer.alloc(0)
  if ((type !== COMPRESSED && type !== UNCOMPRESSED) || body.length < 4) return 'not a chunk of data'
  try {
    const data = type === COMPRESSED ? decompressS2(body.subarray(4)) : body.subarray(4)
    const crc = crc32c(data)
    return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0 === body.readUInt32LE(0) ? data : 'CRC-32C mismatch'
  } catch (error) {
    if (error instanceof RangeError) return 'the chunk cannot be decompressed'
    throw error
  }
}

function read(file: string, at: number, length: number): Buffer {
  const into = Buffer.alloc(length)
  return into.subarray(0, linkedFiles.readAt(file, at, into))
}
