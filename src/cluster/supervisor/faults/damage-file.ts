import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {basename, join} from 'node:path'
import type {Damaged, DamageKind} from '../../../base/contracts/damage.ts'
import type {Fact} from '../../../base/contracts/fact.ts'
import type {NodeId} from '../../../base/ids.ts'
import {oneLine} from '../../../base/one-line.ts'
import {type ChosenFile, refuse} from './damage-target.ts'
import type {LogRecord} from './log-files.ts'

/** The subdirectory of a cluster that holds the backups of damaged data. */
export const ASIDE = 'aside'
const SECTOR_BYTES = 512

interface Note extends Damaged {
  node: NodeId
  /** Length of the file before, and after. */
  before: number
  after: number
}

/**
 * Damages one file of a node that is down. The original bytes are first copied to the cluster's `aside` directory, with
 * a note for `undoDamage`. `number` makes the names unique.
 */
export function damageFile(
  clusterDir: string,
  node: NodeId,
  chosen: ChosenFile,
  how: DamageKind,
  byte: number | undefined,
  number: number,
): Damaged {
  const {file} = chosen
  const size = lstatSync(file).size
  if (how !== 'drop-file' && size === 0) throw refuse(`${file} is empty: there is nothing to damage.`)
  if (byte !== undefined && byte >= size)
    throw refuse(`${oneLine(basename(file))} has ${size} bytes: byte ${byte} is out of range.`)
  const {at, bytes} = range(how, chosen, size, byte)
  const hit = hitAt(chosen, how === 'drop-file' ? size - 1 : (byte ?? at))
  const aside = join(clusterDir, ASIDE)
  mkdirSync(aside, {recursive: true, mode: 0o700})
  const kept = join(aside, `n${node}-${number}-${basename(file)}@${at}`)
  const after = how === 'tear' ? at : how === 'drop-file' ? 0 : size
  const done: Damaged = {how, file, at, bytes, ...(hit ? {hit} : {}), kept}
  const note: Note = {...done, node, before: size, after}
  if (how !== 'drop-file') writeFileSync(kept, read(file, at, bytes), {mode: 0o600, flag: 'wx'})
  writeFileSync(`${kept}.json`, `${JSON.stringify(note)}\n`, {mode: 0o600, flag: 'wx'})
  if (how === 'drop-file') renameSync(file, kept)
  else change(file, how, at, bytes)
  return done
}

/** Reverts the damage on a node, newest first, in files that have not changed since. */
export function undoDamage(clusterDir: string, node: NodeId): Fact[] {
  const aside = join(clusterDir, ASIDE)
  if (!existsSync(aside)) return []
  const notes = readdirSync(aside)
    .filter(name => name.startsWith(`n${node}-`) && name.endsWith('.json'))
    .map(name => join(aside, name))
    .sort((a, b) => numberOf(b) - numberOf(a))
  return notes.flatMap(path => {
    const note = noteAt(path)
    if (!note) return []
    const {how, file, at, kept} = note
    const changed = whyChanged(note)
    if (changed === undefined) {
      putBack(note)
      rmSync(kept, {force: true})
      rmSync(path)
    }
    return [{fact: 'damage undone', node, damage: {how, file, at, kept}, ...(changed ? {changed} : {})}]
  })
}

/** Undefined for a note that a full disk cut short: the damage was then not done. */
function noteAt(path: string): Note | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Note
  } catch {
    return undefined
  }
}

const numberOf = (path: string): number => Number(basename(path).split('-')[1])

/** The requested bytes, or the default for this kind of damage. */
function range(
  how: DamageKind,
  {records}: ChosenFile,
  size: number,
  byte: number | undefined,
): {at: number; bytes: number} {
  if (how === 'drop-file') return {at: 0, bytes: size}
  if (how === 'tear') {
    const at = byte ?? middleOfLastWrite(records(), size)
    return {at, bytes: size - at}
  }
  const at = byte ?? inMiddleEntry(records, size)
  if (how === 'flip') return {at, bytes: 1}
  const from = at - (at % SECTOR_BYTES)
  return {at: from, bytes: Math.min(SECTOR_BYTES, size - from)}
}

/** What a crash in the middle of a write leaves: half of it. */
function middleOfLastWrite(records: Iterable<LogRecord>, size: number): number {
  let last = {at: 0, bytes: size}
  for (const {write} of records) last = write ?? last
  return Math.min(size - 1, last.at + Math.ceil(last.bytes / 2))
}

/**
 * Inside the first entry after the middle of the used bytes: fsynced long ago, and followed by valid records.
 */
function inMiddleEntry(records: ChosenFile['records'], size: number): number {
  let end = 0
  for (const {at, bytes} of records()) end = Math.max(end, at + bytes)
  let found = Math.floor(size / 2)
  for (const {at, payloadAt} of records()) {
    if (payloadAt === undefined) continue
    found = payloadAt
    if (at >= end / 2) break
  }
  return found
}

function hitAt({records}: ChosenFile, byte: number): Damaged['hit'] {
  for (const {at, bytes, kind, words} of records())
    if (at <= byte && byte < at + bytes) return {at, kind, words: oneLine(words)}
  return undefined
}

function read(file: string, at: number, bytes: number): Buffer {
  const fd = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW)
  try {
    const into = Buffer.alloc(bytes)
    return into.subarray(0, readSync(fd, into, 0, bytes, at))
  } finally {
    closeSync(fd)
  }
}

function change(file: string, how: DamageKind, at: number, bytes: number): void {
  const fd = openSync(file, constants.O_RDWR | constants.O_NOFOLLOW)
  try {
    if (how === 'tear') ftruncateSync(fd, at)
    else {
      const now = Buffer.alloc(bytes)
      if (how === 'flip') {
        readSync(fd, now, 0, 1, at)
        now[0] ^= FLIPPED
      }
      writeSync(fd, now, 0, bytes, at)
    }
  } finally {
    closeSync(fd)
  }
}

/** The bit that `flip` inverts. */
const FLIPPED = 0x08

/** How a file has changed since the damage; undefined if it has not. */
function whyChanged(note: Note): string | undefined {
  const there = lstatSync(note.file, {throwIfNoEntry: false})
  if (note.how === 'drop-file') return there ? 'the file has been recreated' : undefined
  if (!there?.isFile()) return 'the file no longer exists'
  if (there.size !== note.after) return `its size changed from ${note.after} to ${there.size} bytes`
  if (note.how === 'tear') return undefined
  const now = read(note.file, note.at, note.bytes)
  const old = readFileSync(note.kept)
  const same = note.how === 'flip' ? now[0] === (old[0] ^ FLIPPED) : now.every(b => b === 0)
  return same ? undefined : 'its contents have changed'
}

function putBack(note: Note): void {
  if (note.how === 'drop-file') {
    renameSync(note.kept, note.file)
    return
  }
  const fd = openSync(note.file, constants.O_RDWR | constants.O_NOFOLLOW)
  try {
    const old = readFileSync(note.kept)
    for (let done = 0; done < old.length; ) done += writeSync(fd, old, done, old.length - done, note.at + done)
    if (fstatSync(fd).size !== note.before) throw new Error(`${note.file} has an unexpected length`)
  } finally {
    closeSync(fd)
  }
}
