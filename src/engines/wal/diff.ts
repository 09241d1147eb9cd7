import {equalBytes} from '../../base/bytes.ts'
import type {GroupReading} from '../../base/contracts/disk-reading.ts'
import type {Index, Term} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {appendRun, type TermRun} from '../../base/term-runs.ts'
import {FileWindow, WINDOW_BYTES} from '../disk/file-window.ts'
import type {DiffVerdict} from '../disk/results.ts'
import type {EntryFound} from './batches.ts'
import type {FoldListener} from './fold.ts'
import {type GroupPlace, readGroup} from './group.ts'
import {ENTRY_TYPES} from './kinds.ts'

/** An entry and its position. */
export interface EntryPlace {
  term: Term
  type: string
  file: string
  at: number
  dataBytes: number
}

export interface LogDiff {
  verdict: DiffVerdict
  /** The first and the last index at which both are equal. */
  same?: {from: Index; to: Index}
  /** The first index at which they differ. */
  at?: Index
  a?: EntryPlace
  b?: EntryPlace
  /** When term and type are equal: the first byte of Entry.data that differs, in each file. */
  byteA?: number
  byteB?: number
}

/** The live entries of a log in plain number arrays: about 50 bytes per entry. */
class EntryTable implements FoldListener {
  first: Index = 0
  readonly runs: TermRun[] = []
  readonly #files: string[] = []
  readonly #terms: number[] = []
  readonly #types: number[] = []
  readonly #tags: number[] = []
  readonly #file: number[] = []
  readonly #at: number[] = []
  readonly #dataAt: number[] = []
  readonly #dataBytes: number[] = []

  get last(): Index {
    return this.first + this.#terms.length - 1
  }

  append(entry: EntryFound, file: string): void {
    if (this.#terms.length === 0) this.first = entry.index
    this.#keep(Math.max(0, entry.index - this.first))
    if (this.#files[this.#files.length - 1] !== file) this.#files.push(file)
    appendRun(this.runs, {from: entry.index, to: entry.index, term: entry.term})
    this.#terms.push(entry.term)
    this.#types.push(entry.type)
    this.#tags.push(entry.tag)
    this.#file.push(this.#files.length - 1)
    this.#at.push(entry.at)
    this.#dataAt.push(entry.dataAt)
    this.#dataBytes.push(entry.dataBytes)
  }

  drop(index: Index, all: boolean): void {
    if (all) this.#keep(0)
    // Entries below a marker stay, because they can be compared even though they were compacted later.
    else if (index > this.last) this.#keep(0)
  }

  #keep(n: number): void {
    if (n === 0) this.runs.length = 0
    for (const list of [this.#terms, this.#types, this.#tags, this.#file, this.#at, this.#dataAt, this.#dataBytes])
      if (list.length > n) list.length = n
  }

  get(index: Index) {
    const i = index - this.first
    if (i < 0 || i >= this.#terms.length) return undefined
    return {
      term: this.#terms[i],
      type: this.#types[i],
      tag: this.#tags[i],
      file: this.#files[this.#file[i]],
      at: this.#at[i],
      dataAt: this.#dataAt[i],
      dataBytes: this.#dataBytes[i],
    }
  }
}

/** One side of a comparison. It is read once and can be compared with any number of others. */
export class ComparedLog {
  readonly reading: GroupReading
  readonly #files: ReadOnlyFiles
  readonly #table = new EntryTable()
  readonly #windows = new Map<string, FileWindow>()

  constructor(files: ReadOnlyFiles, place: GroupPlace) {
    this.#files = files
    this.reading = readGroup(files, place, path => path, this.#table).reading
  }

  get first(): Index {
    return this.#table.first
  }

  get last(): Index {
    return Math.max(this.#table.last, this.reading.lastIndex)
  }

  get runs(): TermRun[] {
    return this.#table.runs
  }

  get commit(): Index {
    return this.reading.hardState?.commit ?? 0
  }

  entry(index: Index) {
    return this.#table.get(index)
  }

  bytes(file: string, at: number, bytes: number): Uint8Array {
    let window = this.#windows.get(file)
    if (!window) {
      window = new FileWindow(this.#files, file, this.#files.stat(file)?.size ?? 0)
      this.#windows.set(file, window)
    }
    return window.view(at, bytes)
  }
}

type Found = NonNullable<ReturnType<EntryTable['get']>>

export function diffLogs(a: ComparedLog, b: ComparedLog): LogDiff {
  const from = Math.max(a.first, b.first)
  const to = Math.min(a.last, b.last)
  if (from > to || !a.entry(from) || !b.entry(from)) {
    // Snapshots are not compared, so logs that end at the same index are equal only if neither has begun.
    if (a.last === b.last) return {verdict: a.last === 0 ? 'same' : 'apart'}
    return {verdict: a.last < b.first - 1 || b.last < a.first - 1 ? 'apart' : 'behind'}
  }
  let index = from
  for (; index <= to; index++) {
    const [x, y] = [a.entry(index), b.entry(index)]
    if (!x || !y) break
    const differs = x.term !== y.term || x.type !== y.type || x.tag !== y.tag
    const byte = differs ? undefined : firstByte(a, x, b, y)
    if (!differs && byte === undefined) continue
    const same = index > from ? {same: {from, to: index - 1}} : {}
    const verdict: DiffVerdict = index <= Math.min(a.commit, b.commit) ? 'DIVERGED' : 'tail'
    // Entries with the same index and term must be equal (Raft paper, figure 3, log matching), so a tail does not
    // explain this difference.
    const verdictAtIndex = x.term === y.term ? 'DIVERGED' : verdict
    const bytes = byte === undefined ? {} : {byteA: x.dataAt + byte, byteB: y.dataAt + byte}
    return {verdict: verdictAtIndex, ...same, at: index, a: placed(x), b: placed(y), ...bytes}
  }
  return {verdict: a.last === b.last ? 'same' : 'behind', same: {from, to: index - 1}}
}

function placed({at, dataBytes, file, term, type}: Found): EntryPlace {
  return {term, type: ENTRY_TYPES[type] ?? `type ${type}`, file, at, dataBytes}
}

function firstByte(a: ComparedLog, x: Found, b: ComparedLog, y: Found): number | undefined {
  const shared = Math.min(x.dataBytes, y.dataBytes)
  for (let done = 0; done < shared; done += WINDOW_BYTES) {
    const n = Math.min(WINDOW_BYTES, shared - done)
    const p = a.bytes(x.file, x.dataAt + done, n)
    const q = b.bytes(y.file, y.dataAt + done, n)
    if (equalBytes(p, q)) continue
    let i = 0
    while (i < p.length && p[i] === q[i]) i++
    return done + i
  }
  return x.dataBytes === y.dataBytes ? undefined : shared
}
