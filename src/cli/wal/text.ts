import {formatBytes, formatCount} from '../../base/units.ts'
import type {Tail} from '../../inspect/tail.ts'

export function count(n: number, one: string, many = `${one}s`): string {
  return `${formatCount(n)} ${n === 1 ? one : many}`
}

export function span(from: number | undefined, to: number | undefined): string {
  if (from === undefined || to === undefined) return '-'
  return from === to ? String(from) : `${from}-${to}`
}

/** `3 segments: 2 OK, 1 TORN` */
export function tally(what: string, verdicts: readonly string[], order: readonly string[]): string {
  const counts = order.map(verdict => ({verdict, n: verdicts.filter(v => v === verdict).length})).filter(c => c.n > 0)
  return `${count(verdicts.length, what)}: ${counts.map(c => `${formatCount(c.n)} ${c.verdict}`).join(', ')}`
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
