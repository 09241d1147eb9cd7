// What happened to the length of one file since its last sync, and what that leaves open on ext4.
import type {ChangedFile, FileRecords, Image, Length} from './journal.ts'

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
  /** The renames by which this file replaced another one. */
  readonly #replacements: number[]

  /** `writtenBack`: the second before which all changes are durable. */
  constructor(
    file: ChangedFile,
    records: FileRecords,
    o: {size: number; writtenBack: number; replacements: number[]; lastChange: number},
  ) {
    const samples = file.lengths.filter(l => l.second >= o.writtenBack)
    const since = samples[0]?.second ?? Infinity
    this.size = o.size
    this.syncedLength = samples[0]?.bytes ?? o.size
    this.images = records.images.filter(i => i.generation >= file.generation && i.second >= o.writtenBack)
    this.second = this.images.reduce((oldest, i) => Math.min(oldest, i.second), since)
    this.#replacements = o.replacements
    // The sync of a range also makes earlier resizes durable.
    const generation = this.images.findLast(i => i.isSync)?.generation ?? file.generation
    const recorded = records.lengths.filter(l => l.generation >= generation && l.second >= since)
    this.#lengths = [...samples, ...recorded].sort(inOrderOfTime)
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
    return {minLength, maxLength: this.size, oldEnd, newEnd: Infinity, flushedEnd: 0}
  }

  /**
   * The bounds on ext4 when the metadata changes up to `commit` are durable and later ones are lost. The length that an
   * append needs is metadata too, so it cannot survive the loss of an earlier change.
   */
  ext4Bounds(commit: number): Bounds {
    const {minLength: resized, oldEnd} = this.posixBounds(commit)
    const newEnd = this.#shortestAfter(commit)
    // auto_da_alloc writes a file that has grown before it replaces another one (ext4_rename in fs/ext4/namei.c).
    const rename = this.#replacements.findLast(change => change <= commit)
    const renamed = rename === undefined ? 0 : Math.min(this.#lengthAt(rename), this.#shortestAfter(rename))
    const flushedEnd = renamed > oldEnd ? renamed : 0
    const minLength = Math.max(resized, flushedEnd)
    const maxLength = Math.max(minLength, Math.min(this.#lengthAt(commit + 1), newEnd))
    return {minLength, maxLength, oldEnd, newEnd, flushedEnd}
  }

  /** The shortest length that a truncation after this metadata change has set. */
  #shortestAfter(change: number): number {
    return this.resizes.reduce((end, r) => (r.change > change && r.to < r.from ? Math.min(end, r.to) : end), Infinity)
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
