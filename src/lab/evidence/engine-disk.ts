// Turns the items of any disk reader into the evidence of the disk checks.

import {utf8} from '../../base/bytes.ts'
import {emptyLog, type GroupReading, type HardStateFound} from '../../base/contracts/disk-reading.ts'
import {crc32} from '../../base/crc32.ts'
import type {GroupName, Index, Offset} from '../../base/ids.ts'
import {appendRun, includes, lengthOf, type TermRun} from '../../base/term-runs.ts'
import type {DiskReading} from '../../checks/evidence.ts'
import {EntrySums} from '../../engines/disk/entry-sums.ts'
import {hardStateFound} from '../../engines/disk/hard-state-found.ts'
import type {DecodedItem, DecodedLog} from '../../engines/disk/reader.ts'

type Item<Kind extends DecodedItem['kind']> = DecodedItem & {kind: Kind}
type Snapshot = GroupReading['snapshot']

export type DiskContents = Required<Pick<DiskReading, 'groups' | 'records' | 'undecoded'>>

export interface ReadingOptions {
  /** The logs in an earlier copy of the same disk, whose history of votes is continued. */
  earlier?: readonly GroupReading[]
  /** The entries up to this index are older than the run, so their checksums may be combined. */
  above?(group: GroupName): Index
  /** Whether the values of this log's records are kept. Default: true. */
  keepsRecords?(group: GroupName): boolean
}

/** Reads each log once. It keeps a checksum of each entry, and not its content. */
export function diskContentsOf(logs: readonly DecodedLog[], options: ReadingOptions = {}): DiskContents {
  const contents: DiskContents = {groups: [], records: [], undecoded: []}
  for (const log of logs) {
    const {group} = log
    const scan = new LogScan(options.above?.(group) ?? 0, options.keepsRecords?.(group) ?? true)
    for (const item of log.items) scan.add(item)
    const earlier = options.earlier?.find(reading => reading.group === group)
    contents.groups.push(scan.reading(log, earlier))
    for (const [offset, {value, file, at, bytes}] of scan.records) {
      // A record outside the Raft log has no index.
      if (value !== undefined) contents.records.push({value, group, offset, index: -1, file, at, bytes})
      else contents.undecoded.push({why: 'the disk reader gives no `value`', batch: {group, from: offset, to: offset}})
    }
  }
  return contents
}

/** One pass over the items of a log. */
class LogScan {
  readonly records = new Map<Offset, Pick<Item<'Record'>, 'value' | 'file' | 'at' | 'bytes'>>()
  readonly #keepsRecords: boolean
  readonly #sums: EntrySums
  readonly #runs: TermRun[] = []
  readonly #withoutContent: TermRun[] = []
  readonly #snapshots: Array<Snapshot & {file: string}> = []
  readonly #snapshotMarkers: Snapshot[] = []
  readonly #votes: HardStateFound[] = []
  readonly #torn: GroupReading['torn'] = []
  readonly #damage: GroupReading['damage'] = []
  /** The corrupt bytes that no valid item has followed yet. */
  #atEnd: GroupReading['damage'] = []
  #validItems = 0
  #committed: Index = 0
  #recordsEnd: Offset = 0

  constructor(above: Index, keepsRecords: boolean) {
    this.#sums = new EntrySums(above)
    this.#keepsRecords = keepsRecords
  }

  add(item: DecodedItem): void {
    if (item.kind === 'Problem') this.#addProblem(item)
    else this.#addValid(item)
  }

  #addValid(item: DecodedItem): void {
    this.#validItems++
    if (this.#atEnd.length > 0) this.#atEnd = []
    if (item.kind === 'Entry') this.#addEntry(item as Item<'Entry'>)
    else if (item.kind === 'Snapshot') this.#snapshots.push({index: item.index, term: item.term, file: item.file})
    else if (item.kind === 'SnapshotMarker') this.#snapshotMarkers.push({index: item.index, term: item.term})
    else if (item.kind === 'HardState') addVote(this.#votes, hardStateFound(item))
    else if (item.kind === 'Record') this.#addRecord(item)
  }

  #addEntry({index, term, commit = 0, overwritten, content}: Item<'Entry'>): void {
    if (overwritten) return
    const followsGap = index > (this.#runs.at(-1)?.to ?? Infinity) + 1
    if (followsGap) this.#sums.drop(index - 1, true)
    appendRun(this.#runs, {from: index, to: index, term})
    if (content === undefined) appendRun(this.#withoutContent, {from: index, to: index, term})
    this.#sums.append({index, crc32: crc32(typeof content === 'object' ? content : utf8(content ?? ''))})
    this.#committed = Math.max(this.#committed, Math.min(commit, index))
  }

  #addRecord({offset, deleted, deletedFrom = offset, value, file, at, bytes}: Item<'Record'>): void {
    this.#recordsEnd = Math.max(this.#recordsEnd, offset + 1)
    if (!this.#keepsRecords) return
    if (!deleted) this.records.set(offset, {value, file, at, bytes})
    else if (deletedFrom === offset) this.records.delete(offset)
    else for (const held of this.records.keys()) if (held >= deletedFrom && held <= offset) this.records.delete(held)
  }

  /** The result is that of `wal verify`: a known loss is corruption, and a possible one is undecided. */
  #addProblem({problem, loss, why, nextStart, file, at, bytes}: Item<'Problem'>): void {
    const place = {why, file, at, bytes}
    if (problem === 'corrupt' || loss === 'known') {
      this.#damage.push(place)
      if (loss !== 'known' && nextStart?.action !== 'refuses-to-start') this.#atEnd.push(place)
    } else if (problem === 'undecoded' || loss === 'possible') this.#damage.push({...place, undecided: true})
    else if (problem === 'torn') this.#torn.push(place)
  }

  reading(log: DecodedLog, earlier: GroupReading | undefined): GroupReading {
    const {group, id: logId, hardStateProblem} = log
    const hardState = log.hardState && hardStateFound(log.hardState)
    // A power loss may garble the last write, which was not acknowledged.
    for (const damage of this.#atEnd) damage.unflushed = true
    const isListed = ({file, at}: {file: string; at: number}): boolean =>
      [...this.#damage, ...this.#torn].some(known => known.file === file && known.at === at)
    if (hardStateProblem && !isListed(hardStateProblem)) this.#addProblem({kind: 'Problem', ...hardStateProblem})
    const isSameLog = earlier?.logId === undefined || logId === undefined || earlier.logId === logId
    return {
      group,
      logId,
      dir: '.',
      records: Math.max(this.#validItems, hardState ? 1 : 0),
      hardState,
      votes: votesSince((isSameLog && earlier?.votes) || [], this.#votes, hardState),
      ...emptyLog(),
      ...(log.entries ? this.#entries(hardState?.commit) : {hasNoEntryList: true}),
      torn: this.#torn,
      damage: this.#damage,
      recordsEnd: log.records && this.#recordsEnd,
      files: [],
    }
  }

  #entries(commit: Index | undefined): Partial<GroupReading> {
    // A marker above the commit index belongs to a snapshot whose installation was interrupted.
    const installed = this.#snapshotMarkers.filter(({index}) => index <= (commit ?? Infinity))
    const {index, term} = newest([...this.#snapshots, ...installed]) ?? emptyLog().snapshot
    const snapshot = {index, term}
    const runs = snapshot.index > 0 ? runsWith(snapshot, this.#runs) : this.#runs
    const firstIndex = Math.min(
      runs[0]?.from ?? Infinity,
      snapshot.index > 0 || !runs[0] ? snapshot.index + 1 : Infinity,
    )
    const lastIndex = runs.at(-1)?.to ?? snapshot.index
    const holes = runs
      .map(({from}, i) => ({from: i === 0 ? firstIndex : runs[i - 1].to + 1, to: from - 1}))
      .filter(hole => lengthOf(hole) > 0)
    this.#sums.drop(firstIndex - 1, runs.length === 0)
    const lacksContent = this.#withoutContent.some(({from, to}) => to >= firstIndex && from <= lastIndex)
    return {
      snapshot,
      snapshotFile: newest(this.#snapshots)?.file,
      firstIndex,
      lastIndex,
      entries: runs.reduce((sum, run) => sum + lengthOf(run), 0),
      terms: runs.filter((run, i) => run.term !== runs[i - 1]?.term).map(({from, term}) => ({from, term})),
      holes,
      committed: this.#committed,
      sums: {...this.#sums.found, ...(lacksContent && {lacksContent})},
    }
  }
}

/**
 * The entries that belong to one log with this snapshot. A follower that installs a snapshot may leave its old entries
 * in the files, with a gap after them, or in conflict with it (Raft, section 7). Of the entries that the snapshot
 * covers, only those of its own term that lead up to it are sure to be the committed ones.
 */
function runsWith({index, term}: Snapshot, runs: readonly TermRun[]): TermRun[] {
  const atSnapshot = runs.find(run => includes(run, index))
  const conflicts = atSnapshot !== undefined && atSnapshot.term !== term
  return runs.flatMap(run => {
    if (run === atSnapshot && !conflicts) return run
    if (run.to <= index || (conflicts && run.term < term)) return []
    return {...run, from: Math.max(run.from, index + 1)}
  })
}

function newest<T extends Snapshot>(snapshots: readonly T[]): T | undefined {
  return snapshots.toSorted((a, b) => a.index - b.index).at(-1)
}

function isSameVote(a: HardStateFound, b: HardStateFound | undefined): boolean {
  return a.term === b?.term && a.vote === b.vote && a.voteId === b.voteId
}

function addVote(votes: HardStateFound[], state: HardStateFound): void {
  if (!isSameVote(state, votes.at(-1))) votes.push(state)
}

/** A disk may hold only its newest HardStates. Those of an earlier copy then come first, so that a rollback shows. */
function votesSince(
  earlier: readonly HardStateFound[],
  markers: readonly HardStateFound[],
  current: HardStateFound | undefined,
): HardStateFound[] {
  const last = earlier.at(-1)
  const isComplete = !last || markers.some(marker => isSameVote(marker, last))
  const votes = isComplete ? [...markers] : [...earlier]
  if (!isComplete) for (const marker of markers) if (marker.term >= last.term) addVote(votes, marker)
  if (current) addVote(votes, current)
  return votes
}
