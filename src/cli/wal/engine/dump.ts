import {EXIT, type ExitCode} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {DecodedItem, DecodedLog} from '../../../engines/disk-reader.ts'
import {sanitise} from '../../render/sanitise.ts'
import type {DumpOutput} from '../dump-output.ts'
import type {DumpOptions} from '../inspector.ts'
import {LastItems} from '../last-items.ts'
import {containsByte, type Selection, selectsIndex} from '../selection.ts'
import {noRowsLine} from '../text.ts'
import {type Disk, holding, notAvailable, storedText} from './sources.ts'

/** The value of `--kind` that selects each row. */
const KINDS = {
  Entry: 'Entry',
  Snapshot: 'SnapshotMarker',
  SnapshotMarker: 'SnapshotMarker',
  Record: 'Opaque',
  Metadata: 'Opaque',
  HardState: 'HardState',
} as const

export async function dump(
  disks: readonly Disk[],
  group: GroupName | undefined,
  options: DumpOptions,
  output: DumpOutput,
): Promise<ExitCode> {
  const {hex, raw, follow, decoder, openTransactions, tail} = options
  const flags = {hex, raw, follow, decoder: decoder !== undefined, 'open-transactions': openTransactions}
  for (const [flag, isSet] of Object.entries(flags)) if (isSet) throw notAvailable(flag)
  let isEmpty = true
  for (const disk of holding(disks, group))
    for (const log of disk.selected(group)) {
      const rows = rowsOf(log, options)
      let heading: string | undefined
      for (const row of tail === undefined ? rows : last(rows, tail)) {
        if (output.asJson) {
          const file = disk.pathOf(row.file)
          const json = {node: disk.node, group: log.group, ...row, file, content: undefined, retention: undefined}
          await output.json(JSON.stringify(json))
          continue
        }
        if (heading !== row.file) await output.heading(`${disk.name}  ${log.group}`, disk.nameOf(row.file))
        heading = row.file
        isEmpty = false
        const position = `  @${row.at}  `
        await output.row(sanitise(position + textOf(row)).trimEnd(), position.length)
      }
    }
  if (isEmpty) await output.row(noRowsLine(options))
  return EXIT.ok
}

function* rowsOf(log: DecodedLog, {selection, at}: DumpOptions): Generator<DecodedItem> {
  for (const row of withHardState(log))
    if ((at === undefined || containsByte(row, at)) && isSelected(row, selection)) yield row
}

/** A HardState that is stored outside the log comes last. */
function* withHardState({items, hardState}: DecodedLog): Generator<DecodedItem> {
  let isInLog = false
  for (const item of items) {
    isInLog ||= item.kind === 'HardState'
    yield item
  }
  if (hardState && !isInLog) yield {kind: 'HardState', ...hardState}
}

/** Damage is always shown. */
function isSelected(row: DecodedItem, selection: Selection): boolean {
  if (row.kind === 'Problem') return true
  const number = 'index' in row ? row.index : 'offset' in row ? (row.sequence ?? row.offset) : undefined
  return selection.kinds.has(KINDS[row.kind]) && selectsIndex(selection, number)
}

export function textOf(row: DecodedItem): string {
  if (row.kind === 'Problem') {
    const next = row.nextStart ? `. ${row.nextStart.text}` : ''
    return `${row.problem.toUpperCase()}  ${row.bytes} bytes: ${row.why}${next}`
  }
  if (row.kind === 'HardState') return `HardState  ${storedText(row)}`
  if (row.kind === 'Metadata') return `Metadata  ${row.summary}`
  if (row.kind === 'Record') return `Record  ${recordText(row)}`
  const mark = row.overwritten ? '  OVERWRITTEN' : ''
  return `${row.kind}  index ${row.index} term ${row.term}${mark}  ${row.summary ?? ''}`
}

function recordText({offset, sequence, summary = ''}: DecodedItem & {kind: 'Record'}): string {
  if (sequence === undefined) return `offset ${offset}  ${summary}`
  return summary.startsWith(`seq ${sequence} `) ? summary : `seq ${sequence}  ${summary}`
}

function last<T>(all: Iterable<T>, count: number): T[] {
  const kept = new LastItems<T>(count)
  for (const item of all) kept.add(item)
  return kept.items
}
