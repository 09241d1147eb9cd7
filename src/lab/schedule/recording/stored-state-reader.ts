// Reads the stored state of one replica, again and again, from a directory that changes.
import {closeSync, openSync, readSync} from 'node:fs'
import {dirname, relative} from 'node:path'
import {type HardStateFound, UNNAMED_VOTE} from '../../../base/contracts/disk-reading.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {type TermRun, termAt} from '../../../base/term-runs.ts'
import type {StoredState} from '../../../checks/raft/recording.ts'
import {runsAfter} from '../../../checks/raft/stored-log.ts'
import {LogIndex} from '../../../cluster/replica-logs/read/log-index.ts'
import {type EntryItem, type LogSource, sourceOf} from '../../../cluster/replica-logs/read/source.ts'
import type {FileChange} from '../../../engines/api.ts'
import {hardStateFound} from '../../../engines/disk/hard-state-found.ts'
import type {ReadCache} from '../../../engines/disk/read-cache.ts'
import type {DecodedHardState, DecodedItem, DecodedLog, DiskReader, Position} from '../../../engines/disk/reader.ts'

/** An entry, or a batch of them. Its file is relative to the directory. */
export interface FoundEntry extends TermRun, Position {
  content: Buffer
}

export interface StateReading {
  state: StoredState
  /** The entries that the previous reading did not have. */
  newEntries: FoundEntry[]
}

export class StoredStateReader {
  readonly #reader: DiskReader
  readonly #dir: string
  readonly #group: GroupName
  readonly #cache: ReadCache | undefined
  readonly #index = new LogIndex()
  /** The folders in which the log or its HardState has been found, relative to the directory. */
  readonly #folders = new Set<string>()
  readonly #nodesById = new Map<string, NodeId>()
  /** The newest HardState among the entries. */
  #marker: DecodedHardState | undefined
  #last: StoredState | undefined
  #answers: Pick<DecodedLog, 'isAffectedBy' | 'isTrusted'> = {}

  constructor(reader: DiskReader, dir: string, group: GroupName, cache?: ReadCache) {
    this.#reader = reader
    this.#dir = dir
    this.#group = group
    this.#cache = cache
  }

  /** The reader's own answer, as of its last reading. Undefined if it gives none. */
  isAffectedBy(changes: readonly FileChange[]): boolean | undefined {
    const {isAffectedBy} = this.#answers
    try {
      return isAffectedBy && changes.some(isAffectedBy)
    } catch {
      return true
    }
  }

  get isTrusted(): boolean {
    return this.#answers.isTrusted === true
  }

  /** Whether this file is in a folder of the log. */
  dependsOn(path: string): boolean {
    return [...this.#folders].some(folder => folder === '.' || `${path}/`.startsWith(`${folder}/`))
  }

  /**
   * Undefined if the files have no valid log, or the reader throws. A program may pass through such a state between two
   * operations.
   */
  read(): StateReading | undefined {
    try {
      const reading = this.#read()
      this.#last = reading?.state ?? this.#last
      return reading
    } catch {
      return undefined
    }
  }

  #read(): StateReading | undefined {
    const log = this.#reader.logsOfNode(this.#dir, this.#group, this.#cache).find(({group}) => group === this.#group)
    if (!log) return undefined
    this.#answers = {isAffectedBy: log.isAffectedBy, isTrusted: log.isTrusted}
    const newEntries: FoundEntry[] = []
    const end = this.#changedEndOf(log)
    const source = sourceOf(this.#dir, log, end && [...(log.snapshots ?? []), ...end])
    this.#index.update(this.#collecting(source, newEntries), {isRunning: true, untilMs: Infinity})
    const hardState = this.#hardStateOf(log)
    for (const {file} of [...newEntries, ...(hardState ? [hardState] : [])]) this.#folders.add(dirname(file))
    const {problem, runs: read, snapshot = 0} = this.#index.log()
    const runs = end && read.length > 0 ? runsAfter(this.#last?.runs ?? [], {adds: read}) : read
    // A program may empty the file of its HardState before it writes the next one.
    const {term, vote = UNNAMED_VOTE} = hardState ?? this.#last ?? {}
    return problem === undefined && term !== undefined ? {state: {term, vote, runs, snapshot}, newEntries} : undefined
  }

  /** The items from an unchanged entry on. Undefined if there is none, or the reader cannot begin at the end. */
  #changedEndOf({entries, entriesFrom}: DecodedLog): DecodedItem[] | undefined {
    const known = this.#last?.runs ?? []
    if (entriesFrom || known.length === 0) return undefined
    let items: DecodedItem[] = []
    for (const part of entries?.fromEnd?.() ?? []) {
      items = [...part, ...items]
      const first = items.find(item => item.kind === 'Entry' && !item.overwritten)
      if (first?.kind === 'Entry' && termAt(known, first.index) === first.term) return items
    }
    return undefined
  }

  /**
   * `log.hardState` may read the whole log, so the last one among the entries takes its place. There, a vote may be an
   * id that only the whole log maps to its node.
   */
  #hardStateOf(log: DecodedLog): HardStateFound | undefined {
    const marker = log.entriesFrom && this.#marker && hardStateFound(this.#marker)
    const vote = marker?.voteId === undefined ? marker?.vote : this.#nodesById.get(marker.voteId)
    if (marker && vote !== undefined) return {...marker, vote}
    const hardState = log.hardState && hardStateFound(log.hardState)
    // A running node may have written another one meanwhile.
    const isSame = hardState?.file === marker?.file && hardState?.at === marker?.at
    if (hardState && marker?.voteId !== undefined && isSame) this.#nodesById.set(marker.voteId, hardState.vote)
    return hardState
  }

  #collecting(source: LogSource, newEntries: FoundEntry[]): LogSource {
    const known = this.#last?.runs ?? []
    const dir = this.#dir
    const found = (marker: DecodedHardState): void => {
      this.#marker = marker
    }
    return {
      ...source,
      *items(position) {
        for (const item of source.items(position)) {
          if (item.kind === 'HardState') found(item.hardState)
          if (item.kind === 'entries' && termAt(known, item.from) !== item.term) {
            const {at, bytes, file, from, term, to} = item
            newEntries.push({from, to, term, file: relative(dir, file), at, bytes, content: contentOf(item)})
          }
          yield item
        }
      },
    }
  }
}

function contentOf({at, bytes, decoded, file}: EntryItem): Buffer {
  const content = decoded?.kind === 'Entry' ? decoded.content : undefined
  if (content !== undefined) return Buffer.from(content)
  const fd = openSync(file, 'r')
  try {
    const stored = Buffer.alloc(bytes)
    return stored.subarray(0, readSync(fd, stored, 0, bytes, at))
  } finally {
    closeSync(fd)
  }
}
