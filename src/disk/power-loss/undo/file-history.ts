// What happened to the length of one file since its last sync, and what that leaves open on each file system.
import type {FileSystemRules} from '../file-system-rules.ts'
import type {MetadataChange} from './commits.ts'
import {PAGE} from './contents.ts'
import {type ChangedFile, type FileRecords, type Image, type Length, WRITEBACK_SECONDS} from './journal.ts'

export interface Resize {
  change: number
  second: number
  from: number
  to: number
}

/** The states in which a file can be on the disk. */
export interface Bounds {
  minLength: number
  maxLength: number
  /** From here on, the old data is gone: a truncation is durable, or the file was no longer. */
  oldEnd: number
  /** From here on, the new data cannot be on the disk, because it followed a truncation that was lost. */
  newEnd: number
  /** Up to here, the new data is on the disk. */
  flushedEnd: number
  /** Whether a page cannot be on the disk, because it got its block after a change that was lost. */
  lacksBlock(page: number): boolean
}

/** A truncation keeps its last block, which can be written in place although the truncation is lost. */
export function newEndWithLastBlock({oldEnd, newEnd}: Bounds): number {
  return newEnd < oldEnd ? Math.ceil(newEnd / PAGE) * PAGE : newEnd
}

export class FileHistory {
  readonly size: number
  readonly syncedLength: number
  /** The images that are neither synced nor written back. */
  readonly images: Image[]
  readonly resizes: Resize[]
  /** The time of the oldest unsynced change. */
  readonly second: number
  /** In the order of time. */
  readonly #lengths: Length[]
  /** The renames by which this file replaced another one, and its closes after a truncation to 0. */
  readonly #flushes: MetadataChange[]
  /** For each hole that was written, the last metadata change before that. */
  readonly #filledAfter = new Map<number, number>()
  readonly #now: number

  /** `now`: the second of the power loss. */
  constructor(
    file: ChangedFile,
    records: FileRecords,
    o: {size: number; now: number; replacements: MetadataChange[]; lastChange: number},
  ) {
    const writtenBack = o.now - WRITEBACK_SECONDS
    const samples = file.lengths.filter(l => l.second >= writtenBack)
    const since = samples[0]?.second ?? Infinity
    this.size = o.size
    this.syncedLength = samples[0]?.bytes ?? o.size
    this.images = records.images.filter(i => i.generation >= file.generation && i.second >= writtenBack)
    this.second = this.images.reduce((oldest, i) => Math.min(oldest, i.second), since)
    this.#now = o.now
    for (const {at, length, change} of records.filled.filter(hole => hole.generation >= file.generation))
      for (let page = at / PAGE; page * PAGE < at + length; page++) this.#filledAfter.set(page, change)
    // The sync of a range also makes earlier resizes durable.
    const generation = this.images.findLast(i => i.isSync)?.generation ?? file.generation
    const recorded = records.lengths.filter(l => l.generation >= generation && l.second >= since)
    this.#lengths = [...samples, ...recorded].sort(inOrderOfTime)
    const closes = recorded.filter(l => l.isClose).map(({change, second}) => ({number: change, second}))
    this.#flushes = [...o.replacements, ...closes].sort((a, b) => a.number - b.number)
    this.resizes = this.#lengths.flatMap(({bytes, resizedTo, change, second}) =>
      resizedTo === undefined ? [] : [{change, second, from: bytes, to: resizedTo}],
    )
    // The process died after a truncation and before its record.
    const from = this.posixBounds(Infinity).minLength
    if (o.size < from) this.resizes.push({change: o.lastChange + 1, second: since, from, to: o.size})
  }

  /** The bounds by POSIX when the resizes up to this metadata change are durable. Data is written in any order. */
  posixBounds(change: number): Bounds {
    let [minLength, oldEnd] = [this.syncedLength, this.syncedLength]
    for (const {from, to} of this.resizes.filter(resize => resize.change <= change)) {
      minLength = to < from ? to : Math.max(minLength, to)
      oldEnd = to < from ? Math.min(oldEnd, to) : oldEnd
    }
    return {minLength, maxLength: this.size, oldEnd, newEnd: Infinity, flushedEnd: 0, lacksBlock: () => false}
  }

  /**
   * The bounds when a journal has the metadata changes up to `commit`, and later ones are lost. The length that an
   * append needs is metadata too, so it cannot survive the loss of an earlier change.
   */
  journalBounds(commit: number, rules: FileSystemRules): Bounds {
    const {minLength: resized, oldEnd} = this.posixBounds(commit)
    const newEnd = this.#shortestAfter(commit)
    const flushes = rules.flushesReplacements ? this.#flushes.filter(({number}) => number <= commit) : []
    const minLength = Math.max(resized, this.#lengthFlushedBy(flushes.at(-1), commit))
    // The write ends during one commit interval, and its blocks become visible with the next.
    const finished = flushes.findLast(({second}) => second < this.#now - 2 * rules.commitSeconds)
    const written = this.#lengthFlushedBy(finished, Infinity)
    const flushedEnd = written > oldEnd ? written : 0
    const lacksBlock = (page: number): boolean => (this.#filledAfter.get(page) ?? 0) > commit
    const maxLength = Math.max(minLength, Math.min(this.#lengthAt(commit + 1), newEnd))
    return {minLength, maxLength, oldEnd, newEnd, flushedEnd, lacksBlock}
  }

  /** What the truncations up to `commit` leave of the length at a flush. */
  #lengthFlushedBy(flush: MetadataChange | undefined, commit: number): number {
    return flush ? Math.min(this.#lengthAt(flush.number), this.#shortestAfter(flush.number, commit)) : 0
  }

  /** The shortest length that a truncation after this metadata change has set. */
  #shortestAfter(change: number, upTo = Infinity): number {
    return this.resizes.reduce(
      (end, r) => (r.change > change && r.change <= upTo && r.to < r.from ? Math.min(end, r.to) : end),
      Infinity,
    )
  }

  /** The length just before this metadata change. */
  #lengthAt(change: number): number {
    return this.#lengths.find(l => l.change >= change)?.bytes ?? this.size
  }
}

/** A resize precedes the samples with its number, and until the next one a file only grows. */
function inOrderOfTime(a: Length, b: Length): number {
  const rank = (l: Length): number => (l.resizedTo === undefined ? l.bytes : -1)
  return a.change - b.change || rank(a) - rank(b)
}
