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
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {basename, dirname, join, resolve, sep} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import {oneLine} from '../../base/one-line.ts'
import type {Damaged, DamageKind, DamageTarget} from '../../contracts/damage.ts'
import type {Fact} from '../../contracts/fact.ts'
import {FileWindow} from '../../inspect/file-window.ts'
import {groupPlaces} from '../../inspect/node.ts'
import {type Seen, walk} from '../../inspect/walk.ts'
import {nodeFiles} from '../../io/node/read-only-files.ts'

/** The subdirectory of a cluster that holds the backups of damaged data. */
export const ASIDE = 'aside'
const SECTOR_BYTES = 512
const SEGMENT = /^wal_\d+_\d+\.log$/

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
  dataDir: string,
  how: DamageKind,
  target: DamageTarget,
  number: number,
): Damaged {
  const file = fileOf(dataDir, target)
  const size = lstatSync(file).size
  if (how !== 'drop-file' && size === 0) throw refuse(`${file} is empty: there is nothing to damage.`)
  const {byte} = target
  if (byte !== undefined && byte >= size)
    throw refuse(`${oneLine(basename(file))} has ${size} bytes: byte ${byte} is out of range.`)
  const {at, bytes} = range(how, file, size, byte)
  const hit = SEGMENT.test(basename(file))
    ? hitAt(file, size, how === 'drop-file' ? size - 1 : (byte ?? at))
    : undefined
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

function fileOf(dataDir: string, target: DamageTarget): string {
  const group = target.group ?? METADATA_GROUP
  const segments = groupPlaces(nodeFiles, dataDir).find(p => p.group === group)?.segments ?? []
  if (target.path === undefined) {
    const last = segments.at(-1)
    if (!last) throw refuse(`${oneLine(dataDir)} contains no segment of ${oneLine(group)}.`)
    return last.path
  }
  const byName = segments.find(s => basename(s.path) === target.path)
  const file = byName?.path ?? resolve(dataDir, target.path)
  // Neither a path nor a symbolic link may lead out of the data directory.
  const there = lstatSync(file, {throwIfNoEntry: false})
  if (!there?.isFile()) throw refuse(`${oneLine(target.path)} is ${there ? 'not a regular file' : 'missing'}.`)
  if (!`${realpathSync(dirname(file))}${sep}`.startsWith(`${realpathSync(dataDir)}${sep}`))
    throw refuse(`${oneLine(target.path)} is not in ${oneLine(dataDir)}.`)
  return file
}

/** The requested bytes, or the default for this kind of damage. */
function range(how: DamageKind, file: string, size: number, byte: number | undefined): {at: number; bytes: number} {
  if (how === 'drop-file') return {at: 0, bytes: size}
  const log = SEGMENT.test(basename(file))
  if (how === 'tear') {
    const at = byte ?? (log ? middleOfLastBatch(file, size) : Math.floor(size / 2))
    return {at, bytes: size - at}
  }
  const at = byte ?? (log ? inMiddleEntry(file, size) : Math.floor(size / 2))
  if (how === 'flip') return {at, bytes: 1}
  const from = at - (at % SECTOR_BYTES)
  return {at: from, bytes: Math.min(SECTOR_BYTES, size - from)}
}

/** What a crash in the middle of a write leaves: half of the last batch. */
function middleOfLastBatch(file: string, size: number): number {
  let mark = 0
  for (const seen of walk(new FileWindow(nodeFiles, file, size)))
    if (seen.seen === 'record' && seen.content.kind === 'BatchMark') mark = seen.at
  return mark + Math.ceil((size - mark) / 2)
}

/**
 * Inside the payload of the first entry after the middle of the file: fsynced long ago, and followed by valid records.
 */
function inMiddleEntry(file: string, size: number): number {
  let found = Math.floor(size / 2)
  for (const seen of walk(new FileWindow(nodeFiles, file, size))) {
    if (seen.seen !== 'record' || seen.content.kind !== 'Entry') continue
    found = seen.record.dataAt + Math.floor(seen.record.dataBytes / 2)
    if (seen.at >= size / 2) break
  }
  return found
}

function hitAt(file: string, size: number, byte: number): Damaged['hit'] {
  for (const seen of walk(new FileWindow(nodeFiles, file, size)))
    if (seen.at <= byte && byte < seen.at + seen.bytes)
      return {at: seen.at, kind: kindOf(seen), words: describeRecord(seen)}
  return undefined
}

const kindOf = (seen: Seen): string => (seen.seen === 'record' ? seen.content.kind : 'no valid record')

function describeRecord(seen: Seen): string {
  if (seen.seen === 'invalid') return oneLine(seen.why)
  const {content: said} = seen
  const where =
    said.kind === 'Entry' || said.kind === 'SnapshotMarker'
      ? `term ${said.term} index ${said.index}  `
      : said.kind === 'HardState'
        ? `term ${said.term} `
        : ''
  return oneLine(`${where}${seen.description}`)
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

function refuse(message: string): ChronikError {
  return new ChronikError('CHRONIK_DAMAGE', EXIT.usage, message)
}
