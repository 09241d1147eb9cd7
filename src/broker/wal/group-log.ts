import type {RecoveryReport} from '../../base/contracts/node-state.ts'
import {isDiskFull} from '../../base/errors.ts'
import type {Index, Term} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import {merged} from '../../base/merged.ts'
import {
  type ConfState,
  decodeEntry,
  type Entry,
  entrySize,
  type HardState,
  type Snapshot,
  type SnapshotMetadata,
} from '../../protocol/wal/eraftpb.ts'
import type {SegmentState} from '../../protocol/wal/sidecar.ts'
import {WalKind} from '../../protocol/wal/wal-record.ts'
import type {EntriesWanted} from '../raft/types.ts'
import {EntryIndex, type EntryPosition} from './entry-index.ts'
import {isUnreadable, LogReadError} from './read-error.ts'
import {identity, recover, segmentName} from './recovery.ts'
import {withReserve} from './reserve.ts'
import {saveTornTail} from './save-torn-tail.ts'
import {createSegment, type HeadState, writeSeal} from './segment-ends.ts'
import {SegmentFiles} from './segment-files.ts'
import {readFully} from './segment-reader.ts'
import {type Segment, scanSegment} from './segment-scan.ts'
import {crcOf, removeSidecar, sidecarPath, writeSidecar} from './sidecars.ts'
import {SnapshotFiles} from './snapshot-files.ts'
import {TailCache} from './tail-cache.ts'
import type {GroupLog, GroupLogOptions, LogFigures, WalDamage, WriteUnit} from './types.ts'
import {LogWriter} from './writer.ts'

/**
 * Opens the log of a group: creates it, recovers it, or refuses it if it is corrupt. Recovered data counts as synced
 * from here on. `isFirst`: the log is new, with no trace of an earlier one.
 */
export async function openGroupLog(
  options: GroupLogOptions,
): Promise<{log: GroupLog; logId: Uint8Array; isFirst: boolean} | {refused: WalDamage}> {
  const {dir, disk} = options
  if (!options.logId) await disk.makeDir(dir)
  const recovered = await recover(options)
  if (recovered.outcome === 'refused') return {refused: recovered.damage}
  if (recovered.outcome === 'birth') {
    for (const path of recovered.leftOvers) await disk.remove(path)
    if (!options.reserve.whole) await options.reserve.refill()
    const head: HeadState = {
      hardState: options.birthHardState ?? {term: 0, vote: 0, commit: 0},
      confState: options.birthConfState,
      marker: {index: 0, term: 0},
    }
    const segment = await createSegment(options, options.newLogId, 0, {head, lastIndex: 0, predecessorBytes: 0})
    // In this order: the head, its directory entry, the line in groups.log. After a crash before the last step, the log
    // is created again.
    try {
      await syncParents(options)
      await options.listed(options.newLogId)
    } catch (error) {
      await segment.file.close()
      throw error
    }
    const report = reportOf(options, {
      ...head,
      // What recovery found, not the initial state of the new log.
      hardState: {term: 0, vote: 0, commit: 0},
      index: new EntryIndex(1),
      records: 0,
      cuts: [],
      segments: [segment],
      born: true,
    })
    const state = {index: new EntryIndex(1), segments: [segment], head, snapshot: undefined, states: []}
    const log = new OpenLog(options, options.newLogId, state, report)
    return {log, logId: options.newLogId, isFirst: recovered.leftOvers.length === 0}
  }
  const logId = options.logId as Uint8Array
  const {segments, index, rotation} = recovered
  const head: HeadState = {hardState: recovered.hardState, confState: recovered.confState, marker: recovered.marker}
  await makeDurable(options, logId, recovered.cuts, segments, rotation, head, index)
  const report = reportOf(options, {
    index,
    records: recovered.records,
    cuts: recovered.cuts,
    segments,
    born: false,
    ...head,
  })
  for (const path of recovered.useless) await disk.remove(path)
  const {snapshot, states} = recovered
  const log = new OpenLog(options, logId, {index, segments, head, snapshot, states}, report)
  // A crash in the middle of a snapshot may have left files.
  await log.removeObsolete()
  return {log, logId, isFirst: false}
}

/** The segment's directory and every directory above it up to the data directory. */
async function syncParents(options: GroupLogOptions): Promise<void> {
  const parts = options.dir.split('/')
  for (let n = parts.length; n > 0; n--) await options.disk.syncDir(parts.slice(0, n).join('/'))
  await options.disk.syncDir('.')
}

/**
 * Makes the recovered state durable before it is used: saves a copy of the torn tail, truncates it, completes an
 * interrupted rotation, and syncs what was read from the page cache.
 */
async function makeDurable(
  options: GroupLogOptions,
  logId: Uint8Array,
  cuts: RecoveryReport['cuts'],
  segments: Segment[],
  rotation: {head: boolean} | undefined,
  head: HeadState,
  index: EntryIndex,
): Promise<void> {
  for (const cut of cuts) {
    const file = segments.find(s => s.path === cut.file)?.file
    invariant(file, 'what is cut is a segment', cut)
    const kept = await saveTornTail(options.disk, options.dir, cut, file)
    if (kept !== undefined) cut.kept = kept
  }
  for (const cut of cuts) await segments.find(s => s.path === cut.file)?.file.truncate(cut.at)
  if (rotation?.head) {
    // A new file replaces the one with the torn head.
    const torn = segments.pop() as Segment
    await torn.file.close()
    await options.disk.remove(torn.path)
    const predecessor = segments[segments.length - 1]
    await predecessor.file.sync()
    const about = {head, lastIndex: index.last, predecessorBytes: predecessor.size}
    segments.push(await withReserve(options.reserve, () => createSegment(options, logId, torn.number, about)))
  }
  for (const segment of segments.slice(-2)) await segment.file.sync()
  await options.disk.syncDir(options.dir)
  if (rotation)
    await withReserve(options.reserve, () => writeSeal(options, logId, segments[segments.length - 2], index.last))
}

function reportOf(
  options: GroupLogOptions,
  found: HeadState & {
    index: EntryIndex
    records: number
    cuts: RecoveryReport['cuts']
    segments: Segment[]
    born: boolean
  },
): RecoveryReport {
  return {
    group: options.group,
    term: found.hardState.term,
    vote: found.hardState.vote,
    commit: found.hardState.commit,
    snapshotIndex: found.marker.index,
    snapshotTerm: found.marker.term,
    firstIndex: found.index.first,
    lastIndex: found.index.last,
    entries: found.index.count,
    records: found.records,
    cuts: found.cuts,
    files: found.segments.map(s => ({file: s.path, bytes: s.size})),
    born: found.born,
  }
}

/** What recovery found. */
interface Found {
  index: EntryIndex
  segments: Segment[]
  head: HeadState
  snapshot: Snapshot | undefined
  states: SegmentState[]
}

class OpenLog implements GroupLog {
  readonly report: RecoveryReport
  readonly #options: GroupLogOptions
  readonly #index: EntryIndex
  readonly #files: SegmentFiles
  readonly #writer: LogWriter
  readonly #tail: TailCache
  readonly #logId: Uint8Array
  #start: {hardState: HardState; confState: ConfState}
  readonly #snapshots: SnapshotFiles
  readonly recovered: Snapshot | undefined
  states: readonly SegmentState[]
  resumed: SnapshotMetadata | undefined
  #snapshot: Snapshot | undefined
  /** Entries read from the disk for the core, by purpose. They are kept until it requests them again. */
  readonly #fetched = new Map<string, {low: Index; entries: Entry[]}>()
  readonly #reads = new Set<Promise<unknown>>()
  /** This node's own snapshot, while it is being stored. */
  #storing: Promise<unknown> | undefined
  /** Serialises file removals and sidecar writes. */
  #cleanup: Promise<void> = Promise.resolve()
  #closing = false

  constructor(options: GroupLogOptions, logId: Uint8Array, found: Found, report: RecoveryReport) {
    const {head, index, segments, snapshot} = found
    this.#options = options
    this.#logId = logId
    this.#index = index
    this.states = found.states
    this.report = report
    this.#snapshots = new SnapshotFiles(options.disk, options.snapshotDir, options.parts.keptSnapshot)
    this.#files = new SegmentFiles(options, logId, found)
    this.#writer = new LogWriter(options, this.#files, this.#snapshots)
    this.#tail = new TailCache(options.tails, index.last + 1)
    this.#start = {hardState: head.hardState, confState: head.confState}
    this.recovered = snapshot
    this.#snapshot = snapshot
    for (const segment of segments) if (segment.unread) options.checks.later(pause => this.#check(segment, pause))
  }

  get syncedIndex(): Index {
    return this.#files.syncedIndex
  }

  get backpressured(): boolean {
    return this.#writer.backpressured
  }

  get syncedHardState(): HardState {
    return this.#files.synced.hardState
  }

  initialState(): {hardState: HardState; confState: ConfState} {
    return this.#start
  }

  resume(): void {
    const newest = this.states[this.states.length - 1]?.state.metadata
    invariant(newest, 'there is a state to go on from', {dir: this.#options.dir})
    this.resumed = newest
    this.#start = {...this.#start, confState: newest.confState}
    this.states = []
  }

  firstIndex(): Index {
    return this.#index.first
  }

  lastIndex(): Index {
    return this.#index.last
  }

  term(at: Index): Term | 'compacted' | 'unavailable' {
    const {marker} = this.#files.synced
    if (at === marker.index) return marker.term
    if (at < this.#index.first) return 'compacted'
    return this.#index.term(at) ?? 'unavailable'
  }

  entries(
    low: Index,
    high: Index,
    bytesMax: number,
    why: EntriesWanted,
  ): Entry[] | 'compacted' | 'unavailable' | 'pending' {
    if (low < this.#index.first) return 'compacted'
    const cached = this.#tail.slice(low, high, bytesMax)
    if (cached) return cached
    if (high > this.#index.last + 1) return 'unavailable'
    const wants = wantKey(why)
    const kept = this.#fetched.get(wants)
    this.#fetched.delete(wants)
    if (kept && kept.low === low) {
      const entries = kept.entries.filter(e => e.index < high)
      // The log may have changed while they were read; the index knows which terms are in it.
      if (entries.length > 0 && entries.every(e => this.#index.term(e.index) === e.term)) return entries
    }
    void this.#fetch(low, high, bytesMax, why)
    return 'pending'
  }

  async #fetch(low: Index, high: Index, bytesMax: number, why: EntriesWanted): Promise<void> {
    try {
      this.#fetched.set(wantKey(why), {low, entries: await this.read(low, high, bytesMax)})
    } catch (error) {
      // The log was closed meanwhile, so these entries are not needed.
      if (this.#closing) return
      const file = error instanceof LogReadError ? `${error.file}@${error.at}` : this.#options.dir
      if (!isUnreadable(error)) this.#options.fail(error, file)
      return
    }
    this.#options.fetched(why)
  }

  snapshot(): Snapshot | 'pending' {
    return this.#snapshot ?? 'pending'
  }

  release(index: Index): void {
    this.#tail.release(index)
  }

  async append(unit: WriteUnit, voted?: () => void): Promise<void> {
    const {snapshot} = unit
    if (snapshot) this.#tail.restart(snapshot.metadata.index + 1)
    if (unit.entries.length > 0) this.#tail.append(unit.entries)
    await this.#writer.append(unit, voted)
    if (!snapshot) return
    this.#snapshot = snapshot
    this.#snapshots.settled(snapshot.metadata)
    void this.removeObsolete()
  }

  async compact(snapshot: Snapshot): Promise<boolean> {
    if (this.#closing || this.#storing || snapshot.metadata.index <= this.#files.synced.marker.index) return false
    const storing = this.#store(snapshot)
    this.#storing = storing
    const stored = await storing
    this.#storing = undefined
    const taken = stored && !this.#closing && (await this.#writer.startAfter(snapshot))
    this.#snapshots.settled(snapshot.metadata)
    if (taken) this.#snapshot = snapshot
    if (stored && !this.#closing) void this.removeObsolete()
    return taken
  }

  /** Resolves to false if the disk is full, in which case the log is not shortened. */
  async #store(snapshot: Snapshot): Promise<boolean> {
    if (!this.#options.reserve.whole) return false
    try {
      await this.#snapshots.store(snapshot)
      return true
    } catch (error) {
      if (!isDiskFull(error)) this.#options.fail(error, this.#snapshots.pathOf(snapshot.metadata))
      return false
    }
  }

  keepState(state: Snapshot, batches: (low: Index) => SegmentState['batches']): void {
    const {index} = state.metadata
    if (this.#closing || index < this.#index.first || index > this.#index.last) return
    const number = this.#index.place(index).segment
    const begun = this.#files.beginSidecar(number)
    if (!begun) return
    const {segment, entries} = begun
    const kept = {state, batches: batches(Math.max(this.#index.first, this.#index.firstFrom(number)))}
    this.#cleanup = this.#cleanup.then(() => this.#writeSidecar(segment, entries, kept))
  }

  async #writeSidecar(segment: Segment, entries: Uint8Array, state: SegmentState): Promise<void> {
    const {disk, reserve} = this.#options
    if (!reserve.whole || !this.#files.all.includes(segment)) return
    try {
      await writeSidecar(disk, this.#logId, segment, entries, state)
    } catch (error) {
      this.#options.fail(error, sidecarPath(segment.path))
    }
  }

  /**
   * Removes old snapshots, and the segments before the first entry, oldest first. Each segment's removal is durable
   * before the next one starts.
   */
  removeObsolete(): Promise<void> {
    this.#cleanup = this.#cleanup.then(() => this.#remove())
    return this.#cleanup
  }

  async #remove(): Promise<void> {
    const {dir, disk} = this.#options
    const files = this.#files
    let path = this.#options.snapshotDir
    try {
      if (files.synced.marker.index > 0) await this.#snapshots.removeOthers(() => files.synced.marker)
      for (let obsolete = files.releaseObsolete(); obsolete; obsolete = files.releaseObsolete()) {
        path = obsolete.path
        // New reads no longer find it; wait for those in progress.
        await Promise.allSettled(this.#reads)
        await obsolete.file.close()
        // The sidecar first: a crash in between leaves a segment without one, which recovery scans.
        if (obsolete.hasSidecar) await removeSidecar(disk, obsolete)
        await disk.remove(path)
        await disk.syncDir(dir)
      }
    } catch (error) {
      this.#options.fail(error, path)
    }
  }

  read(low: Index, high: Index, bytesMax: number): Promise<Entry[]> {
    const reading = this.#during(this.#read(low, high, bytesMax))
    reading.catch(error => {
      // Also for a client's read. Otherwise a leader that cannot read its log would keep leading, and the other
      // replicas' data would stay unavailable.
      if (isUnreadable(error)) void this.#damaged(error)
    })
    return reading
  }

  /** Keeps the files open until `reading` has ended. */
  #during<T>(reading: Promise<T>): Promise<T> {
    this.#reads.add(reading)
    const ended = (): void => {
      this.#reads.delete(reading)
    }
    reading.then(ended, ended)
    return reading
  }

  /**
   * Removes the sidecar of a damaged segment, so that the next start reads the segment itself and refuses the group.
   */
  async #damaged(error: LogReadError): Promise<void> {
    const segment = this.#files.all.find(s => s.path === error.file)
    try {
      if (segment?.hasSidecar) await removeSidecar(this.#options.disk, segment)
    } finally {
      this.#options.fail(error, `${error.file}@${error.at}`)
    }
  }

  #has(segment: Segment): boolean {
    return !this.#closing && this.#files.all.includes(segment)
  }

  /** Runs after startup: checks a segment that recovery skipped against its sidecar. */
  async #check(segment: Segment, pause: () => Promise<void>): Promise<void> {
    if (!this.#has(segment)) return
    const wrong: unknown = await this.#during(this.#compare(segment, pause)).catch(error => error)
    if (wrong === undefined || !this.#has(segment)) return
    if (isUnreadable(wrong)) await this.#damaged(wrong)
    else this.#options.fail(wrong, segment.path)
  }

  /** The damage that was found; undefined when there is none, or the segment was removed before all of it was read. */
  async #compare(segment: Segment, pause: () => Promise<void>): Promise<LogReadError | undefined> {
    const {file, number, path, size} = segment
    const crc = await crcOf(path, file, size, async () => {
      await pause()
      return this.#has(segment)
    })
    if (crc === undefined || crc === segment.crc32) return undefined
    const group = identity(this.#options, this.#logId)
    const scanned = await scanSegment(path, number, file, group, this.#options.parts, () => {})
    return new LogReadError(path, scanned.size, scanned.invalid ?? 'it is not what its sidecar says', 'EIO')
  }

  async #read(low: Index, high: Index, bytesMax: number): Promise<Entry[]> {
    if (low < this.#index.first) return []
    const cached = this.#tail.slice(low, high, bytesMax)
    if (cached) return cached
    const entries: Entry[] = []
    let size = 0
    let at = low
    while (at < high && at >= this.#index.first && at <= this.#index.last) {
      // Entries that are next to each other in a file are read together.
      const first = this.#index.place(at)
      const places = [first]
      let end = first.at + first.bytes
      for (let next = at + 1; next < high && next <= this.#index.last; next++) {
        const place = this.#index.place(next)
        const full = end - first.at >= Math.max(bytesMax - size, 1)
        if (full || place.segment !== first.segment || place.at < end || place.at - end > 4096) break
        end = place.at + place.bytes
        places.push(place)
      }
      const bytes = await this.#readPlace(first.segment, first.at, end - first.at)
      for (const place of places) {
        const entry = this.#decode(bytes, place.at - first.at, at++, place)
        size += entrySize(entry)
        if (size > bytesMax && entries.length > 0) return entries
        entries.push(entry)
      }
    }
    return entries
  }

  async #readPlace(segment: number, at: number, bytes: number): Promise<Uint8Array> {
    const found = this.#files.all.find(s => s.number === segment)
    invariant(found, 'every entry is in a segment', {segment, at})
    return readFully(found.path, found.file, at, bytes)
  }

  #decode(bytes: Uint8Array, from: number, index: Index, place: EntryPosition): Entry {
    const {dir, topic, partition, parts} = this.#options
    const scanned = parts.records.scan(bytes, from)
    if (scanned.found === 'record') {
      const {record} = scanned
      // A misdirected write leaves valid bytes that belong elsewhere.
      if (record.kind === WalKind.Entry && record.topic === topic && record.partition === partition) {
        const entry = decodeEntry(record.data)
        if (entry.index === index && entry.term === place.term) return entry
      }
    }
    const path = `${dir}/${segmentName(partition, place.segment)}`
    const why =
      scanned.found === 'corrupt'
        ? scanned.why
        : scanned.found === 'record'
          ? 'another record stands there'
          : 'the file ends early'
    throw new LogReadError(path, place.at, `entry ${index} cannot be read back: ${why}`, 'EIO')
  }

  segments(): ReturnType<GroupLog['segments']> {
    const {all} = this.#files
    return all.map(({markerIndex, number, size}, i) => ({
      bytes: size,
      first: this.#index.firstFrom(number),
      shortened: i > 0 && markerIndex > all[i - 1].markerIndex,
    }))
  }

  bytesOf(low: Index, high: Index): number {
    let bytes = 0
    for (let at = Math.max(low, this.#index.first + this.#index.holes); at < high; at++)
      bytes += this.#index.place(at).bytes
    return bytes
  }

  beginsSegment(index: Index): boolean {
    const {first, last} = this.#index
    if (index < first || index > last) return false
    return index > first && this.#index.place(index).segment !== this.#index.place(index - 1).segment
  }

  figures(): LogFigures {
    const {units, waiting} = this.#writer
    const {all, figures} = this.#files
    return merged(figures, {units, waiting, segments: all.length})
  }

  async close(): Promise<void> {
    this.#closing = true
    await this.#storing
    await this.#writer.close()
    await this.#cleanup
    await Promise.allSettled(this.#reads)
    this.#tail.close()
    for (const segment of this.#files.all) await segment.file.close()
  }
}

/** Entries fetched for one follower must not evict those for another, or those to be applied. */
function wantKey(want: EntriesWanted): string {
  return want.why === 'send' ? `send ${want.to}` : want.why
}
