// After a failed fsync, Linux marks the dirty pages as clean without writing them, so the next fsync succeeds. Reads
// still return the new data (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
import {fstatSync, writeSync} from 'node:fs'
import {PAGE} from './contents.ts'
import type {DropEvent} from './journal.ts'
import {pagesOf, readPage, syncedPages} from './undo-data.ts'
import type {Undone} from './undo-names.ts'

interface DroppedPage {
  /** What the disk holds, up to `syncedBytes`; zeros follow. Absent: the same as the page cache. */
  image: Uint8Array | undefined
  syncedBytes: number
  second: number
  /** Of a mapped file: what the page cache held when the page was dropped. A page that differs was written again. */
  cached?: Uint8Array
}

/** Gives the dropped pages that were not written again the contents that the disk has. */
export function revertDroppedPages(fd: number, events: readonly DropEvent[]): Omit<Undone, 'path'> | undefined {
  const {size} = fstatSync(fd)
  let lost: Omit<Undone, 'path'> | undefined
  for (const [page, {image, second, syncedBytes, cached}] of [...droppedPages(fd, events)].sort(([a], [b]) => a - b)) {
    const current = readPage(fd, page).subarray(0, Math.max(0, size - page * PAGE))
    if (cached && !isSamePage(cached.subarray(0, current.length), current)) continue
    const onDisk = Buffer.alloc(current.length)
    onDisk.set((image ?? current).subarray(0, Math.min(syncedBytes, current.length)))
    const differs = (byte: number, at: number): boolean => byte !== onDisk[at]
    const first = current.findIndex(differs)
    if (first < 0) continue
    writeSync(fd, onDisk, 0, onDisk.length, page * PAGE)
    lost ??= {what: 'bytes', at: page * PAGE + first, bytes: 0, second}
    lost.bytes += current.findLastIndex(differs) + 1 - first
    lost.second = Math.min(lost.second, second)
  }
  return lost
}

function droppedPages(fd: number, events: readonly DropEvent[]): Map<number, DroppedPage> {
  const pages = new Map<number, DroppedPage>()
  // These were written again, so the next fsync writes all of their bytes, unless it fails too.
  const dirty = new Set<number>()
  const takeDirty = (range: {at: number; length: number}): number[] =>
    [...dirty].filter(page => isIn(range, page) && dirty.delete(page))
  for (const event of events)
    if (event.what === 'failed') {
      for (const [page, dropped] of pagesDroppedBy(fd, event)) {
        const {cached, ...earlier} = pages.get(page) ?? dropped
        const wasSyncedSince = cached && dropped.image && !isSamePage(cached, dropped.image)
        pages.set(page, wasSyncedSince ? dropped : earlier)
      }
      takeDirty(event)
    } else if (event.what === 'mapped') {
      const contents = syncedPages(fd, event.images)
      for (const [page, dropped] of pages) dropped.cached ??= contents.get(page)
    } else if (event.what === 'rewritten') {
      for (const page of pagesOf(event)) dirty.add(page)
    } else if (event.what === 'forgotten') {
      for (const page of pages.keys()) if ((page + 1) * PAGE > event.at) pages.delete(page)
    } else {
      for (const page of takeDirty(event)) pages.delete(page)
    }
  for (const page of dirty) pages.delete(page)
  return pages
}

function pagesDroppedBy(fd: number, failed: Extract<DropEvent, {what: 'failed'}>): Array<[number, DroppedPage]> {
  const {at, length, second, syncedLength} = failed
  const images = syncedPages(fd, failed.images)
  const appended = at + length > syncedLength ? pagesOf({at: syncedLength, length: at + length - syncedLength}) : []
  return [...new Set([...images.keys(), ...appended])]
    .filter(page => isIn(failed, page))
    .map(page => [page, {image: images.get(page), syncedBytes: Math.max(0, syncedLength - page * PAGE), second}])
}

/** The range begins with a page. */
function isIn({at, length}: {at: number; length: number}, page: number): boolean {
  return page * PAGE >= at && page * PAGE < at + length
}

/** One that is shorter than a page ends with zeros. */
function isSamePage(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.concat([a], PAGE).equals(Buffer.concat([b], PAGE))
}
