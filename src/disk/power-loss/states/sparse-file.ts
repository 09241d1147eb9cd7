export const PAGE_BYTES = 4_096
export const SECTOR_BYTES = 512
const ZEROS = Buffer.alloc(PAGE_BYTES)

/** The keys from `first` up to `end`. It visits the range or the map, whichever is smaller. */
export function pagesWithin(pages: ReadonlyMap<number, unknown>, first: number, end: number): number[] {
  if (end - first > pages.size) return [...pages.keys()].filter(page => page >= first && page < end)
  return Array.from({length: end - first}, (_, i) => first + i).filter(page => pages.has(page))
}

/** The contents of a file in memory. Pages of zeros take no space, and a copy shares its pages until it writes. */
export class SparseFile {
  size = 0
  /** A shared page may lack the zeros at its end. */
  #pages = new Map<number, Uint8Array>()
  /** The pages that nothing else shares. */
  #owned: Set<number> | undefined

  copy(): SparseFile {
    const copy = new SparseFile()
    copy.size = this.size
    if (this.#pages.size > 0) copy.#pages = new Map(this.#pages)
    this.#owned = undefined
    return copy
  }

  /** `isConstant`: `data` will never change, so that pages can refer to it. */
  write(at: number, data: Uint8Array, isConstant = false): void {
    for (let done = 0; done < data.length; ) {
      const page = Math.floor((at + done) / PAGE_BYTES)
      const offset = (at + done) % PAGE_BYTES
      const length = Math.min(data.length - done, PAGE_BYTES - offset)
      const part = length === data.length ? data : new Uint8Array(data.buffer, data.byteOffset + done, length)
      const stored = this.#pages.get(page)
      done += length
      if (!stored && part[0] === 0 && ZEROS.compare(part, 0, length, 0, length) === 0) continue
      if (isConstant && offset === 0 && length >= (stored?.length ?? 0)) {
        this.#pages.set(page, part)
        this.#owned?.delete(page)
      } else this.#own(page).set(part, offset)
    }
    if (data.length > 0) this.extend(at + data.length)
  }

  extend(size: number): void {
    this.size = Math.max(this.size, size)
  }

  truncate(size: number): void {
    this.zero(size, this.size)
    this.size = size
  }

  zero(from: number, to: number): void {
    for (const page of pagesWithin(this.#pages, Math.floor(from / PAGE_BYTES), Math.ceil(to / PAGE_BYTES))) {
      const start = Math.max(0, from - page * PAGE_BYTES)
      const end = Math.min(PAGE_BYTES, to - page * PAGE_BYTES)
      if (end - start === PAGE_BYTES) {
        this.#pages.delete(page)
        this.#owned?.delete(page)
      } else if (start < end) this.#own(page).fill(0, start, end)
    }
  }

  /** The bytes of a page that are within the file. */
  page(page: number): Buffer {
    const length = Math.max(0, Math.min(PAGE_BYTES, this.size - page * PAGE_BYTES))
    const stored = this.#pages.get(page) ?? ZEROS
    const {buffer, byteOffset} = stored.length < length ? this.#own(page) : stored
    return Buffer.from(buffer, byteOffset, length)
  }

  isStored(page: number): boolean {
    return this.#pages.has(page)
  }

  storedPages(): Iterable<number> {
    return this.#pages.keys()
  }

  /** The runs of pages that are stored, in order. */
  *extents(): Generator<{at: number; pages: Buffer[]}> {
    const numbers = [...this.#pages.keys()].sort((a, b) => a - b)
    for (let first = 0, end = 1; first < numbers.length; first = end++) {
      while (numbers[end] === numbers[end - 1] + 1) end++
      yield {at: numbers[first] * PAGE_BYTES, pages: numbers.slice(first, end).map(page => this.page(page))}
    }
  }

  equals(other: SparseFile): boolean {
    const pages = [...this.#pages.keys(), ...other.#pages.keys()]
    const isShared = (page: number): boolean => this.#pages.get(page) === other.#pages.get(page)
    return this.size === other.size && pages.every(page => isShared(page) || this.page(page).equals(other.page(page)))
  }

  #own(page: number): Uint8Array {
    const stored = this.#pages.get(page)
    this.#owned ??= new Set()
    if (stored && this.#owned.has(page)) return stored
    const own = new Uint8Array(PAGE_BYTES)
    if (stored) own.set(stored)
    this.#pages.set(page, own)
    this.#owned.add(page)
    return own
  }
}
