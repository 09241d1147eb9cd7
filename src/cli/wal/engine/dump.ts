import {EXIT, type ExitCode} from '../../../base/errors.ts'
import type {DecodedItem, DecodedLog} from '../../../engines/disk-reader.ts'
import {Printer} from '../../render/printer.ts'
import {sanitise} from '../../render/sanitise.ts'
import type {DumpOptions, Inspection} from '../inspector.ts'
import {LastItems} from '../last-items.ts'
import type {Selection} from '../selection.ts'
import {type Disk, holding, notAvailable, storedText} from './sources.ts'

type Row = DecodedItem | ({kind: 'HardState'} & NonNullable<DecodedLog['hardState']>)

/** The value of `--kind` that selects each row. */
const KINDS = {Entry: 'Entry', Snapshot: 'SnapshotMarker', Record: 'Opaque', HardState: 'HardState'} as const

export async function dump(
  disks: readonly Disk[],
  {asJson, group}: Inspection,
  options: DumpOptions,
): Promise<ExitCode> {
  const {hex, raw, follow, decoder, openTransactions, tail} = options
  const flags = {hex, raw, follow, decoder: decoder !== undefined, 'open-transactions': openTransactions}
  for (const [flag, isSet] of Object.entries(flags)) if (isSet) throw notAvailable(flag)
  const printer = new Printer()
  for (const disk of holding(disks, group))
    for (const log of disk.selected(group)) {
      const rows = rowsOf(log, options)
      let heading: string | undefined
      for (const row of tail === undefined ? rows : last(rows, tail)) {
        if (asJson) {
          const file = disk.pathOf(row.file)
          const json = {node: disk.node, group: log.group, ...row, file, content: undefined, retention: undefined}
          await printer.line(JSON.stringify(json))
          continue
        }
        if (heading !== row.file) await printer.line(sanitise(`${disk.name}  ${log.group}  ${disk.nameOf(row.file)}`))
        heading = row.file
        await printer.line(sanitise(`  @${row.at}  ${textOf(row)}`.trimEnd()))
      }
    }
  await printer.flush()
  return EXIT.ok
}

function* rowsOf({items, hardState}: DecodedLog, {selection, at}: DumpOptions): Generator<Row> {
  const isAt = (row: Row): boolean => at === undefined || (at >= row.at && at < row.at + Math.max(1, row.bytes))
  const state: Row[] = hardState ? [{kind: 'HardState', ...hardState}] : []
  for (const rows of [items, state]) for (const row of rows) if (isAt(row) && isSelected(row, selection)) yield row
}

/** Damage is always shown. */
function isSelected(row: Row, {kinds, index}: Selection): boolean {
  if (row.kind === 'Problem') return true
  const number = row.kind === 'HardState' ? -1 : row.kind === 'Record' ? row.offset : row.index
  return kinds.has(KINDS[row.kind]) && (!index || (number >= index.from && number <= index.to))
}

function textOf(row: Row): string {
  if (row.kind === 'Problem') return `${row.problem.toUpperCase()}  ${row.bytes} bytes: ${row.why}`
  if (row.kind === 'HardState') return `HardState  ${storedText(row)}`
  const position = row.kind === 'Record' ? `offset ${row.offset}` : `index ${row.index} term ${row.term}`
  return `${row.kind}  ${position}  ${row.summary ?? ''}`
}

function last<T>(all: Iterable<T>, count: number): T[] {
  const kept = new LastItems<T>(count)
  for (const item of all) kept.add(item)
  return kept.items
}
