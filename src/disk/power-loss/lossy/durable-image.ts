import {oneOf, type Random} from '../../../base/random.ts'

export const SECTOR = 512
const ZERO = new Uint8Array(SECTOR)
/** A placeholder for the current content, which is copied on write: most writes are synced before it changes. */
const NOW = new Uint8Array(0)

interface Version<T> {
  /** Number of the write that made this version; 0: the last synced one. */
  write: number
  is: T
}

/** How much of what was not synced survives a power loss: everything, nothing, or a random part. */
export type Kept = 'all' | 'none' | 'some'

/** Randomly chooses how much of a file or directory survives: half of them lose a part. */
export function drawKept(random: Random): Kept {
  return oneOf(random, ['none', 'some', 'some', 'all'])
}

/**
 * The content of one file. For each 512-byte sector and for the length, it keeps every version since the last sync,
 * because a power loss may leave any of them, independently per sector. Truncations are undone in the same way.
 */
export class DurableImage {
  bytes = new Uint8Array(1024)
  length = 0
  #writes = 0
  /** A sync of these writes failed, so no later sync makes them durable. */
  #failedWrites = 0
  readonly #sectors = new Map<number, Array<Version<Uint8Array>>>()
  #lengths: Array<Version<number>> = []
  /** Sectors that cannot be read any more. */
  readonly #unreadable = new Set<number>()

  /** `durable`: the synced content at the beginning. */
  constructor(durable?: Uint8Array) {
    if (!durable) return
    this.#reserve(durable.length)
    this.bytes.set(durable)
    this.length = durable.length
  }

  get unsynced(): boolean {
    return this.#lengths.length > 0 || this.#sectors.size > 0
  }

  /** A power loss cannot make the file shorter than this, except by truncations. */
  get syncedLength(): number {
    return this.#lengths.length > 0 ? this.#lengths[0].is : this.length
  }

  content(): Uint8Array {
    return this.bytes.subarray(0, this.length)
  }

  /** Appends at the end. */
  append(data: Uint8Array): void {
    if (data.length === 0) return
    const from = this.length
    const to = from + data.length
    this.#before(from, to)
    this.#reserve(to)
    this.bytes.set(data, from)
    this.length = to
    this.#after(from, to)
  }

  truncate(size: number): void {
    if (size >= this.length) return
    const from = size
    const to = this.length
    this.#before(from, to)
    this.bytes.fill(0, from, to)
    this.length = size
    this.#after(from, to)
  }

  /** Flips a bit on the disk itself: the damage counts as synced. */
  flip(at: number, bit: number): void {
    this.bytes[at] ^= 1 << bit
    const versions = this.#sectors.get(Math.floor(at / SECTOR))
    for (const {is} of versions ?? []) if (is !== ZERO && is !== NOW) is[at % SECTOR] ^= 1 << bit
  }

  /** Overwrites bytes as a misdirected write does. The new bytes are as durable as those that they replace. */
  overwrite(at: number, data: Uint8Array): void {
    this.bytes.set(data, at)
    for (const [i, byte] of data.entries())
      for (const {is} of this.#sectors.get(Math.floor((at + i) / SECTOR)) ?? [])
        if (is !== ZERO && is !== NOW) is[(at + i) % SECTOR] = byte
  }

  /** Makes the sector with this byte unreadable. */
  makeUnreadable(at: number): void {
    this.#unreadable.add(Math.floor(at / SECTOR))
  }

  get hasUnreadable(): boolean {
    return this.#unreadable.size > 0
  }

  /** How many of these bytes come before the first unreadable one. */
  readable(at: number, bytes: number): number {
    if (this.#unreadable.size === 0) return bytes
    for (let s = Math.floor(at / SECTOR); s * SECTOR < at + bytes; s++)
      if (this.#unreadable.has(s)) return Math.max(0, s * SECTOR - at)
    return bytes
  }

  /** Call when a sync starts. The result identifies the writes that the sync covers. */
  mark(): number {
    return this.#writes
  }

  /** A sync failed: its writes may be on the disk or not, and later syncs do not change that. */
  syncFailed(mark: number): void {
    this.#failedWrites = Math.max(this.#failedWrites, mark)
  }

  synced(mark: number): void {
    if (this.#failedWrites > 0) {
      this.#syncedAfterFailure(mark)
      return
    }
    for (const [sector, versions] of this.#sectors) {
      const left = since(versions, mark)
      if (left.length < 2) this.#sectors.delete(sector)
      else this.#sectors.set(sector, left)
    }
    const left = since(this.#lengths, mark)
    this.#lengths = left.length < 2 ? [] : left
  }

  #syncedAfterFailure(mark: number): void {
    for (const [sector, versions] of this.#sectors) {
      if (versions.some(v => v.write > 0 && v.write <= this.#failedWrites)) continue
      const left = since(versions, mark)
      if (left.length < 2) this.#sectors.delete(sector)
      else this.#sectors.set(sector, left)
    }
  }

  /** `tears`: a sector that was being rewritten may lose even its synced bytes. */
  powerLoss(random: Random, kept: Kept, tears = false): void {
    if (kept !== 'all') {
      const pick = <T>(versions: ReadonlyArray<Version<T>>): T =>
        kept === 'none' ? versions[0].is : oneOf(random, versions).is
      const length = this.#lengths.length > 0 ? pick(this.#lengths) : this.length
      this.#reserve(length)
      if (length > this.length) this.bytes.fill(0, this.length, length)
      for (const [sector, versions] of this.#sectors) {
        const at = sector * SECTOR
        const is = tears && versions[0].is !== ZERO && random.below(2) === 0 ? ZERO : pick(versions)
        if (is !== NOW && at < length) this.bytes.set(is.subarray(0, Math.min(SECTOR, length - at)), at)
      }
      this.length = length
    }
    this.#sectors.clear()
    this.#lengths = []
    this.#failedWrites = 0
  }

  #before(from: number, to: number): void {
    if (this.#lengths.length === 0) this.#lengths.push({write: 0, is: this.length})
    for (let s = Math.floor(from / SECTOR); s * SECTOR < to; s++) {
      const versions = this.#sectors.get(s)
      if (!versions) this.#sectors.set(s, [{write: 0, is: this.#copy(s)}])
      else {
        const last = versions[versions.length - 1]
        if (last.is === NOW) last.is = this.#copy(s)
      }
    }
  }

  #after(from: number, to: number): void {
    const write = ++this.#writes
    this.#lengths.push({write, is: this.length})
    for (let s = Math.floor(from / SECTOR); s * SECTOR < to; s++) this.#sectors.get(s)?.push({write, is: NOW})
  }

  #copy(sector: number): Uint8Array {
    const at = sector * SECTOR
    if (at >= this.length) return ZERO
    const copy = new Uint8Array(SECTOR)
    copy.set(this.bytes.subarray(at, Math.min(at + SECTOR, this.length)))
    return copy
  }

  #reserve(size: number): void {
    if (size <= this.bytes.length) return
    const larger = new Uint8Array(Math.max(size, this.bytes.length * 2))
    larger.set(this.content())
    this.bytes = larger
  }
}

/** The versions that a sync up to `mark` leaves: the last one before it, now durable, and those after it. */
function since<T>(versions: Array<Version<T>>, mark: number): Array<Version<T>> {
  let first = 0
  while (first + 1 < versions.length && versions[first + 1].write <= mark) first++
  return first === 0 ? versions : versions.slice(first)
}
