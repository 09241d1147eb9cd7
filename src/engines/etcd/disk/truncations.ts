import type {Scanned} from './segments.ts'

/** etcd never removes an entry from a segment. A later entry, or a snapshot from the leader, replaces it. */
export class Truncations {
  /** Each replaces the entries before its position, from an index on. */
  readonly #all: Array<{file: string; at: number; from: number}> = []
  #commit = 0
  #lastIndex: number

  /** For one segment by itself, pass `Infinity`: its first entry then replaces whatever the earlier ones have there. */
  constructor(lastIndex = 0) {
    this.#lastIndex = lastIndex
  }

  /** From this index on, the entries of earlier segments are replaced. */
  get lowest(): number {
    return this.#all.reduce((lowest, {from}) => Math.min(lowest, from), Infinity)
  }

  observe({content, file, at}: Scanned, previous: Scanned['content'] | undefined): void {
    if (content.kind !== 'entry' && content.kind !== 'state') return
    const reached = content.kind === 'entry' ? content.index - 1 : content.commit
    // A member's own snapshots are at or below its commit index.
    const isInstalled = previous?.kind === 'snapshot' && previous.index > this.#commit && previous.index <= reached
    if (isInstalled) this.#all.push({file, at, from: this.#commit + 1})
    if (content.kind === 'state') this.#commit = content.commit
    else {
      if (content.index <= this.#lastIndex) this.#all.push({file, at, from: content.index})
      this.#lastIndex = content.index
    }
  }

  replaces(index: number, {file, at}: Scanned): boolean {
    const latest = this.#all.findLast(({from}) => from <= index)
    return latest !== undefined && (latest.file === file ? latest.at > at : latest.file > file)
  }
}
