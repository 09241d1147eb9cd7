import {basename} from 'node:path'
import {formatBytes} from '../../base/units.ts'
import type {Tail} from '../../engines/wal/tail.ts'
import type {DumpOptions} from './inspector.ts'

export function span(from: number | undefined, to: number | undefined): string {
  if (from === undefined || to === undefined) return '-'
  return from === to ? String(from) : `${from}-${to}`
}

/** `FILE@BYTE`, without the file's directory. */
export function position({file, at}: {file: string; at: number}): string {
  return `${basename(file)}@${at}`
}

/** `FILE@BYTE: why` */
export function damageText(damage: {file: string; at: number; why: string}): string {
  return `${position(damage)}: ${damage.why}`
}

/** What a dump prints in place of its rows, if it has none. */
export function noRowsLine({selection, at, tail, kind}: DumpOptions): string {
  const flags = {'--index': selection.index, '--at': at, '--kind': kind, '--tail': tail === 0 ? tail : undefined}
  const given = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : flag))
  return given.length > 0 ? `No record matches ${given.join(' and ')}.` : 'No records.'
}

/** The last line of a dump that read only the end of a log. */
export function tailLine({readBytes, allBytes}: Tail<unknown>): string {
  return `read the last ${formatBytes(readBytes)} of ${formatBytes(allBytes)}, all CRCs ok (chronik wal verify reads the rest)`
}

/** Returns a function that shortens each of the paths by the parent directories that all of them share. */
export function distinctNames(paths: readonly string[]): (path: string) => string {
  const all = [...new Set(paths)].map(path => path.split('/'))
  let shared = 0
  while (all.length > 0 && all.every(parts => shared < parts.length - 1 && parts[shared] === all[0][shared])) shared++
  return path => path.split('/').slice(shared).join('/')
}
