import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs'
import {dirname, join} from 'node:path'
import type {Random} from '../../../base/random.ts'
import {drawKept, type Kept} from '../../durable-image.ts'
import type {Lost, PowerLoss} from '../power-loss.ts'
import {filesBelow} from './files-below.ts'
import {
  AGED,
  type ChangedFile,
  forgetAll,
  type Image,
  type Journal,
  type NameChange,
  readImages,
  readJournal,
} from './journal.ts'
import {RemovedFiles} from './removed-files.ts'

const PAGE = 4_096
/** A file system with a journal writes it so often (ext4: commit=5). */
const COMMITTED_AFTER = 5

/**
 * What a power loss does to names. `journalled`, as ext4 and XFS do it: they are lost in the reverse order of their
 * changes, and every sync of any file makes all that came before it durable. `strict`, as POSIX has it: a name is
 * durable when its directory was synced.
 */
export type NamesModel = 'journalled' | 'strict'

/**
 * Undoes a random part of what a dead program has not synced below `root`, with `all` all of it. What it had kept for
 * that lies in `side`. What is left counts as synced.
 */
export function cutPowerOfProgram(
  root: string,
  side: string,
  random: Random,
  o: {all?: boolean; names?: NamesModel; nowMs?: number} = {},
): PowerLoss {
  const journal = readJournal(side)
  const second = Math.floor((o.nowMs ?? Date.now()) / 1_000)
  const nothing = random.below(2) === 0 || o.all === true
  const draw = (): Kept => (nothing ? 'none' : drawKept(random))
  const result: PowerLoss = {unsyncedBytes: 0, unsyncedNames: 0, lost: []}
  const names = o.names === 'strict' ? unsyncedByFolder(journal, second) : notCommitted(journal, second)
  result.unsyncedNames = names.length
  const lostNames = drawNames(names, draw(), random)
  const removed = new RemovedFiles(side)
  const namesLost = undoNames(root, removed, journal.names, lostNames)
  for (const [ino, path] of new Map(filesBelow(root).map(f => [f.ino, f.path]))) {
    const file = journal.files.get(removed.journalId(ino))
    if (!file) continue
    const {unsynced, lost} = loseBytes(
      join(root, path),
      file,
      readImages(side, file.ino),
      second - AGED,
      random,
      draw(),
    )
    result.unsyncedBytes += unsynced
    if (lost) result.lost.push({path, ...lost})
  }
  result.lost.push(...namesLost)
  forgetAll(side)
  return result
}

function loseBytes(
  path: string,
  {lengths, generation}: ChangedFile,
  images: readonly Image[],
  old: number,
  random: Random,
  kept: Kept,
): {unsynced: number; lost?: Omit<Lost, 'path'>} {
  const fd = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW)
  try {
    const {size, blocks} = fstatSync(fd)
    // Of a file that was made long beforehand, what nothing was written to is no loss.
    const behind = (end: number): number => Math.min(Math.max(0, size - end), blocks * 512)
    const synced = lengths.find(l => l.second >= old)?.bytes ?? size
    const before = pagesBefore(
      fd,
      images.filter(i => i.generation >= generation && i.second >= old),
    )
    const changed = [...before].filter(([page, bytes]) => page * PAGE < synced && !sameBytes(fd, page, bytes, synced))
    const unsynced = behind(synced) + changed.length * PAGE
    if (kept === 'all' || (unsynced === 0 && size === synced)) return {unsynced}
    const length = kept === 'none' ? synced : lengthBetween(synced, size, random)
    const undone = changed.filter(([page]) => page * PAGE < length && (kept === 'none' || random.below(2) === 0))
    if (length !== size) ftruncateSync(fd, length)
    for (const [page, bytes] of undone) {
      const now = Buffer.alloc(Math.min(PAGE, length - page * PAGE))
      now.set(bytes.subarray(0, now.length))
      writeSync(fd, now, 0, now.length, page * PAGE)
    }
    const bytes = behind(length) + undone.length * PAGE
    if (bytes === 0 && length === size) return {unsynced}
    const at = Math.min(length, size, ...undone.map(([page]) => page * PAGE))
    return {unsynced, lost: {bytes, at, what: length > size ? 'truncation' : 'bytes'}}
  } finally {
    closeSync(fd)
  }
}

/** What stood in each page when it was on the disk for the last time. */
function pagesBefore(fd: number, images: readonly Image[]): Map<number, Uint8Array> {
  const syncedIn = new Map<number, number>()
  for (const sync of images.filter(i => i.isSync)) for (const page of pagesOf(sync)) syncedIn.set(page, sync.generation)
  const pages = new Map<number, Uint8Array>()
  // The newest first, so that older images replace them.
  for (const image of images.filter(i => !i.isSync).reverse())
    for (const page of pagesOf(image)) {
      if (image.generation < (syncedIn.get(page) ?? 0)) continue
      const from = page * PAGE - image.at
      // Zeros that begin within a page leave its start as it is.
      if (from < 0) pages.set(page, (pages.get(page) ?? readPage(fd, page)).subarray(0, -from))
      else pages.set(page, image.bytes?.subarray(from, from + PAGE) ?? new Uint8Array(0))
    }
  return pages
}

function* pagesOf({at, length}: Image): Generator<number> {
  for (let page = Math.floor(at / PAGE); page * PAGE < at + Math.max(length, 1); page++) yield page
}

function readPage(fd: number, page: number): Buffer {
  const bytes = Buffer.alloc(PAGE)
  readSync(fd, bytes, 0, PAGE, page * PAGE)
  return bytes
}

function sameBytes(fd: number, page: number, bytes: Uint8Array, end: number): boolean {
  const length = Math.min(PAGE, end - page * PAGE)
  const was = Buffer.alloc(length)
  was.set(bytes.subarray(0, length))
  return was.equals(readPage(fd, page).subarray(0, length))
}

/** The end of a file is written page after page. */
function lengthBetween(synced: number, size: number, random: Random): number {
  if (size <= synced) return random.below(2) === 0 ? size : synced
  const pages = Math.ceil(size / PAGE) - Math.floor(synced / PAGE)
  const upTo = (Math.floor(synced / PAGE) + random.below(pages + 1)) * PAGE
  return Math.min(size, Math.max(synced, upTo))
}

function notCommitted({names, committed}: Journal, second: number): NameChange[] {
  return names.filter(n => n.number > committed && n.second >= second - COMMITTED_AFTER)
}

function unsyncedByFolder({names, syncedFolders}: Journal, second: number): NameChange[] {
  // A name is durable with its folder, and what was renamed later with that of its later name.
  const isSynced = (change: NameChange): boolean => {
    const path = change.to ?? change.path
    return (
      syncedFolders.some(s => (s.path ?? dirname(path)) === dirname(path) && s.upTo >= change.number) ||
      names.some(later => later.what === 'n' && later.number > change.number && later.path === path && isSynced(later))
    )
  }
  return names.filter(n => n.second >= second - AGED && !isSynced(n))
}

/** Names are lost from the last one back. */
function drawNames(names: readonly NameChange[], kept: Kept, random: Random): NameChange[] {
  if (kept === 'all') return []
  return names.slice(kept === 'none' ? 0 : random.below(names.length + 1))
}

/** Goes back through all changes of names, and undoes those that are lost. */
function undoNames(
  root: string,
  removed: RemovedFiles,
  names: readonly NameChange[],
  lost: readonly NameChange[],
): Lost[] {
  const undone: Lost[] = []
  /** Directories that keep the name that they got later. */
  const later: NameChange[] = []
  const now = (path: string): string => later.reduce(pathAfter, path)
  const isLost = new Set(lost)
  for (const change of [...names].reverse()) {
    const {what, ino, to, replaced} = change
    if (!isLost.has(change)) {
      if (to !== undefined) later.unshift(change)
      continue
    }
    const path = now(change.path)
    const full = join(root, path)
    const there = lstatSync(full, {throwIfNoEntry: false})
    if (what === 'n') {
      const target = now(to!)
      if (removed.inodeAt(join(root, target)) !== ino || there || !existsSync(dirname(full))) continue
      renameSync(join(root, target), full)
      const isBack =
        replaced && lstatSync(full).isDirectory()
          ? removed.restoreDirectory(replaced, join(root, target))
          : removed.restore(change, replaced!, join(root, target))
      undone.push({path: target, bytes: 0, at: 0, what: isBack ? 'replacement' : 'name'})
    } else if (what === 'e') {
      const target = now(to!)
      if (removed.inodeAt(join(root, target)) !== ino || !there) continue
      exchange(full, join(root, target))
      for (const each of [path, target]) undone.push({path: each, bytes: 0, at: 0, what: 'replacement'})
    } else if (what === 'c' || what === 'm' || what === 'i') {
      if (!there || removed.inodeAt(full) === ino) continue
      rmSync(full, {recursive: true, force: true})
      const isBack = removed.restore(change, ino, full)
      undone.push({path, bytes: there.isFile() ? there.size : 0, at: 0, what: isBack ? 'replacement' : 'name'})
    } else {
      if (there || !existsSync(dirname(full))) continue
      if (what === 'd') removed.restoreDirectory(ino, full)
      else if (!removed.restore(change, ino, full)) continue
      undone.push({path, bytes: 0, at: 0, what: 'removal'})
    }
  }
  return undone
}

/** Where a rename or exchange has moved a path. */
function pathAfter(path: string, {what, path: from, to = from}: NameChange): string {
  const isIn = (folder: string): boolean => path === folder || path.startsWith(`${folder}/`)
  if (isIn(from)) return to + path.slice(from.length)
  return what === 'e' && isIn(to) ? from + path.slice(to.length) : path
}

function exchange(one: string, other: string): void {
  const aside = join(dirname(one), `.chronik-exchange-${process.pid}`)
  renameSync(one, aside)
  renameSync(other, one)
  renameSync(aside, other)
}
