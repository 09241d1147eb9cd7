// Crash points of external brokers: a file operation on matching files, such as `before:fsync:*.log:3`.
import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import {type FaultRule, PATTERN_BYTES_MAX} from '../../disk/tracer/control.ts'
import type {OperationKind} from '../../disk/tracer/records.ts'
import type {Site} from '../../disk/tracer/sites.ts'

export interface FilePoint extends Pick<FaultRule, 'kinds' | 'byOpen' | 'pattern'> {
  when: 'before' | 'after'
  /** The occurrence, from 1. */
  nth: number
}

const OPEN_TRUNCATE = 'open(O_TRUNC)'
const NTH_MAX = 1_000_000_000
const NEXT = 'chronik fault points'

/** The names of `siteOf`. A symbolic link looks like any link until its call has returned. */
const KINDS_OF_CALL: Readonly<Record<string, readonly OperationKind[]>> = {
  create: ['create'],
  mkdir: ['mkdir'],
  link: ['link'],
  symlink: ['link'],
  rename: ['rename'],
  exchange: ['exchange'],
  unlink: ['unlink'],
  rmdir: ['rmdir'],
  write: ['write'],
  truncate: ['truncate'],
  [OPEN_TRUNCATE]: ['truncate'],
  allocate: ['allocate'],
  fsync: ['fsync', 'fdatasync', 'msync'],
  fdatasync: ['fdatasync'],
  msync: ['msync'],
  sync: ['sync'],
  map: ['map'],
}

/** False for a named point. */
export function isFilePoint(point: string): boolean {
  return point.includes(':')
}

/** `before|after:CALL[,CALL]...[:PATTERN[:N]]` */
export function parseFilePoint(point: string): FilePoint {
  const invalid = (why: string): UsageError => new UsageError(`Invalid crash point "${oneLine(point)}": ${why}`, NEXT)
  const [, when, list, pattern, nth = '1'] = /^(before|after):([^:]+)(?::(.*?)(?::(\d+))?)?$/s.exec(point) ?? []
  if (!list) throw invalid('expected before:CALL or after:CALL, then optionally :PATTERN and :N.')
  if (Number(nth) < 1 || Number(nth) > NTH_MAX) throw invalid(`N must be from 1 to ${NTH_MAX}.`)
  const names = Object.keys(KINDS_OF_CALL)
  const calls = list === 'any' ? names : list.split(',')
  const unknown = calls.find(call => !names.includes(call))
  if (unknown !== undefined) {
    const like = nearest(unknown, names)
    throw invalid(`the calls are any, ${names.join(', ')}.${like ? ` Did you mean: ${like}` : ''}`)
  }
  if (list !== 'any' && calls.length > 1 && calls.includes(OPEN_TRUNCATE))
    throw invalid(`${OPEN_TRUNCATE} cannot be in a list; truncate includes it.`)
  return {
    when: when as FilePoint['when'],
    kinds: [...new Set(calls.flatMap(call => KINDS_OF_CALL[call]))],
    byOpen: list === OPEN_TRUNCATE,
    pattern: pattern ? parseFilePattern(pattern) : undefined,
    nth: Number(nth),
  }
}

/** Accepts paths as `wal trace` prints them, where a directory ends with a slash. */
export function parseFilePattern(text: string): string {
  const pattern = text.replace(/\/+$/, '').replace(/^\.\//, '')
  if (pattern === '' || pattern.startsWith('/'))
    throw new UsageError(`Invalid file pattern "${oneLine(text)}": expected a relative path, such as '*.log'.`, NEXT)
  if (Buffer.byteLength(pattern) > PATTERN_BYTES_MAX)
    throw new UsageError(`A file pattern can have at most ${PATTERN_BYTES_MAX} bytes.`)
  return pattern
}

/** The point just after the operations of a site. */
export function pointAfter({call, file}: Pick<Site, 'call' | 'file'>): string {
  return `after:${call}:${file}`
}
