// The part of a power loss that changes the length and contents of one file.
import {ftruncateSync, readSync, writeSync} from 'node:fs'
import {SECTOR} from '../lossy/durable-image.ts'
import {contentsFrom, dataFrom, isZero, PAGE} from './contents.ts'
import {type Bounds, type FileHistory, newEndWithLastBlock} from './file-history.ts'
import type {Image} from './journal.ts'
import type {Undone} from './undo-names.ts'

/** The state in which a power loss leaves a file. */
export interface FilePlan {
  bounds: Bounds
  length: number
  /** Whether the unsynced data at this offset is lost, where the bounds permit both. `isAllocated`: in a new block. */
  isLost(at: number, isAllocated: boolean): boolean
}

/** What a file holds afterwards, as far as it decides which bounds permit that. */
export interface FileOutcome {
  length: number
  /** The start of the first unsynced data that was lost. */
  lostFrom: number
  /** The end of the last old data that was restored. */
  restoredEnd: number
  /** The start of the first old data that was replaced by zeros. */
  zeroedFrom: number
  /** The end of the last unsynced data that survived. */
  keptEnd: number
  /** The pages in which unsynced data survived. */
  keptPages: number[]
  /** Only a part of a newly allocated page was written. */
  isTornInHole: boolean
}

/** A part of a sector that lies on one side of every bound. */
interface Piece {
  at: number
  current: Buffer
  /** What the disk held at the last sync. */
  synced: Buffer
  isHole: boolean
}

/** What has become of a piece. */
interface Fate {
  at: number
  end: number
  isLost: boolean
  holds: 'old' | 'new' | 'zeros'
  hadData: boolean
  /** Its page needed a new block. */
  isAllocated: boolean
}

export class UnsyncedFile {
  readonly #fd: number
  readonly #history: FileHistory
  readonly #images: Map<number, Uint8Array>

  constructor(fd: number, history: FileHistory) {
    this.#fd = fd
    this.#history = history
    this.#images = syncedPages(fd, history.images)
  }

  /** How many bytes differ from those of the last sync, in whole sectors. */
  unsyncedBytes(): number {
    const {syncedLength} = this.#history
    let bytes = contentsFrom(this.#fd, syncedLength).bytes
    for (const page of this.#images.keys())
      for (const {current, synced} of this.#pieces(page, syncedLength, []))
        if (!current.equals(synced)) bytes += current.length
    return bytes
  }

  apply(plan: FilePlan): {outcome: FileOutcome; lost?: Omit<Undone, 'path'>} {
    const {size, second} = this.#history
    const {length} = plan
    const cut = contentsFrom(this.#fd, length)
    if (length !== size) ftruncateSync(this.#fd, length)
    const fates = this.#revertPages(plan)
    const outcome = outcomeOf(length, fates)
    const reverted = fates.reduce((sum, {at, end, isLost}) => sum + (isLost ? end - at : 0), 0)
    if (reverted === 0 && length === size) return {outcome}
    const at = Math.min(length, size, outcome.lostFrom)
    const preallocated = cut.preallocated > 0 ? {preallocated: cut.preallocated} : {}
    const what = length > size ? 'truncation' : 'bytes'
    return {outcome, lost: {bytes: cut.bytes + reverted, at, what, second, ...preallocated}}
  }

  /** Returns what has become of each unsynced piece, in ascending order. */
  #revertPages({bounds, length, isLost}: FilePlan): Fate[] {
    const {minLength, oldEnd, newEnd, flushedEnd} = bounds
    const fates: Fate[] = []
    for (const page of this.#dirtyPages(oldEnd, length))
      for (const {at, current, synced, isHole} of this.#pieces(page, length, [minLength, oldEnd, newEnd, flushedEnd])) {
        const onDisk = at < oldEnd ? synced : Buffer.alloc(current.length)
        if (current.equals(onDisk) && current.equals(synced)) continue
        const isAllocated = isHole || page * PAGE >= oldEnd
        const mustLose = at >= newEnd || bounds.lacksBlock(page)
        const loses = !current.equals(onDisk) && (mustLose || (at >= flushedEnd && isLost(at, isAllocated)))
        if (loses) writeSync(this.#fd, onDisk, 0, onDisk.length, at)
        const result = loses ? onDisk : current
        const holds = isZero(result) ? 'zeros' : result.equals(synced) ? 'old' : 'new'
        fates.push({at, end: at + result.length, isLost: loses, holds, hadData: !isZero(synced), isAllocated})
      }
    return fates
  }

  /** The pages that were overwritten, and those with data from `from` on, in ascending order. */
  #dirtyPages(from: number, length: number): number[] {
    const appended = from < length ? [...dataFrom(this.#fd, from - (from % PAGE))].map(({at}) => at / PAGE) : []
    return [...new Set([...this.#images.keys(), ...appended])].sort((a, b) => a - b)
  }

  /** Splits a page, up to the offset `end`, at its sectors and at these offsets. */
  *#pieces(page: number, end: number, offsets: readonly number[]): Generator<Piece> {
    const start = page * PAGE
    if (start >= end) return
    const current = readPage(this.#fd, page)
    const image = this.#images.get(page)
    const synced = Buffer.alloc(PAGE)
    synced.set((image ?? current).subarray(0, Math.max(0, this.#history.syncedLength - start)))
    for (let at = start; at < Math.min(start + PAGE, end); ) {
      const next = Math.min(at - (at % SECTOR) + SECTOR, end, ...offsets.filter(offset => offset > at))
      const [from, to] = [at - start, next - start]
      yield {at, current: current.subarray(from, to), synced: synced.subarray(from, to), isHole: image?.length === 0}
      at = next
    }
  }
}

/** The pages that these images cover, as of their last sync. One that is shorter than a page ends with zeros. */
export function syncedPages(fd: number, images: readonly Image[]): Map<number, Uint8Array> {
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

export function readPage(fd: number, page: number): Buffer {
  const bytes = Buffer.alloc(PAGE)
  readSync(fd, bytes, 0, PAGE, page * PAGE)
  return bytes
}

export function* pagesOf({at, length}: {at: number; length: number}): Generator<number> {
  for (let page = Math.floor(at / PAGE); page * PAGE < at + Math.max(length, 1); page++) yield page
}

function outcomeOf(length: number, fates: readonly Fate[]): FileOutcome {
  const lost = fates.filter(f => f.isLost)
  const pageOf = ({at}: Fate): number => Math.floor(at / PAGE)
  const written = new Set(fates.filter(f => f.holds === 'new').map(pageOf))
  return {
    length,
    lostFrom: lost[0]?.at ?? Infinity,
    restoredEnd: lost.findLast(f => f.holds === 'old')?.end ?? 0,
    zeroedFrom: lost.find(f => f.holds === 'zeros' && f.hadData)?.at ?? Infinity,
    keptEnd: fates.findLast(f => f.holds === 'new')?.end ?? 0,
    keptPages: [...written],
    isTornInHole: lost.some(f => f.isAllocated && written.has(pageOf(f))),
  }
}

/** Whether ext4 can leave this outcome within these bounds. It makes a new block visible only after it is written. */
export function fitsExt4(outcome: FileOutcome, bounds: Bounds): boolean {
  return (
    outcome.length >= bounds.minLength &&
    outcome.length <= bounds.maxLength &&
    outcome.lostFrom >= bounds.flushedEnd &&
    !outcome.keptPages.some(bounds.lacksBlock) &&
    outcome.restoredEnd <= bounds.oldEnd &&
    outcome.zeroedFrom >= bounds.oldEnd &&
    outcome.keptEnd <= newEndWithLastBlock(bounds) &&
    !outcome.isTornInHole
  )
}
