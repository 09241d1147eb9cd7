import {basename} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {toHex} from '../../../base/bytes.ts'
import type {GroupReading} from '../../../base/contracts/disk-reading.ts'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {TAG_BATCH} from '../../../engines/wal/batches.ts'
import {FileWindow} from '../../../engines/wal/file-window.ts'
import {readGroup} from '../../../engines/wal/group.ts'
import {HEX_BYTES_MAX, hexLines} from '../../../engines/wal/hex.ts'
import {readSettled} from '../../../engines/wal/reread.ts'
import {readTail} from '../../../engines/wal/tail.ts'
import {type Seen, walk} from '../../../engines/wal/walk.ts'
import {plainCodecs} from '../../../protocol/kafka/codecs.ts'
import {type DecodedRecord, recordsOf, schemaOfTopic} from '../../../protocol/kafka/decoded-records.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {fieldsJson} from '../../../protocol/kafka/record-fields.ts'
import {sanitise, shortened} from '../../render/sanitise.ts'
import {atWidth, rowHead, walJson, walLine, walRow} from '../../render/wal-row.ts'
import {tildePath} from '../../status-table.ts'
import type {DumpOutput} from '../dump-output.ts'
import type {DumpOptions, Inspection} from '../inspector.ts'
import {LastItems} from '../last-items.ts'
import {RECORD_INDENT, recordRow} from '../record-row.ts'
import {containsByte, type Selection} from '../selection.ts'
import {noRowsLine, tailLine} from '../text.ts'
import {Decoder} from './decoder.ts'
import {isWanted} from './selection.ts'
import {dumpSnapshots, namedSnapshots} from './snapshots.ts'
import {reloadGroup, versionOf, type WalSource, walSources} from './sources.ts'
import {Totals} from './totals.ts'
import {type TailSeen, WalTail} from './wal-tail.ts'

const RAW_BYTES_MAX = 256
const DECODED_SHOWN_MAX = 400
/** Longer payloads are truncated for a decoder. */
const DECODED_BYTES_MAX = 1 << 20
const POLL_MS = 100

interface Shown {
  seen: Seen
  file: string
}

export function dump(inspection: Inspection, options: DumpOptions, output: DumpOutput): Promise<ExitCode> {
  if (options.openTransactions) throw new UsageError('--open-transactions is supported for Kafka files only.')
  return new Dump(output, options).run(inspection)
}

class Dump {
  readonly #output: DumpOutput
  readonly #options: DumpOptions
  #decoder: Decoder | undefined

  constructor(output: DumpOutput, options: DumpOptions) {
    this.#output = output
    this.#options = options
  }

  async run(inspection: Inspection): Promise<ExitCode> {
    const {decoder, follow, selection} = this.#options
    const snapshots = namedSnapshots(inspection.targets)
    if (snapshots) {
      await dumpSnapshots(snapshots, this.#output)
      return EXIT.ok
    }
    const sources = walSources(inspection.targets, inspection)
    if (decoder !== undefined) this.#decoder = await Decoder.start(decoder)
    if (follow) return this.follow(sources, selection)
    for (const [i, source] of sources.entries()) {
      if (i > 0) await this.#output.line('')
      await this.dump(source, selection)
    }
    this.#decoder?.close()
    return EXIT.ok
  }

  /** The decoder's output for a record with a payload. */
  private async decoded({file, seen}: Shown, source: WalSource): Promise<string | undefined> {
    const payload = seen.seen === 'record' ? payloadOf(seen) : undefined
    if (!this.#decoder || !payload || payload.bytes === 0) return undefined
    const bytes = Math.min(payload.bytes, DECODED_BYTES_MAX)
    const cut = bytes < payload.bytes ? {dataCut: true} : {}
    const data = Buffer.from(bytesOf(file, payload.at, bytes)).toString('base64')
    return this.#decoder.decode({...walJson(seen, {node: source.node, group: source.place.group, file}), ...cut, data})
  }

  private async dump(source: WalSource, selection: Selection): Promise<void> {
    const {place} = source
    const {at, tail} = this.#options
    const totals = new Totals()
    const held = new LastItems<Shown>(tail ?? 0)
    const files = at === undefined ? place.segments : place.segments.filter(segment => segment.bytes > at)
    if (at !== undefined && files.length === 0)
      throw new UsageError(`No segment of ${sanitise(place.group)} contains byte ${at}.`)
    let headed = ''
    const show = async (shown: Shown): Promise<void> => {
      if (headed !== shown.file) {
        if (headed !== '') await this.#output.line('')
        await this.heading(source, shown.file, width)
        headed = shown.file
      }
      await this.print(shown, source, width)
    }
    const width = atWidth(Math.max(0, ...files.map(f => f.bytes)))
    const end = readTail(linkedFiles, files, {count: tail ?? 0, walk, isWanted: seen => isWanted(seen, selection)})
    if (end) {
      for (const shown of end.pieces) await show(shown)
      await this.#output.row(tailLine(end))
      return
    }
    for (const {path, bytes} of files) {
      let before: Seen | undefined
      let found = false
      for (const seen of walk(new FileWindow(linkedFiles, path, bytes))) {
        totals.take(path, seen)
        if (!isWanted(seen, selection)) continue
        const shown = {seen, file: path}
        if (tail !== undefined) held.add(shown)
        else if (at === undefined) await show(shown)
        else {
          // The record that holds the byte is shown with its two neighbours.
          const holds = containsByte(seen, at)
          if (holds && before) await show({seen: before, file: path})
          if (holds || found) await show(shown)
          if (found) break
          found = holds
          before = seen
        }
      }
    }
    for (const shown of held.items) await show(shown)
    if (this.#output.asJson) return
    if (headed === '') {
      await this.heading(source, place.segments[0]?.path ?? place.dir, width)
      await this.#output.row(noRowsLine(this.#options))
    }
    if (at !== undefined) return
    const reading = source.single ? undefined : await settled(source)
    await this.#output.row(totals.line({marksShown: selection.kinds.has('BatchMark'), reading}))
  }

  private async heading(source: WalSource, file: string, width: number): Promise<void> {
    const node = source.node === undefined ? '' : `n${source.node}  `
    await this.#output.heading(`${node}${source.place.group}`, tildePath(file))
    await this.#output.line(rowHead(width))
  }

  private async print({seen, file}: Shown, source: WalSource, width: number): Promise<void> {
    const decoded = await this.decoded({seen, file}, source)
    const internal = this.#options.raw || this.#decoder ? [] : internalRecords(file, seen)
    if (this.#output.asJson) {
      const line = walJson(seen, {node: source.node, group: source.place.group, file})
      const data = this.#options.hex ? {hex: toHex(bytesOf(file, seen.at, Math.min(seen.bytes, HEX_BYTES_MAX)))} : {}
      const json = {...line, ...data, decoded}
      const records = internal.map(({offset, type, fields, why}) => ({offset, type, fields, why}))
      await this.#output.json(records.length > 0 ? fieldsJson({...json, records}) : JSON.stringify(json))
      return
    }
    const description = this.#options.raw ? rawText(file, seen) : decoded && shownLine(decoded)
    await this.#output.row(walRow(seen, width, description), rowHead(width).indexOf('WHAT'))
    for (const record of internal) await this.#output.row(recordRow(record, false), RECORD_INDENT)
    if (this.#options.hex) await this.hex(seen, file)
  }

  private async hex(seen: Seen, file: string): Promise<void> {
    for (const line of hexLines(linkedFiles, file, seen, this.#options.at)) await this.#output.line(line)
  }

  /** Prints the existing records, then polls the files for new ones. */
  private async follow(sources: WalSource[], selection: Selection): Promise<ExitCode> {
    const tail = new WalTail(sources, selection)
    const show = async ({seen, file, source}: TailSeen): Promise<void> => {
      if (this.#output.asJson) return this.print({seen, file}, source, 6)
      const label = source.node === undefined ? sanitise(source.place.group) : `n${source.node}`
      const description = shownLine(await this.decoded({seen, file}, source))
      await this.#output.row(walLine(seen, label, basename(file), description), label.length + 2)
      if (this.#options.hex) await this.hex(seen, file)
    }
    if (this.#options.tail !== undefined) for (const shown of lastOf(tail.pass(), this.#options.tail)) await show(shown)
    for (;;) {
      for (const shown of tail.pass()) await show(shown)
      await this.#output.flush()
      await delay(POLL_MS)
    }
  }
}

/** The last `count` records of each log. */
function lastOf(all: Iterable<TailSeen>, count: number): TailSeen[] {
  const bySource = new Map<WalSource, LastItems<TailSeen>>()
  for (const shown of all) {
    const last = bySource.get(shown.source) ?? new LastItems(count)
    bySource.set(shown.source, last)
    last.add(shown)
  }
  return [...bySource.values()].flatMap(last => last.items)
}

async function settled(source: WalSource): Promise<GroupReading> {
  const [reading] = await readSettled<WalSource, GroupReading>([source], {
    read: () => readGroup(linkedFiles, reloadGroup(source).place).reading,
    isSuspect: ({damage}) => damage.length > 0,
    version: versionOf,
  })
  return reading
}

function bytesOf(file: string, at: number, bytes: number): Uint8Array {
  const into = new Uint8Array(bytes)
  return into.subarray(0, linkedFiles.readAt(file, at, into))
}

/** An Entry's data; an opaque record's payload. */
function payloadOf(seen: Seen & {seen: 'record'}): {at: number; bytes: number} | undefined {
  if (seen.content.kind === 'Entry') return {at: seen.content.entry.dataAt, bytes: seen.content.entry.dataBytes}
  return seen.content.kind === 'Opaque' ? {at: seen.record.dataAt, bytes: seen.record.dataBytes} : undefined
}

function shownLine(decoded: string | undefined): string | undefined {
  return decoded === undefined ? undefined : shortened(sanitise(decoded), DECODED_SHOWN_MAX)
}

function rawText(file: string, seen: Seen): string | undefined {
  if (seen.seen === 'invalid') return undefined
  const {dataAt, dataBytes} = seen.record
  const bytes = bytesOf(file, dataAt, Math.min(dataBytes, RAW_BYTES_MAX))
  return toHex(bytes) + (dataBytes > bytes.length ? `… ${dataBytes - bytes.length} bytes more` : '')
}

/** The decoded records in a WAL entry of `__consumer_offsets` or `__transaction_state`; none for any other entry. */
function internalRecords(file: string, seen: Seen): DecodedRecord[] {
  if (seen.seen !== 'record' || seen.content.kind !== 'Entry') return []
  const schema = schemaOfTopic(seen.record.topic)
  const {context, dataAt, dataBytes} = seen.content.entry
  if (schema === 'data' || context[0] !== TAG_BATCH || dataBytes < BATCH_HEADER_BYTES) return []
  const batch = new Uint8Array(dataBytes)
  linkedFiles.readAt(file, dataAt, batch)
  const header = readBatchHeader(batch)
  return header.magic === 2 && !header.control ? recordsOf(batch, header, plainCodecs(), schema).records : []
}
