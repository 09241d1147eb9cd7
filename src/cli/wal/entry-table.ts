const FIELDS = 4
const PAGE_ENTRIES = 256

/** What `wal diff` keeps of an entry or record. */
export interface Fingerprint {
  term?: number
  /** Of its content. For an item without one, the negated digest of its summary. */
  digest: number
  file: string
  at: number
}

/** A map from indexes to fingerprints that takes 32 bytes per entry, for logs with millions of them. */
export class EntryTable {
  size = 0
  /** The first field of an entry counts its file from 1, so 0 marks an unused slot. */
  readonly #pages = new Map<number, Float64Array>()
  readonly #files: string[] = []

  set(index: number, {term, digest, file, at}: Required<Fingerprint>): void {
    const [number, slot] = placeOf(index)
    const page = this.#pages.get(number) ?? new Float64Array(PAGE_ENTRIES * FIELDS)
    this.#pages.set(number, page)
    if (page[slot] === 0) this.size++
    if (this.#files.at(-1) !== file) this.#files.push(file)
    page.set([this.#files.length, at, term, digest], slot)
  }

  get(index: number): Fingerprint | undefined {
    const [number, slot] = placeOf(index)
    const page = this.#pages.get(number)
    if (!page?.[slot]) return undefined
    return {file: this.#files[page[slot] - 1], at: page[slot + 1], term: page[slot + 2], digest: page[slot + 3]}
  }

  *keys(): Generator<number> {
    for (const [number, page] of this.#pages)
      for (let i = 0; i < PAGE_ENTRIES; i++) if (page[i * FIELDS] > 0) yield number * PAGE_ENTRIES + i
  }
}

function placeOf(index: number): [page: number, slot: number] {
  return [Math.floor(index / PAGE_ENTRIES), (index % PAGE_ENTRIES) * FIELDS]
}
