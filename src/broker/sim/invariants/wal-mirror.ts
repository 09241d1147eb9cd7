import {fromUtf8} from '../../../base/bytes.ts'
import type {GroupReading} from '../../../base/contracts/disk-reading.ts'
import {type GroupName, groupName, type Index, splitGroupName, type Term} from '../../../base/ids.ts'
import type {DurableImage} from '../../../disk/power-loss/lossy/durable-image.ts'
import {decodeBatchMark} from '../../../protocol/wal/batch-mark.ts'
import {
  type ConfChangeV2,
  decodeConfChangeV2,
  decodeEntry,
  decodeHardState,
  decodeSnapshotMetadata,
  EntryType,
  type HardState,
} from '../../../protocol/wal/eraftpb.ts'
import {scanWalRecord, WalKind} from '../../../protocol/wal/wal-record.ts'
import type {DiskWatcher} from '../disk.ts'
import {type GroupIdentity, groupIdentity, nameOf} from '../group-identity.ts'

/** The terms of a log, decoded from its bytes. */
class Terms {
  /** Entries up to this index are not in the log any more, or not known; with the term of the last of them. */
  base: Index = 0
  #baseTerm: Term | undefined = 0
  readonly #terms: Term[] = []

  get last(): Index {
    return this.base + this.#terms.length
  }

  term(at: Index): Term | undefined {
    return at === this.base ? this.#baseTerm : this.#terms[at - this.base - 1]
  }

  set(at: Index, term: Term): void {
    if (at <= this.base) {
      this.base = at - 1
      this.#baseTerm = at === 1 ? 0 : undefined
    }
    this.#terms.length = Math.min(this.#terms.length, at - this.base - 1)
    this.#terms.push(term)
  }

  restart(at: {index: Index; term: Term | undefined}): void {
    this.base = at.index
    this.#baseTerm = at.term
    this.#terms.length = 0
  }
}

export interface WrittenEntry {
  index: Index
  term: Term
  crc: number
  change?: ConfChangeV2
  /** The proposed data, and its kind: the first byte of the context. */
  data: Uint8Array
  tag: number
}

interface Batch {
  /** An installed snapshot: the log begins after this index. */
  restart?: {index: Index; term: Term}
  entries: WrittenEntry[]
  states: HardState[]
}

/**
 * The log of one group on one node's disk, as written and as synced. It is decoded from the bytes that are written,
 * without asking the broker.
 */
export interface LogMirror {
  group: GroupIdentity
  written: Terms
  synced: Terms
  /** The last synced HardState. */
  hardState: HardState
  waiting: Array<{file: DurableImage; mark: number; batch: Batch}>
}

export interface MirrorEvents {
  /** An entry was written at the end of the log, synced or not. `change`: it changes the members. */
  written(log: LogMirror, entry: WrittenEntry): void
  /** Synced entries from this index on were overwritten, so for a while the synced log is shorter than before. */
  overwritten(group: GroupIdentity, from: Index): void
  /** The log continues in a new segment. */
  rotated(): void
  /** The synced part of the log has changed. */
  synced(group: GroupIdentity, mirror: LogMirror, states: readonly HardState[]): void
}

const LISTING = 'groups.log'
const SEGMENT = /^wal\/.*wal_\d+_\d+\.log$/

/** Reads the bytes that one node writes to its logs. */
export class WalMirror implements DiskWatcher {
  /** Includes logs that were put aside with their topic, until no power loss can undo that. */
  readonly groups = new Map<GroupIdentity, LogMirror>()
  /** The groups in groups.log, as far as it is synced. */
  readonly listed = new Set<GroupIdentity>()
  /** For each segment, the groups that were written to it. */
  readonly #writers = new WeakMap<DurableImage, Set<GroupIdentity>>()
  readonly #events: MirrorEvents
  readonly #topicId: (topic: string) => string | undefined

  /** `topicId`: the id of the topic whose directory has this name now, by the bytes on the disk. */
  constructor(events: MirrorEvents, topicId: (topic: string) => string | undefined = () => undefined) {
    this.#events = events
    this.#topicId = topicId
  }

  appended(path: string, file: DurableImage, from: number): void {
    if (!SEGMENT.test(path)) return
    const bytes = file.content()
    const first = scanWalRecord(bytes, from)
    if (first.found !== 'record' || first.record.kind !== WalKind.BatchMark) return
    const {batchBytes, at: own} = decodeBatchMark(first.record.data)
    // A batch counts completely or not at all.
    if (own !== from || from + batchBytes !== bytes.length) return
    const batch: Batch = {entries: [], states: []}
    const mirror = this.#mirror(this.#writerOf(file, groupName(first.record.topic, first.record.partition)))
    if (from === 0 && path.endsWith('_0.log')) this.#born(mirror)
    else if (from === 0) this.#events.rotated()
    for (let at = from + first.bytes; at < bytes.length; ) {
      const scanned = scanWalRecord(bytes, at)
      if (scanned.found !== 'record') return
      const {kind, data, crc32} = scanned.record
      if (kind === WalKind.Entry) {
        const {index, term, type, data: said, context} = decodeEntry(data)
        const change = type === EntryType.ConfChangeV2 ? decodeConfChangeV2(said.slice()) : undefined
        batch.entries.push({index, term, crc: crc32, data: said, tag: context[0] ?? -1, change})
      } else if (kind === WalKind.HardState) batch.states.push(decodeHardState(data))
      else if (kind === WalKind.SnapshotMarker && scanned.record.recordCount === 1)
        batch.restart = decodeSnapshotMetadata(data)
      at += scanned.bytes
    }
    if (batch.restart) mirror.written.restart(batch.restart)
    for (const entry of batch.entries) {
      mirror.written.set(entry.index, entry.term)
      this.#events.written(mirror, entry)
    }
    mirror.waiting.push({file, mark: file.mark(), batch})
    const writers = this.#writers.get(file)
    if (writers) writers.add(mirror.group)
    else this.#writers.set(file, new Set([mirror.group]))
  }

  /** The machine has an empty disk. */
  forget(): void {
    this.groups.clear()
    this.listed.clear()
  }

  truncated(_path: string, file: DurableImage): void {
    // Logs are only cut where nothing was acknowledged, so the complete batches there were not synced.
    for (const mirror of this.#writtenTo(file))
      mirror.waiting = mirror.waiting.filter(w => w.file !== file || w.mark > file.mark())
  }

  synced(path: string, file: DurableImage, mark: number): void {
    if (path === LISTING) this.listing(file)
    if (!SEGMENT.test(path)) return
    for (const mirror of this.#writtenTo(file)) {
      if (!mirror.waiting.some(w => w.file === file && w.mark <= mark)) continue
      const done = mirror.waiting.filter(w => w.file === file && w.mark <= mark)
      mirror.waiting = mirror.waiting.filter(w => w.file !== file || w.mark > mark)
      const states: HardState[] = []
      let overwritten: Index | undefined
      for (const {batch} of done) {
        const first = batch.entries[0]?.index
        if (first !== undefined && first <= mirror.synced.last) overwritten = Math.min(first, overwritten ?? first)
        if (batch.restart) mirror.synced.restart(batch.restart)
        for (const {index, term} of batch.entries) mirror.synced.set(index, term)
        states.push(...batch.states)
      }
      const last = states[states.length - 1]
      if (overwritten !== undefined) this.#events.overwritten(mirror.group, overwritten)
      this.#events.synced(mirror.group, mirror, states)
      if (last) mirror.hardState = last
    }
  }

  /** Reads groups.log, all of which is durable. */
  listing(file: DurableImage | undefined): void {
    this.listed.clear()
    // For a deleted topic, its lines are removed before its directory is renamed. For a new one, they are added after
    // its name is durable. So the directory always tells which topic a line is about.
    for (const group of listedIn(file)) this.listed.add(this.#now(group))
  }

  /** The group of the topic whose directory has this name now. */
  #now(group: GroupName): GroupIdentity {
    return groupIdentity(group, this.#topicId(splitGroupName(group).topic))
  }

  /** A segment belongs to the topic in whose directory it was created, even if that is renamed. */
  #writerOf(file: DurableImage, group: GroupName): GroupIdentity {
    for (const writer of this.#writers.get(file) ?? []) if (nameOf(writer) === group) return writer
    return this.#now(group)
  }

  /** After a power loss or damage: the log is what the independent reader finds, and all of it is durable. */
  rebuild(readings: readonly GroupReading[], damaged: (group: GroupName) => boolean): void {
    for (const group of [...this.groups.keys()]) if (!damaged(nameOf(group))) this.groups.delete(group)
    for (const reading of readings) {
      // The log from before the damage is known; the reader only sees a part of it.
      if (damaged(reading.group)) continue
      const mirror = this.#mirror(this.#now(reading.group))
      mirror.written = termsOf(reading)
      mirror.synced = termsOf(reading)
      if (reading.hardState) {
        const {term, vote, commit = 0} = reading.hardState
        mirror.hardState = {term, vote, commit}
      }
    }
  }

  #writtenTo(file: DurableImage): LogMirror[] {
    return [...(this.#writers.get(file) ?? [])].flatMap(group => this.groups.get(group) ?? [])
  }

  #mirror(group: GroupIdentity): LogMirror {
    let mirror = this.groups.get(group)
    if (!mirror) {
      mirror = {
        group,
        written: new Terms(),
        synced: new Terms(),
        hardState: {term: 0, vote: 0, commit: 0},
        waiting: [],
      }
      this.groups.set(group, mirror)
    }
    return mirror
  }

  #born(mirror: LogMirror): void {
    mirror.written = new Terms()
    mirror.synced = new Terms()
    mirror.hardState = {term: 0, vote: 0, commit: 0}
    mirror.waiting = []
  }
}

function termsOf(reading: GroupReading): Terms {
  const terms = new Terms()
  const {index, term: marked} = reading.snapshot
  terms.restart({index: reading.firstIndex - 1, term: index === reading.firstIndex - 1 ? marked : undefined})
  for (const [i, {from, term}] of reading.terms.entries()) {
    const to = reading.terms[i + 1]?.from ?? reading.lastIndex + 1
    for (let at = from; at < to; at++) terms.set(at, term)
  }
  return terms
}

/** The groups that this groups.log lists. */
export function listedIn(file: DurableImage | undefined): Set<GroupName> {
  const names = new Set<GroupName>()
  for (const line of fromUtf8(file?.content() ?? new Uint8Array(0)).split('\n')) {
    const [, sign, , group] = line.split(' ')
    if (sign === '+' && group) names.add(group)
    else if (sign === '-' && group) names.delete(group)
  }
  return names
}
