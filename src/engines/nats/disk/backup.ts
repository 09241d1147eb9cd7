// The file of `nats stream backup`: a tar file, or NATS's own archive, in an S2 stream.
import {join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {filesIn} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskFile, DiskProblem, DiskState} from '../../api.ts'
import {USE_ANOTHER_BACKUP} from './next-steps.ts'
import {chunksOf, IDENTIFIER, type InvalidChunk} from './s2-stream.ts'

const NAME = /(^|\/)stream\.\w+\.s2$/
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
  const [first] = chunksIn(file)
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
  for (const chunk of chunksIn(file)) {
    if (!Buffer.isBuffer(chunk)) return {file, ...chunk, problem: 'corrupt'}
    head ||= chunk.toString('latin1', 0, ARCHIVE_MAGIC.length)
    tail = Buffer.concat([tail, chunk.subarray(-4 * END_BYTES.tar)]).subarray(-4 * END_BYTES.tar)
    length += chunk.length
  }
  const end = END_BYTES[head === ARCHIVE_MAGIC ? 'archive' : 'tar']
  if (length < end || tail.subarray(-end).some(byte => byte !== 0)) return corrupt('the archive in it is incomplete')
  if (head !== ARCHIVE_MAGIC && tail.includes(FAILED)) return corrupt('the server reported an error while it wrote it')
  return {file, bytes, summary: 'a stream backup; its checksums are valid, and it is complete', checked: true}
}

function chunksIn(file: string): Generator<Buffer | InvalidChunk> {
  return chunksOf((at, length) => read(file, at, length))
}

function read(file: string, at: number, length: number): Buffer {
  const into = Buffer.alloc(length)
  return into.subarray(0, linkedFiles.readAt(file, at, into))
}
