/**
 * The classic queues of a virtual host. Big-endian. After a header of 64 bytes, a queue's index (`N.qi`) has rows:
 *
 *   | unacknowledged:8 | persistent:8 | 0 | 1 and an id in the shared store, or 2, position:64 and length:32 | ...
 *
 * At that position, `N.qs` has length:32, hasChecksum:8, 16 bits of a crc32, 0 and the message.
 * Nothing else has a checksum.
 */
import {existsSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {crc32} from '../../../base/crc32.ts'
import {contentOf, directoriesIn, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem} from '../../api.ts'
import {readTable} from './dets.ts'
import {DROPS_TAIL, LOSES_CLASSIC, STOPS_VHOST} from './next-start.ts'
import {decodeTerm} from './terms.ts'

type Item = DiskFile | DiskProblem

const HEADER_BYTES = 64
const ROW_BYTES = 32
const IN_QUEUE_STORE = 2
const ETS_ROW_MAGIC = 'bWLA'
/** RabbitMQ does not read these. */
const LABELS = /^\.(vhost|queue_name)$/
const WITHOUT_MESSAGES = /(\.config|\.ets|clean\.dot|recovery\.dets)$/
const SUMMARIES: ReadonlyArray<readonly [RegExp, string]> = [
  [/\.rdq$/, 'messages of classic queues'],
  [/\.(qi|idx|jif)$/, 'index of a classic queue'],
  [/\.config$/, 'settings of classic queues'],
  [/(\.ets|clean\.dot|recovery\.dets)$/, 'state of classic queues at the shutdown'],
]

export function* virtualHostFiles(dir: string): Generator<Item> {
  const isCleanShutdown = filesIn(join(dir, 'msg_store_persistent')).includes('clean.dot')
  // The store always has a file to append to.
  const store = join(dir, 'msg_store_persistent')
  if (existsSync(store) && !filesIn(store).some(name => name.endsWith('.rdq')))
    yield {
      file: store,
      problem: 'warning',
      loss: 'possible',
      why: 'the message store has no *.rdq file',
      nextStart: LOSES_CLASSIC,
    }
  const queues = directoriesIn(join(dir, 'queues')).map(name => join(dir, 'queues', name))
  for (const folder of [dir, store, join(dir, 'msg_store_transient'), ...queues])
    for (const name of filesIn(folder).filter(own => !LABELS.test(own))) {
      const file = join(folder, name)
      const bytes = statSync(file, {throwIfNoEntry: false})?.size
      const summary = SUMMARIES.find(([pattern]) => pattern.test(name))?.[1] ?? 'unknown content'
      if (name.endsWith('.qs')) yield {file, bytes, summary: 'messages of a classic queue', checked: true}
      else yield {file, bytes, summary, checked: false, holdsData: bytes !== 0 && !WITHOUT_MESSAGES.test(name)}
      // A crash between the writes or the deletions of the two files leaves this too.
      if (name.endsWith('.qs') && !existsSync(file.replace(/qs$/, 'qi')))
        yield {file, problem: 'warning', loss: 'possible', why: 'its index is missing', nextStart: LOSES_CLASSIC}
      const why = isCleanShutdown ? shutdownStateDamage(file) : undefined
      if (why) yield {file, problem: 'corrupt', why, nextStart: STOPS_VHOST}
      const damage = name.endsWith('.qi') ? damageIn(file) : undefined
      if (!damage) continue
      const {isAtEnd, ...place} = damage
      // A classic queue confirms a message without an fsync.
      if (isAtEnd && !isCleanShutdown) yield {...place, problem: 'torn', loss: 'possible', nextStart: DROPS_TAIL}
      else yield {...place, problem: 'corrupt', nextStart: LOSES_CLASSIC}
    }
}

/** RabbitMQ trusts these tables after a clean shutdown. */
function shutdownStateDamage(file: string): string | undefined {
  const bytes = /\.d?ets$/.test(file) ? contentOf(file) : undefined
  if (!bytes || file.endsWith('.dets')) return bytes && readTable(bytes).damage?.why
  // `ets:tab2file` writes 8 bytes, and then length:32, a magic number and a term for each row and for the end.
  let at = 8
  while (at + 8 <= bytes.length && bytes.toString('latin1', at + 4, at + 8) === ETS_ROW_MAGIC) {
    const end = at + 8 + bytes.readUInt32BE(at)
    const term = decodeTerm(bytes.subarray(at + 8, end))
    if (!Array.isArray(term)) break
    if (term[0] === '$end_of_table') return undefined
    at = end
  }
  return `no valid row at byte ${at}`
}

/** The first invalid row of an index, or the first of its messages that the queue's own store lacks. */
function damageIn(indexFile: string): (Pick<DiskProblem, 'file' | 'at' | 'why'> & {isAtEnd?: boolean}) | undefined {
  const index = contentOf(indexFile)
  if (!index) return undefined
  if (index.length < HEADER_BYTES) return {file: indexFile, why: 'the file ends in its header', isAtEnd: true}
  if (index.toString('latin1', 0, 4) !== 'RCQI') return {file: indexFile, why: 'wrong magic'}
  const file = indexFile.replace(/qi$/, 'qs')
  const store = contentOf(file) ?? Buffer.alloc(0)
  for (let row = HEADER_BYTES; row < index.length; row += ROW_BYTES) {
    if (index[row] === 0) continue
    if (row + ROW_BYTES > index.length) return {file: indexFile, at: row, why: 'the file ends in a row', isAtEnd: true}
    if (index[row] > 1 || index[row + 1] > 1 || index[row + 3] > IN_QUEUE_STORE)
      return {file: indexFile, at: row, why: 'invalid row'}
    if (index[row + 1] === 0 || index[row + 3] !== IN_QUEUE_STORE) continue
    const at = Number(index.readBigUInt64BE(row + 4))
    const length = index.readUInt32BE(row + 12)
    if (at + 8 + length > store.length) return {file, why: `the message at byte ${at} is missing`, isAtEnd: true}
    const checksum = crc32(store.subarray(at + 8, at + 8 + length)) & 0xffff
    if (store.readUInt32BE(at) !== length || (store[at + 4] & 1 && store.readUInt16BE(at + 5) !== checksum))
      return {file, at, why: 'wrong length or checksum of a message'}
  }
  return undefined
}
