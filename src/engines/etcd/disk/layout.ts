// A data directory has `member/wal/SEQUENCE-INDEX.wal`, `member/snap/TERM-INDEX.snap` and `member/snap/db`. Other
// programs choose the names of the two directories, such as `raftexample-1` and `raftexample-1-snap`.
import {basename, dirname, join, resolve} from 'node:path'
import {isWithin, linkedFiles} from '../../../base/io/node/linked-files.ts'
import {subdirectoriesOf} from '../../../base/io/node/live-files.ts'
import {isEtcdEntry} from './requests.ts'
import {framesFrom, startsLikeSegment} from './segments.ts'

const NUMBERED = /^([\da-f]{16})-([\da-f]{16})\.(wal|snap)$/
/** The entries that are read in order to tell who has written a WAL. */
const SAMPLE = 20

export interface Layout {
  /** The segments to read, in order. */
  segments: string[]
  /** The segment that etcd appends to. */
  tail?: string
  /** False for a single file. */
  isWholeWal: boolean
  /** Absent if only the WAL is read. */
  snapDir?: string
  /** Another program has written the files, with etcd's packages `wal` and `snap`. It has no database. */
  isOtherProgram?: boolean
}

/** `given`: a data directory, its `member` or `wal` directory, or one segment. Undefined: it is none of these. */
export function layoutOf(given: string): Layout | undefined {
  const path = resolve(given)
  const layout = isFile(path) ? layoutOfFile(path) : layoutOfMember(path)
  if (layout?.snapDir !== undefined && isFile(join(layout.snapDir, 'db'))) return layout
  const segments = layout?.segments ?? onlyWalIn(path)
  const writer = writerOf(segments)
  if (writer === 'etcd' || segments.length === 0 || (writer === undefined && layout)) return layout
  if (isFile(path)) return layout && {...layout, isOtherProgram: true}
  return {segments, tail: segments.at(-1), isWholeWal: true, snapDir: snapDirOf(segments, path), isOtherProgram: true}
}

function layoutOfMember(path: string): Layout | undefined {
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

/** A directory with several WALs holds several nodes. */
function onlyWalIn(path: string): string[] {
  const dirs = [path, join(path, 'raft')].flatMap(subdirectoriesOf)
  // `wal.Create` fills a temporary directory, and then renames it.
  const wals = dirs.filter(dir => !dir.endsWith('.tmp')).map(dir => numberedFiles(dir, 'wal'))
  const found = wals.filter(segments => segments.length > 0)
  return found.length === 1 ? found[0] : []
}

/** Undefined if no segment has a valid metadata record. */
function writerOf(segments: readonly string[]): 'etcd' | 'other' | undefined {
  let writer: 'etcd' | 'other' | undefined
  let entries = 0
  for (const {content} of framesFrom(segments))
    if (content.kind === 'metadata') {
      if (content.member === '0' || content.cluster === '0') return 'other'
      writer ??= 'etcd'
    } else if (content.kind === 'entry' && content.data.length > 0) {
      if (isEtcdEntry(content)) return 'etcd'
      writer = 'other'
      if (++entries === SAMPLE) break
    }
  return writer
}

/** Undefined if there is none, or it has files of another format. The WAL's own records then name the snapshots. */
function snapDirOf(segments: readonly string[], given: string): string | undefined {
  const wal = dirname(segments[0])
  const parent = dirname(wal)
  const siblings = wal === given ? [`${wal}-snap`] : subdirectoriesOf(parent)
  const hasSnapshots = (dir: string): boolean => linkedFiles.list(dir).some(name => /\.snap(\.broken)?$/.test(name))
  const isEmpty = (dir: string): boolean => linkedFiles.stat(dir) !== undefined && linkedFiles.list(dir).length === 0
  const candidates = wal === given ? [wal, ...siblings] : [parent, ...siblings]
  return candidates.find(hasSnapshots) ?? siblings.find(dir => basename(dir).endsWith('snap') && isEmpty(dir))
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
export function isUnused({snapDir, isOtherProgram}: Layout, file: string): boolean {
  if (/\.(tmp|broken)$/.test(file)) return true
  return !isOtherProgram && snapDir !== undefined && !isWithin(file, dirname(snapDir))
}
