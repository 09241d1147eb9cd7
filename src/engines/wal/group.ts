import {emptyLog, type GroupReading} from '../../base/contracts/disk-reading.ts'
import {sha256Hex} from '../../base/hash.ts'
import {type GroupName, groupName} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import type {ConfState} from '../../protocol/wal/eraftpb.ts'
import {readSnapshotFile} from '../../protocol/wal/snapshot-file.ts'
import {WalKind} from '../../protocol/wal/wal-record.ts'
import {FileWindow} from '../disk/file-window.ts'
import {addFold} from './add-fold.ts'
import {type LogIdentity, markAfter} from './batches.ts'
import {Fold, type FoldListener} from './fold.ts'
import {readForeign} from './foreign.ts'
import {decide} from './kinds.ts'
import {isMark, magicsAfter, scanAt} from './scan.ts'
import {judgeSegments, readSegment, type Segment, type SegmentFile, type SegmentFinding} from './segments.ts'

/** One group replica on a disk. */
export interface GroupPlace {
  group: GroupName
  topic: string
  partition: number
  /** The path as passed to `ReadOnlyFiles`. */
  dir: string
  snapshotDir: string
  segments: SegmentFile[]
  /**
   * `listed`: the log id in groups.log. `unlisted`: groups.log lacks the group, or is lost. `unknown`: the directory is
   * a copy without groups.log.
   */
  listing: {listed: Uint8Array} | 'unlisted' | 'unknown'
}

/** A group's reading, with the further state that recovery derives. */
export interface GroupFound {
  reading: GroupReading
  /** The configuration in the last head. */
  confState?: ConfState
  /** The last marker says that the snapshot came from a leader. */
  installed: boolean
  /** The next start completes an interrupted rotation. */
  interruptedRotation: boolean
  /** The group is not in groups.log and its creation was interrupted, so the next start creates it again. */
  recreated: boolean
  /** Do these files have batch marks? Those of other programs do not. */
  marked: boolean
}

/** Reads one group. `name` turns a path into the file's name in the reading. */
export function readGroup(
  files: ReadOnlyFiles,
  place: GroupPlace,
  name: (path: string) => string = path => path,
  listener?: FoldListener,
): GroupFound {
  const reading = emptyReading(place, name)
  if (place.listing === 'unlisted' && !isForeign(files, place)) {
    checkUnlistedGroup(files, place, reading, name)
    return {...GROUP_DEFAULTS, reading, recreated: reading.damage.length === 0}
  }
  if (place.segments.length === 0) {
    const file = name(`${place.dir}/wal_${place.partition}_0.log`)
    reading.damage.push({file, at: 0, bytes: 0, why: 'listed in groups.log, but has no segments', chain: true})
    return {...GROUP_DEFAULTS, reading}
  }
  const logId = logIdOf(files, place)
  if (!logId && isForeign(files, place)) {
    readForeign(files, place.segments, reading, name, listener)
    return {...GROUP_DEFAULTS, reading, marked: false}
  }
  const log = {topic: place.topic, partition: place.partition, logId: logId ?? new Uint8Array(8)}
  return readMarked(files, place, log, reading, name, listener)
}

const GROUP_DEFAULTS = {installed: false, interruptedRotation: false, recreated: false, marked: true}

function emptyReading(place: GroupPlace, name: (path: string) => string): GroupReading {
  return {
    group: groupName(place.topic, place.partition),
    dir: name(place.dir),
    records: 0,
    votes: [],
    ...emptyLog(),
    files: place.segments.map(s => ({file: name(s.path), bytes: s.bytes})),
  }
}

function readMarked(
  files: ReadOnlyFiles,
  place: GroupPlace,
  log: LogIdentity,
  reading: GroupReading,
  name: (path: string) => string,
  listener: FoldListener | undefined,
): GroupFound {
  const fold = new Fold(listener)
  const broken: SegmentFinding[] = []
  let confState: ConfState | undefined
  let lastBatch = {path: place.segments[0].path, at: 0, end: 0}
  const segments: Segment[] = place.segments.map(file =>
    readSegment(files, file, log, batch => {
      const why = fold.batch(batch, file.path)
      if (why) broken.push({path: file.path, at: batch.at, bytes: batch.end - batch.at, why})
      if (batch.at === 0 && batch.confState) confState = batch.confState
      for (const nonCanonical of batch.nonCanonical) reading.undecodable.push({file: name(file.path), ...nonCanonical})
      lastBatch = {path: file.path, at: batch.at, end: batch.end}
    }),
  )
  addFold(reading, fold, name)
  reading.files = segments.map(s => ({file: name(s.path), bytes: s.bytes}))
  const {torn, damage, interruptedRotation} = judgeSegments(segments, log)
  // Damaged bytes also lead to contradictions, so those are reported only when nothing else is wrong.
  if (damage.length === 0) damage.push(...broken.slice(0, 1))
  if (damage.length === 0) {
    const why = fold.end()
    if (why) damage.push({path: lastBatch.path, at: lastBatch.at, bytes: lastBatch.end - lastBatch.at, why, fold: true})
    else damage.push(...snapshotDamage(files, place, fold.marker, reading))
  }
  const placed = ({path, ...found}: SegmentFinding): GroupReading['damage'][number] => ({file: name(path), ...found})
  reading.torn = torn.map(placed)
  reading.damage = damage.map(placed)
  return {reading, confState, installed: fold.marker.installed, interruptedRotation, recreated: false, marked: true}
}

/** Larger snapshots are not read into memory to check them. */
const SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024

/** Why the snapshot file that the marker names is invalid. If it is valid, its state hash is added to the reading. */
function snapshotDamage(
  files: ReadOnlyFiles,
  place: GroupPlace,
  marker: {index: number; term: number},
  reading: GroupReading,
): SegmentFinding[] {
  if (marker.index === 0) return []
  const path = `${place.snapshotDir}/snapshot_${marker.index}_${marker.term}.snap`
  const stat = files.stat(path)
  const found = (why: string): SegmentFinding[] => [{path, at: 0, bytes: stat?.size ?? 0, why}]
  if (!stat) return found('the snapshot that the log refers to is missing')
  if (stat.kind !== 'file') return found('the snapshot that the log refers to is not a regular file')
  if (stat.size > SNAPSHOT_BYTES_MAX) return found(`a snapshot of ${stat.size} bytes is too large to be checked`)
  const bytes = new Uint8Array(stat.size)
  const got = files.readAt(path, 0, bytes)
  const read = readSnapshotFile(bytes.subarray(0, got), marker)
  if (typeof read === 'string') return found(`the snapshot that the log refers to is corrupt: ${read}`)
  reading.snapshot.stateHash = sha256Hex(read.data)
  return []
}

/** An interrupted creation leaves no more than this. */
const CREATION_BYTES_MAX = 4096

/** A group that is not in groups.log has never voted or acknowledged, so it must have no more than a head. */
function checkUnlistedGroup(
  files: ReadOnlyFiles,
  place: GroupPlace,
  reading: GroupReading,
  name: (path: string) => string,
): void {
  for (const {number, path, bytes} of place.segments) {
    const file = name(path)
    const why = 'not listed in groups.log, but has more data than an interrupted creation leaves'
    const more = number !== 0 ? 0 : moreThanHead(new FileWindow(files, path, bytes), place)
    if (more !== undefined) reading.damage.push({file, at: more, bytes: bytes - more, why})
    else if (bytes > 0)
      reading.torn.push({file, at: 0, bytes, why: 'interrupted group creation: not listed in groups.log'})
  }
}

function moreThanHead(window: FileWindow, {partition, topic}: GroupPlace): number | undefined {
  const first = scanAt(window, 0)
  if (first.found !== 'record')
    return window.size > CREATION_BYTES_MAX || markAfter(window, 0, {topic, partition, logId: undefined})
      ? 0
      : undefined
  if (!isMark(first.record)) return 0
  const content = decide(window, first.record)
  const end = content.kind === 'BatchMark' ? content.mark.batchBytes : 0
  return window.size > end ? end : undefined
}

/** The log id from groups.log; if that does not have the group, from the log itself. */
export function logIdOf(files: ReadOnlyFiles, place: GroupPlace): Uint8Array | undefined {
  return typeof place.listing === 'object' ? place.listing.listed : firstLogId(files, place)
}

/** Without groups.log, the first mark that records its own position identifies the log. */
export function firstLogId(files: ReadOnlyFiles, place: GroupPlace): Uint8Array | undefined {
  for (const {path, bytes} of place.segments) {
    const window = new FileWindow(files, path, bytes)
    for (const at of candidatePositions(window)) {
      const scanned = scanAt(window, at)
      if (scanned.found !== 'record') continue
      const content = isMark(scanned.record) ? decide(window, scanned.record) : undefined
      if (content?.kind === 'BatchMark' && content.mark.at === at) return content.mark.logId
      if (at === 0 && scanned.record.flag === WalKind.Unmarked) return undefined
    }
  }
  return undefined
}

function* candidatePositions(window: FileWindow): Generator<number> {
  yield 0
  let looked = 0
  for (const at of magicsAfter(window, 0)) {
    if (++looked > 10_000) return
    yield at
  }
}

/** Files of other programs have neither marks nor kinds: the first valid record shows that. */
function isForeign(files: ReadOnlyFiles, place: GroupPlace): boolean {
  for (const {path, bytes} of place.segments) {
    const window = new FileWindow(files, path, bytes)
    for (const at of candidatePositions(window)) {
      const scanned = scanAt(window, at)
      if (scanned.found === 'record') return scanned.record.version === 1 || scanned.record.flag === WalKind.Unmarked
    }
  }
  return false
}
