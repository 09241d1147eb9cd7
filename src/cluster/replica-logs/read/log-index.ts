import {type Stats, statSync} from 'node:fs'
import {basename} from 'node:path'
import type {Index} from '../../../base/ids.ts'
import {appendRun, includes, type TermRun} from '../../../base/term-runs.ts'
import {lastIndexOf, type StoredLog} from '../model.ts'
import type {EntryItem, LogItem, LogSource, Position} from './source.ts'

/** Finding an entry reads at most this many. */
const EXTENT_ITEMS_MAX = 1_024

/** Consecutive entries of one term in one file. */
interface Extent extends Position, TermRun {
  kind: 'entries'
  items: number
  last: EntryItem
  /** The newest commit index among its items, or directly after them. */
  commit?: Index
}

type Part = Extent | Extract<LogItem, {kind: 'snapshot' | 'problem'}>

/** A sparse index of one replica's files. An update reads only what has changed since the previous one. */
export class LogIndex {
  /** In file order. */
  #parts: Part[] = []
  #stats = new Map<string, Stats | undefined>()
  #stored: LogSource['stored']

  /** Returns false if `untilMs` came first. The next update continues there. */
  update(source: LogSource, {isRunning, untilMs}: {isRunning: boolean; untilMs: number}): boolean {
    this.#stored = source.stored
    if (source.canResume) this.#forgetChangedFiles(isRunning)
    else this.#parts = []
    let count = 0
    for (const item of this.#newItems(source)) {
      this.#add(item)
      const mayPause = source.canResume && item.kind === 'entries' && ++count % EXTENT_ITEMS_MAX === 0
      if (mayPause && performance.now() > untilMs) return false
    }
    return true
  }

  log(): StoredLog {
    const log: StoredLog = {runs: [], ...this.#stored}
    for (const part of this.#parts)
      if (part.kind === 'problem') log.problem ??= `${basename(part.file)}: ${part.why}`
      else if (part.kind === 'entries') {
        appendRun(log.runs, part)
        log.commit = part.commit ?? log.commit
      } else if (part.index > (log.snapshot ?? 0)) {
        log.snapshot = part.index
        if (part.isInstalled || (log.runs.at(-1)?.term ?? 0) < part.term) log.runs = []
      }
    if (log.snapshot !== undefined) log.commit = Math.max(log.snapshot, log.commit ?? 0)
    return log
  }

  /** The newest item with this index. */
  find(source: LogSource, index: Index): EntryItem | undefined {
    const extent = this.#liveExtents().find(one => includes(one, index))
    return extent && findIn(source, extent, item => includes(item, index))
  }

  /** The index before the first entry that ends beyond the fsynced length of its file. */
  syncedIndex(source: LogSource, syncedLength: (file: string) => number): Index | undefined {
    if (!source.canResume) return undefined
    const extents = this.#liveExtents()
    const lengths = new Map([...new Set(extents.map(({file}) => file))].map(file => [file, syncedLength(file)]))
    const isUnsynced = ({file, at, bytes}: EntryItem): boolean => at + bytes > (lengths.get(file) ?? Infinity)
    for (const extent of extents) {
      const first = isUnsynced(extent.last) && findIn(source, extent, isUnsynced)
      if (first && first.from <= extent.to) return first.from - 1
    }
    return lastIndexOf(this.log())
  }

  /** Without the entries that later ones have replaced. */
  #liveExtents(): Extent[] {
    const live: Extent[] = []
    for (const part of this.#parts.toReversed()) {
      const replacedFrom = live.at(-1)?.from ?? Infinity
      if (part.kind === 'entries' && part.from < replacedFrom)
        live.push({...part, to: Math.min(part.to, replacedFrom - 1)})
    }
    return live.reverse()
  }

  /** A running node deletes, replaces and truncates files. While it is down, a fault may change any byte. */
  #forgetChangedFiles(isRunning: boolean): void {
    const before = this.#stats
    this.#stats = new Map([...new Set(this.#parts.map(({file}) => file))].map(file => [file, statOf(file)]))
    this.#parts = this.#parts.filter(({file}) => this.#stats.get(file))
    const changed = this.#parts.findIndex(({file}) => {
      const [then, now] = [before.get(file), this.#stats.get(file) as Stats]
      return then?.ino !== now.ino || (!isRunning && then.mtimeMs !== now.mtimeMs)
    })
    if (changed >= 0) this.#parts.length = changed
  }

  /** The items after the last known entry that is still in its place. Forgets everything after that entry. */
  *#newItems(source: LogSource): Generator<LogItem> {
    for (let part = this.#parts.at(-1); part; this.#parts.pop(), part = this.#parts.at(-1)) {
      if (part.kind !== 'entries') continue
      let isInPlace = false
      for (const item of source.items(part.last)) {
        if (isInPlace) yield item
        else if (isSame(item, part.last)) isInPlace = true
        else break
      }
      if (isInPlace) return
    }
    yield* source.items()
  }

  #add(item: LogItem): void {
    // The index outlives the reader's buffers, which a decoded item may refer to.
    if (item.kind === 'entries') item.decoded = undefined
    if (item.kind === 'HardState') {
      const extent = this.#parts.findLast(part => part.kind === 'entries')
      if (extent) extent.commit = item.hardState.commit ?? extent.commit
      return
    }
    if (!this.#stats.has(item.file)) this.#stats.set(item.file, statOf(item.file))
    const last = this.#parts.at(-1)
    if (item.kind !== 'entries') this.#parts.push(item)
    else if (last?.kind === 'entries' && continues(last, item)) {
      last.to = item.to
      last.items++
      last.last = item
      last.commit = item.commit ?? last.commit
    } else this.#parts.push(extentOf(item))
  }
}

function statOf(file: string): Stats | undefined {
  return statSync(file, {throwIfNoEntry: false})
}

function extentOf(last: EntryItem): Extent {
  const {kind, file, at, from, to, term, commit} = last
  return {kind, file, at, from, to, term, commit, items: 1, last}
}

function continues({file, term, to, items}: Extent, item: EntryItem): boolean {
  return item.file === file && item.term === term && item.from === to + 1 && items < EXTENT_ITEMS_MAX
}

function isSame(item: LogItem, known: EntryItem): boolean {
  const fields = ['file', 'at', 'bytes', 'from', 'term'] as const
  return item.kind === 'entries' && fields.every(field => item[field] === known[field])
}

function findIn(source: LogSource, extent: Extent, isWanted: (item: EntryItem) => boolean): EntryItem | undefined {
  for (const item of source.items(extent)) {
    if (item.kind !== 'entries' || item.file !== extent.file || item.at < extent.at) continue
    if (item.at > extent.last.at) break
    if (isWanted(item)) return item
  }
  return undefined
}
