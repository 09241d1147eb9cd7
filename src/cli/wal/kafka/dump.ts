import {toHex} from '../../../base/bytes.ts'
import {EXIT, type ExitCode, messageOf, UsageError} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {countWithCommas} from '../../../base/plural.ts'
import {formatCount} from '../../../base/units.ts'
import {isLegacyWrapper, LogFile, lastOffsetOf} from '../../../engines/kafka/disk/log-file.ts'
import {type KafkaSeen, walkKafka} from '../../../engines/kafka/disk/segment.ts'
import {readSideFile} from '../../../engines/kafka/disk/side-files.ts'
import {openTransactions} from '../../../engines/kafka/disk/transactions.ts'
import {type Entry, type Folder, isMetadataLog, relist, segmentsOf} from '../../../engines/kafka/disk/volume.ts'
import {HEX_BYTES_MAX, hexLines} from '../../../engines/wal/hex.ts'
import {readTail} from '../../../engines/wal/tail.ts'
import type {DecodedRecord, LogSchema} from '../../../protocol/kafka/decoded-records.ts'
import type {BatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {sanitise} from '../../render/sanitise.ts'
import {tildePath} from '../../status-table.ts'
import {columns} from '../../terminal.ts'
import type {DumpOutput} from '../dump-output.ts'
import type {DumpOptions, Inspection} from '../inspector.ts'
import {LastItems} from '../last-items.ts'
import {RECORD_INDENT, recordRow} from '../record-row.ts'
import {containsByte, selectsIndex} from '../selection.ts'
import {noRowsLine, span, tailLine} from '../text.ts'
import {BATCH_INDENT, batchJson, batchRow, recordJson} from './rows.ts'
import {kafkaSources} from './sources.ts'

/** These are dumped with the segments of their directory. Other files are dumped only when they are named. */
const DUMPED: ReadonlySet<Entry['kind']> = new Set([
  'snapshot',
  'quorum-state',
  'meta.properties',
  'leader-epoch-checkpoint',
])

interface Dump extends DumpOptions {
  output: DumpOutput
  /** What has been printed of all files so far. */
  shown: {logs: number; batches: number}
}

export async function dump(inspection: Inspection, options: DumpOptions, output: DumpOutput): Promise<ExitCode> {
  if (options.follow || options.decoder !== undefined)
    throw new UsageError('--follow and --decoder are not supported for Kafka files.')
  if (options.openTransactions) return listOpenTransactions(inspection)
  let code: ExitCode = EXIT.ok
  let files = 0
  const shown = {logs: 0, batches: 0}
  for (const {folder} of kafkaSources(inspection, 'metadata'))
    for (const entry of dumpedEntries(folder)) {
      if (files++ > 0) await output.line('')
      await output.heading(folder.name, tildePath(entry.path))
      try {
        await dumpFile(folder, entry, {...options, output, shown})
      } catch (error) {
        await printFile(entry, messageOf(error), output)
        code = EXIT.environment
      }
    }
  if (shown.logs > 0 && shown.batches === 0) await output.row(noRowsLine(options))
  return code
}

function dumpedEntries(folder: Folder): Entry[] {
  const {path, name, error, entries} = folder
  if (error) return [{path, name, error, kind: 'directory', role: 'foreign', bytes: 0}]
  if (folder.kind === 'files') return entries
  const segments = new Set(segmentsOf(linkedFiles, folder))
  return entries.filter(entry => segments.has(entry) || (entry.role === 'current' && DUMPED.has(entry.kind)))
}

async function dumpFile(folder: Folder, entry: Entry, o: Dump): Promise<void> {
  const {kind, error, path} = entry
  if (error || kind === 'directory' || kind === 'other') throw new Error(error ?? 'not a Kafka file')
  if (kind === 'segment' || kind === 'snapshot') await dumpLog(folder, entry, o)
  else await printFile(entry, readSideFile(linkedFiles, path, kind), o.output)
}

async function printFile({path: file, kind, name}: Entry, content: object | string, output: DumpOutput): Promise<void> {
  const isInvalid = typeof content === 'string'
  if (output.asJson) return output.json(JSON.stringify({file, kind, [isInvalid ? 'why' : 'said']: content}))
  return output.row(sanitise(`${name}  ${isInvalid ? `CANNOT BE READ: ${content}` : JSON.stringify(content)}`), 2)
}

async function dumpLog(folder: Folder, entry: Entry, o: Dump): Promise<void> {
  o.shown.logs++
  const log = new LogFile(linkedFiles, entry)
  const schema = await log.schema(folder)
  const totals = {batches: 0, records: 0, corrupt: 0, endsInvalid: false}
  const held = new LastItems<KafkaSeen>(o.tail ?? 0)
  const file = {path: entry.path, bytes: log.window.size}
  // A file that is invalid from start to end has no tail to search for.
  const [first] = o.tail ? log.batches() : []
  const tail = first && first.bytes < file.bytes ? (o.tail ?? 0) : 0
  const end = readTail(linkedFiles, [file], {count: tail, walk: walkKafka, isWanted: seen => isWanted(seen, o)})
  for (const seen of end?.pieces.map(piece => piece.seen) ?? log.batches()) {
    let shown = seen
    if (seen.seen === 'batch') {
      const header = isLegacyWrapper(seen.header)
        ? fullHeader(seen.header, (await log.records(seen, 'data')).records)
        : seen.header
      shown = {...seen, header}
      totals.batches++
      totals.records += header.recordCount
    } else if (seen.end) totals.endsInvalid = true
    else totals.corrupt++
    if (!isWanted(shown, o)) continue
    if (o.tail === undefined) await printBatch(log, seen, schema, o)
    else held.add(seen)
  }
  for (const seen of held.items) await printBatch(log, seen, schema, o)
  if (o.at !== undefined) return
  if (end) return o.output.row(tailLine(end))
  const parts = [
    countWithCommas(totals.batches, 'batch', 'batches'),
    countWithCommas(totals.records, 'record'),
    countWithCommas(log.window.size, 'byte'),
  ]
  if (totals.corrupt > 0) parts.push(`${formatCount(totals.corrupt)} CORRUPT`)
  else if (!totals.endsInvalid) parts.push('all CRCs ok')
  parts.push(totals.endsInvalid ? 'invalid bytes at the end' : 'no torn tail')
  await o.output.row(parts.join(', '))
}

async function printBatch(log: LogFile, seen: KafkaSeen, schema: LogSchema, o: Dump): Promise<void> {
  const {output} = o
  o.shown.batches++
  const file = log.window.path
  const hex = o.hex && output.asJson ? toHex(log.window.view(seen.at, Math.min(seen.bytes, HEX_BYTES_MAX))) : undefined
  const {records, why} = seen.seen === 'batch' ? await log.records(seen, schema) : {records: [], why: undefined}
  const shown = seen.seen === 'batch' ? {...seen, header: fullHeader(seen.header, records)} : seen
  if (output.asJson) await output.json(JSON.stringify({...batchJson(shown, file, why), hex}))
  else await output.row(batchRow(shown, why), BATCH_INDENT)
  for (const record of records) {
    if (!selectsIndex(o.selection, record.offset)) continue
    if (output.asJson) await output.json(recordJson(record, file, seen.at, o.raw))
    else await output.row(recordRow(record, o.raw), RECORD_INDENT)
  }
  if (o.hex && !output.asJson) for (const line of hexLines(linkedFiles, file, seen, o.at)) await output.line(line)
}

/** Adds the first offset and the record count to the header of a compressed message from before Kafka 0.11. */
function fullHeader(header: BatchHeader, records: readonly DecodedRecord[]): BatchHeader {
  if (!isLegacyWrapper(header) || records.length === 0) return header
  const baseOffset = records[0].offset
  return {...header, baseOffset, lastOffsetDelta: header.baseOffset - baseOffset, recordCount: records.length}
}

function isWanted(seen: KafkaSeen, {at, selection}: DumpOptions): boolean {
  if (at !== undefined) return containsByte(seen, at)
  if (seen.seen === 'invalid') return true
  return selectsIndex(selection, seen.header.baseOffset, lastOffsetOf(seen.header))
}

/** `wal dump --open-transactions` */
async function listOpenTransactions(inspection: Inspection): Promise<ExitCode> {
  const rows: string[][] = []
  const problems: string[] = []
  for (const {folder, label, node, broker} of kafkaSources(inspection, 'all')) {
    if (isMetadataLog(folder)) continue
    const {open, incomplete} = await openTransactions(linkedFiles, relist(linkedFiles, folder))
    const where = {node, broker, dir: folder.path}
    if (incomplete) {
      problems.push(sanitise(`${label}  ${folder.name}: the list may be wrong: ${incomplete}`))
      if (inspection.asJson) inspection.json({...where, kind: 'Damage', why: incomplete})
    }
    for (const t of open) {
      if (inspection.asJson) inspection.json({...where, kind: 'OpenTransaction', ...t})
      const detail = t.state
        ? `${t.transactionalId}: ${t.state} in ${t.partitions?.join(', ')}`
        : `offsets ${span(t.firstOffset, t.lastOffset)}`
      const started = new Date(t.startTimestamp ?? Number.NaN).toJSON() ?? '-'
      const cells = [label, folder.name, String(t.producerId), String(t.producerEpoch), started, detail]
      rows.push(cells.map(cell => sanitise(cell)))
    }
  }
  if (!inspection.asJson) {
    const head = ['NODE', 'PARTITION', 'PRODUCER', 'EPOCH', 'STARTED', 'TRANSACTION']
    inspection.out([rows.length > 0 ? columns([head, ...rows]) : 'No open transactions.', ...problems].join('\n'))
  }
  return problems.length > 0 ? EXIT.unknown : EXIT.ok
}
