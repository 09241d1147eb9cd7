import {
  closeSync,
  existsSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {decodeName} from '../../../base/io/node/file-names.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {realWallMs} from '../../../base/io/node/real-time.ts'
import {type FileId, idOf} from './file-id.ts'
import type {Mechanism} from './mechanism.ts'

export interface Header {
  mechanism: Mechanism
  /** The process that writes the journal: the tracer, or the program from its first change on. 0: none yet. */
  pid: number
  /** The traced thread that made the last change, or 0. */
  writer: number
  /** Why the journal is incomplete. */
  trouble?: string
  /** When the process was started. Like all times here, it is wall-clock time. */
  beganMs: number
  /** `beganMs` of the first process since the last power loss. */
  firstBeganMs: number
  /** The number of the last metadata change: of a name, or of a length by ftruncate or fallocate. */
  changes: number
  /** The syncs of files depend on the metadata changes up to this one. */
  committed: number
  /** The last rename or link of a file before any kind of sync of it. */
  committedName: number
}

/**
 * The journal that native/journal.h describes: what a program has changed below one directory and not synced. The
 * tracer or the preloaded library writes it, and the lab applies it when the program is dead.
 */
export interface Journal extends Header {
  files: Map<FileId, ChangedFile>
  names: NameChange[]
  /** The synced directories, each with the last metadata change before its sync. Without `path`: all directories. */
  syncedDirs: Array<{path?: string; upTo: number}>
}

export interface ChangedFile {
  id: FileId
  /** Images of earlier generations are obsolete. */
  generation: number
  seenMs: number
  /** The time of an unsynced change that bypassed the library, or 0. */
  unseenMs: number
  /** The process is in the middle of a change, or was when it died. */
  changing: boolean
  /** It has a writable shared mapping, whose writes are not seen individually. */
  mapped: boolean
  /** Samples since its last sync, the oldest first. */
  lengths: Length[]
}

/** The length of a file just before it changed. */
export interface Length {
  bytes: number
  second: number
  /** The last metadata change at that time; of a resize, its own number. */
  change: number
  /** The length that ftruncate, O_TRUNC or fallocate set. */
  resizedTo?: number
  /** The file was closed after a truncation to 0. That is a metadata change with its own number. */
  isClose?: boolean
}

/** The records of a file's image files, the oldest first. */
export interface FileRecords {
  images: Image[]
  lengths: Array<Length & {generation: number}>
  /** Holes that were written after the metadata change `change`. */
  filled: Array<{at: number; length: number; change: number; generation: number}>
}

export interface NameChange {
  number: number
  second: number
  /** c: create, m: mkdir, r: unlink, d: rmdir, n: rename, e: exchange, l: link from outside the directory. */
  what: 'c' | 'm' | 'r' | 'd' | 'n' | 'e' | 'l'
  /** Relative to the directory, or absolute if it is outside. */
  path: string
  /** What was at `path` before. */
  id: FileId
  /** Of a rename, exchange or link. */
  to?: string
  /** What was at `to` before, if anything. */
  replaced?: FileId
}

/** The contents of a range before it was overwritten. Without `bytes`: zeros. */
export interface Image {
  /** Not an image: this range was synced, so its images of earlier generations are obsolete. */
  isSync: boolean
  at: number
  length: number
  bytes?: Uint8Array
  generation: number
  second: number
}

/** What happened to a file from its first failed fsync on. */
export type DropEvent =
  /** A sync of this range failed. The file had `syncedLength` bytes on the disk. `images`: those of its dirty pages. */
  | {what: 'failed'; at: number; length: number; syncedLength: number; images: Image[]; second: number}
  /** From now on, a write through a mapping can change these contents. */
  | {what: 'mapped'; images: Image[]}
  /** `forgotten`: the pages from `at` on were truncated, or can no longer be followed. */
  | {what: 'synced' | 'rewritten' | 'forgotten'; at: number; length: number}

/** Linux has written a change back after this time, as in native/journal.h. */
export const WRITEBACK_SECONDS = 40

const MAGIC = 'UNSYNCED'
const VERSION = 2
/** It has the same table, but identifies images and names by inode alone. */
const OLD_VERSION = 1
const NO_FILE = '0-0'
const FREE_SLOT = 2n ** 64n - 1n
const PAGE = 4_096
const PATH_BYTES = 4_096
const SLOTS = 32_768
const SLOT_BYTES = 512
const SAMPLES = 28
const SAMPLE_MS = 2_000
const IMAGE_KIND = {
  bytes: 0,
  zeros: 1,
  synced: 2,
  length: 3,
  resize: 4,
  failed: 5,
  rewritten: 6,
  forgotten: 7,
  closed: 8,
  filled: 9,
  failedRange: 10,
  syncedRange: 11,
  cached: 12,
}
const IMAGE_HEAD_BYTES = 48
const IMAGE_MAGIC = 0x31474d49
const HEAD = {
  version: 8,
  pid: 12,
  trouble: 16,
  error: 20,
  changes: 24,
  committed: 32,
  began: 40,
  traced: 48,
  writer: 52,
  unseen: 56,
  earlierUnseen: 60,
  earlierEnded: 64,
  firstBegan: 88,
  committedName: 104,
}
/** What the journal consists of. Its directory holds other files, too. */
const PARTS = ['table', 'images', 'dropped', 'kept', 'names.0', 'names.1', 'outside']
const TROUBLE = [
  '',
  'two processes change its files, and the preloaded library can track only one',
  'it changes more files than can be tracked',
  'the undo journal could not be written',
  'its writes are tracked by another version of chronik; restart the node',
]
const UNSEEN = [
  '',
  'it uses io_uring, whose writes and fsyncs chronik cannot see',
  'it uses Linux AIO in a way that chronik cannot follow: it appends, has over 4,096 requests pending, or takes their events without io_getevents',
  'it makes 32-bit system calls, which chronik does not decode',
  'the tracer may not inspect one of its processes, for example after PR_SET_DUMPABLE',
  'it has a shared mapping that chronik could not track',
  `another version of chronik tracked some of its writes of the last ${WRITEBACK_SECONDS} s`,
]
const OTHER_VERSION = 4
const OLD_JOURNAL = 6

function damaged(message: string): ChronikError {
  return new ChronikError('CHRONIK_DAMAGED_JOURNAL', EXIT.labState, `${message}: what was not synced is not known.`)
}

const tablePath = (side: string): string => join(side, 'table')

/** False for the embedded broker, which has its own format, and before the first start. */
export function hasJournal(side: string): boolean {
  return existsSync(tablePath(side))
}

/** Called before each start of the program. The unsynced changes of earlier processes stay unsynced. */
export function beginIncarnation(side: string, mechanism: Mechanism): void {
  prepare(side, realWallMs(), mechanism)
}

/** `beganMs`: the start time of the next process, or 0 if none is starting. */
function prepare(side: string, beganMs: number, mechanism: Mechanism): void {
  const oldUntilMs = hasJournal(side) && isOld(firstPage(side)) ? discardOld(side) : undefined
  for (const name of ['images', 'dropped', 'kept']) mkdirSync(join(side, name), {recursive: true, mode: 0o700})
  if (!hasJournal(side)) {
    const head = Buffer.alloc(PAGE)
    head.write(MAGIC, 0, 'latin1')
    head.writeUInt32LE(VERSION, HEAD.version)
    if (oldUntilMs !== undefined) {
      head.writeUInt32LE(OLD_JOURNAL, HEAD.earlierUnseen)
      head.writeBigUInt64LE(BigInt(Math.ceil(oldUntilMs)) * 1_000_000n, HEAD.earlierEnded)
    }
    writeFileSync(tablePath(side), head, {mode: 0o600})
  }
  forgetOld(side, realWallMs())
  const fd = openSync(tablePath(side), 'r+')
  try {
    ftruncateSync(fd, PAGE + SLOTS * SLOT_BYTES)
    const head = firstPage(side)
    const beganNs = BigInt(beganMs) * 1_000_000n
    // Untracked writes of the last process stay unsynced until they are written back.
    if (head.readUInt32LE(HEAD.unseen) !== 0) {
      head.writeUInt32LE(head.readUInt32LE(HEAD.unseen), HEAD.earlierUnseen)
      head.writeBigUInt64LE(beganNs, HEAD.earlierEnded)
    }
    for (const at of [HEAD.pid, HEAD.writer, HEAD.unseen]) head.writeUInt32LE(0, at)
    head.writeUInt32LE(mechanism === 'ptrace' ? 1 : 0, HEAD.traced)
    head.writeBigUInt64LE(beganNs, HEAD.began)
    if (number(head, HEAD.firstBegan) === 0) head.writeBigUInt64LE(beganNs, HEAD.firstBegan)
    writeSync(fd, head, 0, PAGE, 0)
  } finally {
    closeSync(fd)
  }
}

/** Empties the journal, so that everything counts as synced. */
export function forgetAll(side: string): void {
  const {mechanism} = readHeader(side)
  removeJournal(side)
  prepare(side, 0, mechanism)
}

/** `beginIncarnation` makes a new one. */
export function removeJournal(side: string): void {
  for (const name of PARTS) rmSync(join(side, name), {recursive: true, force: true})
}

function isOld(head: Buffer): boolean {
  return head.readUInt32LE(HEAD.version) === OLD_VERSION
}

/** Removes a journal of the old version, and returns the time of its last change. */
function discardOld(side: string): number {
  const table = readFileSync(tablePath(side))
  const times = [
    ...slots(table).map(file => file.seenMs),
    ...nameLines(side).map(line => Number(line.split(' ')[2]) * 1_000 || 0),
  ]
  removeJournal(side)
  return troubleIn(table) ? realWallMs() : times.reduce((a, b) => Math.max(a, b), 0)
}

/** Removes the expired entries of earlier processes. A running process removes its own. */
function forgetOld(side: string, nowMs: number): void {
  const second = Math.floor(nowMs / 1_000) - WRITEBACK_SECONDS - 1
  const lines = nameLines(side).filter(line => Number(line.split(' ')[2]) >= second)
  writeFileSync(join(side, 'names.0'), lines.map(line => `${line}\n`).join(''), {mode: 0o600})
  rmSync(join(side, 'names.1'), {force: true})
  for (const name of readdirSync(join(side, 'kept'))) {
    const path = join(side, 'kept', name)
    if (lstatSync(path).ctimeMs < second * 1_000) rmSync(path, {force: true})
  }
  for (const dir of ['images', 'dropped'])
    for (const name of readdirSync(join(side, dir))) cutTornImage(join(side, dir, name))
}

/** Removes an incomplete last record, because the next process appends to the file. */
function cutTornImage(path: string): void {
  const bytes = readFileSync(path)
  const {end} = recordsIn(bytes)
  if (end !== 'damaged' && end < bytes.length) truncateSync(path, end)
}

export function readJournal(side: string): Journal {
  const table = readFileSync(tablePath(side))
  if (table.length !== PAGE + SLOTS * SLOT_BYTES) throw damaged(`${tablePath(side)} is damaged`)
  if (isOld(table)) return {...readHeader(side), files: new Map(), names: [], syncedDirs: []}
  return {...readHeader(side), files: new Map(slots(table).map(file => [file.id, file])), ...readNames(side)}
}

/** Looks one file up without reading the whole table, as `find_slot` in native/slots.c does. */
export function readChangedFile(side: string, path: string): ChangedFile | undefined {
  const stat = lstatSync(path, {bigint: true, throwIfNoEntry: false})
  if (!stat) return undefined
  const first = Number(BigInt.asUintN(64, stat.ino * 0x9e3779b97f4a7c15n) >> 49n)
  const table = Buffer.concat([firstPage(side)], PAGE + SLOT_BYTES)
  for (let i = 0; i < SLOTS; i++) {
    nodeFiles.readAt(tablePath(side), PAGE + ((first + i) % SLOTS) * SLOT_BYTES, table.subarray(PAGE))
    if (table.readBigUInt64LE(PAGE) === 0n) break
    const [file] = slots(table)
    if (file?.id === idOf(stat)) return file
  }
  return undefined
}

export function readHeader(side: string): Header {
  const table = firstPage(side)
  if (table.toString('latin1', 0, 8) !== MAGIC) throw damaged(`${tablePath(side)} is damaged`)
  if (table.readUInt32LE(HEAD.version) !== VERSION && !isOld(table))
    throw damaged(`${tablePath(side)} is of another version of chronik (${table.readUInt32LE(HEAD.version)})`)
  return {
    mechanism: table.readUInt32LE(HEAD.traced) === 0 ? 'preload' : 'ptrace',
    pid: table.readUInt32LE(HEAD.pid),
    writer: table.readUInt32LE(HEAD.writer),
    trouble: isOld(table) ? TROUBLE[OTHER_VERSION] : troubleIn(table),
    beganMs: number(table, HEAD.began) / 1e6,
    firstBeganMs: number(table, HEAD.firstBegan) / 1e6,
    changes: number(table, HEAD.changes),
    committed: number(table, HEAD.committed),
    committedName: number(table, HEAD.committedName),
  }
}

function firstPage(side: string): Buffer {
  const page = Buffer.alloc(PAGE)
  const fd = openSync(tablePath(side), 'r')
  try {
    readSync(fd, page, 0, PAGE, 0)
    return page
  } finally {
    closeSync(fd)
  }
}

function troubleIn(head: Buffer): string | undefined {
  const [trouble, error] = [head.readUInt32LE(HEAD.trouble), head.readUInt32LE(HEAD.error)]
  if (trouble !== 0) return `${TROUBLE[trouble] ?? `trouble ${trouble}`}${error === 0 ? '' : ` (errno ${error})`}`
  const isRecent = number(head, HEAD.earlierEnded) / 1e6 > realWallMs() - WRITEBACK_SECONDS * 1_000
  const unseen = head.readUInt32LE(HEAD.unseen) || (isRecent ? head.readUInt32LE(HEAD.earlierUnseen) : 0)
  return unseen === 0 ? undefined : (UNSEEN[unseen] ?? `it made a change that chronik cannot see (${unseen})`)
}

function number(from: Buffer, at: number): number {
  return Number(from.readBigUInt64LE(at))
}

function slots(table: Buffer): ChangedFile[] {
  const found: ChangedFile[] = []
  for (let at = PAGE; at < table.length; at += SLOT_BYTES) {
    const ino = table.readBigUInt64LE(at)
    if (ino === 0n || ino === FREE_SLOT) continue
    const [first, count] = [number(table, at + 48), number(table, at + 56)]
    const lengths: ChangedFile['lengths'] = []
    for (let i = Math.max(first, count - SAMPLES); i < count; i++) {
      const sample = at + 64 + (i % SAMPLES) * 16
      lengths.push({
        second: table.readUInt32LE(sample),
        change: table.readUInt32LE(sample + 4),
        bytes: number(table, sample + 8),
      })
    }
    found.push({
      id: idOf({dev: table.readBigUInt64LE(at + 8), ino}),
      generation: number(table, at + 16),
      seenMs: number(table, at + 32) / 1e6,
      changing: table.readUInt32LE(at + 40) === table.readUInt32LE(HEAD.pid),
      mapped: (table.readUInt32LE(at + 44) & 1) === 1,
      unseenMs: (table.readUInt32LE(at + 44) >>> 1) * SAMPLE_MS,
      lengths,
    })
  }
  return found
}

/** Omits an incomplete last line: the process died before it began that change. */
function nameLines(side: string): string[] {
  return ['names.0', 'names.1'].flatMap(name => {
    const path = join(side, name)
    return existsSync(path) ? readFileSync(path, 'latin1').split('\n').slice(0, -1) : []
  })
}

function readNames(side: string): Pick<Journal, 'names' | 'syncedDirs'> {
  const names = new Map<number, NameChange>()
  const syncedDirs: Journal['syncedDirs'] = []
  const failed: number[] = []
  for (const line of nameLines(side)) {
    const [, what, count, second, path, id, to, replaced] =
      /^([cmrdnelsax]) (\d+) (\d+)(?: (\S+) (\d+-\d+)(?: (\S+) (\d+-\d+))?)?$/.exec(line) ?? []
    if (
      what === undefined ||
      (path === undefined) !== ['x', 'a'].includes(what) ||
      (to === undefined) === ['n', 'e', 'l'].includes(what)
    )
      throw damaged(`${side}: "${line.slice(0, 100)}" is no change of a name`)
    const it = {number: Number(count), second: Number(second)}
    if (what === 'x') failed.push(it.number)
    else if (what === 'a') syncedDirs.push({upTo: it.number})
    else if (what === 's') syncedDirs.push({path: pathIn(path), upTo: it.number})
    else
      names.set(it.number, {
        ...it,
        what: what as NameChange['what'],
        path: pathIn(path),
        id: id as FileId,
        ...(to === undefined
          ? {}
          : {to: pathIn(to), replaced: replaced === NO_FILE ? undefined : (replaced as FileId)}),
      })
  }
  for (const it of failed) names.delete(it)
  return {names: [...names.values()].sort((a, b) => a.number - b.number), syncedDirs}
}

function pathIn(encoded: string): string {
  const bytes = encoded.replace(/%(..)/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)))
  return decodeName(Buffer.from(bytes, 'latin1'))
}

/** The files outside the directory that the program has fsynced, with the paths that they had then. */
export function readOutsideSyncs(side: string): Array<{id: FileId; path: string}> {
  const path = join(side, 'outside')
  const entries = existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
  const found: Array<{id: FileId; path: string}> = []
  for (let at = 0; at < entries.length; at += PATH_BYTES) {
    const entry = /^(\d+-\d+) (.+)$/s.exec(entries.toString('utf8', at, entries.indexOf(0, at)))
    if (entry) found.push({id: entry[1] as FileId, path: entry[2]})
  }
  return found
}

export function readRecords(side: string, id: FileId): FileRecords {
  const records = [0, 1].flatMap(which => readImageFile(join(side, 'images', `${id}.${which}`))).sort(byGeneration)
  const lengths = records
    .filter(({kind}) => kind === IMAGE_KIND.length || kind === IMAGE_KIND.resize || kind === IMAGE_KIND.closed)
    .map(({kind, at, length, change, generation, second}) => {
      const resizedTo = kind === IMAGE_KIND.resize ? length : undefined
      return {bytes: at, resizedTo, isClose: kind === IMAGE_KIND.closed, change, generation, second}
    })
  return {images: imagesAmong(records), lengths, filled: records.filter(({kind}) => kind === IMAGE_KIND.filled)}
}

/** Empty unless an fsync of the file has failed. */
export function readDropEvents(side: string, id: FileId): DropEvent[] {
  const events: DropEvent[] = []
  const copies: ImageRecord[] = []
  const copied = (): Image[] => imagesAmong(copies.splice(0).sort(byGeneration))
  let failedFrom = 0
  for (const record of readImageFile(join(side, 'dropped', id))) {
    const {kind, at, length, generation, second} = record
    if (kind === IMAGE_KIND.failed) {
      const isDirty = (image: Image): boolean =>
        image.generation >= generation && image.second >= second - WRITEBACK_SECONDS
      const images = copied().filter(isDirty)
      events.push({what: 'failed', at: failedFrom, length: length - failedFrom, syncedLength: at, images, second})
    } else if (kind === IMAGE_KIND.failedRange) failedFrom = at
    else if (kind === IMAGE_KIND.cached)
      events.push({what: 'mapped', images: copied().filter(image => image.generation >= generation && !image.isSync)})
    else if (kind === IMAGE_KIND.syncedRange) events.push({what: 'synced', at, length})
    else if (kind === IMAGE_KIND.rewritten) events.push({what: 'rewritten', at, length})
    else if (kind === IMAGE_KIND.forgotten) events.push({what: 'forgotten', at, length})
    // A copied record of this kind has a range.
    else if (kind === IMAGE_KIND.synced && length === 0) events.push({what: 'synced', at, length: Infinity})
    else copies.push(record)
  }
  return events
}

/** `struct image`, and the bytes that follow it. */
interface ImageRecord extends Omit<Image, 'isSync'> {
  kind: number
  change: number
}

function byGeneration(a: ImageRecord, b: ImageRecord): number {
  return a.generation - b.generation
}

function imagesAmong(records: readonly ImageRecord[]): Image[] {
  return records
    .filter(({kind}) => kind <= IMAGE_KIND.synced)
    .map(({kind, change: _change, ...image}) => ({...image, isSync: kind === IMAGE_KIND.synced}))
}

function readImageFile(path: string): ImageRecord[] {
  if (!existsSync(path)) return []
  const {records, end} = recordsIn(readFileSync(path))
  if (end === 'damaged') throw damaged(`${path} is damaged`)
  return records
}

/** The complete records of an image file, and the offset at which they end. */
function recordsIn(file: Buffer): {records: ImageRecord[]; end: number | 'damaged'} {
  const records: ImageRecord[] = []
  let from = 0
  while (from + IMAGE_HEAD_BYTES <= file.length) {
    const kind = file.readUInt32LE(from + 4)
    const [at, length, generation, second, change] = [8, 16, 24, 32, 40].map(field => number(file, from + field))
    if (file.readUInt32LE(from) !== IMAGE_MAGIC || kind > IMAGE_KIND.cached || !Number.isSafeInteger(length))
      return {records, end: 'damaged'}
    const start = from + IMAGE_HEAD_BYTES
    const end = start + (kind === IMAGE_KIND.bytes ? length : 0)
    // The process died while it wrote this record, so the change had not begun.
    if (end > file.length) break
    const bytes = kind === IMAGE_KIND.bytes ? file.subarray(start, end) : undefined
    records.push({kind, at, length, bytes, generation, second, change})
    from = end
  }
  return {records, end: from}
}
