import {basename} from 'node:path'
import type {Index, NodeId, Term} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FileWindow} from '../disk/file-window.ts'
import {type GroupPlace, logIdOf, readGroup} from './group.ts'
import {firstRecord, PROBE_BYTES, scanAt} from './scan.ts'
import {checkSidecars, type SidecarCheck} from './sidecar.ts'
import {isSnapshotName, readSnapshot, type SnapshotSeen, snapshotPaths} from './snapshot.ts'
import {walk} from './walk.ts'

/**
 * - `TORN`: a tail that a crash can leave. The next start truncates it.
 * - `CORRUPT`: damage that a crash cannot leave.
 * - `AMBIGUOUS`: valid, but a reader that tries Entry first misreads some records.
 * - `UNKNOWN`: a single file without a complete record. Only its directory shows whether a crash left it so.
 */
export type SegmentVerdict = 'OK' | 'TORN' | 'CORRUPT' | 'AMBIGUOUS' | 'UNKNOWN'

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

/** For a file without marks: its actual content, and what a reader finds that tries Entry first. */
export interface Phantoms {
  /** The number of HardStates that also decode as an Entry, and the positions of the first of them. */
  records: number
  at: number[]
  really: {entries: number; hardState?: State}
  guessed: {entries: number; hardState?: State}
}

/** One segment file, and everything that is wrong in it. */
export interface SegmentCheck {
  path: string
  bytes: number
  verdict: SegmentVerdict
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

/** `LEFT OVER`: no marker names the snapshot, so it is never read, and the next start removes it. */
export interface SnapshotCheck extends SnapshotSeen {
  verdict: 'OK' | 'CORRUPT' | 'LEFT OVER'
}

export interface GroupCheck {
  segments: SegmentCheck[]
  snapshots: SnapshotCheck[]
  sidecars: SidecarCheck[]
}

const FAULTY_MAX = 1_000

/**
 * Checks the segments of a group, and continues after damage. `alone`: one file is checked without the rules for whole
 * groups.
 */
export function verifyGroup(files: ReadOnlyFiles, place: GroupPlace, alone = false): GroupCheck {
  const [first] = place.segments
  if (alone && isSnapshotName(basename(first.path)))
    return {segments: [], snapshots: [checkSnapshot(files, first.path, true)], sidecars: []}
  if (alone && first.bytes > PROBE_BYTES && !firstRecord(files, first.path, first.bytes)) {
    const why = `no valid record in the first ${PROBE_BYTES >> 20} MiB; the rest of the file was not searched`
    const faulty = [{at: 0, bytes: first.bytes, why, torn: false}]
    return {
      segments: [{...emptyCheck(first.path, first.bytes), verdict: 'CORRUPT', faulty}],
      snapshots: [],
      sidecars: [],
    }
  }
  const checks = place.segments.map(({bytes, path}) => checkFile(files, path, bytes))
  const snapshots = alone ? [] : judge(files, place, checks)
  for (const check of checks) {
    check.faulty.sort((a, b) => a.at - b.at)
    if (check.faulty.some(f => !f.torn)) check.verdict = 'CORRUPT'
    else if (check.faulty.length > 0) check.verdict = 'TORN'
    else if (check.phantoms) check.verdict = 'AMBIGUOUS'
    if (alone && check.records + check.batches === 0) judgeWithoutRecords(files, check)
  }
  return {segments: checks, snapshots, sidecars: alone ? [] : sidecarsOf(files, place)}
}

export function emptyCheck(path: string, bytes: number): SegmentCheck {
  return {path, bytes, verdict: 'OK', records: 0, batches: 0, entries: 0, sealed: false, faulty: []}
}

/** A crash leaves no more than this of a segment that was just created. */
const NEW_SEGMENT_BYTES_MAX = 4096

/** A single file without a valid record has nothing that shows a torn tail, unless it was just created. */
function judgeWithoutRecords(files: ReadOnlyFiles, check: SegmentCheck): void {
  if (isJustCreated(new FileWindow(files, check.path, check.bytes))) check.verdict = 'UNKNOWN'
  else {
    check.verdict = 'CORRUPT'
    for (const fault of check.faulty) fault.torn = false
    check.faulty[0].why += '; the file has no valid record'
  }
}

/** Is the file empty, all zeros, or only the start of its first record? */
function isJustCreated(window: FileWindow): boolean {
  if (window.size > NEW_SEGMENT_BYTES_MAX) return false
  return window.view(0, window.size).every(byte => byte === 0) || scanAt(window, 0).found === 'short'
}

function sidecarsOf(files: ReadOnlyFiles, place: GroupPlace): SidecarCheck[] {
  const {dir, partition, topic} = place
  return checkSidecars(files, dir, {topic, partition, logId: logIdOf(files, place)})
}

/**
 * Checks one file by itself. Invalid bytes are torn when no batch mark follows them, and in a file without marks, when
 * nothing follows them.
 */
function checkFile(files: ReadOnlyFiles, path: string, bytes: number): SegmentCheck {
  const check = emptyCheck(path, bytes)
  const phantoms: Phantoms = {records: 0, at: [], really: {entries: 0}, guessed: {entries: 0}}
  const window = new FileWindow(files, path, bytes)
  let isMoved = false
  for (const seen of walk(window)) {
    if (seen.seen === 'invalid') {
      if (check.faulty.length < FAULTY_MAX)
        check.faulty.push({at: seen.at, bytes: seen.bytes, why: seen.why, torn: seen.end || check.batches > 0})
      continue
    }
    const {record, content} = seen
    if (content.kind === 'BatchMark') {
      for (const fault of check.faulty) fault.torn = false
      if (content.mark.at !== seen.at && !isMoved) {
        // Every later mark is displaced too, so only the first is reported.
        isMoved = true
        const moved = seen.at - content.mark.at
        const why = `${Math.abs(moved)} bytes ${moved < 0 ? 'are missing' : 'were inserted'} before it: this batch was written at byte ${content.mark.at}`
        check.faulty.push({at: seen.at, bytes: content.mark.batchBytes, why, torn: false})
      }
      check.batches++
      check.sealed = record.recordCount === 1
      continue
    }
    check.records++
    if (content.kind === 'Entry') {
      check.entries++
      check.firstIndex ??= content.index
      check.lastIndex = content.index
      check.firstTerm ??= content.term
      check.lastTerm = content.term
    }
    if (record.flag !== 0) continue
    if (content.kind === 'Entry') {
      phantoms.really.entries++
      phantoms.guessed.entries++
    } else if (content.kind === 'HardState') {
      const {commit, term, vote} = content
      phantoms.really.hardState = {term, vote, commit}
      if (content.ambiguous) {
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
    // Faults in the part that recovery truncates are torn. All others are damage, even at the end of a file.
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
  return {...seen, verdict: !named ? 'LEFT OVER' : seen.why === undefined ? 'OK' : 'CORRUPT'}
}
