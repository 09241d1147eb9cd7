// The output of `wal trace`.
import {clockTime} from '../../base/units.ts'
import {hanging} from '../../base/wrap.ts'
import type {FileOperation} from '../../disk/tracer/records.ts'
import {describeOperation, errorName, shownPath, siteOf} from '../../disk/tracer/sites.ts'
import {sanitise} from '../render/sanitise.ts'
import {painted} from '../terminal.ts'
import type {SyncStatus, TraceRow} from './trace-reader.ts'

export interface TraceLayout {
  showsNode: boolean
  /** The width of the row numbers. */
  digits: number
  /** Undefined in a pipe, where each row is one line. */
  width: number | undefined
  colour: boolean
}

const EVENTS: Partial<Record<FileOperation['kind'], string>> = {start: '-- start --', 'power-loss': '-- power loss --'}
const LABELS = {unsynced: 'NO', committed: 'ext4 only', dropped: 'DROPPED', 'power-loss': 'NO at'}
/** Fits `fdatasync #`, before the digits. */
const DURABLE_WIDTH = 11

export function traceHeading(layout: TraceLayout): string {
  return `${leadingCells(['NODE', '#', 'TIME', 'DURABLE'], layout)}OPERATION`
}

export function traceLine(row: TraceRow, layout: TraceLayout): string {
  const {node, number, operation, wallMs} = row
  const durability = row.durability()
  const head = leadingCells([`n${node}`, `${number}`, clockTime(wallMs), durableCell(row, durability)], layout)
  const text = EVENTS[operation.kind] ?? sanitise(describeOperation(operation))
  const isTooLong = head.length + text.length > (layout.width ?? Infinity)
  const lines = hanging(head, isTooLong ? text.replace(/0{8,}/g, '0..0') : text, layout.width).join('\n')
  if (operation.isInjected || durability?.state === 'dropped') return painted(lines, 'bad', layout.colour)
  return durability && durability.state !== 'synced' ? painted(lines, 'warn', layout.colour) : lines
}

function leadingCells([node, number, time, durable]: string[], {digits, showsNode}: TraceLayout): string {
  const cells = [number.padStart(digits), time.padEnd(12), durable.padEnd(DURABLE_WIDTH + digits), '']
  return [...(showsNode ? [node.padEnd(4)] : []), ...cells].join('  ')
}

function durableCell(row: TraceRow, durability: SyncStatus | undefined): string {
  if (!durability) return ''
  const {state, by} = durability
  if (!by) return 'NO'
  if (by === row) return 'O_SYNC'
  return `${state === 'synced' ? by.operation.kind : LABELS[state]} #${by.number}`
}

export function traceJson(row: TraceRow): object {
  const {node, number, operation, wallMs} = row
  const {kind, path, to, at, length, error, beganMs, endedMs, isDirectory, isInjected} = operation
  const common = {node, number, wallMs: Math.round(wallMs), call: siteOf(operation).call}
  if (kind in EVENTS) return common
  const {state, by} = row.durability() ?? {}
  const hasRange = kind === 'write' || kind === 'allocate' || kind === 'msync'
  return {
    ...common,
    file: shownPath(path),
    to: to ? shownPath(to) : undefined,
    directory: isDirectory || undefined,
    at: hasRange || kind === 'truncate' ? at : undefined,
    bytes: hasRange ? length : undefined,
    tookMs: Number((endedMs - beganMs).toFixed(3)),
    error: error ? errorName(error) : undefined,
    injected: isInjected || undefined,
    durability: state,
    by: by && {number: by.number, call: by.operation.kind, file: shownPath(by.operation.path) || undefined},
  }
}
