// The row of an item, in the table of `wal dump` and where the logs of several nodes are interleaved.
import {basename} from 'node:path'
import {descriptionOf, numbersOf} from '../../engines/disk/items.ts'
import type {DecodedItem, DecodedLog} from '../../engines/disk/reader.ts'
import {sanitise, shortened} from '../render/sanitise.ts'

const DESCRIPTION_MAX = 400
const FILE_CELLS = 16
/** The KIND column is as wide as `HardState`. */
const SHORT_KINDS: Partial<Record<string, string>> = {SnapshotMarker: 'Snapshot', RecordBatch: 'Batch'}

type Checked = Pick<DecodedLog, 'hasChecksums'>

/** The width of the AT column. It depends on the file's size, so that rows can be streamed. */
export function atWidth(fileBytes: number): number {
  return Math.max(6, String(fileBytes).length)
}

export function rowHead(width: number): string {
  return `${'AT'.padStart(width)}  BYTES  CRC  KIND       TERM  INDEX  WHAT`
}

/** `  3035    117  ok   Entry         1     23  create topic orders, 3 partitions` */
export function itemRow(item: DecodedItem, log: Checked, width: number, description = descriptionOf(item)): string {
  const cells = [
    String(item.at).padStart(width),
    String(item.bytes).padStart(5),
    checksumOf(item, log).padEnd(3),
    kindOf(item).padEnd(9),
    String(termOf(item) ?? '').padStart(4),
    String(numbersOf(item)?.[0] ?? '').padStart(5),
    shown(description),
  ]
  return cells.join('  ').trimEnd()
}

/** `n2  wal_0_0.log@4021    63 B  crc ok  HardState  term 4  vote 2  commit 58` */
export function itemLine(item: DecodedItem, log: Checked, label: string, description = descriptionOf(item)): string {
  const term = termOf(item)
  // The description of a batch has its offsets.
  const number = 'lastIndex' in item ? undefined : numbersOf(item)?.[0]
  const unit = item.kind !== 'Record' ? 'index' : item.sequence === undefined ? 'offset' : 'seq'
  const cells = [
    sanitise(label),
    `${shortened(sanitise(basename(item.file)), FILE_CELLS)}@${item.at}`.padEnd(17),
    `${String(item.bytes).padStart(4)} B`,
    item.kind === 'Problem' ? 'INVALID' : checksumOf(item, log) === 'ok' ? 'crc ok ' : 'no crc ',
    kindOf(item).padEnd(9),
    term === undefined ? '' : `term ${term}`,
    number === undefined || description.startsWith(`${unit} ${number} `) ? '' : `${unit} ${number}`,
    shown(description),
  ]
  return cells
    .filter(cell => cell !== '')
    .join('  ')
    .trimEnd()
}

function checksumOf(item: DecodedItem, {hasChecksums}: Checked): 'ok' | 'BAD' | '-' {
  const {kind, detail} = item
  if (detail) return detail.checksum === undefined ? '-' : kind === 'Problem' ? 'BAD' : 'ok'
  return hasChecksums && (kind === 'Entry' || kind === 'Record') ? 'ok' : '-'
}

function kindOf({kind, detail}: DecodedItem): string {
  const name = detail?.name ?? kind
  if (kind === 'Problem' && (name === 'Problem' || name === 'Opaque')) return '?'
  return SHORT_KINDS[name] ?? name
}

function termOf(item: DecodedItem): number | undefined {
  return 'term' in item ? item.term : undefined
}

function shown(description: string): string {
  return shortened(sanitise(description), DESCRIPTION_MAX)
}
