import {closeSync, constants, fstatSync, ftruncateSync, openSync, readSync, realpathSync, writeSync} from 'node:fs'
import {join} from 'node:path'
import type {Random} from '../../../base/random.ts'
import {drawKept, type Kept} from '../../durable-image.ts'
import type {PowerLoss} from '../power-loss.ts'
import {contentsFrom} from './contents.ts'
import {filesBelow} from './files-below.ts'
import {AGED, type ChangedFile, forgetAll, type Image, type NameChange, readImages, readJournal} from './journal.ts'
import {RemovedFiles} from './removed-files.ts'
import {type NamesModel, type Undone, undoNames, unsyncedNames} from './undo-names.ts'

const PAGE = 4_096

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
  const nowMs = o.nowMs ?? Date.now()
  const second = Math.floor(nowMs / 1_000)
  const nothing = random.below(2) === 0 || o.all === true
  const draw = (): Kept => (nothing ? 'none' : drawKept(random))
  const names = unsyncedNames(journal, o.names ?? 'journalled', second)
  const removed = new RemovedFiles(side)
  const namesLost = undoNames(realpathSync(root), removed, journal.names, drawNames(names, draw(), random))
  const undone: Undone[] = []
  let unsyncedBytes = 0
  for (const [id, path] of new Map(filesBelow(root).map(f => [f.id, f.path]))) {
    const file = journal.files.get(removed.journalId(id))
    if (!file) continue
    const {unsynced, lost} = loseBytes(join(root, path), file, readImages(side, file.id), second - AGED, random, draw())
    unsyncedBytes += unsynced
    if (lost) undone.push({path, ...lost})
  }
  forgetAll(side)
  const lost = [...undone, ...namesLost].map(({second, ...it}) => ({...it, ageMs: Math.max(0, nowMs - second * 1_000)}))
  return {unsyncedBytes, unsyncedNames: names.length, lost}
}

function loseBytes(
  path: string,
  {lengths, generation}: ChangedFile,
  images: readonly Image[],
  old: number,
  random: Random,
  kept: Kept,
): {unsynced: number; lost?: Omit<Undone, 'path'>} {
  const fd = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW)
  try {
    const {size} = fstatSync(fd)
    const resized = lengths.find(l => l.second >= old)
    const synced = resized?.bytes ?? size
    const recent = images.filter(i => i.generation >= generation && i.second >= old)
    const before = pagesBefore(fd, recent)
    const changed = [...before].filter(([page, bytes]) => page * PAGE < synced && !sameBytes(fd, page, bytes, synced))
    const tail = contentsFrom(fd, synced)
    const unsynced = tail.bytes + changed.length * PAGE
    if (kept === 'all' || (unsynced === 0 && size === synced)) return {unsynced}
    const length = kept === 'none' ? synced : lengthBetween(synced, size, random)
    const undone = changed.filter(([page]) => page * PAGE < length && (kept === 'none' || random.below(2) === 0))
    const cut = length === synced ? tail : contentsFrom(fd, length)
    if (length !== size) ftruncateSync(fd, length)
    for (const [page, bytes] of undone) {
      const now = Buffer.alloc(Math.min(PAGE, length - page * PAGE))
      now.set(bytes.subarray(0, now.length))
      writeSync(fd, now, 0, now.length, page * PAGE)
    }
    const bytes = cut.bytes + undone.length * PAGE
    if (bytes === 0 && length === size) return {unsynced}
    const at = Math.min(length, size, ...undone.map(([page]) => page * PAGE))
    const second = recent.reduce((oldest, i) => Math.min(oldest, i.second), resized?.second ?? Infinity)
    const preallocated = cut.preallocated > 0 ? {preallocated: cut.preallocated} : {}
    return {unsynced, lost: {bytes, at, what: length > size ? 'truncation' : 'bytes', second, ...preallocated}}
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

/** Names are lost from the last one back. */
function drawNames(names: readonly NameChange[], kept: Kept, random: Random): NameChange[] {
  if (kept === 'all') return []
  return names.slice(kept === 'none' ? 0 : random.below(names.length + 1))
}
