// raft-wal: segments named `BASEINDEX-ID.wal`, and `wal-meta.db`, which lists them and has the term and the vote.
import {basename, dirname, join} from 'node:path'
import {withFile} from '../../base/io/node/file-reader.ts'
import {filesIn} from '../../base/io/node/live-files.ts'
import {once} from '../../base/once.ts'
import {count} from '../../base/plural.ts'
import {NO_CACHE, type ReadCache} from '../disk/read-cache.ts'
import {affectsBoltFile, checkPages, readBucket} from './bolt-file.ts'
import {readStableState} from './stable-state.ts'
import {CANNOT_TELL, type Damage, isCount, type LogItem, type LogStore, parseJson, raftWill, refusal} from './store.ts'
import {HEADER_BYTES, headerOf} from './wal-frames.ts'
import {readSegment, type SegmentInfo} from './wal-segment.ts'
import {tailFromEnd} from './wal-tail.ts'

export const WAL_META = 'wal-meta.db'
export const WAL_BUCKETS = ['stable', 'wal-meta']
const SEGMENT_NAME = /^(\d{20})-([\da-f]{16})\.wal$/
const ATTEMPTS_MAX = 20
const NUMBERS = ['ID', 'BaseIndex', 'MinIndex', 'MaxIndex', 'Codec', 'IndexStart', 'SizeLimit'] as const

type StoredSegment = Record<(typeof NUMBERS)[number], number> & {SealTime: string}

interface Listing {
  segments: SegmentInfo[]
  damage?: Damage
}

export function isWalDirectory(dir: string): boolean {
  return filesIn(dir).some(name => name === WAL_META || SEGMENT_NAME.test(name))
}

export function isSegment(file: string): boolean {
  return SEGMENT_NAME.test(basename(file)) || withFile(file, one => headerOf(one.read(0, HEADER_BYTES))) !== undefined
}

export function walStore(dir: string, cache: ReadCache): LogStore {
  const meta = join(dir, WAL_META)
  const listing = once(() => listingOf(dir))
  const hasMeta = (): boolean => cache.ofNames(meta, () => filesIn(dir).includes(WAL_META))
  return {
    path: dir,
    hasChecksums: true,
    *parts(isReversed) {
      const {segments, damage} = listingOf(dir, cache)
      if (damage && !isReversed) yield [damage]
      // `tailFromEnd` does not look for data after the first zeros, which damage can leave.
      const isFollowed = isReversed && cache !== NO_CACHE
      for (const segment of isReversed ? segments.toReversed() : segments)
        yield* isFollowed ? (tailFromEnd(segment, cache) ?? [keptItems(segment, cache)]) : [settledItems(segment)]
      if (damage && isReversed) yield [damage]
    },
    stableState: () =>
      hasMeta() ? cache.ofPath(meta, 'stable', () => readStableState(meta, 'stable', 'LE')) : listing(),
    files: () =>
      listing().damage ? [] : [checkPages(meta, `a list of ${count(listing().segments.length, 'segment')}`, false)],
    isLeftOver: file => dirname(file) === dir && isSegment(file) && !listing().segments.some(one => one.file === file),
    isAffectedBy: change =>
      affectsBoltFile(meta, change, cache) ||
      (dirname(change.file) === dir && SEGMENT_NAME.test(basename(change.file))),
  }
}

/** One segment. Its directory's `wal-meta.db` says which of its entries count, if it lists it. */
export function segmentStore(file: string): LogStore {
  return {
    path: file,
    hasChecksums: true,
    parts: () => [settledItems(listed(file) ?? namedSegment(file))],
    stableState: () => ({}),
    files: () => [],
    isLeftOver: () => false,
    isAffectedBy: () => true,
  }
}

/** `wal-meta.db` without its segments, under any name. */
export function metaStore(file: string): LogStore {
  return {
    path: file,
    hasChecksums: false,
    parts: () => [],
    stableState: () => readStableState(file, 'stable', 'LE'),
    files: () => [readMeta(file).damage ?? checkPages(file, 'the list of segments of raft-wal', false)],
    isLeftOver: () => false,
    isAffectedBy: () => true,
  }
}

/** A running node may have sealed or deleted the segment since it was listed. */
function settledItems(segment: SegmentInfo, attempt = 1): LogItem[] {
  const items = readSegment(segment)
  if (segment.minIndex === undefined || !items.some(item => 'problem' in item)) return items
  const {segments, damage} = readMeta(join(dirname(segment.file), WAL_META))
  const now = segments.find(({file}) => file === segment.file)
  if (damage || JSON.stringify(now) === JSON.stringify(segment)) return items
  if (!now) return []
  return attempt < ATTEMPTS_MAX ? settledItems(now, attempt + 1) : items
}

/** A segment that a truncation has sealed is mostly zeros, so only copies of its entries are kept. */
function keptItems(segment: SegmentInfo, cache: ReadCache): LogItem[] {
  const copied = (item: LogItem): LogItem =>
    'problem' in item ? item : {...item, data: Buffer.from(item.data), extensions: Buffer.from(item.extensions)}
  return cache.ofPath(segment.file, JSON.stringify(segment), () => settledItems(segment).map(copied))
}

function listed(file: string): SegmentInfo | undefined {
  return listingOf(dirname(file)).segments.find(segment => segment.file === file)
}

function listingOf(dir: string, cache = NO_CACHE): Listing {
  // The names are read first, because raft-wal lists a segment before it creates it.
  const names = cache.ofNames(dir, () => filesIn(dir))
  const found = names.filter(name => SEGMENT_NAME.test(name)).map(name => namedSegment(join(dir, name)))
  const file = join(dir, WAL_META)
  const {segments, nextId, damage} = names.includes(WAL_META)
    ? cache.ofPath(file, 'segments', () => readMeta(file))
    : {segments: [], nextId: 0}
  if (damage) return {segments: found, damage}
  const unknown = found.filter(({id = 0}) => id >= nextId)
  if (unknown.length === 0) return {segments}
  const state = names.includes(WAL_META) ? `it is older than ${basename(unknown[0].file)}` : 'it is missing'
  const deletes = raftWill('unknown', 'fail to start, or delete the segments that this file does not list')
  return {segments: found, damage: {file, problem: 'corrupt', why: state, nextStart: deletes}}
}

function namedSegment(file: string): SegmentInfo {
  const [, baseIndex, id] = SEGMENT_NAME.exec(basename(file)) ?? []
  return baseIndex ? {file, baseIndex: Number(baseIndex), id: Number.parseInt(id, 16)} : {file}
}

function readMeta(file: string): Listing & {nextId: number} {
  const {pairs, damage} = readBucket(file, 'wal-meta')
  const pair = pairs.get('m')
  if (damage || !pair) return {segments: [], nextId: 0, damage}
  const corrupt = (why: string, nextStart = CANNOT_TELL): Listing & {nextId: number} => ({
    segments: [],
    nextId: 0,
    damage: {file, at: pair.at, bytes: pair.value.length, problem: 'corrupt', why, nextStart},
  })
  const state = parseJson(`${pair.value}`) as {NextSegmentID?: unknown; Segments?: unknown} | null | undefined
  if (state === undefined) return corrupt('the list of segments is not JSON', refusal('raft-wal cannot read this file'))
  const [nextId, stored] = [state?.NextSegmentID, state?.Segments]
  if (!isCount(nextId) || !Array.isArray(stored) || !stored.every(isStoredSegment))
    return corrupt('the list of segments is malformed')
  const segments = stored.map(one => infoOf(dirname(file), one))
  const isContinued = ({seal}: SegmentInfo, i: number): boolean =>
    i === stored.length - 1 ? !seal : seal?.maxIndex === stored[i + 1].BaseIndex - 1 && stored[i].ID < stored[i + 1].ID
  return segments.every(isContinued) ? {segments, nextId} : corrupt('the segments in its list are not consecutive')
}

function isStoredSegment(value: Partial<StoredSegment> | null): value is StoredSegment {
  return NUMBERS.every(name => isCount(value?.[name])) && !Number.isNaN(Date.parse(`${value?.SealTime}`))
}

function infoOf(dir: string, stored: StoredSegment): SegmentInfo {
  const {ID: id, BaseIndex: baseIndex, MinIndex: minIndex, MaxIndex: maxIndex, IndexStart: indexStart} = stored
  const file = join(dir, `${`${baseIndex}`.padStart(20, '0')}-${id.toString(16).padStart(16, '0')}.wal`)
  const end = `${stored.SealTime}`.startsWith('0001-') ? {tailBytes: stored.SizeLimit} : {seal: {maxIndex, indexStart}}
  return {file, id, baseIndex, codec: stored.Codec, minIndex, ...end}
}
