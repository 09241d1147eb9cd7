import type {RecoveryReport} from '../../base/contracts/node-state.ts'
import type {DiskFile} from '../../base/io/ports.ts'
import {decodeBatchMark} from '../../protocol/wal/batch-mark.ts'
import {type ConfState, type HardState, NO_CONF_STATE, type Snapshot} from '../../protocol/wal/eraftpb.ts'
import type {SegmentState, Sidecar} from '../../protocol/wal/sidecar.ts'
import {topicBytes, WalKind, type WalRecord} from '../../protocol/wal/wal-record.ts'
import {type GroupIdentity, validMarkAfter} from './batch-scan.ts'
import type {EntryIndex} from './entry-index.ts'
import {Fold, type Marker} from './fold.ts'
import type {RecordBytes} from './parts.ts'
import {isUnreadable, UNREADABLE} from './read-error.ts'
import type {Facts, Place} from './rules.ts'
import {readFully, SegmentReader} from './segment-reader.ts'
import {type ScannedSegment, type Segment, scanSegment} from './segment-scan.ts'
import {noteEntries, sidecarPath, usableSidecar} from './sidecars.ts'
import {SnapshotFiles} from './snapshot-files.ts'
import type {GroupLogOptions, WalDamage} from './types.ts'

type Cut = RecoveryReport['cuts'][number]

/** The result of reading a group's directory, and what must be truncated; see rules.ts. */
export type Recovered =
  | {
      outcome: 'sound'
      segments: Segment[]
      index: EntryIndex
      hardState: HardState
      confState: ConfState
      marker: Marker
      /** The snapshot that the marker names; undefined when the marker's index is 0. */
      snapshot: Snapshot | undefined
      records: number
      cuts: Cut[]
      /**
       * The applied state at the end of each of the oldest segments, from their sidecars. All are committed, and no
       * segment in between lacks one.
       */
      states: SegmentState[]
      /** Sidecars that cannot be used. */
      useless: string[]
      /**
       * The last rotation was interrupted: its head (when `head`) and the seal of the segment before it have to be
       * written.
       */
      rotation?: {head: boolean}
    }
  | {outcome: 'birth'; leftOvers: string[]}
  | {outcome: 'refused'; damage: WalDamage}

interface SegmentName {
  path: string
  number: number
}

/** The facts for the rules, and the positions that a refusal may report. */
interface Findings {
  facts: Facts
  places: Partial<Record<Place, WalDamage>>
}

export function segmentName(partition: number, number: number): string {
  return `wal_${partition}_${number}.log`
}

/** Reads the whole directory and changes nothing. The files stay open unless the log is refused. */
export async function recover(options: GroupLogOptions): Promise<Recovered> {
  const opened: DiskFile[] = []
  let recovered: Recovered | undefined
  try {
    const inDir = await options.disk.list(options.dir)
    const names = segmentNames(options, inDir)
    const sidecars = sidecarNames(options, inDir)
    recovered = options.logId
      ? await listed(options, options.logId, names, sidecars, opened)
      : await unlisted(options, names, sidecars)
  } catch (error) {
    if (!isUnreadable(error)) throw error
    recovered = {outcome: 'refused', damage: {file: error.file, at: error.at, why: UNREADABLE}}
  } finally {
    if (recovered?.outcome !== 'sound') for (const file of opened) await file.close()
  }
  return recovered
}

const NOTHING: Facts = {
  listed: false,
  files: 'none',
  beyondHead: false,
  earlier: 'sound',
  gap: false,
  previous: 'none',
  previousSeal: 'none',
  previousInvalid: 'no',
  previousEndsAsNamed: true,
  last: 'none',
  lastSeal: 'none',
  lastInvalid: 'no',
  fold: 'sound',
  snapshot: 'none',
}

function refusal({parts}: GroupLogOptions, {facts, places}: Findings): Recovered | undefined {
  const {does, name} = parts.decide(facts)
  if (does.do !== 'refuse') return undefined
  return {outcome: 'refused', damage: places[does.at] ?? {file: '', at: 0, why: name}}
}

function sidecarNames({dir, partition}: GroupLogOptions, inDir: readonly string[]): Set<string> {
  const isOwn = (name: string): boolean => /^wal_(\d+)_\d+\.idx$/.exec(name)?.[1] === String(partition)
  return new Set(inDir.filter(isOwn).map(name => `${dir}/${name}`))
}

function segmentNames(options: GroupLogOptions, inDir: readonly string[]): SegmentName[] {
  const found: Array<{name: string; number: number}> = []
  for (const name of inDir) {
    const match = /^wal_(\d+)_(0|[1-9]\d{0,14})\.log$/.exec(name)
    if (match?.[1] === String(options.partition)) found.push({name, number: Number(match[2])})
  }
  found.sort(options.parts.segmentOrder)
  return found.map(({name, number}) => ({path: `${options.dir}/${name}`, number}))
}

function filesOf(names: readonly SegmentName[]): Facts['files'] {
  if (names.length === 0) return 'none'
  return names.every(n => n.number === 0) ? 'segment 0' : 'others'
}

/**
 * The group is not listed, so this node never voted or acknowledged in it, unless there is more data than an
 * interrupted creation leaves.
 */
async function unlisted(options: GroupLogOptions, names: SegmentName[], sidecars: Set<string>): Promise<Recovered> {
  const other = names.find(n => n.number !== 0)
  const zero = names.find(n => n.number === 0)
  const beyondHead = zero && !other ? await byteAfterHead(options, zero.path) : undefined
  const why = 'not listed in groups.log, and there is more than an interrupted birth'
  const facts = {...NOTHING, files: filesOf(names), beyondHead: beyondHead !== undefined}
  const place = {file: (other ?? zero)?.path ?? options.dir, at: beyondHead ?? 0, why}
  return (
    refusal(options, {facts, places: {'segment 0': place}}) ?? {
      outcome: 'birth',
      leftOvers: [...names.map(n => n.path), ...sidecars],
    }
  )
}

/** A head is much smaller. This is the most that may remain of one whose mark is unreadable. */
const HEAD_BYTES_MAX = 4096

/**
 * The position after segment 0's head, if the file is longer than that. The mark gives the head's length, whatever its
 * log id.
 */
async function byteAfterHead(options: GroupLogOptions, path: string): Promise<number | undefined> {
  const file = await options.disk.open(path, 'read')
  try {
    const size = await file.size()
    const {records} = options.parts
    const mark = records.scan(await readFully(path, file, 0, Math.min(size, 1 << 20)), 0)
    if (mark.found === 'record') {
      const end = lengthOfHead(mark.record)
      return size > end ? end : undefined
    }
    if (size > HEAD_BYTES_MAX) return 0
    const reader = new SegmentReader(path, file, size)
    return (await validMarkAfter(reader, 0, identity(options, undefined), records)) ? 0 : undefined
  } finally {
    await file.close()
  }
}

/** The length of the first batch of segment 0, from its mark; 0 if the first record is valid but not a mark. */
function lengthOfHead(record: WalRecord): number {
  if (record.kind !== WalKind.BatchMark) return 0
  try {
    return decodeBatchMark(record.data).batchBytes
  } catch {
    return 0
  }
}

export function identity({partition, topic}: GroupLogOptions, logId: Uint8Array | undefined): GroupIdentity {
  return {topic, partition, topicBytes: topicBytes(topic).length, logId}
}

async function listed(
  options: GroupLogOptions,
  logId: Uint8Array,
  names: SegmentName[],
  sidecars: Set<string>,
  opened: DiskFile[],
): Promise<Recovered> {
  const group = identity(options, logId)
  const fold = new Fold(options.parts)
  const segments: ScannedSegment[] = []
  const standing: Sidecar[] = []
  for (const [i, {path, number}] of names.entries()) {
    const file = await options.disk.open(path, 'append')
    opened.push(file)
    if (options.sidecars && i < names.length - 1 && sidecars.has(sidecarPath(path))) {
      const {disk, parts} = options
      const found = await usableSidecar({path, number, file}, disk, group, parts, options.checks.mayAtStart)
      if (found) {
        const {head, seal, segment, sidecar} = found
        fold.takeSidecar(head, sidecar.entries, seal, sidecar.records, path, number)
        segments.push(segment)
        standing.push(sidecar)
        sidecars.delete(sidecarPath(path))
        continue
      }
    }
    const take = (batch: Parameters<Fold['take']>[0]): void => fold.take(batch, path, number)
    const scanned = await scanSegment(path, number, file, group, options.parts, take)
    if (options.sidecars && scanned.sealAt !== undefined) noteEntries(scanned, fold.index)
    segments.push(scanned)
  }
  const found = await findings(options, group, names, segments)
  // Damaged files also lead to contradictions, so those are reported only when nothing else is wrong.
  const refused = refusal(options, found) ?? brokenFold(options, found, fold)
  if (refused) return refused
  const snapshot = fold.marker.index === 0 ? undefined : await markersSnapshot(options, found, fold.marker)
  if (snapshot && 'outcome' in snapshot) return snapshot
  const {does} = options.parts.decide(found.facts)
  const last = segments[segments.length - 1]
  const previous = segments[segments.length - 2]
  const cuts: Cut[] = []
  if (does.do === 'open')
    for (const which of does.cut) {
      const segment = which === 'last' ? last : previous
      const bytes = segment.fileBytes - segment.size
      const what = which === 'previous' ? 'seal' : segment.batches === 0 ? 'head of an interrupted rotation' : 'batch'
      if (bytes > 0) cuts.push({file: segment.path, at: segment.size, bytes, why: `torn ${what}: ${segment.invalid}`})
    }
  const writes = does.do === 'open' ? does.write : []
  const {first, last: lastIndex} = fold.index
  const start = options.parts.recovered({hardState: fold.hardState, first, last: lastIndex})
  if (start.last < lastIndex) fold.index.truncate(start.last + 1)
  return {
    outcome: 'sound',
    segments,
    index: fold.index,
    hardState: start.hardState,
    confState: [...segments].reverse().find(s => s.batches > 0)?.confState ?? NO_CONF_STATE,
    marker: fold.marker,
    snapshot,
    records: fold.records,
    cuts,
    states: usableStates(standing, start.hardState.commit, fold),
    useless: [...sidecars],
    rotation: writes.length > 0 ? {head: writes.includes('head')} : undefined,
  }
}

/** The usable states: the committed ones from the start of the log up to the first segment without one. */
function usableStates(standing: readonly Sidecar[], commit: number, {index, marker}: Fold): SegmentState[] {
  const usable: SegmentState[] = []
  let to = marker.index
  for (const {batches, entries, state} of standing) {
    const {index: at, term} = state.metadata
    if (at <= marker.index) continue
    if (entries.first > to + 1 || at > commit || index.term(at) !== term) break
    usable.push({batches, state})
    to = at
  }
  return usable
}

/** Collects the facts about the segments. Those about contradictions and the snapshot are added later. */
async function findings(
  options: GroupLogOptions,
  group: GroupIdentity,
  names: readonly SegmentName[],
  segments: readonly ScannedSegment[],
): Promise<Findings> {
  const zero = `${options.dir}/${segmentName(options.partition, 0)}`
  const facts: Facts = {...NOTHING, listed: true, files: filesOf(names)}
  const places: Findings['places'] = {
    'segment 0': {file: zero, at: 0, why: 'listed in groups.log, and no segment is there'},
  }
  for (let i = 0; i < segments.length - 2 && facts.earlier === 'sound'; i++) {
    const {earlier, at, why} = earlierSegment(segments[i], segments[i + 1])
    facts.earlier = earlier
    places.earlier = {file: segments[i].path, at, why}
  }
  for (let i = segments.length - 1; i > 0; i--) {
    if (segments[i].number === segments[i - 1].number + 1) continue
    facts.gap = true
    places.gap = {file: segments[i].path, at: 0, why: `segment ${segments[i - 1].number + 1} is missing before it`}
  }
  const last = segments[segments.length - 1]
  if (!last) return {facts, places}
  await inspectLast(facts, places, last, group, options.parts.records)
  const previous = segments[segments.length - 2]
  if (previous) await inspectPrevious(facts, places, previous, last, group, options.parts.records)
  return {facts, places}
}

/**
 * Checks a segment before the last two: it must be fully valid, start with a head, and have its seal where the next
 * head says.
 */
function earlierSegment(s: ScannedSegment, next: ScannedSegment): {earlier: Facts['earlier']; at: number; why: string} {
  if (s.invalid !== undefined) return {earlier: 'unsound', at: s.size, why: s.invalid}
  if (!s.hasHead) return {earlier: 'no head', at: 0, why: headText(s)}
  if (s.afterSeal !== undefined) return {earlier: 'after seal', at: s.afterSeal, why: 'a batch after its seal'}
  if (s.sealAt === undefined)
    return {earlier: 'no seal', at: s.size, why: 'its last batch is not a seal, and a later segment exists'}
  if (next.batches > 0 && s.sealAt !== next.predecessorBytes)
    return {earlier: 'seal elsewhere', at: Math.min(s.sealAt, next.predecessorBytes), why: elsewhere(s, next)}
  return {earlier: 'sound', at: 0, why: ''}
}

function headText({batches, invalid}: ScannedSegment): string {
  if (batches > 0) return 'its first batch is not a head'
  return `it has no valid head (${invalid ?? 'it is empty'})`
}

function elsewhere(s: ScannedSegment, next: ScannedSegment): string {
  const end = s.sealAt === undefined ? `it is valid up to ${s.size}` : `its seal is at ${s.sealAt}`
  return `${end}, the next head names ${next.predecessorBytes}`
}

function sealOf({afterSeal, sealAt}: ScannedSegment): Facts['lastSeal'] {
  return sealAt === undefined ? 'none' : afterSeal === undefined ? 'last batch' : 'batch after'
}

async function invalidOf(
  segment: ScannedSegment,
  group: GroupIdentity,
  records: RecordBytes,
): Promise<Facts['lastInvalid']> {
  if (segment.invalid === undefined) return 'no'
  return (await validMarkAfter(segment.reader, segment.size, group, records)) ? 'mark after' : 'yes'
}

function endText(segment: ScannedSegment, invalid: Facts['lastInvalid'], otherwise: string): string {
  if (segment.invalid === undefined) return otherwise
  return invalid === 'mark after' ? `${segment.invalid}, and a valid mark follows` : segment.invalid
}

async function inspectLast(
  facts: Facts,
  places: Findings['places'],
  last: ScannedSegment,
  group: GroupIdentity,
  records: RecordBytes,
) {
  facts.last = last.batches === 0 ? 'none' : !last.hasHead ? 'no head' : last.batches === 1 ? 'head' : 'used'
  facts.lastSeal = sealOf(last)
  facts.lastInvalid = await invalidOf(last, group, records)
  const file = last.path
  places['last begin'] = {file, at: 0, why: headText(last)}
  places['last seal'] = {file, at: last.afterSeal ?? 0, why: 'a batch after its seal'}
  const sealed = 'it is sealed, and no later segment exists'
  places['last end'] = {file, at: last.size, why: endText(last, facts.lastInvalid, sealed)}
}

async function inspectPrevious(
  facts: Facts,
  places: Findings['places'],
  previous: ScannedSegment,
  last: ScannedSegment,
  group: GroupIdentity,
  records: RecordBytes,
) {
  facts.previous = previous.hasHead ? 'head' : 'no head'
  facts.previousSeal = sealOf(previous)
  facts.previousInvalid = await invalidOf(previous, group, records)
  const end = previous.sealAt ?? previous.size
  facts.previousEndsAsNamed = last.batches === 0 || end === last.predecessorBytes
  const file = previous.path
  places['previous begin'] = {file, at: 0, why: headText(previous)}
  places['previous seal'] = {file, at: previous.afterSeal ?? 0, why: 'a batch after its seal'}
  const used = 'its last batch is not a seal, and the next segment is used'
  places['previous end'] = {file, at: previous.size, why: endText(previous, facts.previousInvalid, used)}
  const named = previous.invalid ?? elsewhere(previous, last)
  places['previous named'] = {file, at: Math.min(end, last.predecessorBytes), why: named}
}

/** The segments are valid, but their records contradict each other. */
function brokenFold(options: GroupLogOptions, {facts, places}: Findings, fold: Fold): Recovered | undefined {
  const broken = fold.end()
  return broken && refusal(options, {facts: {...facts, fold: 'broken'}, places: {...places, fold: broken}})
}

async function markersSnapshot(
  options: GroupLogOptions,
  {facts, places}: Findings,
  marker: Marker,
): Promise<Snapshot | Recovered | undefined> {
  const read = await new SnapshotFiles(options.disk, options.snapshotDir, options.parts.keptSnapshot).read(marker)
  return 'data' in read
    ? read
    : refusal(options, {facts: {...facts, snapshot: 'bad'}, places: {...places, snapshot: read}})
}
