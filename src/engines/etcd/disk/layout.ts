// A data directory has `member/wal/SEQUENCE-INDEX.wal`, `member/snap/TERM-INDEX.snap` and `member/snap/db`.
import {basename, dirname, join, resolve} from 'node:path'
import {isWithin, linkedFiles} from '../../../base/io/node/linked-files.ts'
import {startsLikeSegment} from './segments.ts'

const NUMBERED = /^([\da-f]{16})-([\da-f]{16})\.(wal|snap)$/

export interface Layout {
  /** The segments to read, in order. */
  segments: string[]
  /** The segment that etcd appends to. */
  tail?: string
  /** False for a single file. */
  isWholeWal: boolean
  /** Absent if only the WAL is read. */
  snapDir?: string
}

/** `given`: a data directory, its `member` or `wal` directory, or one segment. Undefined: it is none of these. */
export function layoutOf(given: string): Layout | undefined {
  const path = resolve(given)
  if (isFile(path)) return layoutOfFile(path)
  for (const member of [join(path, 'member'), path]) {
    const segments = numberedFiles(join(member, 'wal'), 'wal')
    const snapDir = join(member, 'snap')
    if (segments.length === 0 && !isFile(join(snapDir, 'db')) && numberedFiles(snapDir, 'snap').length === 0) continue
    const isMember = basename(member) === 'member' || linkedFiles.stat(snapDir) !== undefined
    return {segments, tail: segments.at(-1), isWholeWal: true, snapDir: isMember ? snapDir : undefined}
  }
  const segments = numberedFiles(path, 'wal')
  return segments.length > 0 ? {segments, tail: segments.at(-1), isWholeWal: true} : undefined
}

function layoutOfFile(path: string): Layout | undefined {
  const isNamed = isNumbered(path, 'wal')
  if (!isNamed && !startsLikeSegment(path)) return undefined
  return {segments: [path], tail: isNamed ? numberedFiles(dirname(path), 'wal').at(-1) : path, isWholeWal: false}
}

export function isNumbered(path: string, extension: 'wal' | 'snap'): boolean {
  return NUMBERED.exec(basename(path))?.[3] === extension
}

export function numberedFiles(dir: string, extension: 'wal' | 'snap'): string[] {
  const names = linkedFiles.list(dir).filter(name => isNumbered(name, extension))
  return names
    .sort()
    .map(name => join(dir, name))
    .filter(isFile)
}

export function numbersOf(path: string): [sequenceOrTerm: number, index: number] {
  const [first, index] = basename(path).split('-')
  return [Number.parseInt(first, 16), Number.parseInt(index, 16)]
}

export function numberedName(numbers: readonly number[], extension: string): string {
  return `${numbers.map(number => number.toString(16).padStart(16, '0')).join('-')}.${extension}`
}

/** Like etcd, it follows a link. */
export function isFile(path: string): boolean {
  return linkedFiles.stat(path)?.kind === 'file'
}

/** etcd reads only its member directory. It preallocates its next segment, and moves aside what it could not read. */
export function isUnused({snapDir}: Layout, file: string): boolean {
  return /\.(tmp|broken)$/.test(file) || (snapDir !== undefined && !isWithin(file, dirname(snapDir)))
}
