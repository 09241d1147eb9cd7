import {basename} from 'node:path'
import type {Index, NodeId, Term} from '../base/ids.ts'
import type {ReadOnlyFiles} from '../io/ports.ts'
import {FileWindow} from './file-window.ts'
import {type GroupPlace, logIdOf, readGroup} from './group.ts'
import {firstRecord, PROBE_BYTES, scanAt} from './scan.ts'
import {checkSidecars, type SidecarCheck} from './sidecar.ts'
import {isSnapshotName, readSnapshot, type SnapshotSeen, snapshotPaths} from './snapshot.ts'
import {walk} from './walk.ts'

/**
 * `TORN`: an end that a crash may leave; the next start cuts it · `CORRUPT`: damage that a crash cannot leave ·
 * `AMBIGUOUS`: sound, but a reader that guesses misreads some records · `UNKNOWN`: a single file without a complete
 * record; only with the folder around it can one say whether a crash left it so · `NOT A LOG`: a file with another name
 * and without a sound record.
 */
export type SegmentWord = 'OK' | 'TORN' | 'CORRUPT' | 'AMBIGUOUS' | 'UNKNOWN'

export interface FaultyBytes {
  at: number
  bytes: number
  why: string
  torn: boolean
}

interface State {
  term: Term
  vote: NodeId
  commit: Index
}

/**
 * The records in a file without marks, and what a reader finds that takes everything for an Entry that can be read as
 * one.
 */
export interface Phantoms {
  /** HardStates that can also be read as an Entry, and where they are (at most the first of them). */
  records: number
  at: number[]
  really: {entries: number; hardState?: State}
  guessed: {entries: number; hardState?: State}
}

/** One segment file, and everything that is wrong in it. */
export interface SegmentCheck {
  path: string
  bytes: number
  word: SegmentWord
  /** Records without batch marks. */
  records: number
  batches: number
  entries: number
  firstIndex?: Index
  lastIndex?: Index
  firstTerm?: Term
  lastTerm?: Term
  sealed: boolean
  faulty: FaultyBytes[]
  phantoms?: Phantoms
}

/** `LEFT OVER`: no marker names it, so nobody reads it, sound or not, and the next start removes it. */
export interface SnapshotCheck extends SnapshotSeen {
  word: 'OK' | 'CORRUPT' | 'LEFT OVER'
}

export interface GroupCheck {
  segments: SegmentCheck[]
  snapshots: SnapshotCheck[]
  sidecars: SidecarCheck[]
}

const FAULTY_MAX = 1_000

/**
 * Checks the segments of a group. After damage it continues with the next sound record. `alone`: the file is judged by
 * itself, without what should be around it.
 */
export function verifyGroup(files: ReadOnlyFiles, place: GroupPlace, alone = false): GroupCheck {
  const [first] = place.segments
  if (alone && isSnapshotName(basename(first.path)))
    return {segments: [], snapshots: [checkSnapshot(files, first.path, true)], sidecars: []}
  if (alone && first.bytes > PROBE_BYTES && !firstRecord(files, first.path, first.bytes)) {
    const why = `no valid record in the first ${PROBE_BYTES >> 20} MiB; the rest of the file was not searched`
    const faulty = [{at: 0, bytes: first.bytes, why, torn: false}]
    return {segments: [{...emptyCheck(first.path, first.bytes), word: 'CORRUPT', faulty}], snapshots: [], sidecars: []}
  }
  const checks = place.segments.map(({bytes, path}) => checkFile(files, path, bytes))
  const snapshots = alone ? [] : judge(files, place, checks)
  for (const check of checks) {
    check.faulty.sort((a, b) => a.at - b.at)
    if (check.faulty.some(f => !f.torn)) check.word = 'CORRUPT'
    else if (check.faulty.length > 0) check.word = 'TORN'
    else if (check.phantoms) check.word = 'AMBIGUOUS'
    if (alone && check.records + check.batches === 0) judgeWithoutRecords(files, check)
  }
  return {segments: checks, snapshots, sidecars: alone ? [] : sidecarsOf(files, place)}
}

export function emptyCheck(path: string, bytes: number): SegmentCheck {
  return {path, bytes, word: 'OK', records: 0, batches: 0, entries: 0, sealed: false, faulty: []}
}

/** A crash leaves no more than this of a segment that was just created. */
const BEGUN_BYTES_MAX = 4096

/** A single file without a sound record: its end is also its beginning, so nothing shows that it is a torn end. */
function judgeWithoutRecords(files: ReadOnlyFiles, check: SegmentCheck): void {
  if (isOnlyBegun(new FileWindow(files, check.path, check.bytes))) check.word = 'UNKNOWN'
  else {
    check.word = 'CORRUPT'
    for (const fault of check.faulty) fault.torn = false
    check.faulty[0].why += '; the file has no valid record'
  }
}

/** Is it empty, or does it only have zeros or the beginning of its first record? */
function isOnlyBegun(window: FileWindow): boolean {
  if (window.size > BEGUN_BYTES_MAX) return false
  return window.view(0, window.size).every(byte => byte === 0) || scanAt(window, 0).found === 'short'
}

function sidecarsOf(files: ReadOnlyFiles, place: GroupPlace): SidecarCheck[] {
  const {dir, partition, topic} = place
  return checkSidecars(files, dir, {topic, partition, logId: logIdOf(files, place)})
}

/**
 * Checks one file by itself. Unsound bytes are torn when no batch mark follows them, and in a file without marks, when
 * nothing follows them.
 */
function checkFile(files: ReadOnlyFiles, path: string, bytes: number): SegmentCheck {
  const check = emptyCheck(path, bytes)
  const phantoms: Phantoms = {records: 0, at: [], really: {entries: 0}, guessed: {entries: 0}}
  const window = new FileWindow(files, path, bytes)
  let isMoved = false
  for (const seen of walk(window)) {
    if (seen.seen === 'unsound') {
      if (check.faulty.length < FAULTY_MAX)
        check.faulty.push({at: seen.at, bytes: seen.bytes, why: seen.why, torn: seen.end || check.batches > 0})
      continue
    }
    const {record, said} = seen
    if (said.kind === 'BatchMark') {
      for (const fault of check.faulty) fault.torn = false
      if (said.mark.at !== seen.at && !isMoved) {
        // Every mark after this one says so too.
        isMoved = true
        const moved = seen.at - said.mark.at
        const why = `${Math.abs(moved)} bytes ${moved < 0 ? 'are missing' : 'were inserted'} before it: this batch was written at byte ${said.mark.at}`
        check.faulty.push({at: seen.at, bytes: said.mark.batchBytes, why, torn: false})
      }
      check.batches++
      check.sealed = record.recordCount === 1
      continue
    }
    check.records++
    if (said.kind === 'Entry') {
      check.entries++
      check.firstIndex ??= said.index
      check.lastIndex = said.index
      check.firstTerm ??= said.term
      check.lastTerm = said.term
    }
    if (record.flag !== 0) continue
    if (said.kind === 'Entry') {
      phantoms.really.entries++
      phantoms.guessed.entries++
    } else if (said.kind === 'HardState') {
      const {commit, term, vote} = said
      phantoms.really.hardState = {term, vote, commit}
      if (said.ambiguous) {
        phantoms.records++
        if (phantoms.at.length < FAULTY_MAX) phantoms.at.push(seen.at)
        phantoms.guessed.entries++
      } else phantoms.guessed.hardState = {term, vote, commit}
    }
  }
  check.bytes = window.size
  if (phantoms.records > 0) check.phantoms = phantoms
  return check
}

/**
 * Applies the rules for whole groups: some ends that look torn are damage, and some damage does not show in a single
 * file. Returns the group's snapshots.
 */
function judge(files: ReadOnlyFiles, place: GroupPlace, checks: SegmentCheck[]): SnapshotCheck[] {
  const {reading} = readGroup(files, place)
  const of = (path: string): SegmentCheck => {
    const found = checks.find(c => c.path === path)
    if (found) return found
    const missing = emptyCheck(path, 0)
    checks.push(missing)
    return missing
  }
  for (const check of checks) {
    const torn = reading.torn.find(t => t.file === check.path)
    // Faults in the part that will be cut belong to the tear; all others are damage, even at the end of a file.
    for (const fault of check.faulty) fault.torn = torn !== undefined && fault.at >= torn.at
    if (torn) {
      check.faulty = check.faulty.filter(f => f.at < torn.at)
      check.faulty.push({at: torn.at, bytes: torn.bytes, why: torn.why, torn: true})
    }
  }
  const {index, term} = reading.snapshot
  const named = index === 0 ? '' : `${place.snapshotDir}/snapshot_${index}_${term}.snap`
  const snapshots = snapshotPaths(files, place.snapshotDir).map(path => checkSnapshot(files, path, path === named))
  for (const {at, bytes, file, why} of reading.damage) {
    // Damage of a snapshot that exists is reported with the snapshot.
    if (snapshots.some(s => s.path === file)) continue
    const check = of(file)
    if (!check.faulty.some(f => f.at === at && !f.torn)) check.faulty.push({at, bytes, why, torn: false})
  }
  return snapshots
}

function checkSnapshot(files: ReadOnlyFiles, path: string, named: boolean): SnapshotCheck {
  const seen = readSnapshot(files, path)
  return {...seen, word: !named ? 'LEFT OVER' : seen.why === undefined ? 'OK' : 'CORRUPT'}
}
