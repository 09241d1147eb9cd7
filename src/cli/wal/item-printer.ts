// Prints one item of `wal dump`, with the records, fields and bytes that belong to it.

import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {HEX_BYTES_MAX, hexLines} from '../../engines/disk/hex.ts'
import {bytesIn, payloadOf} from '../../engines/disk/items.ts'
import type {DecodedItem, Replica} from '../../engines/disk/reader.ts'
import type {DecodedRecord} from '../../protocol/kafka/decoded-records.ts'
import {fieldsJson} from '../../protocol/kafka/record-fields.ts'
import {sanitise, shortened} from '../render/sanitise.ts'
import type {Decoder} from './decoder.ts'
import type {DumpOutput} from './dump-output.ts'
import {pathOf} from './inspection.ts'
import {RECORD_INDENT, recordJson, recordRow} from './record-row.ts'
import {recordContains, type Selection, selectsIndex, selectsItem} from './selection.ts'

const RAW_BYTES_MAX = 256
/** Longer payloads are truncated for a decoder. */
const DECODED_BYTES_MAX = 1 << 20
const FIELD_SHOWN_MAX = 400
const FIELD_INDENT = 14

export interface PrintOptions {
  selection: Selection
  at?: number
  hex: boolean
  raw: boolean
}

/** Prints the item's own row. `description` replaces the usual one. */
type PrintRow = (item: DecodedItem, description: string | undefined) => Promise<void> | undefined

export class ItemPrinter {
  readonly #output: DumpOutput
  readonly #options: PrintOptions
  readonly #decoder: Decoder | undefined

  constructor(output: DumpOutput, options: PrintOptions, decoder: Decoder | undefined) {
    this.#output = output
    this.#options = options
    this.#decoder = decoder
  }

  async print(replica: Replica, found: DecodedItem, printRow: PrintRow): Promise<void> {
    const {selection, raw, hex, at} = this.#options
    // In a Raft log, these flags show the payload of an entry in place of its records.
    const showsRecords = replica.log.hasOffsets || !(raw || this.#decoder)
    const decoding = showsRecords ? found.detail?.decode?.(selection.text !== undefined) : undefined
    const {item, records} = decoding ? await decoding : {item: found, records: []}
    if (decoding && !selectsItem(selection, item)) return
    const path = pathOf(replica, item.file)
    const decoded =
      this.#decoder && (await this.#decode(() => jsonOf(replica, item), payloadOf(item, path, DECODED_BYTES_MAX)))
    const wanted = records.filter(record => this.#selectsRecord(replica, record))
    if (this.#output.asJson) {
      const bytes = hex ? bytesIn(path, item, HEX_BYTES_MAX).toString('hex') : undefined
      const json = {...jsonOf(replica, item), hex: bytes, decoded}
      if (!replica.log.hasOffsets) return this.#output.json(withRecords(json, wanted))
      await this.#output.json(JSON.stringify(json))
    } else await printRow(item, raw && !replica.log.hasOffsets ? rawText(item, path) : decoded)
    for (const record of wanted) await this.#printRecord(record, path, item.at)
    if (this.#output.asJson) return
    for (const [name, value] of item.detail?.fields ?? [])
      await this.#output.row(
        `  ${sanitise(name).padEnd(FIELD_INDENT - 2)}${shortened(sanitise(value), FIELD_SHOWN_MAX)}`,
        FIELD_INDENT,
      )
    if (hex && item.bytes > 0) for (const line of hexLines(linkedFiles, path, item, at)) await this.#output.line(line)
  }

  #selectsRecord({log}: Replica, record: DecodedRecord): boolean {
    const {selection} = this.#options
    if (log.hasOffsets && !selectsIndex(selection, record.offset)) return false
    return selection.text === undefined || recordContains(selection.text, record)
  }

  async #printRecord(record: DecodedRecord, file: string, batchAt: number): Promise<void> {
    const {raw} = this.#options
    const context = {file, batchAt, raw}
    const {value} = record.data
    const payload = this.#decoder &&
      value && {data: Buffer.from(value.subarray(0, DECODED_BYTES_MAX)), bytes: value.length}
    const decoded = payload && (await this.#decode(() => JSON.parse(recordJson(record, context)), payload))
    if (this.#output.asJson) return this.#output.json(recordJson(record, {...context, decoded}))
    return this.#output.row(recordRow(record, raw, decoded), RECORD_INDENT)
  }

  async #decode(json: () => object, payload: {data: Buffer; bytes: number} | undefined): Promise<string | undefined> {
    if (!payload?.bytes) return undefined
    const dataCut = payload.data.length < payload.bytes || undefined
    return this.#decoder?.decode({...json(), dataCut, data: payload.data.toString('base64')})
  }
}

function jsonOf(replica: Replica, item: DecodedItem): Record<string, unknown> {
  const owner = {node: replica.node, group: replica.log.group}
  const file = pathOf(replica, item.file)
  return item.detail?.json(owner) ?? {...owner, ...item, file, content: undefined, retention: undefined}
}

function withRecords(json: object, all: readonly DecodedRecord[]): string {
  const records = all.map(({offset, type, fields, why, key, value}) => ({offset, type, fields, why, key, value}))
  return records.length > 0 ? fieldsJson({...json, records}) : JSON.stringify(json)
}

/** Undefined for an item without a payload, which keeps its description. */
function rawText(item: DecodedItem, path: string): string | undefined {
  const payload = payloadOf(item, path, RAW_BYTES_MAX)
  if (!payload) return undefined
  const {data, bytes} = payload
  return data.toString('hex') + (bytes > data.length ? `… ${bytes - data.length} bytes more` : '')
}
