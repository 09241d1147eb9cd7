// The files of a log, and the records in them, from which `disk` commands choose what to damage.
import {join, relative} from 'node:path'
import {METADATA_GROUP} from '../../../base/ids.ts'
import {descriptionOf, itemsInFile} from '../../../engines/disk/items.ts'
import type {DecodedItem, DecodedLog, DiskReader} from '../../../engines/disk/reader.ts'

export interface LogRecord {
  at: number
  bytes: number
  kind: string
  words: string
  /** The bytes that were written together, if they begin here. */
  write?: {at: number; bytes: number}
  /** For an entry, a byte that its checksum covers. */
  payloadAt?: number
}

export class LogFiles {
  readonly #dataDir: string
  readonly #reader: DiskReader
  /** Without `segments`, a reader decodes a whole log, which blocks the supervisor. So the last file is kept. */
  #kept: {file: string; records: LogRecord[]} | undefined

  constructor(dataDir: string, reader: DiskReader) {
    this.#dataDir = dataDir
    this.#reader = reader
  }

  /** Oldest first. Without a group, those of the metadata log. */
  segmentsOf(group: string = METADATA_GROUP): string[] {
    const logs = this.#reader.logsOfNode(this.#dataDir, group === METADATA_GROUP ? this.#reader.metadataGroup : group)
    // A segment that has just been rolled has nothing to damage.
    const segments = logs.at(0)?.segments?.filter(({bytes}, i) => i === 0 || bytes > 0)
    if (segments) return segments.map(({file}) => join(this.#dataDir, file))
    const files: string[] = []
    for (const item of damageableItems(logs)) {
      if (this.#kept?.file !== item.file) {
        this.#kept = {file: item.file, records: []}
        files.push(join(this.#dataDir, item.file))
      }
      this.#kept.records.push(recordOf(item))
    }
    return files
  }

  /** None for a file that is no segment. */
  *recordsIn(path: string): Generator<LogRecord> {
    const file = relative(this.#dataDir, path)
    if (this.#kept?.file !== file) {
      const logs = this.#reader.logsOfNode(this.#dataDir)
      const holder = logs.find(({segments}) => segments?.some(segment => segment.file === file))
      if (holder) {
        for (const item of itemsInFile(holder, file)) yield recordOf(item)
        return
      }
      this.#kept = {file, records: []}
      for (const item of damageableItems(logs.filter(log => !log.segments)))
        if (item.file === file) this.#kept.records.push(recordOf(item))
    }
    // Several logs can share a file, and a reader need not give positions.
    yield* this.#kept.records.filter(({bytes}) => bytes > 0).sort((a, b) => a.at - b.at)
  }
}

/** Snapshots come first, so one is the newest file only if compaction has left no entry. */
function* damageableItems(logs: readonly DecodedLog[]): Generator<DecodedItem> {
  for (const {items} of logs)
    for (const item of items)
      if (item.kind === 'Entry' || item.kind === 'Record' || item.kind === 'Snapshot') yield item
}

function recordOf(item: DecodedItem): LogRecord {
  const {at, bytes, kind, detail} = item
  if (item.kind === 'Problem') return {at, bytes, kind: 'no valid record', words: item.why}
  const payload = detail?.payload ?? {at, bytes}
  const hasPayload = kind === 'Entry' ? payload.bytes > 0 : !detail
  return {
    at,
    bytes,
    kind: detail?.name ?? kind,
    words: `${numbersIn(item)}${descriptionOf(item)}`.trimEnd(),
    write: detail ? detail.write : {at, bytes},
    payloadAt: hasPayload ? payload.at + Math.floor(payload.bytes / 2) : undefined,
  }
}

function numbersIn(item: DecodedItem): string {
  if (item.kind === 'Record') return `offset ${item.offset}  `
  if (item.kind === 'HardState') return `term ${item.term} `
  // The description of a batch has its offsets.
  return 'index' in item && item.lastIndex === undefined ? `term ${item.term} index ${item.index}  ` : ''
}
