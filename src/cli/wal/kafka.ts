import {basename, dirname, join, resolve} from 'node:path'
import {hex32, toHex} from '../../base/bytes.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {formatCount} from '../../base/units.ts'
import {type Codecs, loadCodec, plainCodecs} from '../../formats/kafka/codecs.ts'
import type {BatchHeader} from '../../formats/record-batch.ts'
import {FileWindow, WINDOW_BYTES} from '../../inspect/file-window.ts'
import {
  type KafkaFile,
  kafkaFiles,
  readEpochCheckpoint,
  readMetaProperties,
  readQuorumState,
} from '../../inspect/kafka/files.ts'
import {countRecords, type RecordSaid, recordsOf} from '../../inspect/kafka/records.ts'
import {type KafkaSeen, walkKafka} from '../../inspect/kafka/segment.ts'
import {readSideFile} from '../../inspect/kafka/side-files.ts'
import {readTail} from '../../inspect/tail.ts'
import type {FaultyBytes} from '../../inspect/verify.ts'
import {nodeFiles} from '../../io/node/read-only-files.ts'
import {groupOf} from '../nodes.ts'
import type {Printer} from '../render/printer.ts'
import {sanitise, shortened} from '../render/sanitise.ts'
import {tildePath} from '../status-table.ts'
import {NODE_WORD, nodeDirs} from './sources.ts'
import {tailLine} from './totals.ts'

const METADATA_LOG = '__cluster_metadata-0'
const VALUE_SHOWN_MAX = 200
/** A larger batch is not opened. */
const OPENED_BYTES_MAX = 128 * 1024 * 1024

/** A file of Apache Kafka, and the node that it was found on; none for a path that was typed. */
export interface KafkaSource extends KafkaFile {
  node?: NodeId
}

/**
 * The files of Apache Kafka that the words name; undefined when one of them names none. Nodes, or no word at all, mean
 * those of the cluster in `clusterDir`, where that runs Kafka. Of a node or a folder it is the partition of `-t` and
 * `--partition` that is meant; without them the metadata log of a node (with `allGroups` every log that it has), and
 * everything in a folder.
 */
export function kafkaWords(
  words: readonly string[],
  clusterDir: string,
  flags: {topic?: string; partition?: number; allGroups?: boolean},
): KafkaSource[] | undefined {
  const found: KafkaSource[] = []
  const dirs = nodeDirs(clusterDir)
  const asked = flags.topic !== undefined || flags.partition !== undefined
  // `orders/0` lies in `orders-0`.
  const partition = asked ? groupOf(flags).replace(/\/(\d+)$/, '-$1') : undefined
  for (const word of words.length > 0 ? words : [...dirs.keys()].map(n => `n${n}`)) {
    const node = NODE_WORD.exec(word)?.[1]
    const dir = dirs.get(Number(node))
    if (node !== undefined && dir === undefined) return undefined
    const usual = dir === undefined ? resolve(word) : partitionDir(dir, METADATA_LOG)
    let files = kafkaFiles(nodeFiles, usual)
    if (files.length === 0) return undefined
    if (flags.allGroups && dir !== undefined) files = kafkaFiles(nodeFiles, dirname(usual))
    if (partition !== undefined)
      files =
        dir === undefined
          ? files.filter(f => f.partition === partition)
          : kafkaFiles(nodeFiles, partitionDir(dir, partition))
    if (files.length === 0) {
      const where = node === undefined ? sanitise(word) : `n${node}`
      throw new ChronikError('CHRONIK_NO_WAL', EXIT.labState, `${where} holds no log of ${partition}.`, {
        next: 'chronik topic ls',
      })
    }
    found.push(...(node === undefined ? files : files.map(file => ({...file, node: Number(node)}))))
  }
  return found.length > 0 ? found : undefined
}

/** A node's folder of the lab holds Kafka's own as `data`; elsewhere it is that itself. */
function partitionDir(dir: string, partition: string): string {
  const own = join(dir, partition)
  return nodeFiles.stat(own) ? own : join(dir, 'data', partition)
}

export interface KafkaSelection {
  json: boolean
  /** Offsets, both ends included. */
  offsets?: {from: number; to: number}
  /** The batch that holds this byte, alone. */
  at?: number
  tail?: number
}

/**
 * `wal dump` of Kafka's files: batches with their records, decoded where their schema is known; small files in a line.
 */
export async function dumpKafka(files: readonly KafkaFile[], printer: Printer, o: KafkaSelection): Promise<void> {
  const codecs = plainCodecs()
  for (const [i, file] of files.entries()) {
    if (i > 0 && !o.json) await printer.line('')
    if (!o.json) await printer.line(`${sanitise(file.partition)}  ${sanitise(tildePath(file.path))}`)
    if (file.kind !== 'segment' && file.kind !== 'snapshot') {
      await printer.line(smallFile(file, o.json))
      continue
    }
    await dumpLog(file, codecs, printer, o)
  }
}

function isMetadata(file: KafkaFile): boolean {
  return file.kind === 'snapshot' || file.partition.startsWith('__cluster_metadata')
}

async function dumpLog(file: KafkaFile, codecs: Codecs, printer: Printer, o: KafkaSelection): Promise<void> {
  const window = new FileWindow(nodeFiles, file.path, file.bytes)
  const metadata = isMetadata(file) || (await looksLikeMetadata(file, codecs))
  let batches = 0
  let records = 0
  let unsound = 0
  let torn = 0
  const held: string[][] = []
  const end = readTail(nodeFiles, [file], {count: o.tail ?? 0, walk: walkKafka, isWanted: seen => isWanted(seen, o)})
  for (const seen of end?.pieces.map(piece => piece.seen) ?? walkKafka(window)) {
    if (seen.seen === 'batch') batches++
    else if (seen.end) torn++
    else unsound++
    const lines: string[] = []
    const opened = seen.seen === 'batch' ? await open(window, seen, codecs, metadata) : {records: [], why: undefined}
    if (seen.seen === 'batch') {
      if (isPacked(seen.header)) completeHeader(seen.header, opened.records)
      records += seen.header.recordCount
    }
    if (!isWanted(seen, o)) continue
    lines.push(o.json ? JSON.stringify(batchJson(seen, file, opened.why)) : batchRow(seen, opened.why))
    for (const record of opened.records)
      if (!o.offsets || (record.offset >= o.offsets.from && record.offset <= o.offsets.to))
        lines.push(
          o.json ? JSON.stringify({file: file.path, batchAt: seen.at, kind: 'Record', ...record}) : recordRow(record),
        )
    if (o.tail === undefined) for (const line of lines) await printer.line(line)
    else if (o.tail > 0) {
      held.push(lines)
      if (held.length > o.tail) held.shift()
    }
  }
  for (const lines of held) for (const line of lines) await printer.line(line)
  if (o.json || o.at !== undefined) return
  if (end) return printer.line(tailLine(end))
  const words = [
    `${formatCount(batches)} batches`,
    `${formatCount(records)} records`,
    `${formatCount(window.size)} bytes`,
  ]
  if (unsound > 0) words.push(`${formatCount(unsound)} CORRUPT`)
  words.push(
    torn > 0 ? 'its end is not a sound batch' : unsound > 0 ? 'its end is sound' : 'every CRC right, no torn tail',
  )
  await printer.line(words.join(', '))
}

/**
 * A compressed message of Kafka before 0.11: its head says neither how many records are packed in it nor where they
 * begin.
 */
function isPacked({compression, magic}: BatchHeader): boolean {
  return magic < 2 && compression !== 'none'
}

function completeHeader(header: BatchHeader, records: readonly RecordSaid[]): void {
  const [first] = records
  if (!first) return
  header.recordCount = records.length
  header.lastOffsetDelta = header.baseOffset - first.offset
  header.baseOffset = first.offset
}

/** A metadata log in a folder of another name: its first record that is not a control record tells. */
async function looksLikeMetadata(file: KafkaFile, codecs: Codecs): Promise<boolean> {
  let looked = 0
  const window = new FileWindow(nodeFiles, file.path, Math.min(file.bytes, WINDOW_BYTES))
  for (const seen of walkKafka(window)) {
    if (++looked > 50) return false
    if (seen.seen !== 'batch' || seen.header.control) continue
    const {records, why} = await open(window, seen, codecs, true)
    return why === undefined && records.length > 0 && records.every(r => r.type !== undefined && r.why === undefined)
  }
  return false
}

async function open(window: FileWindow, seen: KafkaSeen & {seen: 'batch'}, codecs: Codecs, metadata: boolean) {
  await needed(seen, codecs)
  const all = batchBytes(window, seen)
  return typeof all === 'string' ? {records: [], why: all} : recordsOf(all, seen.header, codecs, metadata)
}

/** A segment names its codecs batch by batch: most name none, and each takes a while to load. */
async function needed({header}: KafkaSeen & {seen: 'batch'}, codecs: Codecs): Promise<void> {
  if (header.compression !== undefined && !(header.compression in codecs)) await loadCodec(codecs, header.compression)
}

/** Valid until the window is asked for another place. */
function batchBytes(window: FileWindow, {at, bytes}: KafkaSeen): Uint8Array | string {
  if (bytes <= WINDOW_BYTES) return window.view(at, bytes)
  if (bytes > OPENED_BYTES_MAX) return `${formatCount(bytes)} bytes are too many to be opened`
  const all = new Uint8Array(bytes)
  return all.subarray(0, nodeFiles.readAt(window.path, at, all))
}

function isWanted(seen: KafkaSeen, {at, offsets}: KafkaSelection): boolean {
  if (at !== undefined) return seen.at <= at && at < seen.at + seen.bytes
  if (!offsets || seen.seen === 'unsound') return true
  const {baseOffset, lastOffsetDelta} = seen.header
  return baseOffset <= offsets.to && baseOffset + lastOffsetDelta >= offsets.from
}

function batchRow(seen: KafkaSeen, why: string | undefined): string {
  const place = `${String(seen.at).padStart(6)}  ${String(seen.bytes).padStart(6)}`
  if (seen.seen === 'unsound')
    return `${place}  ${seen.header ? 'BAD' : '-  '}  ${sanitise(seen.why)}${seen.end ? ' (to the end of the file)' : ''}`
  const h = seen.header
  const cells = [
    `offset ${h.baseOffset}${h.lastOffsetDelta > 0 ? `-${h.baseOffset + h.lastOffsetDelta}` : ''}`,
    h.magic < 2 ? `magic ${h.magic}` : `epoch ${h.leaderEpoch}`,
    `${formatCount(h.recordCount)} record${h.recordCount === 1 ? '' : 's'}`,
    h.control ? 'control' : '',
    h.transactional ? 'transactional' : '',
    h.compression === 'none' ? '' : (h.compression ?? 'unknown codec'),
    h.producerId >= 0 ? `producer ${h.producerId} epoch ${h.producerEpoch} sequence ${h.baseSequence}` : '',
    why === undefined ? '' : `CANNOT BE READ: ${sanitise(why)}`,
  ]
  return `${place}  ok   ${cells.filter(Boolean).join('  ')}`
}

function recordRow(r: RecordSaid): string {
  const what = r.type
    ? `${r.type} ${r.fields ? JSON.stringify(r.fields, plain) : ''}`
    : `key ${r.key ?? '-'}  value ${r.value ?? '-'}`
  const why = r.why === undefined ? '' : `  (${r.why})`
  return `        offset ${r.offset}  ${shortened(sanitise(what), VALUE_SHOWN_MAX)}${sanitise(why)}`
}

function plain(_: string, value: unknown): unknown {
  return value instanceof Uint8Array ? toHex(value) : value
}

function batchJson(seen: KafkaSeen, file: KafkaFile, why: string | undefined): Record<string, unknown> {
  const place = {file: file.path, at: seen.at, bytes: seen.bytes}
  const {header} = seen
  const about = header && {
    magic: header.magic,
    [header.magic < 2 ? 'crc32' : 'crc32c']: hex32(header.crc),
    baseOffset: header.baseOffset,
    lastOffset: header.baseOffset + header.lastOffsetDelta,
    leaderEpoch: header.leaderEpoch,
    records: header.recordCount,
    compression: header.compression ?? null,
    control: header.control,
    transactional: header.transactional,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
  }
  if (seen.seen === 'unsound')
    return {...place, crcOk: false, kind: 'RecordBatch', ...about, why: seen.why, toTheEnd: seen.end}
  return {...place, crcOk: true, kind: 'RecordBatch', ...about, ...(why === undefined ? {} : {why})}
}

/** What a file that is not a log says; a sentence when it is not sound. */
function saidBy({kind, path}: KafkaFile): object | string {
  switch (kind) {
    case 'quorum-state':
      return readQuorumState(nodeFiles, path)
    case 'meta.properties':
      return readMetaProperties(nodeFiles, path)
    case 'leader-epoch-checkpoint':
      return readEpochCheckpoint(nodeFiles, path)
    case 'segment':
    case 'snapshot':
      return 'a log, not a small file'
    default:
      return readSideFile(nodeFiles, path, kind)
  }
}

function smallFile(file: KafkaFile, json: boolean): string {
  const found = saidBy(file)
  const said = typeof found === 'string' ? {why: found} : {said: found}
  if (json) return JSON.stringify({file: file.path, kind: file.kind, ...said})
  return `${basename(file.path)}  ${sanitise(typeof found === 'string' ? `CANNOT BE READ: ${found}` : JSON.stringify(found))}`
}

/** `wal verify` of Kafka's files. */
export interface KafkaCheck {
  file: KafkaSource
  word: 'OK' | 'TORN' | 'CORRUPT'
  batches: number
  records: number
  /** Of the records in its sound batches. */
  offsets?: {first: number; last: number}
  faulty: FaultyBytes[]
}

/**
 * A log that ends in anything but a sound batch is torn: Kafka cuts it there at its next start. Everything else is
 * damage.
 */
export async function checkKafka(files: readonly KafkaSource[]): Promise<KafkaCheck[]> {
  const checks: KafkaCheck[] = []
  const codecs = plainCodecs()
  for (const file of files) {
    const check: KafkaCheck = {file, word: 'OK', batches: 0, records: 0, faulty: []}
    checks.push(check)
    if (file.kind !== 'segment' && file.kind !== 'snapshot') {
      const line = JSON.parse(smallFile(file, true)) as {why?: string}
      if (line.why !== undefined) check.faulty.push({at: 0, bytes: file.bytes, why: line.why, torn: false})
    } else await checkLog(check, codecs)
    if (check.faulty.some(f => !f.torn)) check.word = 'CORRUPT'
    else if (check.faulty.length > 0) check.word = 'TORN'
  }
  return checks
}

async function checkLog(check: KafkaCheck, codecs: Codecs): Promise<void> {
  const {file} = check
  const window = new FileWindow(nodeFiles, file.path, file.bytes)
  for (const seen of walkKafka(window)) {
    const {at, bytes} = seen
    if (seen.seen === 'unsound') {
      // A snapshot is renamed into place when it is whole: no crash leaves one torn. A whole batch with a wrong CRC is
      // not a tear either, nor is a file that holds nothing sound, unless it was only just begun.
      const tear = seen.header === undefined && (check.batches > 0 || seen.begun === true)
      const torn = seen.end && file.kind === 'segment' && tear
      check.faulty.push({at, bytes, why: seen.why, torn})
      continue
    }
    check.batches++
    const {baseOffset, lastOffsetDelta} = seen.header
    check.offsets = {first: check.offsets?.first ?? baseOffset, last: baseOffset + lastOffsetDelta}
    await needed(seen, codecs)
    const all = batchBytes(window, seen)
    const {records, why} = typeof all === 'string' ? {records: 0, why: all} : countRecords(all, seen.header, codecs)
    check.records += isPacked(seen.header) ? records : seen.header.recordCount
    if (why !== undefined) check.faulty.push({at, bytes, why, torn: false})
  }
}

/** One of Kafka's files for programs; docs/commands-json.md. */
export function kafkaCheckJson({batches, faulty, file, records, word}: KafkaCheck): Record<string, unknown> {
  const {bytes, kind, node, path} = file
  return {...(node === undefined ? {} : {node}), file: path, kind, bytes, verdict: word, batches, records, faulty}
}
