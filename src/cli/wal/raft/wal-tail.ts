import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {FileWindow} from '../../../engines/wal/file-window.ts'
import {type Seen, walk} from '../../../engines/wal/walk.ts'
import type {Selection} from '../selection.ts'
import {isWanted} from './selection.ts'
import {reloadGroup, type WalSource} from './sources.ts'

export interface TailSeen {
  seen: Seen
  file: string
  source: WalSource
}

/** Follows the logs of running nodes. Each pass yields the records that were appended since the previous one. */
export class WalTail {
  readonly #sources: readonly WalSource[]
  readonly #selection: Selection
  readonly #reached = new Map<string, number>()
  #first = true

  constructor(sources: readonly WalSource[], selection: Selection) {
    this.#sources = sources
    this.#selection = selection
  }

  /** Limits the first pass to about the last `bytes` of each log. */
  skipTo(bytes: number): void {
    for (const {place} of this.#sources)
      for (const [i, {path}] of place.segments.entries()) {
        const size = linkedFiles.stat(path)?.size ?? 0
        if (i < place.segments.length - 1) this.#reached.set(path, size)
        else if (size > bytes) this.#reached.set(path, firstValid(path, size, size - bytes))
      }
  }

  *pass(): Generator<TailSeen> {
    for (const source of this.#sources) {
      const {segments} = this.#first ? source.place : reloadGroup(source).place
      for (const {path} of segments) {
        const bytes = linkedFiles.stat(path)?.size ?? 0
        let from = Math.min(bytes, this.#reached.get(path) ?? 0)
        for (const seen of walk(new FileWindow(linkedFiles, path, bytes), from)) {
          // Bytes at the end may be a record that is being written.
          if (seen.seen === 'invalid' && seen.end) break
          from = seen.at + seen.bytes
          if (isWanted(seen, this.#selection)) yield {seen, file: path, source}
        }
        this.#reached.set(path, from)
      }
    }
    this.#first = false
  }
}

/** The position of the first record at or after `from`. */
function firstValid(path: string, size: number, from: number): number {
  for (const seen of walk(new FileWindow(linkedFiles, path, size), from)) if (seen.seen === 'record') return seen.at
  return size
}
